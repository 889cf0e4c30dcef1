package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.Notification.ReplyInTransit;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replies that exceed a frame, and bursts of events, between the control plane and other nodes. */
class ControlMessagesTest {
  private static final String LARGE = "x".repeat(1_000_000);

  @AutoClose private static LocalMesh local;

  @AutoClose private final Outside outside = new Outside();

  @BeforeAll
  static void start() {
    local = LocalMesh.start();
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-18: each subscriber receives all events of a burst that exceeds Artery's queue")
  void aBurstLosesNoEvent() {
    Mesh mesh = get(Mesh.attach(outside.client("remote"), List.of(local.mesh().address())));
    WorldSpec spec = WorldSpec.named("burst").withShape("slot=500");
    List<Queue<WorldEvent>> subscribers = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      Queue<WorldEvent> events = new ConcurrentLinkedQueue<>();
      subscribers.add(events);
      get(mesh.events(SnapshotFilter.world(spec.id()), events::add));
    }

    World world = get(mesh.createWorld(spec));

    for (Queue<WorldEvent> events : subscribers) {
      Waiting.until("the last event", () -> events.contains(new WorldEvent.Live(spec.id())));
      assertThat(events.stream().filter(WorldEvent.ProcJoined.class::isInstance).count())
          .isEqualTo(500);
    }
    get(world.stop());
  }

  @Test
  @DisplayName("SA-20: a remote client's world is either created, or refused with the limit")
  void aWorldFitsItsMessagesOrIsRefused() {
    Mesh mesh = get(Mesh.attach(outside.client("remote"), List.of(local.mesh().address())));
    WorldSpec spec = WorldSpec.named("noted").withShape("slot=1");

    assertThatThrownBy(() -> get(mesh.createWorld(spec.withLabel("note", LARGE))))
        .hasMessageContaining("bytes, but the limit is " + WorldRequest.MAX_BYTES);
    String largest = LARGE.substring(0, WorldRequest.MAX_BYTES - 100);
    get(get(mesh.createWorld(spec.withLabel("note", largest))).stop());
  }

  @Test
  @Tag("nightly")
  @Tag("faults")
  @DisplayName("a member of the cluster creates and stops a large world again and again")
  void createsAWorldRepeatedly() {
    try (Nodes nodes = new Nodes()) {
      Nodes.join(nodes.node(MeshRoles.SYSTEM, MeshRoles.HOST));
      Mesh mesh = Mesh.get(nodes.client());

      for (int round = 0; round < 30; round++) {
        World world = get(mesh.createWorld(WorldSpec.named("again").withShape("slot=1000")));
        assertThat(get(world.stop()).stopped()).hasSize(1000);
      }
    }
  }

  @Test
  @Tag("slow")
  @DisplayName("SA-18: after an update was returned, the next renewal gets the current state")
  void aReturnedUpdateEndsTheSubscription() {
    Config shortQueue =
        ConfigFactory.parseString("mesh.link.advanced.queue = 256")
            .withFallback(ConfigFactory.defaultApplication());
    try (LocalMesh small = LocalMesh.start(1, shortQueue)) {
      ActorSystem<Void> client = outside.client("remote");
      TypedSelection<SystemMessage> controlPlane =
          NodeActors.receptionist(client, small.mesh().address());
      Queue<Object> events = new ConcurrentLinkedQueue<>();
      ActorRef<Object> subscriber =
          client.systemActorOf(recorder(events), "subscriber", Props.empty());
      var subscribe =
          new SystemMessage.Subscribe(
              SnapshotFilter.all(), false, 0, Optional.empty(), subscriber.narrow());
      controlPlane.tell(subscribe);
      controlPlane.tell(new SystemMessage.Snapshot(SnapshotFilter.all(), subscriber.narrow()));
      Waiting.until("the subscription", () -> events.contains(new ReplyInTransit()));
      for (int i = 0; i < 150; i++) { // each has at least two updates
        get(small.mesh().createWorld(WorldSpec.named("overflow" + i).withShape("slot=1")));
      }

      Links.get(client); // until now, the updates have filled the queue

      Waiting.until(
          "another state",
          () -> {
            controlPlane.tell(subscribe);
            return events.stream().filter(WorldUpdate.State.class::isInstance).count() > 1;
          });
    }
  }

