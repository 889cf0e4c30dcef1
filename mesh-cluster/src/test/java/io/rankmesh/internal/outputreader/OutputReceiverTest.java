package io.rankmesh.internal.outputreader;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.Events;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.OutputBatch;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.protocol.host.HostMessage.ReadOutput;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Reads the output of one rank with a manual clock. A probe acts as its host. */
class OutputReceiverTest {
  private static final ProcId RANK = Events.rank(0);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = SynchronousKits.create();

  private final String node = kit.system().address().toString();
  private final TestProbe<ReadOutput> host = kit.createTestProbe();
  private final TestProbe<SystemMessage> controlPlane = kit.createTestProbe();
  private final ControlPlaneClient client =
      new ControlPlaneClient(kit.system(), controlPlane.ref());
  private final TestProbe<RankOutput> consumed = kit.createTestProbe();
  private final CountDownLatch mayConsume = new CountDownLatch(1);
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final CompletableFuture<Thread> consumerThread = new CompletableFuture<>();
  private ActorRef<OutputReceiver.Command> receiver;

  @BeforeEach
  void startHost() {
    kit.system()
        .systemActorOf(
            Behaviors.monitor(ReadOutput.class, host.ref(), Behaviors.ignore()),
            NodeActors.HOST_AGENT,
            Props.empty());
  }

  /** The consumer's thread also runs actors, and could deadlock with the shutdown of the kit. */
  @AfterEach
  void stopConsumer() {
    receiver.tell(new OutputReceiver.Close());
    mayConsume.countDown();
    Waiting.until(
        "the consumer's end", () -> !consumerThread.isDone() || !get(consumerThread).isAlive());
  }

  @Test
  @DisplayName("OU-1: the consumer gets a repeated batch once, and all batches before the end")
  void deliversEachBatchOnce() {
    read(false, meshOf(node));
    ReadOutput request = host.receiveMessage();
    RankOutput first = reply(request, false);
    reply(request, false);
    RankOutput last = reply(host.receiveMessage(), true);
    assertThat(ended).isNotDone();

    mayConsume.countDown();

    assertThat(consumed.receiveSeveralMessages(2)).containsExactly(first, last);
    assertThat(get(ended)).isTrue();
  }

  @Test
  @DisplayName("OU-1: a host is paused while the consumer is behind")
  void pausesTheHost() {
    read(false, meshOf(node));
    for (int batch = 0; batch < 4; batch++) {
      reply(host.receiveMessage(), false);
    }
    assertThat(host.receiveMessage().mode()).isEqualTo(ReadOutput.Mode.PAUSE);

    mayConsume.countDown();

    assertThat(host.receiveMessage().mode()).isEqualTo(ReadOutput.Mode.FINISH);
  }

  @Test
  @DisplayName("OU-1: a read fails and names the host if that never replies")
  void reportsASilentHost() {
    read(false, meshOf(node));

    passRetries(100);

    expectLoss("does not reply");
    assertThatThrownBy(() -> get(ended)).hasMessageContaining("no reply from host " + node);
  }

  @Test
  @DisplayName("OU-1: a reader that follows is warned when the mesh removes a silent host")
  void reportsARemovedHost() {
    read(true, meshOf(node));
    passRetries(HostPoll.MIN_SILENCE);

    answerSearch(meshOf());
    passRetries(1);

    expectLoss("was lost");
  }

  @Test
  @DisplayName("OU-1: a reader is warned of a host that had left before the read")
  void reportsAHostThatHadLeft() {
    read(false, meshOf());

    assertThat(ended).isNotDone();
    expectLoss("is no longer in the mesh");
  }

  @Test
  @DisplayName("OU-1: a drain includes the output of a host that has only just joined")
  void searchesForHostsBeforeItEnds() {
    start(new OutputSelection.OfReader("run"), meshOf());
    receiver.tell(new OutputReceiver.Drain());
    assertThat(ended).isNotDone();

    answerSearch(meshOf(node));
    RankOutput last = reply(host.receiveMessage(), true);
    mayConsume.countDown();

    consumed.expectMessage(last);
    assertThat(get(ended)).isTrue();
  }

  private void read(boolean follows, SystemSnapshot state) {
    start(
        new OutputSelection.OfRanks(
            Events.TRAIN, Optional.empty(), RankSet.range(0, 1), 0, follows),
        state);
  }

  private void start(OutputSelection selection, SystemSnapshot state) {
    OutputScope scope = new OutputScope(selection, Optional.empty());
    receiver =
        kit.spawn(
            OutputReceiver.create(
                client, scope, state, this::consume, new CompletableFuture<>(), ended));
  }

  private void consume(RankOutput event) {
    consumerThread.complete(Thread.currentThread());
    Waiting.await(mayConsume);
    consumed.ref().tell(event);
  }

  private SystemSnapshot meshOf(String... members) {
    HostInfo placed = new HostInfo(HostId.of(Events.TRAIN, 0), node, RankSet.range(0, 1));
    WorldSnapshot alive = Events.world(Events.ALIVE);
    List<WorldSnapshot> worlds = List.of(alive.with(List.of(placed), alive.procs(), List.of()));
    return new SystemSnapshot(
        worlds, List.of(), List.of(), "run", 1, Optional.of(List.of(members)), List.of());
  }

  private static RankOutput reply(ReadOutput request, boolean isLast) {
    long sequence = request.sequence();
    RankOutput bytes =
        new RankOutput.Bytes(RANK, 1, RankOutput.Stream.STDOUT, sequence, new byte[1]);
    request
        .replyTo()
        .tell(
            new OutputBatch(
                request.subscription(), sequence, 1, List.of(), List.of(bytes), isLast));
    return bytes;
  }

  private void answerSearch(SystemSnapshot state) {
    if (controlPlane.receiveMessage() instanceof SystemMessage.Snapshot search) {
      search.replyTo().tell(state);
    } else {
      answerSearch(state);
    }
  }

  private void passRetries(int count) {
    for (int retry = 0; retry < count; retry++) {
      ManualTime.get(kit.system()).timePasses(client.settings().retryInterval());
    }
  }

  private void expectLoss(String cause) {
    mayConsume.countDown();
    assertThat(consumed.expectMessageClass(RankOutput.Lost.class).why()).contains(cause);
  }
}
