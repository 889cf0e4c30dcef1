package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.TimedOut;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.proc.MeshAgentMessage.Configure;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Probes;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages by name to procs whose address is not known yet. */
class ResolvingTest {
  private static final String SHORT_OUTAGE = "mesh.tolerated-outage = 100ms";
  private static final AtomicInteger WORLDS = new AtomicInteger();
  private static TestNode here;
  private static TestNode there;

  private String world;
  private NodeProc near;
  private NodeProc far;
  private PortId port;
  private TestProbe<String> texts;

  @BeforeAll
  static void startNodes() {
    here = new TestNode("mesh.link.advanced.queue = 100000");
    there = new TestNode();
  }

  @AfterAll
  static void stopNodes() {
    here.close();
    there.close();
  }

  @BeforeEach
  void startProcs() {
    world = "world-" + WORLDS.incrementAndGet();
    near = here.proc(world + "[0]");
    far = there.proc(world + "[1]");
    texts = there.probe(String.class);
    port = far.client().open(String.class, texts.getRef());
  }

  @Test
  @DisplayName(
      "RT-1: a proc requests an unknown address from the control plane until it is answered")
  void theAddressRequestIsRepeated() {
    try (TestNode repeating = new TestNode("mesh.proc.advanced.retry-interval = 20ms")) {
      NodeProc sender = repeating.proc(world + "[2]");
      ProcClient client = sender.client();

      client.send(port, "1");
      sender.expectAsks(far);
      sender.expectAsks(far);
      client.send(port, "2");
      sender.hears(far);

      expect("1", "2");
    }
  }

  @Test
  @DisplayName(
      "RT-1: waiting messages are returned if their proc does not exist; a later one requests "
          + "it again")
  void messagesToAMissingProcAreReturned() {
    ProcClient client = near.client();
    client.send(port, "1");
    near.expectAsks(far);
    near.agent.tell(new NoSuchProc(NodeProc.EPOCH, far.id, far.id, Optional.empty()));
    assertThat(near.returned.receiveMessage().cause()).isEqualTo(new NoSuchName(far.id));

    client.send(port, "2");
    near.expectAsks(far);
    near.hears(far);

    expect("2");
  }

  @Test
  @DisplayName(
      "RT-5: messages that wait for an address or Configure are returned after the delivery "
          + "timeout")
  void waitingMessagesAreReturnedAfterTheTimeout() {
    try (TestNode hasty = new TestNode(TestNode.SHORT_TIMEOUT, SHORT_OUTAGE)) {
      NodeProc resolving = hasty.proc(world + "[2]");
      NodeProc waiting = new NodeProc(hasty, world + "[3]", ProcMode.CONFIGURED, 1);
      for (NodeProc sender : List.of(resolving, waiting)) {
        sender.client().send(port, "1");
      }

      for (NodeProc sender : List.of(resolving, waiting)) {
        assertThat(sender.returned.receiveMessage().cause())
            .isEqualTo(new TimedOut(Duration.ofMillis(100)));
      }
      resolving.hears(far);
      assertThat(hasty.statsOf(there)).as("not sent later").isEmpty();
    }
  }

  @Test
  @DisplayName("a message waits for its address for as long as the control plane may be down")
  void aMessageOutlastsTheDeliveryTimeout() {
    try (TestNode hasty = new TestNode(TestNode.SHORT_TIMEOUT)) {
      NodeProc sender = hasty.proc(world + "[2]");

      sender.client().send(port, "1");

      for (int retry = 0; retry < 20; retry++) { // four times the delivery timeout
        sender.expectAsks(far);
      }
      sender.returned.expectNoMessage(Duration.ZERO);
    }
  }

  @Test
  @DisplayName("the search for a member goes on during an outage of the control plane")
  void aRendezvousOutlastsTheDeliveryTimeout() {
    try (TestNode hasty = new TestNode(TestNode.SHORT_TIMEOUT, SHORT_OUTAGE)) {
      NodeProc sender = hasty.proc(world + "[2]");
      ProcMessaging messaging =
          (ProcMessaging) Links.get(hasty.kit.system()).ports().local(sender.id);
      ActorId member = sender.actor("member");
      messaging.newActor(member, Optional.empty(), Optional::empty);

      CompletableFuture<?> state = messaging.rendezvous(member).find(1, "sums");

      for (int retry = 0; retry < 20; retry++) { // four times the delivery timeout
        sender.expectAsks(far);
      }
      assertThat(state).isNotDone();
    }
  }