  @Test
  @DisplayName("SA-8: a repeated request does not repeat a large reply that is in transit")
  void largeRepliesDoNotPileUp() {
    WorldSpec spec = WorldSpec.named("labelled").withShape("slot=100");
    World world = get(local.mesh().createWorld(spec.withProcLabel("note", "x".repeat(5_000))));
    ActorSystem<Void> client = outside.client("remote");
    TypedSelection<SystemMessage> controlPlane =
        NodeActors.receptionist(client, local.mesh().address());
    TestProbe<Object> caller = TestProbe.create(client);
    var request = new SystemMessage.Snapshot(SnapshotFilter.all(), caller.ref().narrow());

    controlPlane.tell(request);
    controlPlane.tell(request);
    caller.expectMessage(new ReplyInTransit());
    Links.get(client); // until now, the client could not receive the reply

    assertThat(caller.expectMessageClass(SystemSnapshot.class).worlds().get(0).procs())
        .hasSize(100);
    get(world.stop());
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-22: a request fails with the reason if its large reply is always returned")
  void aReturnedReplyFailsItsRequest() {
    Config hasty =
        ConfigFactory.parseString("mesh.link { delivery-timeout = 2s, advanced.echo-ttl = 500ms }")
            .withFallback(ConfigFactory.defaultApplication());
    try (LocalMesh mesh = LocalMesh.start(1, hasty)) {
      WorldSpec spec = WorldSpec.named("wordy").withShape("slot=100");
      get(mesh.mesh().createWorld(spec.withProcLabel("note", "x".repeat(5_000))));
      ActorSystem<Void> withoutLinks = outside.client("remote", Nodes.QUICK_RETRY);
      ControlPlaneClient client = new ControlPlaneClient(withoutLinks, mesh.mesh().address());

      assertThatThrownBy(() -> get(client.snapshot(SnapshotFilter.all())))
          .isInstanceOf(MeshException.class)
          .hasMessageStartingWith("system: the reply to the snapshot request was returned 3 times");
    }
  }

  @Test
  @DisplayName("SA-16: small and large control messages to one actor arrive in order")
  void sizesDoNotReorderMessages() {
    ActorSystem<Void> client = outside.client("remote");
    Links.get(client);
    TestProbe<String> probe = TestProbe.create(client);
    ActorRef<String> recipient =
        fromMesh(ActorRefResolver.get(client).toSerializationFormat(probe.ref()));

    for (int i = 0; i < 6; i++) {
      LinkTransport.get(local.system()).send(recipient, i + (i % 2 == 0 ? LARGE : ""));
    }

    assertThat(IntStream.range(0, 6).mapToObj(i -> probe.receiveMessage().substring(0, 1)))
        .containsExactly("0", "1", "2", "3", "4", "5");
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-17: a large report arrives although the control plane exits right after it")
  void theLastReportArrives() {
    try (Nodes nodes = new Nodes()) {
      ActorSystem<Void> control = nodes.control();
      ActorSystem<Void> host = nodes.node(MeshRoles.HOST);
      Nodes.join(control, host);
      for (ActorSystem<Void> node : List.of(control, host)) {
        Mesh.get(node)
            .whenTerminated()
            .thenRun(
                () -> CoordinatedShutdown.get(node).runAll(CoordinatedShutdown.unknownReason()));
      }
      get(Mesh.get(control).createWorld(WorldSpec.named("last").withShape("slot=10000")));
      Mesh mesh = get(Mesh.attach(outside.client("remote"), List.of(Nodes.address(control))));

      assertThat(get(mesh.admin().shutdown()).stopped()).hasSize(10_000);
    }
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-17: a large report arrives from a control plane whose node is also the host")
  void theLastReportOfASingleNodeArrives() {
    try (Nodes nodes = new Nodes()) {
      ActorSystem<Void> node = nodes.node(MeshRoles.SYSTEM, MeshRoles.HOST);
      Nodes.join(node);
      Mesh.get(node)
          .whenTerminated()
          .thenRun(() -> CoordinatedShutdown.get(node).runAll(CoordinatedShutdown.unknownReason()));
      get(Mesh.get(node).createWorld(WorldSpec.named("last").withShape("slot=10000")));
      Mesh mesh = get(Mesh.attach(outside.client("remote"), List.of(Nodes.address(node))));

      assertThat(get(mesh.admin().shutdown()).stopped()).hasSize(10_000);
      get(node.getWhenTerminated());
    }
  }

  private static Behavior<Object> recorder(Queue<Object> messages) {
    return Behaviors.receiveMessage(message -> {
      messages.add(message);
      return Behaviors.same();
    });
  }

  private static <T> ActorRef<T> fromMesh(String reference) {
    return ActorRefResolver.get(local.system()).resolveActorRef(reference);
  }
}
