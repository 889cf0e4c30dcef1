package io.rankmesh;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.rank;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.diagnosis.HostLookup;
import io.rankmesh.internal.diagnosis.Inspector;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Inspections of procs and hosts. Probes act as the control plane, the agents and the only host.
 */
class InspectionTest {
  private static final String NOWHERE = "akka://elsewhere@127.0.0.1:1";
  private static final Duration TIMEOUT = Duration.ofMillis(300);

  @AutoClose("shutdownTestKit")
  private static ActorTestKit kit;

  private static TestProbe<HostMessage> host;
  private static String node;

  private final TestProbe<SystemMessage> system = kit.createTestProbe(SystemMessage.class);
  private final TestProbe<ProcMessage> agent = kit.createTestProbe(ProcMessage.class);
  private final TestProbe<ProcMessage> silent = kit.createTestProbe(ProcMessage.class);
  private final ControlPlaneClient client = new ControlPlaneClient(kit.system(), system.ref());

  @BeforeAll
  static void start() {
    kit = SynchronousKits.create("mesh.client.inspect-timeout = 300ms");
    host = kit.createTestProbe(HostMessage.class);
    node = "akka://" + kit.system().name();
    kit.system()
        .systemActorOf(
            Behaviors.receiveMessage((HostMessage message) -> {
              host.ref().tell(message);
              return Behaviors.same();
            }),
            "mesh-host",
            Props.empty());
  }

  @Test
  @DisplayName(
      "PA-16, SA-22: an inspection contains all replies, lists silent procs and"
          + " sends no requests to lost ones")
  void containsAllAnswers() {
    var inspection = new Inspector(client).inspect(SnapshotFilter.all()).toCompletableFuture();
    SystemSnapshot snapshot =
        answer(List.of(node, NOWHERE), proc(0, agent, ALIVE), proc(1, silent, ALIVE), lost(2));
    ProcSnapshot said = snapshotOf(rank(0));
    agent.expectMessageClass(ProcMessage.Snapshot.class).replyTo().tell(said);
    HostProcs procs = procs(1, rank(0));
    host.expectMessageClass(HostMessage.ListProcs.class).replyTo().tell(procs);

    assertThat(get(inspection).system()).isEqualTo(snapshot);
    assertThat(get(inspection).procs()).containsOnly(Map.entry(rank(0), said));
    assertThat(get(inspection).hosts()).containsOnly(Map.entry(node, procs));
    assertThat(get(inspection).timeoutText()).isEqualTo("no reply within 300 ms");
    assertThat(Inspection.timeoutText(Duration.ofSeconds(2))).isEqualTo("no reply within 2 s");
    agent.expectNoMessage();
  }

  @Test
  @DisplayName("HA-4: a proc is found on the host that started its newest incarnation")
  void findsTheHostOfTheProc() {
    var found =
        new HostLookup(client, rank(0)).find(SnapshotFilter.world(TRAIN)).toCompletableFuture();
    answer(List.of(node));
    host.expectMessageClass(HostMessage.ListProcs.class).replyTo().tell(procs(1, rank(0)));

    assertThat(get(found).node()).isEqualTo(node);
    assertThat(get(found).proc().id()).isEqualTo(rank(0));
  }

  @Test
  @DisplayName(
      "HA-4, SA-22: the error for missing output contains the state of the rank and the silent "
          + "hosts")
  void explainsMissingOutput() {
    assertThatThrownBy(() -> outputWithoutHost(rank(9)))
        .hasMessage("proc train[9]: no host of its world has started it: its ranks are 0 to 7");
    assertThatThrownBy(() -> outputWithoutHost(rank(0)))
        .hasMessageEndingWith(": no reply within 300 ms from " + NOWHERE);
    assertThatThrownBy(() -> outputWithoutHost(rank(5))).hasMessageEndingWith(": waiting");

    var gone =
        new HostLookup(client, rank(0)).find(SnapshotFilter.world(TRAIN)).toCompletableFuture();
    answerNothing();
    assertThatThrownBy(() -> get(gone)).hasMessage("world train: there is no such world");
  }