  @Test
  @DisplayName("RT-4: envelopes leave only after Configure, even if their address is known")
  void envelopesLeaveOnlyAfterConfigure() {
    NodeProc waiting = new NodeProc(here, world + "[2]", ProcMode.CONFIGURED, 1);
    waiting.hears(far);
    near.hears(far);
    ProcClient client = waiting.client();
    client.send(port, "1");
    client.send(port, "2");
    waiting.settle();
    near.client().send(port, "sent later over the same link");
    expect("sent later over the same link");

    configure(waiting, Map.of());

    expect("1", "2");
    Probes.expectEmpty(texts);
  }

  @Test
  @DisplayName("RT-1: envelopes sent after Configure go directly to an address that it has given")
  void envelopesAfterConfigureAreSentDirectly() {
    NodeProc configured = new NodeProc(here, world + "[2]", ProcMode.CONFIGURED, 1);
    configure(configured, Map.of(far.id, far.address().address()));
    ProcClient client = configured.client();

    client.send(port, "3");
    client.send(port, "4");

    expect("3", "4");
    Probes.expectEmpty(texts, configured.system);
  }

  @Test
  @DisplayName("RT-4: envelopes sent before Configure are delivered in order, before later ones")
  void envelopesQueueBeforeConfigure() {
    NodeProc waiting = new NodeProc(here, world + "[2]", ProcMode.CONFIGURED, 1);
    ProcClient client = waiting.client();
    client.send(port, "5");
    client.send(port, "6");

    configure(waiting, Map.of(far.id, far.address().address()));
    client.send(port, "7");
    client.send(port, "8");

    expect("5", "6", "7", "8");
    Probes.expectEmpty(texts);
  }

