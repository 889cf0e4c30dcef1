package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.Identify;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.Association;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import akka.remote.artery.compress.CompressionProtocol$Events$ReceivedActorRefCompressionTable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.Option;

/**
 * A host that was cut off while a sole control plane node removed it. It would wait for the whole
 * tolerated outage unless it is told.
 */
class RemovedHostTest {
  private static final String SETTINGS =
      """
      mesh.tolerated-outage = 1h
      akka.cluster {
        failure-detector.acceptable-heartbeat-pause = 1s
        split-brain-resolver.stable-after = 2s
      }
      akka.remote.artery.advanced {
        test-mode = on
        compression.actor-refs.advertisement-interval = 500ms
      }
      """;

  @AutoClose private Nodes nodes;
  private ActorSystem<Void> control;
  private ActorSystem<Void> host;
  private final Queue<ThisActorSystemQuarantinedEvent> notices = new ConcurrentLinkedQueue<>();

  @Test
  @Tag("faults")
  @DisplayName("a removed host exits when it reaches the control plane that quarantined it")
  void aQuarantinedHostExits() {
    removeHostBehindPartition("");
    Waiting.until(
        "the control plane sends nothing more to the host",
        () ->
            associationWithHost()
                .filter(it -> it.associationState().isQuarantined())
                .filter(it -> !it.isStreamActive(Association.ControlQueueIndex()))
                .isPresent());

    assertThatHostExitsWhenItReturns();
    assertThat(notices).isNotEmpty();
  }

  @Test
  @Tag("faults")
  @DisplayName("a removed host exits even if it returns after its quarantine has ended")
  void aForgottenHostExits() {
    removeHostBehindPartition(
        "akka.remote.artery.advanced.remove-quarantined-association-after = 3s");
    Waiting.until("the end of the quarantine", () -> associationWithHost().isEmpty());

    assertThatHostExitsWhenItReturns();
    assertThat(notices).isEmpty();
  }

  @Test
  @Tag("slow")
  @DisplayName(
      "a host ignores the silent quarantine with which a terminating node drops all others")
  void aHarmlessQuarantineIsNoRemoval() {
    // Before the first compression table, the control plane can still read the host's messages.
    start(
        """
        akka.cluster.split-brain-resolver.stable-after = 1h
        akka.remote.artery.advanced.compression {
          actor-refs.advertisement-interval = 1h
          manifests.advertisement-interval = 1h
        }
        """);

    Option<Object> uid = Option.apply(transport(host).localAddress().uid());
    transport(control).quarantine(host.address(), uid, "terminating", /* harmless= */ true);

    Cluster cluster = Cluster.get(host);
    Waiting.until(
        "the host's reaction",
        () -> {
          host.classicSystem()
              .actorSelection(control.address() + "/system")
              .tell(new Identify(0), ActorRef.noSender()); // heartbeats cause no notice
          return !notices.isEmpty() || !cluster.state().getUnreachable().isEmpty();
        });
    assertThat(notices).isEmpty();
    assertThat(cluster.selfMember().status()).isEqualTo(MemberStatus.up());
  }

  private void start(String settings) {
    nodes = new Nodes(SETTINGS + settings);
    control = nodes.control();
    host = nodes.node(MeshRoles.HOST);
    Behavior<ThisActorSystemQuarantinedEvent> recorder =
        Behaviors.receiveMessage(notice -> {
          notices.add(notice);
          return Behaviors.same();
        });
    host.classicSystem()
        .eventStream()
        .subscribe(
            Adapter.toClassic(host.systemActorOf(recorder, "notices", Props.empty())),
            ThisActorSystemQuarantinedEvent.class);
    Nodes.join(control, host);
  }

  private void removeHostBehindPartition(String settings) {
    start(settings);
    // The host is then idle, and has no system messages left that it would resend.
    get(Mesh.get(host).snapshot(SnapshotFilter.all()));
    awaitCompression();
    Network.disconnect(host, control.address());
    for (ActorSystem<Void> node : List.of(control, host)) {
      Waiting.until("a lost node", () -> !Cluster.get(node).state().getUnreachable().isEmpty());
    }
    Cluster.get(control).down(host.address());
  }

  /** A quarantine discards the tables, so that compressed messages can no longer be read. */
  private void awaitCompression() {
    var tables =
        TestProbe.create(CompressionProtocol$Events$ReceivedActorRefCompressionTable.class, host);
    host.eventStream()
        .tell(
            new EventStream.Subscribe<>(
                CompressionProtocol$Events$ReceivedActorRefCompressionTable.class,
                tables.getRef()));
    tables.receiveMessage();
  }

  private Optional<Association> associationWithHost() {
    return Optional.ofNullable(
        transport(control).association(transport(host).localAddress().uid()));
  }

  private static ArteryTransport transport(ActorSystem<?> node) {
    ExtendedActorSystem classic = (ExtendedActorSystem) node.classicSystem();
    return (ArteryTransport) ((RemoteActorRefProvider) classic.provider()).transport();
  }

  private void assertThatHostExitsWhenItReturns() {
    assertThat(Cluster.get(host).selfMember().status()).isEqualTo(MemberStatus.up());

    Network.reconnect(host, control.address());

    get(host.getWhenTerminated());
    assertThat(CoordinatedShutdown.get(host).getShutdownReason())
        .contains(CoordinatedShutdown.clusterDowningReason());
    assertThat(Cluster.get(control).isTerminated()).isFalse();
  }
}
