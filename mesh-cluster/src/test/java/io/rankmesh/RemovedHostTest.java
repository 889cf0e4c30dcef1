package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.eventstream.EventStream;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.Association;
import akka.remote.artery.compress.CompressionProtocol$Events$ReceivedActorRefCompressionTable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.Option;

/**
 * A host that was cut off while a sole control plane node removed it. It has a veto in its own view
 * of the cluster, so it would wait for the whole grace period unless it is told.
 */
@Tag("faults")
class RemovedHostTest {
  private static final String SETTINGS =
      """
      mesh.host.control-plane-grace = 1h
      akka.cluster {
        failure-detector.acceptable-heartbeat-pause = 1s
        failure-detector.acceptable-pause-on-same-machine = 0s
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

  @Test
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

    Network.reconnect(host, control.address());

    assertThatHostExits();
  }

  @Test
  @DisplayName("a removed host exits even if it returns after its quarantine has ended")
  void aForgottenHostExits() {
    removeHostBehindPartition(
        "akka.remote.artery.advanced.remove-quarantined-association-after = 3s");
    Waiting.until("the end of the quarantine", () -> associationWithHost().isEmpty());

    Network.reconnect(host, control.address());

    assertThatHostExits();
  }

  @Test
  @DisplayName(
      "a host ignores the silent quarantine with which a terminating node drops all others")
  void aHarmlessQuarantineIsNoRemoval() {
    nodes = new Nodes(SETTINGS + "akka.cluster.split-brain-resolver.stable-after = 1h");
    control = nodes.control();
    host = nodes.node(MeshRoles.HOST);
    Nodes.join(control, host);

    Option<Object> uid = Option.apply(transport(host).localAddress().uid());
    transport(control).quarantine(host.address(), uid, "terminating", /* harmless= */ true);

    Cluster cluster = Cluster.get(host);
    Waiting.until(
        "the host's reaction",
        () -> cluster.isTerminated() || !cluster.state().getUnreachable().isEmpty());
    assertThat(cluster.selfMember().status()).isEqualTo(MemberStatus.up());
  }

  private void removeHostBehindPartition(String settings) {
    nodes = new Nodes(SETTINGS + settings);
    control = nodes.control();
    host = nodes.node(MeshRoles.HOST);
    Nodes.join(control, host);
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

  private void assertThatHostExits() {
    get(host.getWhenTerminated());
    assertThat(CoordinatedShutdown.get(host).getShutdownReason())
        .contains(CoordinatedShutdown.clusterDowningReason());
    assertThat(Cluster.get(control).isTerminated()).isFalse();
  }
}