  @Test
  @DisplayName("SA-21: an exited proc of an earlier world does not stand in for a pending rank")
  void skipsTheProcOfAnEarlierWorld() {
    var found =
        new HostLookup(client, rank(0)).find(SnapshotFilter.world(TRAIN)).toCompletableFuture();
    WorldSnapshot train = world(List.of(node), List.of(), new PendingRanks(rank(0), 8, "waiting"));
    system
        .expectMessageClass(SystemMessage.Snapshot.class)
        .replyTo()
        .tell(new SystemSnapshot(List.of(train), List.of(), "run", 1));
    var earlier =
        new HostProcs.HostProc(new ProcIncarnation(rank(0), 1), ChildState.STOPPED, 1, TIMEOUT, "");
    host.expectMessageClass(HostMessage.ListProcs.class)
        .replyTo()
        .tell(new HostProcs(node, 1, List.of(earlier)));

    assertThatThrownBy(() -> get(found)).hasMessageEndingWith(": waiting");
  }

  private void outputWithoutHost(ProcId proc) {
    var found =
        new HostLookup(client, proc).find(SnapshotFilter.world(TRAIN)).toCompletableFuture();
    WorldSnapshot train =
        world(List.of(NOWHERE), List.of(), new PendingRanks(rank(4), 4, "waiting"));
    system
        .expectMessageClass(SystemMessage.Snapshot.class)
        .replyTo()
        .tell(new SystemSnapshot(List.of(train), List.of(), "run", 1));
    get(found);
  }

  private SystemSnapshot answer(List<String> hosts, ProcInfo... procs) {
    SystemSnapshot snapshot =
        new SystemSnapshot(List.of(world(hosts, List.of(procs))), List.of(), "run", 1);
    system.expectMessageClass(SystemMessage.Snapshot.class).replyTo().tell(snapshot);
    return snapshot;
  }

  private void answerNothing() {
    system
        .expectMessageClass(SystemMessage.Snapshot.class)
        .replyTo()
        .tell(new SystemSnapshot(List.of(), List.of(), "run", 1));
  }

  private static WorldSnapshot world(
      List<String> hosts, List<ProcInfo> procs, PendingRanks... pending) {
    return new WorldSnapshot(
        TRAIN,
        Shape.of(8),
        new WorldStatus.Unhealthy(Instant.EPOCH),
        Labels.none(),
        hosts.stream()
            .map(at -> new HostInfo(HostId.of(TRAIN, hosts.indexOf(at)), at, RankSet.none()))
            .toList(),
        procs,
        List.of(pending));
  }

  private ProcInfo lost(int rank) {
    return proc(rank, agent, KILLED);
  }

  private static ProcInfo proc(int rank, TestProbe<ProcMessage> agent, ProcHealth health) {
    String reference = ActorRefResolver.get(kit.system()).toSerializationFormat(agent.ref());
    return new ProcInfo(
        rank(rank),
        new Incarnation(1, 1),
        NOWHERE,
        100,
        new ProcAddress(reference),
        Labels.none(),
        health,
        Optional.empty(),
        List.of());
  }

  private static ProcSnapshot snapshotOf(ProcId proc) {
    return new ProcSnapshot(
        proc, new Incarnation(1, 1), 100, Duration.ofSeconds(7), 0, 0, List.of());
  }

  private static HostProcs procs(long incarnation, ProcId proc) {
    return new HostProcs(
        node,
        100,
        List.of(
            new HostProcs.HostProc(
                new ProcIncarnation(proc, incarnation),
                ChildState.READY,
                100,
                Duration.ofSeconds(8),
                "")));
  }

  /** Returns the result after the time for answers has passed. */
  private static <T> T get(CompletionStage<T> stage) {
    ManualTime.get(kit.system()).timePasses(TIMEOUT);
    return Waiting.get(stage);
  }
}