  @Test
  @DisplayName("RT-3: an address received before Configure is used after Configure")
  void anAddressReceivedBeforeConfigureIsUsed() {
    NodeProc waiting = new NodeProc(here, world + "[2]", ProcMode.CONFIGURED, 1);
    ProcClient client = waiting.client();
    waiting.hears(far);
    client.send(port, "1");

    configure(waiting, Map.of());
    client.send(port, "2");

    expect("1", "2");
    waiting.system.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName(
      "RT-1, RT-4: an address is requested only after Configure, and once for all messages")
  void anAddressIsRequestedOnceAfterConfigure() {
    NodeProc waiting = new NodeProc(here, world + "[2]", ProcMode.CONFIGURED, 1);
    ProcClient client = waiting.client();
    client.send(port, "1");
    waiting.settle();
    waiting.system.expectNoMessage(Duration.ZERO);

    configure(waiting, Map.of());
    client.send(port, "2");

    waiting.expectAsks(far);
    waiting.hears(far);
    expect("1", "2");
    waiting.system.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("RT-3, SA-21: neither Configure nor an older incarnation replaces an address")
  void olderAddressesAreIgnored() {
    NodeProc waiting = new NodeProc(here, world + "[2]", ProcMode.CONFIGURED, 1);
    ProcAddress nowhere = new ProcAddress("akka://mesh@127.0.0.1:1/user/agent#1");
    waiting.hears(far);

    configure(waiting, Map.of(far.id, nowhere));
    waiting.agent.tell(new UpdateAddress(NodeProc.EPOCH, far.id, new Incarnation(0, 7), nowhere));

    waiting.client().send(port, "1");
    expect("1");
  }

  @ParameterizedTest
  @DisplayName(
      "RT-4: a message over a limit is returned until those that wait for the address have left")
  @CsvSource({"queue, 1", "queue-bytes, 1024B"})
  void waitingMessagesAreLimited(String limit, String value) {
    try (TestNode limited = new TestNode("mesh.link.advanced.%s = %s".formatted(limit, value))) {
      NodeProc sender = limited.proc(world + "[2]");
      ProcClient client = sender.client();
      String large = "x".repeat(2000);

      CompletableFuture<?> first = client.deliver(port, large);
      client.send(port, "over the limit");
      client.send(PortId.parse(world + "[3].other[0][0]"), "to another receiver");

      assertThat(sender.returned.receiveMessage().cause().toString())
          .contains("mesh.link.advanced." + limit);
      sender.hears(far);
      Waiting.get(first);
      client.send(port, "later");
      expect(large, "later");
      sender.returned.expectNoMessage(Duration.ZERO);
    }
  }

  @Test
  @DisplayName("SA-13: an Unbind keeps the addresses of other worlds")
  void anUnbindKeepsOtherAddresses() {
    near.hears(far);

    near.agent.tell(
        new Unbind(NodeProc.EPOCH, new WorldId("other"), Set.of(), Set.of(), Optional.empty()));

    near.client().send(port, "1");
    expect("1");
  }

  @Test
  @DisplayName("RT-3: a newer address replaces the one from Configure")
  void aNewerAddressReplacesTheOneFromConfigure() {
    NodeProc waiting = new NodeProc(here, world + "[2]", ProcMode.CONFIGURED, 1);
    ProcClient client = waiting.client();
    configure(waiting, Map.of(far.id, far.address().address()));
    client.send(port, "1");
    expect("1");
    try (TestNode elsewhere = new TestNode()) {
      NodeProc moved = elsewhere.proc(far.id.toString(), 2);
      TestProbe<String> movedTexts = elsewhere.probe(String.class);
      PortId same = moved.client().open(String.class, movedTexts.getRef());

      waiting.hears(moved);
      client.send(same, "2");

      movedTexts.expectMessage("2");
      texts.expectNoMessage(Duration.ZERO);
    }
  }

  @Test
  @DisplayName("SA-13: after Unbind, the proc requests the address again")
  void afterUnbindTheAddressIsRequested() {
    ProcClient client = near.client();
    near.hears(far);
    client.send(port, "1");
    expect("1");
    near.agent.tell(
        new Unbind(NodeProc.EPOCH, far.id.world(), Set.of(), Set.of(), Optional.empty()));
    near.settle();

    client.send(port, "2");
    near.expectAsks(far);
    near.hears(far);

    expect("2");
  }

  @Test
  @DisplayName("RT-4: messages of several threads keep their order while the address becomes known")
  void messagesOfSeveralThreadsKeepTheirOrder() {
    int threads = 4;
    int each = 1000;
    ProcClient client = near.client();
    CountDownLatch begun = new CountDownLatch(threads);
    List<CompletableFuture<Void>> senders = new ArrayList<>();
    for (int thread = 0; thread < threads; thread++) {
      String name = thread + " ";
      senders.add(
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < each; i++) {
                  client.send(port, name + i);
                  if (i == each / 10) {
                    begun.countDown();
                  }
                }
              },
              task -> new Thread(task).start()));
    }
    Waiting.await(begun);

    near.hears(far);

    Map<String, Integer> next = new HashMap<>();
    for (int i = 0; i < threads * each; i++) {
      String[] text = texts.receiveMessage().split(" ");
      assertThat(Integer.parseInt(text[1])).isEqualTo(next.getOrDefault(text[0], 0));
      next.merge(text[0], 1, Integer::sum);
    }
    senders.forEach(Waiting::get);
    near.returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("RT-5: a waiting message for a proc that has left this node does not follow it")
  void anUnserializedMessageStaysOnItsNode() {
    ProcClient client = near.client();
    client.send(port, "1");
    near.expectAsks(far);
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    near.agent.tell(
        new ProcMessage.Snapshot(
            here.callback(snapshot -> {
              blocked.countDown();
              Waiting.await(released);
            })));
    Waiting.await(blocked); // or the agent may still route the first message to the predecessor
    NodeProc predecessor = here.proc(far.id.toString(), 0);
    client.send(port, "2");
    here.kit.stop(predecessor.agent);
    released.countDown();

    near.hears(far);

    expect("1");
    assertThat(near.returned.receiveMessage().message()).isEqualTo("2");
  }

