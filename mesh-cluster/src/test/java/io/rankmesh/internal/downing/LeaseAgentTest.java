package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import io.rankmesh.MeshRoles;
import io.rankmesh.NodeConfig;
import io.rankmesh.internal.downing.LeaseAgent.Command;
import io.rankmesh.internal.downing.LeaseAgent.Confirm;
import io.rankmesh.internal.downing.LeaseAgent.Confirmed;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests a second agent on a sole control plane node. Only the test confirms its lease. */
class LeaseAgentTest {
  private static final LeaseSettings SETTINGS =
      new LeaseSettings(Duration.ofHours(1), Duration.ofHours(2), 1);
  private static ActorTestKit kit;
  private static String self;

  private final AtomicReference<Leases.State> published = new AtomicReference<>();
  private final ActorRef<Command> agent =
      kit.spawn(LeaseAgent.create(SETTINGS, () -> false, published::set));

  @BeforeAll
  static void formACluster() {
    kit = start(NodeConfig.withRoles(MeshRoles.SYSTEM));
    Cluster cluster = Cluster.get(kit.system());
    cluster.join(cluster.selfAddress());
    Waiting.until("the node", () -> cluster.selfMember().status() == MemberStatus.up());
    self = ClusterView.name(cluster.selfUniqueAddress());
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  @Test
  @DisplayName("SY-3: a lease runs from the request, however late the confirmation arrives")
  void countsFromTheRequest() {
    state();
    long askedNs = System.nanoTime();

    agent.tell(new Confirmed(new Confirm(self, self, askedNs), self, SETTINGS, true, List.of()));

    assertThat(state().expiryNs()).isEqualTo(askedNs + SETTINGS.duration().toNanos());
  }

  @Test
  @DisplayName(
      "SY-3: a confirmation for an earlier process, or of a node that is catching up, gives no lease")
  void ignoresOtherConfirmations() {
    String predecessor = ClusterView.name(new ClusterNode(ClusterView.address(self), 1));
    long askedNs = System.nanoTime();

    agent.tell(
        new Confirmed(new Confirm(predecessor, self, askedNs), self, SETTINGS, true, List.of()));
    agent.tell(new Confirmed(new Confirm(self, self, askedNs), self, SETTINGS, false, List.of()));

    assertThat(state().expiryNs() - System.nanoTime()).isNotPositive();
  }

  @Test
  @DisplayName(
      "SY-3: a node confirms no lease of a removed host, and none in its predecessor's name")
  void confirmsOnlyMembers() {
    ActorTestKit removed = start(NodeConfig.detached());
    try {
      TestProbe<Command> replies = removed.createTestProbe();
      removed
          .system()
          .systemActorOf(
              Behaviors.monitor(Command.class, replies.ref(), Behaviors.ignore()),
              LeaseAgent.NAME,
              Props.empty());
      String host = ClusterView.name(new ClusterNode(removed.system().address().toString(), 1));

      agent.tell(new Confirm(host, self, 0));
      agent.tell(new Confirm(host, "predecessor", 0));

      replies.expectMessage(new LeaseAgent.Exited("predecessor"));
    } finally {
      removed.shutdownTestKit();
    }
  }

  @Test
  @DisplayName("SY-3: the reported exit of a reachable member does not end the wait for its lease")
  void aReachableMemberHasNotExited() {
    agent.tell(new LeaseAgent.Exited(self));

    assertThat(state().released()).doesNotContain(self);
  }

  /** Returns the state of the agent after it has handled all earlier messages. */
  private Leases.State state() {
    String marker = UUID.randomUUID().toString();
    agent.tell(new LeaseAgent.Released(marker));
    return Waiting.present(
        "the agent",
        () ->
            Optional.ofNullable(published.get())
                .filter(state -> state.released().contains(marker)));
  }

  private static ActorTestKit start(NodeConfig node) {
    return ActorTestKit.create(
        NodeConfig.SYSTEM_NAME, TestKits.patient(node.withAddress("127.0.0.1", 0).load()));
  }
}
