package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.downing.LeaseAgent.Command;
import io.rankmesh.internal.downing.LeaseAgent.Confirm;
import io.rankmesh.internal.downing.LeaseAgent.Confirmed;
import io.rankmesh.internal.downing.RemovalMargin.Count;
import io.rankmesh.internal.downing.RemovalMargin.Terms;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.TreeSet;

/** Tests a second agent on a sole control plane node. Only the test confirms its lease. */
class LeaseAgentTest {
  private static final Terms TERMS = new Terms(Duration.ZERO, Duration.ZERO);
  private final RemovalMargin margin = new RemovalMargin(self, TERMS, 0);

  private static final LeaseSettings SETTINGS =
      new LeaseSettings(Duration.ofHours(1), Duration.ofHours(2), 1);
  private static ActorTestKit kit;
  private static String self;

  private final AtomicReference<Leases.State> published = new AtomicReference<>();
  private final ActorRef<Command> agent =
      kit.spawn(LeaseAgent.create(SETTINGS, margin, () -> false, published::set));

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

    agent.tell(
        new Confirmed(
            confirm(self, self, askedNs),
            self,
            SETTINGS,
            TERMS,
            true,
            List.of(),
            Optional.empty()));

    assertThat(state().expiryNs()).isEqualTo(askedNs + SETTINGS.duration().toNanos());
  }

  @Test
  @DisplayName(
      "SY-3: a confirmation for an earlier process, or of a node that is catching up, gives no lease")
  void ignoresOtherConfirmations() {
    String predecessor = ClusterView.name(new ClusterNode(ClusterView.address(self), 1));
    long askedNs = System.nanoTime();

    agent.tell(
        new Confirmed(
            confirm(predecessor, self, askedNs),
            self,
            SETTINGS,
            TERMS,
            true,
            List.of(),
            Optional.empty()));
    agent.tell(
        new Confirmed(
            confirm(self, self, askedNs),
            self,
            SETTINGS,
            TERMS,
            false,
            List.of(),
            Optional.empty()));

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

      agent.tell(confirm(host, self, 0));
      agent.tell(confirm(host, "predecessor", 0));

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

  @Test
  @DisplayName("SY-3: a lease is no longer than the control plane node that confirms it allows")
  void takesTheShorterLeaseOfTheControlPlane() {
    LeaseSettings shorter = new LeaseSettings(Duration.ofMinutes(30), SETTINGS.outage(), 1);
    long askedNs = System.nanoTime();

    agent.tell(
        new Confirmed(
            confirm(self, self, askedNs), self, shorter, TERMS, true, List.of(), Optional.empty()));

    assertThat(state().expiryNs()).isEqualTo(askedNs + shorter.duration().toNanos());
  }

  @Test
  @DisplayName(
      "SY-3: a sole control plane node has an unlimited lease, but the last of three does not")
  void onlyASoleNodeHasAnUnlimitedLease() {
    LeaseSettings ofThree = new LeaseSettings(SETTINGS.duration(), SETTINGS.outage(), 2);
    AtomicReference<Leases.State> ofLast = new AtomicReference<>();
    ActorRef<Command> last = kit.spawn(LeaseAgent.create(ofThree, margin, () -> true, ofLast::set));

    assertThat(state().isUnlimited()).isTrue();
    assertThat(state(last, ofLast).isUnlimited()).isFalse();
  }

  @Test
  @DisplayName("SY-3: a control plane node grants leases only after it has caught up")
  void servesOnlyAfterCatchingUp() {
    Leases leases = Leases.get(kit.system());
    CompletableFuture<Void> caughtUp = new CompletableFuture<>();

    leases.serveAfter(caughtUp);
    assertThat(leases.isServing()).isFalse();

    caughtUp.complete(null);
    assertThat(leases.isServing()).isTrue();
  }

  @Test
  @DisplayName("SY-3: a node that is catching up renews neither its own lease nor that of a host")
  void renewsNothingWhileCatchingUp() {
    Waiting.until("the agent's first view of the cluster", () -> published.get() != null);
    ActorRef<Command> serving =
        kit.spawn(LeaseAgent.create(SETTINGS, margin, () -> true, state -> {}));

    assertAll(
        () -> assertThat(state().expiryNs() - System.nanoTime()).isNotPositive(),
        () -> assertThat(renewsTheLeaseOfItsNode(agent)).isFalse(),
        () -> Waiting.until("a renewal", () -> renewsTheLeaseOfItsNode(serving)));
  }

  @Test
  @DisplayName("SY-3: a downed node no longer counts as a member, even before its removal")
  void aDownedNodeIsNoMember() {
    Member downed = Cluster.get(kit.system()).selfMember().copy(MemberStatus.down());

    assertThat(viewOf(downed).notDown()).isEmpty();
  }

  @Test
  void tellsLeavingNodesFromExitingOnes() {
    Member leaving = Cluster.get(kit.system()).selfMember().copy(MemberStatus.leaving());
    Member exiting = leaving.copy(MemberStatus.exiting());

    assertThat(viewOf(leaving).nodes().all())
        .extracting(ClusterNodes.Node::status)
        .containsExactly(ClusterNodes.Status.LEAVING);
    assertThat(viewOf(exiting).nodes().all())
        .extracting(ClusterNodes.Node::status)
        .containsExactly(ClusterNodes.Status.EXITING);
  }

  private static Confirm confirm(String node, String recipient, long askedNs) {
    return new Confirm(
        node, recipient, askedNs, true, TERMS, Count.NONE, List.of(), Optional.empty());
  }

  /** Sends a request in the name of the node's own agent, and returns the effect of the reply. */
  private static boolean renewsTheLeaseOfItsNode(ActorRef<Command> node) {
    Leases leases = Leases.get(kit.system());
    Waiting.until("the node's own agent", () -> leases.state().nodes().contains(self));
    long askedNs = leases.state().expiryNs() + Duration.ofDays(1).toNanos();
    String marker = UUID.randomUUID().toString();
    node.tell(confirm(self, self, askedNs));
    node.tell(confirm(self, marker, askedNs));
    Waiting.until("both replies", () -> leases.state().released().contains(marker));
    return leases.state().expiryNs() - askedNs > 0;
  }

  /** Returns the state of the agent after it has handled all earlier messages. */
  private Leases.State state() {
    return state(agent, published);
  }

  private static Leases.State state(
      ActorRef<Command> agent, AtomicReference<Leases.State> published) {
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
        Addresses.SYSTEM_NAME, TestKits.patient(node.withAddress("127.0.0.1", 0).load()));
  }

  private static ClusterView viewOf(Member sole) {
    var state = Cluster.get(kit.system()).state();
    var members = new TreeSet<>(Member.ordering()).incl(sole);
    return ClusterView.of(
        state.copy(
            members, state.unreachable(), state.seenBy(), state.leader(), state.roleLeaderMap()));
  }
}