  @Test
  @DisplayName("a sender that never pauses does not keep the agent from its other work")
  void aBusySenderDoesNotStarveTheAgent() {
    ProcClient client = near.client();
    ActorId nobody = ProcId.parse(world + "[2]").actor("nobody", 0);
    AtomicBoolean isSending = new AtomicBoolean(true);
    CountDownLatch resent = new CountDownLatch(2);
    client.onReturned(
        here.callback(returned -> {
          if (isSending.get()) {
            client.send(nobody, "again");
            resent.countDown();
          }
        }));
    client.send(nobody, "waits for the address");
    near.system.expectMessageClass(SystemMessage.Resolve.class);

    try {
      near.agent.tell(here.proc(nobody.owner().toString()).address());
      Waiting.await(resent);

      near.settle();
    } finally {
      isSending.set(false);
    }
  }

  @Test
  @DisplayName("SA-21: a thread that outlives its proc does not reach the control plane")
  void anEndedProcDoesNotReachTheControlPlane() {
    ProcClient client = near.client();
    PortId root = WorldId.SYSTEM.proc(0).actor("root", 0).inbox();
    SystemMessage message = new SystemMessage.ReportUnreachable(far.id);
    client.send(root, message);
    near.system.expectMessage(message);
    here.kit.stop(near.agent);

    CompletableFuture<?> outcome = client.deliver(root, message);

    Throwable failure = Waiting.get(outcome.handle((done, thrown) -> thrown));
    assertThat(failure).isInstanceOf(UndeliverableException.class);
  }

  @Test
  @DisplayName("RT-1: a proc on the same node is reachable before Configure")
  void aProcOnTheSameNodeIsReachable() {
    NodeProc waiting = new NodeProc(there, world + "[2]", ProcMode.CONFIGURED, 1);
    TestProbe<Object> objects = there.probe(Object.class);
    PortId open = far.client().open(Object.class, objects.getRef());
    Object message = new Object(); // no serializer is bound to this class

    waiting.client().send(open, message);

    assertThat(objects.receiveMessage()).isSameAs(message);
  }

  @Test
  @DisplayName("RT-5: one message each to thousands of ports with long names arrives")
  void oneMessageEachToThousandsOfPortsArrives() {
    NodeProc longNamed = there.proc("w".repeat(200) + "[1]");
    TestProbe<Integer> numbers = there.probe(Integer.class);
    ProcClient taker = longNamed.client();
    List<PortId> ports =
        IntStream.range(0, 3000)
            .mapToObj(i -> taker.open(Integer.class, numbers.getRef()))
            .toList();
    ProcClient client = near.client();
    ports.forEach(to -> client.send(to, 1));

    near.hears(longNamed); // full frames are sent immediately

    ports.forEach(to -> numbers.expectMessage(1));
  }

  @Test
  @DisplayName("RT-5: waiting messages are returned when the proc of their sender ends")
  void waitingMessagesAreReturnedWhenTheProcEnds() {
    near.client().send(port, "1");
    near.expectAsks(far);

    here.kit.stop(near.agent);

    Undeliverable back = near.returned.receiveMessage();
    assertThat(back.cause()).isEqualTo(new NoSuchName(near.id));
  }

  @Test
  @DisplayName("RT-3: a proc subscribes to its routes again after a takeover")
  void resolvesAgainAfterATakeover() {
    near.hears(far);
    Epoch next = new Epoch(2);

    near.agent.tell(new ProcMessage.JoinAgain(next));
    near.system
        .expectMessageClass(SystemMessage.Join.class)
        .replyTo()
        .tell(new JoinReply.Joined(near.id, next));

    near.expectAsks(far);
  }

  private static void configure(NodeProc proc, Map<ProcId, ProcAddress> book) {
    ActorRef<SystemMessage> forwarder = proc.system.getRef();
    TestProbe<ConfigureReply> caller = proc.node.probe(ConfigureReply.class);
    ProcAddress address =
        new ProcAddress(
            ActorRefResolver.get(proc.node.kit.system()).toSerializationFormat(forwarder));
    proc.agent.tell(
        new Configure(new Rank(0), address, Optional.empty(), book, true, caller.getRef()));
    caller.expectMessageClass(ConfigureReply.Configured.class);
  }

  private void expect(String... expected) {
    for (String text : expected) {
      texts.expectMessage(text);
    }
  }
}
