package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Channel;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.TimedOut;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.messaging.ActorPorts;
import io.rankmesh.internal.proc.messaging.MemberChannels;
import io.rankmesh.internal.proc.messaging.ProcMessaging;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.proc.ConfigureReply;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MeshAgentMessage.Configure;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages by name to procs whose address is not known yet. */
class ResolvingTest {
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
    here = new TestNode("mesh.proc.advanced.outgoing-queue = 100000");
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
    assertThat(near.returned.receiveMessage().reason()).isEqualTo(new NoSuchName(far.id));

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
    try (TestNode hasty = new TestNode(TestNode.SHORT_TIMEOUT)) {
      NodeProc resolving = hasty.proc(world + "[2]");
      NodeProc waiting = new NodeProc(hasty, world + "[3]", ProcMode.CONFIGURED, 1);
      for (NodeProc sender : List.of(resolving, waiting)) {
        sender.client().send(port, "1");
      }

      for (NodeProc sender : List.of(resolving, waiting)) {
        assertThat(sender.returned.receiveMessage().reason())
            .isEqualTo(new TimedOut(Duration.ofMillis(100)));
      }
      resolving.hears(far);
      assertThat(hasty.statsOf(there).orElseThrow().posted()).as("not sent later").isZero();
    }
  }

  @Test
  @DisplayName(
      "the first message of a channel waits for its address during an outage of the control plane")
  void aChannelOutlastsTheDeliveryTimeout() {
    try (TestNode hasty = new TestNode(TestNode.SHORT_TIMEOUT)) {
      NodeProc sender = hasty.proc(world + "[2]");
      ProcMessaging messaging = (ProcMessaging) Links.get(hasty.kit.system()).local(sender.id);
      ActorId member = sender.actor("member");
      MemberChannels channels = messaging.channels().onSpawned(member, Optional.empty());

      CompletableFuture<?> outcome =
          new ActorPorts(member, messaging, Optional::empty, Optional.of(channels))
              .channel("c", String.class, text -> {})
              .deliver(1, "text");

      for (int retry = 0; retry < 20; retry++) { // four times the delivery timeout
        sender.expectAsks(far);
      }
      assertThat(outcome).isNotDone();
    }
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
    assertThat(back.reason()).isEqualTo(new NoSuchName(near.id));
  }

  @Test
  @DisplayName("a new channel does not use the route to a predecessor")
  void aChannelConfirmsTheAddress() {
    near.hears(far);
    NodeProc successor = there.proc(far.id.toString(), 2);
    channel(successor);

    channel(near).deliver(1, "1");
    near.expectAsks(far);
    near.hears(successor);

    expect("1");
  }

  @Test
  @DisplayName("a new channel uses the known route while the control plane is silent")
  void aChannelWorksWithoutTheControlPlane() {
    try (TestNode repeating = new TestNode("mesh.proc.advanced.retry-interval = 20ms")) {
      NodeProc sender = repeating.proc(world + "[2]");
      sender.hears(far);
      channel(far);

      channel(sender).deliver(1, "1");

      expect("1");
    }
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

  @Test
  @DisplayName("after a takeover, the new control plane is asked about a channel's peers")
  void aChannelSubscribesAgain() {
    channel(near).deliver(1, "1");
    near.expectAsks(far);
    near.hears(far);
    Epoch next = new Epoch(2);

    near.agent.tell(new ProcMessage.JoinAgain(next));
    SystemMessage.Join join = near.system.expectMessageClass(SystemMessage.Join.class);
    join.replyTo().tell(new JoinReply.Joined(near.id, next));

    near.expectAsks(far);
  }

  /** Spawns a member that opens a channel while it starts. */
  private Channel<String> channel(NodeProc proc) {
    CompletableFuture<Channel<String>> opened = new CompletableFuture<>();
    proc.local()
        .spawn(
            "member",
            String.class,
            ports -> {
              opened.complete(ports.channel("c", String.class, texts.getRef()::tell));
              return Behaviors.empty();
            });
    return Waiting.get(opened);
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
