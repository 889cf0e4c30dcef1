package io.rankmesh.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.internal.controlplane.MembershipEvent.HostUp;
import io.rankmesh.internal.controlplane.MembershipEvent.NodeRemoved;
import io.rankmesh.internal.controlplane.MembershipEvent.NodeUnreachable;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.LeaseSettings;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.host.HostLease;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

class MembershipFeedTest {
  private static final String RESOLVER =
      """
      akka.cluster.downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
      akka.cluster.down-removal-margin = 300ms
      akka.cluster.run-coordinated-shutdown-when-down = off
      """;

  private final List<ActorTestKit> kits = new ArrayList<>();

  @AfterEach
  void stop() {
    kits.forEach(ActorTestKit::shutdownTestKit);
  }

  @Test
  @DisplayName("SY-3: a downed host that still runs is only unreachable until its exit is certain")
  void aDownedHost() {
    String settings = "akka.cluster.run-coordinated-shutdown-when-down = off";
    ActorSystem<Void> control = node(MeshRoles.SYSTEM, settings);
    ActorSystem<Void> host = node(MeshRoles.HOST, settings);
    TestProbe<MembershipEvent> events = subscribe(Set.of());
    ClusterNode node = ClusterState.node(Cluster.get(host).selfMember());
    Waiting.until("the lease", () -> !Leases.get(host).remaining().isZero());

    Cluster.get(control).down(Cluster.get(host).selfAddress());
    ActorSystem<Void> next = node(MeshRoles.HOST, settings);
    ClusterNode later = ClusterState.node(Cluster.get(next).selfMember());

    assertThat(until(events, event -> event instanceof HostUp up && up.node().equals(later)))
        .contains(new NodeUnreachable(node))
        .doesNotContain(new NodeRemoved(node));
    host.terminate();
    until(events, new NodeRemoved(node)::equals);

    Leases.get(next).release();
    Waiting.until("the release", () -> Leases.get(control).isReleased(later));
    Cluster.get(control).down(Cluster.get(next).selfAddress());
    assertThat(until(events, new NodeRemoved(later)::equals))
        .doesNotContain(new NodeUnreachable(later));
  }

  @Test
  @DisplayName("SA-17: a host is reported while it joins, and again when it is up")
  void aJoiningHost() {
    node(MeshRoles.SYSTEM, "");
    TestProbe<MembershipEvent> events = subscribe(Set.of());
    events.expectMessageClass(MembershipEvent.Nodes.class);

    ClusterNode host = ClusterState.node(Cluster.get(node(MeshRoles.HOST, "")).selfMember());

    assertThat(until(events, HostUp.class::isInstance))
        .startsWith(new MembershipEvent.HostJoining(host));
  }

  @Test
  @DisplayName("a host in the JVM of the control plane has no deadline until it is downed")
  void aHostInTheSameJvm() {
    String settings = "akka.cluster.run-coordinated-shutdown-when-down = off";
    ActorSystem<Void> control = node(MeshRoles.SYSTEM, settings);
    ActorSystem<Void> host = node(MeshRoles.HOST, settings);
    Leases leases = Leases.get(host);

    leases.shareJvmWith(Leases.get(control));
    Waiting.until("an unlimited lease", () -> leases.remaining().equals(HostLease.UNLIMITED));

    Cluster.get(control).down(Cluster.get(host).selfAddress());
    Duration limit = LeaseSettings.from(host.settings().config()).duration();
    Waiting.until("a limited lease", () -> leases.remaining().compareTo(limit) <= 0);
  }

  @Test
  @DisplayName(
      "SY-3: a new control plane waits for the lease of a removed host, and for the tolerated outage of a host of a former cluster")
  void storedHosts() throws IOException {
    String settings =
        """
        akka.cluster.run-coordinated-shutdown-when-down = off
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 200ms
        akka.cluster.split-brain-resolver.stable-after = 200ms
        akka.cluster.down-removal-margin = 300ms
        """;
    Cluster cluster = Cluster.get(node(MeshRoles.SYSTEM, settings));
    Member host = Cluster.get(node(MeshRoles.HOST, settings)).selfMember();
    cluster.down(host.address());
    Waiting.until("the removal", () -> cluster.state().members().size() == 1);
    try (ServerSocket paused = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      ClusterNode former = new ClusterNode("akka://mesh@127.0.0.1:" + paused.getLocalPort(), 1);
      ClusterNode removed = ClusterState.node(host);
      long startNs = System.nanoTime();

      // The timer of the first host starts first.
      TestProbe<MembershipEvent> events = subscribe(new LinkedHashSet<>(List.of(former, removed)));

      assertThat(until(events, new NodeRemoved(removed)::equals))
          .startsWith(new NodeUnreachable(former), new NodeUnreachable(removed))
          .anyMatch(event ->
              event instanceof MembershipEvent.Nodes members && members.nodes().contains(removed))
          .doesNotContain(new NodeRemoved(former));
      assertThat(Duration.ofNanos(System.nanoTime() - startNs))
          .isGreaterThan(Duration.ofMillis(700));
    }
  }

