package io.rankmesh.internal.downing;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.cluster.Cluster;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.downing.PartitionDecision.Unreachable;
import io.rankmesh.internal.host.HostLease;
import io.rankmesh.internal.settings.DowningProviders;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.host.ClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import scala.jdk.javaapi.DurationConverters;

/**
 * The extension that holds this host's lease, its permission to run ranks, and helps other hosts to
 * renew theirs (docs/adr/quorums-and-leases.md). Works with any downing provider. Thread-safe.
 */
public final class Leases implements Extension, HostLease {
  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final LeaseSettings settings;
  private final String self;
  private final RemovalMargin margin;
  private final ActorRef<LeaseAgent.Command> agent;
  private final CompletableFuture<Done> held = new CompletableFuture<>();
  private volatile State state =
      new State(
          false,
          Set.of(),
          System.nanoTime(),
          1,
          List.of(),
          Set.of(),
          Set.of(),
          Set.of(),
          Optional.empty(),
          false,
          Map.of());

  private volatile Set<ClusterNode> awaited = Set.of();

  private volatile boolean isServing = true;
  private volatile boolean sharesJvmWithAll;

  /**
   * The instance that decides whether this host's lease never expires: this one, or the one passed
   * to {@link #shareJvmWith}.
   */
  private volatile Leases grantor = this;

  /**
   * The {@link LeaseAgent}'s latest snapshot of this node's lease and of the other nodes.
   *
   * @param isUnlimited whether no other node can remove this one
   * @param nodes the nodes that are not down
   * @param leastMajority the lowest majority that any control plane node requires for a lease
   * @param reports the nodes that do not reply to this node, and the control plane nodes that do
   *     not reply to each other
   * @param extending the hosts that may have the right to extend their lease
   * @param released hosts whose ranks have stopped
   * @param exited the nodes that have stopped for good
   * @param mesh the id of the standalone mesh that this node belongs to, if it has learned one
   * @param meshes the same for each member that has asked this node for a lease
   */
  record State(
      boolean isUnlimited,
      Set<String> nodes,
      long expiryNs,
      int leastMajority,
      List<Unreachable> reports,
      Set<String> extending,
      Set<String> released,
      Set<String> exited,
      Optional<String> mesh,
      boolean hasRanks,
      Map<String, Optional<String>> meshes) {}

  private Leases(ActorSystem<?> system) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.self = ClusterView.name(cluster.selfUniqueAddress());
    this.settings = LeaseSettings.from(system.settings().config());
    Duration ofResolver =
        DowningProviders.isOfMesh(system.settings().config())
            ? Duration.ZERO
            : DurationConverters.toJava(cluster.downingProvider().downRemovalMargin());
    this.margin =
        new RemovalMargin(
            self, new RemovalMargin.Terms(ofResolver, settings.expiry()), AwakeClock.nanos());
    this.agent =
        system.systemActorOf(
            LeaseAgent.create(settings, margin, this::isServing, this::update),
            LeaseAgent.NAME,
            MeshProps.AGENT);
  }

  private void update(State next) {
    state = next;
    if (next.expiryNs - System.nanoTime() > 0) {
      held.complete(Done.getInstance());
    }
  }

  /** Completes when this host has got its first lease. Callbacks must not block. */
  public CompletionStage<Done> whenHeld() {
    return held.minimalCompletionStage();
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

  /**
   * Makes this host's lease last until it sees itself downed. That is safe if all nodes of its
   * cluster run in this JVM, because they pause together.
   */
  public void shareJvmWithAll() {
    sharesJvmWithAll = true;
  }

  @Override
  public Duration remaining() {
    return grantor.isUnlimitedFor(self)
        ? UNLIMITED
        : Duration.ofNanos(Math.max(0, state.expiryNs - System.nanoTime()));
  }

  private boolean isUnlimitedFor(String host) {
    State now = state;
    boolean isMember = now.nodes.contains(host) && !cluster.isTerminated();
    return now.isUnlimited ? isMember || host.equals(self) : isMember && sharesJvmWithAll;
  }

  @Override
  public Duration renewalInterval() {
    return settings.interval();
  }

  @Override
  public void setHasRanks(boolean hasRanks) {
    agent.tell(new LeaseAgent.HasRanks(hasRanks));
  }

  @Override
  public void release() {
    broadcast(new LeaseAgent.Released(self), List.of());
  }

  /**
   * Notifies the cluster that the process of a node has exited, with all its ranks.
   *
   * @param others addresses of further nodes to notify, whose cluster this node has not joined yet
   */
  public void reportExit(ClusterNode node, List<String> others) {
    broadcast(new LeaseAgent.Exited(ClusterView.name(node)), others);
  }

  private void broadcast(LeaseAgent.Command message, List<String> others) {
    Set<String> nodes =
        ClusterView.of(cluster.state()).nodes().names(it -> it.isControlPlane() || it.isHost());
    Stream.concat(nodes.stream().map(ClusterView::address), others.stream())
        .distinct()
        .forEach(to -> LeaseAgent.send(system, to, message));
  }

  /**
   * Returns how much longer a host that this cluster has removed may run local procs, by what this
   * node knows so far. Empty without a split brain resolver; they then stop only with the host's
   * lease.
   */
  public Optional<ReplacementWait> timeOfLocalProcs(ClusterNode host) {
    return margin.untilLocalProcsStopped(ClusterView.name(host), AwakeClock.nanos());
  }

  /**
   * Returns how much longer a host that this cluster has removed may run any proc, by the longest
   * settings that this node has heard of. Zero without a split brain resolver.
   */
  public Duration timeOfProcs(ClusterNode host) {
    return margin.untilProcsStopped(ClusterView.name(host), AwakeClock.nanos());
  }

  @Override
  public Duration timeOfDownedHosts() {
    return margin.untilHostsStopped(AwakeClock.nanos());
  }

  /** Completes when the split brain resolver must have stopped each downed control plane node. */
  public CompletableFuture<?> whenPredecessorsStopped() {
    Duration left = margin.untilTakeover(AwakeClock.nanos());
    if (left.isZero()) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    CompletableFuture<Void> stopped = AwakeClock.after(left);
    Background.fromAkka(system.getWhenTerminated()).thenRun(() -> stopped.cancel(false));
    return stopped;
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

  /** Returns whether this node has been notified that the ranks of a host have stopped. */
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

  /** Notes which standalone mesh the store of this control plane node belongs to. */
  public void setMesh(String mesh) {
    if (!state.mesh.equals(Optional.of(mesh))) {
      agent.tell(new LeaseAgent.StoreOf(mesh));
    }
  }

  /** Returns the id of the mesh that a member has named in its last request for a lease. */
  public Optional<String> meshOf(ClusterNode member) {
    return state.meshes.getOrDefault(ClusterView.name(member), Optional.empty());
  }

  /** Returns whether a member of a standalone mesh has asked this node for a lease. */
  public boolean hasHeardFrom(ClusterNode member) {
    return state.meshes.containsKey(ClusterView.name(member));
  }

  boolean isServing() {
    return isServing;
  }

  RemovalMargin margin() {
    return margin;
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
