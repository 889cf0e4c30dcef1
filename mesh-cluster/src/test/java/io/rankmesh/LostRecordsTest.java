package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.launch.NodeTermination;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The only control plane node is lost, and another one takes over that has not received its state.
 */
@Tag("faults")
class LostRecordsTest {
  private static final String NO_GOSSIP =
      Nodes.NO_DOWNING
          + Nodes.QUICK_RETRY
          + """
          akka.coordinated-shutdown.phases.cluster-exiting.timeout = 100ms
          mesh.store.advanced.gossip-interval = 1h
          mesh.store.advanced.reply-timeout = 1 minute
          """;

  @Test
  @DisplayName("SA-19: nodes that know nothing take the worlds over from the hosts")
  void worldsAreTakenOverFromTheHosts() {
    try (Nodes nodes = new Nodes(NO_GOSSIP)) {
      ActorSystem<Void> first = nodes.control();
      ActorSystem<Void> host = nodes.host("hostkept[0]");
      Nodes.join(first, host);
      ActorSystem<Void> client = nodes.client();
      World world = get(Mesh.get(client).createWorld(WorldSpec.named("kept").withShape("slot=2")));
      String execution = get(Mesh.get(client).snapshot(SnapshotFilter.all())).executionId();
      Waiting.until("the copy of the record", () -> hasCopy(host));
      ActorSystem<Void> second = nodes.control();
      Nodes.joinTo(Nodes.address(first), second);
      Waiting.until("two nodes", () -> isUp(second));

      SystemSnapshot snapshot =
          LoggingTestKit.warn("kept: taken over from its hosts")
              .expect(
                  second,
                  () -> {
                    replace(first, second);
                    return get(Mesh.get(client).snapshot(SnapshotFilter.all()));
                  });

      assertThat(snapshot.worlds())
          .singleElement()
          .returns(world.id(), WorldSnapshot::world)
          .returns(new WorldStatus.Live(), WorldSnapshot::status);
      assertThat(snapshot.executionId()).isEqualTo(execution);
    }
  }

  @Test
  @DisplayName(
      "SA-19: a control plane with the store of another mesh exits and leaves all procs alone")
  void theStoreOfAnotherMeshIsRefused(@TempDir Path store) {
    String onDisk = NO_GOSSIP + "\nmesh.store.directory = \"" + store + "\"";
    try (Nodes other = new Nodes(onDisk)) {
      ActorSystem<Void> alone = other.control();
      Nodes.join(alone);
      get(Mesh.get(alone).snapshot(SnapshotFilter.all()));
    }
    try (Nodes nodes = new Nodes(NO_GOSSIP);
        Nodes wrong = new Nodes(onDisk)) {
      ActorSystem<Void> first = nodes.control();
      ActorSystem<Void> host = nodes.host("hostkept[0]");
      Nodes.join(first, host);
      get(Mesh.get(nodes.client()).createWorld(WorldSpec.named("kept").withShape("slot=2")));
      Waiting.until("the copy of the record", () -> hasCopy(host));
      ActorSystem<Void> second = wrong.control();
      NodeTermination end = NodeTermination.of(second, Duration.ZERO);
      Nodes.joinTo(Nodes.address(first), second);
      Waiting.until("two nodes", () -> isUp(second));

      replace(first, second);

      get(second.getWhenTerminated());
      assertThat(end.why())
          .startsWith("its store " + store + " belongs to run ")
          .contains(" of another mesh, but the hosts run procs of run ");
    }
  }

  private static boolean hasCopy(ActorSystem<Void> host) {
    HostMessage.KeptRecords kept =
        get(
            AskPattern.<HostMessage, HostMessage.KeptRecords>ask(
                NodeActors.hostAgent(host, Nodes.address(host)),
                HostMessage.ReadRecords::new,
                Waiting.LIMIT,
                host.scheduler()));
    return !kept.copies().isEmpty();
  }

  private static boolean isUp(ActorSystem<Void> node) {
    return Cluster.get(node).selfMember().status() == MemberStatus.up();
  }

  /** Ends the first node without a handover. */
  private static void replace(ActorSystem<Void> first, ActorSystem<Void> second) {
    var lost = Cluster.get(first).selfMember().address();
    first.terminate();
    get(first.getWhenTerminated());
    Cluster.get(second).manager().tell(new Down(lost));
  }
}