  @Test
  @DisplayName(
      "SY-3: the operator ends the wait for a host of a former cluster, through any member")
  void theOperatorReleasesAFormerHost() throws IOException {
    ActorSystem<Void> control = node(MeshRoles.SYSTEM, "");
    ActorSystem<Void> contact = node(MeshRoles.HOST, "");
    List.of(control, contact).forEach(ManualDowning::start);
    try (ServerSocket paused = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      ClusterNode former = new ClusterNode("akka://mesh@127.0.0.1:" + paused.getLocalPort(), 1);
      TestProbe<MembershipEvent> events = subscribe(Set.of(former));
      until(events, MembershipEvent.Nodes.class::isInstance);

      ManualDowning.request(
              contact,
              List.of(contact.address().toString()),
              List.of(former.address()),
              Duration.ofMinutes(1))
          .join();

      until(events, new NodeRemoved(former)::equals);
    }
    List<String> reachable = List.of(contact.address().toString());
    assertThatThrownBy(ManualDowning.request(contact, reachable, reachable, Waiting.LIMIT)::join)
        .hasMessageContaining("is reachable");
  }

  @ParameterizedTest
  @DisplayName(
      "SY-3, SY-8: a node that waits for its control plane, or for its first one, gives up")
  @ValueSource(
      strings = {
        "mesh.tolerated-outage = 1ms",
        "akka.cluster { failure-detector.acceptable-heartbeat-pause = 100ms, split-brain-resolver.stable-after = 100ms }"
      })
  void aNodeGivesUp(String deadline) {
    String withoutMajority = "mesh.control-plane-nodes = 3, " + deadline;
    Cluster cluster = Cluster.get(join(MeshRoles.SYSTEM, withoutMajority));

    Waiting.until(
        "the exit",
        () -> cluster.isTerminated() || cluster.selfMember().status() == MemberStatus.down());
  }

  @Test
  void onlyALongWaitForAMajorityIsLogged() {
    ActorSystem<Void> node = node(MeshRoles.SYSTEM, "");
    ControlPlaneQuorum members = new ControlPlaneQuorum(node, Duration.ofDays(1));

    members.missed(Duration.ofDays(5), Optional.empty()); // a message would suppress the next one

    LoggingTestKit.messageContains("waiting until a majority")
        .withLogLevel(Level.WARN)
        .withCheckExcess(false)
        .expect(
            node,
            () -> {
              members.missed(Duration.ofDays(6), Optional.empty());
              return members;
            });
  }

  @Test
  @DisplayName(
      "SY-3: a downed host stays unreachable, and the wait for its lease begins only with its removal")
  void aDownedHostMayStillRenewItsLease() {
    String settings =
        """
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 100ms
        akka.cluster.split-brain-resolver.stable-after = 100ms
        akka.cluster.down-removal-margin = 1ms
        """;
    ActorSystem<Void> control = node(MeshRoles.HOST, settings);
    Member self = Cluster.get(control).selfMember();
    Member downed = hostLike(self, 1, MemberStatus.down());
    Member removed = hostLike(self, 2, MemberStatus.removed());
    TestProbe<MembershipEvent> events = TestProbe.create(control);
    ActorRef<Object> feed =
        kits.get(0).spawn(MembershipFeed.create(events.ref(), Set.of())).unsafeUpcast();

    feed.tell(new ClusterEvent.MemberDowned(downed));
    feed.tell(new ClusterEvent.ReachableMember(downed));
    feed.tell(new ClusterEvent.MemberRemoved(removed, MemberStatus.down()));

    assertThat(until(events, NodeRemoved.class::isInstance))
        .containsExactly(
            new NodeUnreachable(ClusterState.node(downed)),
            new NodeUnreachable(ClusterState.node(removed)),
            new NodeRemoved(ClusterState.node(removed)));
  }

  @Test
  @DisplayName("SY-3: with Akka's resolver, a downed host drops its lease at once")
  void aDownedHostOfAnApplicationHasNoLease() {
    String settings = RESOLVER + "akka.cluster.split-brain-resolver.stable-after = 1d";
    node(MeshRoles.SYSTEM, settings);
    ActorSystem<Void> host = node(MeshRoles.HOST, settings);

    Waiting.until("the lease", () -> !Leases.get(host).remaining().isZero());

    Cluster.get(host).down(Cluster.get(host).selfAddress());

    Waiting.until("the end of the lease", () -> Leases.get(host).remaining().isZero());
  }

  /** Returns another incarnation at the address of a running host, so that its port is open. */
  private static Member hostLike(Member host, long uid, MemberStatus status) {
    return new Member(
        new UniqueAddress(host.address(), uid), 1, status, host.roles(), host.appVersion());
  }

  private ActorSystem<Void> node(String role, String settings) {
    ActorSystem<Void> node = join(role, settings);
    Waiting.until("the node", () -> Cluster.get(node).selfMember().status() == MemberStatus.up());
    return node;
  }

  private ActorSystem<Void> join(String role, String settings) {
    Config own =
        ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultApplication());
    ActorTestKit kit =
        ActorTestKit.create(
            Addresses.SYSTEM_NAME,
            NodeConfig.withRoles(role).withAddress("127.0.0.1", ReservedPorts.next()).over(own));
    kits.add(kit);
    Cluster cluster = Cluster.get(kit.system());
    cluster.join(Cluster.get(kits.get(0).system()).selfAddress());
    return kit.system();
  }

  private TestProbe<MembershipEvent> subscribe(Set<ClusterNode> stored) {

    ActorSystem<Void> control = kits.get(0).system();
    TestProbe<MembershipEvent> events = TestProbe.create(control);
    new ClusterMembership(control, Cluster.get(control)).subscribe(events.ref(), stored);
    return events;
  }

  private static List<MembershipEvent> until(
      TestProbe<MembershipEvent> events, Predicate<MembershipEvent> isLast) {
    List<MembershipEvent> received = new ArrayList<>();
    do {
      received.add(events.receiveMessage());
    } while (!isLast.test(received.getLast()));
    return received;
  }
}
