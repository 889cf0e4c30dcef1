package io.rankmesh.internal.downing;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.Network;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.internal.controlplane.MembershipEvent.LocalProcsLost;
import io.rankmesh.internal.controlplane.MembershipEvent.NodeRemoved;
import io.rankmesh.internal.downing.LeaseAgent.Command;
import io.rankmesh.internal.downing.LeaseAgent.Confirm;
import io.rankmesh.internal.downing.LeaseAgent.Confirmed;
import io.rankmesh.internal.downing.RemovalMargin.Count;
import io.rankmesh.internal.downing.RemovalMargin.Report;
import io.rankmesh.internal.downing.RemovalMargin.Terms;
import io.rankmesh.internal.downing.ReplacementWait.Cause;
import io.rankmesh.internal.launch.ArteryTermination;
import io.rankmesh.internal.membership.ClusterMembership;
import io.rankmesh.internal.membership.ControlPlaneQuorum;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the nodes of an application's cluster feed and follow their {@link RemovalMargin}.
 * They run only the leases of the mesh. A lease lasts for days, so the resolver never decides, and
 * a wait that a test expects can't end while it runs.
 */
class LostHostsTest {
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.actor.typed.library-extensions = ["%s"]
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.remote.artery.advanced.test-mode = on
      akka.cluster {
        downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
        split-brain-resolver.stable-after = 1d
        down-removal-margin = 300ms
        failure-detector.acceptable-heartbeat-pause = 300ms
        run-coordinated-shutdown-when-down = off
        jmx.enabled = off
      }
      """
          .formatted(ArteryTermination.class.getName());

  private static final String LONG_MARGIN = "akka.cluster.down-removal-margin = 1h";
  private static final String SHORT_LEASE = "akka.cluster.split-brain-resolver.stable-after = 1h";

  /** Settings with which a downed node is neither removed nor shut down. */
  private static final String NO_LEADER = "akka.cluster.leader-actions-interval = 1h";

  private static final String[] BOTH = {MeshRoles.SYSTEM, MeshRoles.HOST};
  private static final Duration DAY = Duration.ofDays(1);
  private static final Terms NO_TERMS = new Terms(Duration.ZERO, Duration.ZERO);

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName("SY-3: after the margin, the local procs of a paused host still wait for its lease")
  void aPausedHost() {
    ActorSystem<Void> control = node("", BOTH);
    node("", MeshRoles.HOST); // without its report, it could have extended the lease
    ActorSystem<Void> paused = node("", MeshRoles.HOST);
    awaitRenewal(paused);
    TestProbe<MembershipEvent> events = subscribe(control);

    expectLog(control, Cause.CONFIRMED_LEASE.text(), () -> remove(paused));

    assertThat(localProcs(control, paused).left()).isGreaterThan(DAY);
    Leases.get(control).reportExit(id(paused), List.of());
    assertThat(until(events, new NodeRemoved(id(paused))::equals))
        .doesNotContain(new LocalProcsLost(id(paused)));
  }

  @Test
  @DisplayName("SY-3: after its lease, a host's local procs wait for the margin, and no longer")
  void aCrashedHost() {
    ActorSystem<Void> control = node("akka.cluster.down-removal-margin = 2s", BOTH);
    ActorSystem<Void> crashed = withoutLeases("", BOTH);
    TestProbe<Command> replies = replaceAgent(crashed);
    awaitVoters(control);
    send(
        control,
        new Confirm(
            name(crashed),
            name(control),
            0,
            true,
            NO_TERMS,
            new Count(2, 2),
            List.of(),
            Optional.empty()));
    until(replies, Confirmed.class::isInstance);
    TestProbe<MembershipEvent> events = subscribe(control);
    long startNs = System.nanoTime();

    remove(crashed);

    assertThat(until(events, new LocalProcsLost(id(crashed))::equals))
        .doesNotContain(new NodeRemoved(id(crashed)));
    assertThat(since(startNs)).isGreaterThan(Duration.ofSeconds(2));
  }

  @Test
  @DisplayName("SY-3: if the losing side can renew leases, a whole lease must follow the margin")
  void aLosingMajority() {
    ActorSystem<Void> control = node(LONG_MARGIN, BOTH);
    ActorSystem<Void> first = node(LONG_MARGIN, BOTH);
    ActorSystem<Void> second = node(LONG_MARGIN, BOTH);
    awaitRenewal(first);
    Terms terms = Leases.get(control).margin().terms();

    remove(first, second);

    Waiting.until(
        "a wait that counts from the removal",
        () -> Leases.get(control).timeOfProcs(id(first)).compareTo(terms.sum()) < 0);
    assertThat(localProcs(control, first).left()).isGreaterThan(terms.expiry());
    assertThat(Leases.get(control).timeOfDownedHosts()).isGreaterThan(terms.expiry());
    assertThat(Leases.get(control).whenPredecessorsStopped()).as("the oldest node").isDone();
  }

  @Test
  @DisplayName("SY-3: a host's longer settings decide the waits, also on a node that joins later")
  void aHostWithLongerSettings() {
    ActorSystem<Void> control = node(SHORT_LEASE, BOTH);
    ActorSystem<Void> host = node("", BOTH);
    awaitRenewal(host);

    remove(host);
    ActorSystem<Void> newcomer = node(SHORT_LEASE, MeshRoles.SYSTEM);

    assertThat(localProcs(control, host).left()).isGreaterThan(DAY);
    Waiting.until("a report", () -> localProcs(newcomer, host).left().compareTo(DAY) > 0);
  }

  @Test
  @Tag("slow")
  @DisplayName("SY-3: all procs of a host with longer settings outlast this node's own wait")
  void processesWithLongerSettings() throws IOException {
    ActorSystem<Void> control =
        node("akka.cluster.split-brain-resolver.stable-after = 100ms", BOTH);
    TestProbe<MembershipEvent> events = subscribe(control);
    // While the port of a host is open, its exit is not known.
    try (ServerSocket paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Member slow = removedHost(paused.getLocalPort(), 1);
      Member usual = removedHost(paused.getLocalPort(), 2);
      Report report = new Report(ClusterView.name(slow), DAY, new Terms(DAY, DAY));
      send(control, new LeaseAgent.HostsLost("another node", List.of(report)));
      Waiting.until(
          "the report", () -> !Leases.get(control).timeOfProcs(ClusterState.node(slow)).isZero());

      publishRemoval(control, slow);
      publishRemoval(control, usual);

      assertThat(until(events, new NodeRemoved(ClusterState.node(usual))::equals))
          .doesNotContain(new NodeRemoved(ClusterState.node(slow)));
    }
  }

  @Test
  @DisplayName("SY-3: for a new mesh, a host waits by the settings of the lost control plane")
  void aLostControlPlane() {
    ActorSystem<Void> control = node("", BOTH);
    ActorSystem<Void> witness = node(SHORT_LEASE, MeshRoles.HOST);
    awaitRenewal(witness);

    Cluster.get(witness).down(control.address());

    Waiting.until("the wait", () -> Leases.get(witness).timeOfDownedHosts().compareTo(DAY) > 0);
  }

  @Test
  @DisplayName("SY-3: a new mesh waits for a host that is downed, but not removed yet")
  void aDownedHostIsAwaited() {
    ActorSystem<Void> control = node(NO_LEADER, MeshRoles.SYSTEM);
    ActorSystem<Void> host = start(NO_LEADER, MeshRoles.HOST);
    Leases leases = Leases.get(control);
    Waiting.until("the join", () -> leases.state().nodes().size() == 2);
    assertThat(leases.timeOfDownedHosts()).isZero();

    Cluster.get(control).down(host.address());

    Waiting.until("the wait", () -> !leases.timeOfDownedHosts().isZero());
  }

  @Test
  @DisplayName("SY-3: a new mesh waits for a removed host, even if its downing was not seen")
  void aRemovedHostIsAwaited() {
    ActorSystem<Void> control = node("", BOTH);
    awaitVoters(control);

    publishRemoval(control, removedHost(1, 1));

    Waiting.until("the wait", () -> !Leases.get(control).timeOfDownedHosts().isZero());
  }

  @Test
  @DisplayName("SY-3: a host gets no confirmation once it is downed, even before its removal")
  void aDownedHostIsNotConfirmed() {
    assertNoConfirmationAfterDowning(1);
  }

  @Test
  @DisplayName("SY-3: a downed node confirms no host")
  void aDownedNodeDoesNotConfirm() {
    assertNoConfirmationAfterDowning(0);
  }

  private void assertNoConfirmationAfterDowning(int index) {
    ActorSystem<Void> control = node(NO_LEADER, MeshRoles.SYSTEM);
    ActorSystem<Void> host = start(NO_LEADER, MeshRoles.HOST);
    TestProbe<Command> replies = replaceAgent(host);
    Leases leases = Leases.get(control);
    Confirm request =
        new Confirm(
            name(host), name(control), 0, true, NO_TERMS, Count.NONE, List.of(), Optional.empty());
    Waiting.until("the join", () -> leases.state().nodes().size() == 2);
    send(control, request);
    until(replies, Confirmed.class::isInstance);

    Cluster.get(control).down(nodes.get(index).address());
    Waiting.until("the downing", () -> leases.state().nodes().size() == 1);
    send(control, request);
    send(
        control,
        new Confirm(
            name(host),
            "a predecessor",
            0,
            true,
            NO_TERMS,
            Count.NONE,
            List.of(),
            Optional.empty()));

    assertThat(until(replies, LeaseAgent.Exited.class::isInstance))
        .noneMatch(Confirmed.class::isInstance);
  }

  @Test
  @DisplayName("SA-30: a node knows no replicas of the store once it is downed")
  void aDownedNodeStoresNothing() {
    ActorSystem<Void> node = node(NO_LEADER, MeshRoles.SYSTEM);
    Cluster cluster = Cluster.get(node);
    ControlPlaneQuorum members = new ControlPlaneQuorum(node, DAY);
    Waiting.until("the replica", () -> members.admitted().equals(List.of(id(node))));

    cluster.down(node.address());
    Waiting.until("the downing", () -> cluster.selfMember().status() == MemberStatus.down());

    assertThat(members.admitted()).isEmpty();
    assertThat(cluster.isTerminated()).isFalse();
  }

  private ActorSystem<Void> node(String settings, String... roles) {
    ActorSystem<Void> node = withoutLeases(settings, roles);
    Leases.get(node);
    return node;
  }

  private ActorSystem<Void> withoutLeases(String settings, String... roles) {
    ActorSystem<Void> node = start(settings, roles);
    Waiting.until("the node", () -> Cluster.get(node).selfMember().status() == MemberStatus.up());
    return node;
  }

  private ActorSystem<Void> start(String settings, String... roles) {
    Config config =
        ConfigFactory.parseMap(Map.of("akka.cluster.roles", List.of(roles)))
            .withFallback(ConfigFactory.parseString(SETTINGS + settings))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop", config);
    nodes.add(node);
    Cluster.get(node).join(nodes.get(0).address());
    return node;
  }

  /** Waits until the agent of a node sees all nodes up. */
  private void awaitVoters(ActorSystem<Void> node) {
    Count all = new Count(count(MeshRoles.SYSTEM), count(MeshRoles.HOST));
    Waiting.until("the voters", () -> Leases.get(node).margin().voters().equals(all));
  }

  private int count(String role) {
    return (int) nodes.stream().filter(it -> Cluster.get(it).selfMember().hasRole(role)).count();
  }

  /** Waits for a lease that the host has requested while all nodes saw each other up. */
  private void awaitRenewal(ActorSystem<Void> host) {
    nodes.forEach(this::awaitVoters);
    Duration shortest =
        nodes.stream()
            .map(node -> LeaseSettings.from(node.settings().config()).duration())
            .min(Duration::compareTo)
            .orElseThrow();
    long expiryNs = System.nanoTime() + shortest.toNanos();
    Waiting.until("a renewal", () -> Leases.get(host).state().expiryNs() - expiryNs > 0);
  }

  /** Cuts nodes off, and lets the first node remove them without their knowledge. */
  private void remove(ActorSystem<?>... lost) {
    Cluster cluster = Cluster.get(nodes.get(0));
    int remaining = nodes.size() - lost.length;
    for (ActorSystem<?> node : lost) {
      nodes.subList(0, remaining).forEach(kept -> Network.disconnect(kept, node.address()));
    }
    for (ActorSystem<?> node : lost) {
      cluster.down(node.address());
    }
    Waiting.until("the removal", () -> cluster.state().members().size() == remaining);
    Waiting.until("the agent", () -> Leases.get(nodes.get(0)).state().nodes().size() == remaining);
  }

  /**
   * Publishes an event past Akka Cluster, which registers its subscribers asynchronously. So this
   * first waits for the agent's start, and for a snapshot that queues behind its subscription.
   */
  private static void publishRemoval(ActorSystem<Void> node, Member host) {
    Waiting.until("the agent", () -> !Leases.get(node).state().nodes().isEmpty());
    TestProbe<Object> snapshot = TestProbe.create(node);
    Cluster.get(node).sendCurrentClusterState(Adapter.toClassic(snapshot.ref()));
    snapshot.receiveMessage();
    node.classicSystem()
        .eventStream()
        .publish(new ClusterEvent.MemberRemoved(host, MemberStatus.down()));
  }

  private Member removedHost(int port, long uid) {
    Member like = Cluster.get(nodes.get(0)).selfMember();
    var address = new Address(like.address().protocol(), "shop", "127.0.0.1", port);
    return new Member(
        new UniqueAddress(address, uid),
        2,
        MemberStatus.removed(),
        like.roles(),
        like.appVersion());
  }

  private static ReplacementWait localProcs(ActorSystem<Void> observer, ActorSystem<Void> host) {
    return Leases.get(observer).timeOfLocalProcs(id(host)).orElseThrow();
  }

  private static TestProbe<Command> replaceAgent(ActorSystem<Void> node) {
    TestProbe<Command> probe = TestProbe.create(node);
    node.systemActorOf(
        Behaviors.monitor(Command.class, probe.ref(), Behaviors.ignore()),
        LeaseAgent.NAME,
        Props.empty());
    return probe;
  }

  private static TestProbe<MembershipEvent> subscribe(ActorSystem<Void> node) {
    TestProbe<MembershipEvent> events = TestProbe.create(node);
    new ClusterMembership(node, Cluster.get(node)).subscribe(events.ref(), Set.of());
    until(events, MembershipEvent.Nodes.class::isInstance);
    return events;
  }

  private static void expectLog(ActorSystem<Void> node, String regex, Runnable action) {
    LoggingTestKit.empty()
        .withMessageRegex(regex)
        .withCheckExcess(false)
        .expect(
            node,
            () -> {
              action.run();
              return node;
            });
  }

  private static <T> List<T> until(TestProbe<T> probe, Predicate<T> isLast) {
    List<T> received = new ArrayList<>();
    do {
      received.add(probe.receiveMessage());
    } while (!isLast.test(received.getLast()));
    return received;
  }

  private static void send(ActorSystem<Void> node, Command message) {
    LeaseAgent.send(node, node.address().toString(), message);
  }

  private static Duration since(long startNs) {
    return Duration.ofNanos(System.nanoTime() - startNs);
  }

  private static ClusterNode id(ActorSystem<Void> node) {
    return ClusterState.node(Cluster.get(node).selfMember());
  }

  private static String name(ActorSystem<Void> node) {
    return ClusterView.name(id(node));
  }
}
