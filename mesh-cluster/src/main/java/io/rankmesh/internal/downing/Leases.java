package io.rankmesh.internal.downing;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import io.rankmesh.internal.downing.PartitionDecision.Loss;
import io.rankmesh.internal.host.HostLease;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import scala.jdk.javaapi.DurationConverters;

/**
 * The extension that holds this host's lease, its permission to run ranks, and helps other hosts to
 * renew theirs (docs/adr/0008). Works with any downing provider. Thread-safe.
 */
public final class Leases implements Extension, HostLease {
  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final LeaseSettings settings;
  private final String self;
  private final RemovalMargin margin;
  private volatile State state =
      new State(false, Set.of(), System.nanoTime(), 1, List.of(), Set.of(), Set.of());

  private volatile Set<ClusterNode> awaited = Set.of();

  private volatile boolean isServing = true;

  /**
   * The instance that decides whether this host's lease never expires: this one, or the one passed
   * to {@link #shareJvmWith}.
   */
  private volatile Leases grantor = this;

  /**
   * The {@link LeaseAgent}'s latest snapshot of this node's lease and of the other members.
   *
   * @param isUnlimited whether no other node can remove this one
   * @param members the members that are not down
   * @param leastMajority the lowest majority that any control plane node (voter) requires for a
   *     lease
   * @param losses the members that do not reply to this node, and the voters that do not reply to
   *     other voters
   * @param released hosts whose ranks have stopped
   * @param exited nodes whose process is known to have exited
   */
  record State(
      boolean isUnlimited,
      Set<String> members,
      long expiryNs,
      int leastMajority,
      List<Loss> losses,
      Set<String> released,
      Set<String> exited) {}

  private Leases(ActorSystem<?> system) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.self = ClusterView.name(cluster.selfUniqueAddress());
    this.settings = LeaseSettings.from(system.settings().config());
    this.margin =
        new RemovalMargin(
            cluster.downingProvider() instanceof MeshDowning
                ? Duration.ZERO
                : DurationConverters.toJava(cluster.downingProvider().downRemovalMargin()),
            settings.expiry(),
            AwakeClock.nanos());
    system.systemActorOf(
        LeaseAgent.create(settings, margin, this::isServing, next -> state = next),
        LeaseAgent.NAME,
        MeshProps.AGENT);
  }

  /** Returns this extension for a cluster node. The first call starts the {@link LeaseAgent}. */
  public static Leases get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Lets this host share the unlimited lease of a control plane node in the same JVM, until that
   * node sees the host downed. A pause of the JVM then kills no ranks. That is safe because the
   * only node that could replace them is paused too.
   */
  public void shareJvmWith(Leases controlPlaneNode) {
    grantor = controlPlaneNode;
  }

  @Override
  public Duration remaining() {
    return grantor.isUnlimitedFor(self)
        ? UNLIMITED
        : Duration.ofNanos(Math.max(0, state.expiryNs - System.nanoTime()));
  }

  private boolean isUnlimitedFor(String host) {
    State now = state;
    return now.isUnlimited
        && (host.equals(self) || (now.members.contains(host) && !cluster.isTerminated()));
  }

  @Override
  public Duration renewalInterval() {
    return settings.interval();
  }

  @Override
  public void release() {
    members()
        .filter(ClusterView::isVoter)
        .forEach(
            voter ->
                LeaseAgent.send(system, voter.address().toString(), new LeaseAgent.Released(self)));
  }

  /**
   * Notifies the cluster that the process of a node has exited, with all its ranks.
   *
   * @param others addresses of further nodes to notify, whose cluster this node has not joined yet
   */
  public void reportExit(ClusterNode node, List<String> others) {
    reportExit(ClusterView.name(node), others);
  }

  void reportExit(String node, List<String> others) {
    Stream.concat(members().map(member -> member.address().toString()), others.stream())
        .distinct()
        .forEach(to -> LeaseAgent.send(system, to, new LeaseAgent.Exited(node)));
  }

  private Stream<Member> members() {
    return ClusterView.of(cluster.state()).members().values().stream();
  }

  /** Returns whether a cluster has removed a node. Akka remembers that for a day. */
  public static boolean isRemoved(ClusterNode node, CurrentClusterState state) {
    return ClusterInternals.removed(state)
        .anyMatch(removed -> ClusterView.name(removed).equals(ClusterView.name(node)));
  }

  /**
   * Returns how much longer a host that this cluster has removed may run local procs. Empty without
   * a split brain resolver; they then stop only with the host's lease.
   */
  public Optional<Duration> timeOfLocalProcs(ClusterNode host) {
    return margin.left(ClusterView.name(host), AwakeClock.nanos());
  }

  /** Completes when the split brain resolver must have stopped each downed control plane node. */
  public CompletableFuture<?> whenPredecessorsStopped() {
    Duration left = margin.untilTakeover(AwakeClock.nanos());
    return left.isZero()
        ? CompletableFuture.completedFuture(Done.getInstance())
        : AwakeClock.after(left);
  }

  /**
   * Records the lost hosts whose leases must expire before the control plane on this node replaces
   * their ranks. Does not block.
   */
  public void await(Set<ClusterNode> hosts) {
    awaited = Set.copyOf(hosts);
  }

  /** Returns the lost hosts whose leases must expire before their ranks are replaced. */
  public Set<ClusterNode> awaited() {
    return awaited;
  }

  /**
   * Returns whether this control plane node has been notified that the ranks of a host have
   * stopped.
   */
  public boolean isReleased(ClusterNode host) {
    return state.released.contains(ClusterView.name(host));
  }

  /**
   * Keeps this control plane node from granting leases until it has the state of its mesh. Nodes
   * with empty or foreign stores could otherwise keep ranks running that another cluster replaces.
   */
  public void serveAfter(CompletionStage<?> caughtUp) {
    isServing = false;
    caughtUp.thenRun(() -> isServing = true);
  }

  boolean isServing() {
    return isServing;
  }

  State state() {
    return state;
  }

  private static final class Id extends ExtensionId<Leases> {
    @Override
    public Leases createExtension(ActorSystem<?> system) {
      return new Leases(system);
    }
  }
}
