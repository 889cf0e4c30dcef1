package io.rankmesh.internal.service;

import akka.Done;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.RankLocations;
import io.rankmesh.internal.client.UnfinishedWork;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.client.WorldSubscription;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Restart;
import io.rankmesh.internal.messaging.Outbox;
import io.rankmesh.internal.messaging.Receipt;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.internal.service.core.ReplicaSet;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.telemetry.service.ObservedService;
import io.rankmesh.internal.telemetry.service.ServiceObserver;
import io.rankmesh.internal.telemetry.service.ServiceTelemetry;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.service.MemberState;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.WorldId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's connection to one service, which lasts as long as the node. It tells the {@link Outbox}
 * where the ranks run, in whichever world has the name now. Thread-safe.
 */
public final class ServiceClient implements Directory, ObservedService {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceClient.class);

  private final WorldId id;
  private final ServiceLayout layout;

  /** The replicas that this node expects while it does not know the service's world. */
  private final ShardMap expected;

  private final ShardMap firstReplicas;
  private final AtomicBoolean hasAskedForNews = new AtomicBoolean();
  private final EarlyMessages early = new EarlyMessages();
  private final Map<Integer, CompletableFuture<Done>> admissions = new ConcurrentHashMap<>();

  private final Backlog backlog = new Backlog();
  private final WorldWatch watch;
  private final Router router;
  private final NodeLiveness nodes;
  private final Map<Integer, ReplicaSet> shards = new ConcurrentHashMap<>();

  private ServiceClient(ControlPlaneClient client, WorldId id, ShardMap expected) {
    this.id = id;
    this.layout = expected.layout();
    this.expected = expected;
    this.firstReplicas = new ShardMap(layout, Optional.empty());
    this.watch = WorldWatch.ofName(client, id);
    this.router = Router.get(client.system());
    this.nodes = new NodeLiveness(watch, router, this::refresh);
  }

  /**
   * Subscribes to a service.
   *
   * @param expected its layout, and the replicas that it is likely to have
   */
  public static ServiceClient start(ControlPlaneClient client, WorldId id, ShardMap expected) {
    ServiceClient service = new ServiceClient(client, id, expected);
    service.watch.add(service::onChange);
    ServiceTelemetry.get(client.system()).add(service);
    service.watch.start();
    service.nodes.start();
    UnfinishedWork.get(client.system()).flushAlso(service.early::whenRepeated);
    Futures.always(client.pending(), service.router.outbox()::close);
    return service;
  }

  /** Returns the service that a connection leads to; empty for any other world. */
  public static Optional<ServiceClient> of(WorldClient world) {
    return world.directory() instanceof ServiceClient service
        ? Optional.of(service)
        : Optional.empty();
  }

  /** Returns whether a world is a service, even if this node has not declared it. */
  public static boolean isService(WorldClient world) {
    return of(world).isPresent()
        || Environment.Service.LABEL.matches(world.watch().state().summary().labels());
  }

  public ServiceLayout layout() {
    return layout;
  }

  /**
   * Returns the replicas to which a message goes now. The object stays the same until they change.
   */
  public ShardMap addressees() {
    return early.isHolding() ? firstReplicas : current();
  }

  public EarlyMessages early() {
    return early;
  }

  /**
   * Completes when this node has learned that a rank is required. Its member starts only then, so
   * it finds in the database all writes whose messages it has missed while it was optional.
   */
  public CompletableFuture<Done> whenRequired(int rank) {
    CompletableFuture<Done> admission =
        admissions.computeIfAbsent(rank, _ -> new CompletableFuture<>());
    if (!admit(rank) && !hasAskedForNews.getAndSet(true)) {
      refresh();
    }
    return admission;
  }

  private boolean admit(int rank) {
    boolean isDue = watch.state().isCreated() && isRequired(rank);
    if (isDue) {
      Optional.ofNullable(admissions.remove(rank)).ifPresent(it -> it.complete(Done.getInstance()));
    }
    return isDue;
  }

  /**
   * Returns the replicas of the running service, or the expected ones while it has no world that
   * fits.
   */
  public ShardMap current() {
    return watch
        .state()
        .shards()
        .filter(running -> running.layout().equals(layout))
        .orElse(expected);
  }

  @Override
  public boolean isRequired(int rank) {
    ShardMap shards = current();
    return shards.contains(rank) && !shards.isOptional(rank);
  }

  @Override
  public boolean isDispensable(int rank) {
    return !isRequired(rank) && current().otherReplicas(rank).anyMatch(this::isRequired);
  }

  /** Returns whether the service has a rank, as far as this node knows. */
  @Override
  public boolean hasRank(int rank) {
    return current().contains(rank);
  }

  @Override
  public void onDispensable(int rank, Receipt message, long sizeBytes) {
    backlog.add(rank, message, sizeBytes, AwakeClock.nanos());
  }

  /** Returns what this node has learned about the replicas of a rank's shard. */
  public ReplicaSet replicasOf(int rank) {
    return shards.computeIfAbsent(layout.shardOf(rank), first -> new ReplicaSet(router.nanos()));
  }

  /**
   * Returns the node of a rank, unless its member is missing, unreachable, loading, failing or
   * optional.
   */
  public Optional<String> servingNode(int rank) {
    return running(watch.state().rank(rank))
        .filter(_ -> isRequired(rank))
        .filter(proc -> MemberState.of(proc) == MemberState.SERVING)
        .map(ProcInfo::node);
  }

  public boolean isFailing(int rank) {
    return running(watch.state().rank(rank))
        .filter(proc -> MemberState.of(proc) == MemberState.FAILING)
        .isPresent();
  }

  @Override
  public WorldId id() {
    return id;
  }

  @Override
  public int size() {
    return current().ranks().end();
  }

  @Override
  public int countShards(ShardHealth health) {
    return (int)
        IntStream.range(0, layout.shards()).filter(shard -> healthOf(shard) == health).count();
  }

  private ShardHealth healthOf(int shard) {
    ShardMap shards = current();
    long serving = shards.ranksOf(shard).filter(rank -> state(rank) == MemberState.SERVING).count();
    return ShardHealth.of(serving, shards.wanted(shard));
  }

  @Override
  public MemberState state(int rank) {
    CachedWorld world = watch.state();
    return running(world.rank(rank))
        .filter(proc -> conflictWith(world).isEmpty())
        .map(MemberState::of)
        .orElse(MemberState.MISSING);
  }

  @Override
  public int waitingMessages(int rank) {
    return isDispensable(rank)
        ? 0
        : router.outbox().unsettled(this, id().proc(rank).actor(id().name(), 0));
  }

  private Optional<ProcInfo> running(CachedRank rank) {
    return rank.live().filter(nodes::isAvailable);
  }

  public WorldClient world() {
    return new WorldClient(watch, router, this);
  }

  private void onChange(WorldDiff change) {
    if (conflictWith(change.before()).isEmpty()) {
      conflictWith(change.after()).ifPresent(conflict -> LOG.error("{}", conflict));
    }
    if (change.changesShards()) {
      router.telemetry().of(id).forEach(ServiceObserver::onReplicasChanged);
      backlog.retain(current()::isOptional, AwakeClock.nanos());
      hasAskedForNews.set(false);
      admissions.keySet().forEach(this::admit);
    }
    if (areReplicasKnown(change.before()) != areReplicasKnown(change.after())) {
      if (!areReplicasKnown(change.after())) {
        early.hold();
      } else if (current().ranks().equals(firstReplicas.ranks())
          || conflictWith(change.after()).isPresent()) {
        early.release();
      } else {
        Callbacks.threads().execute(early::repeat);
      }
    }
    // Tell the links the uid of each proc's node. If a node has restarted at the same
    // address, the link to it is still closed.
    change.ranks().stream()
        .boxed()
        .flatMap(rank -> change.after().rank(rank).live().stream())
        .forEach(proc -> router.links().known(proc.node(), proc.incarnation().nodeUid()));
    change.ranks().stream()
        .filter(rank -> hasMoved(change.before().rank(rank), change.after().rank(rank)))
        .forEach(rank -> router.telemetry().of(id()).forEach(ServiceObserver::onMove));
  }

  private static boolean hasMoved(CachedRank before, CachedRank after) {
    Function<ProcInfo, Long> node = proc -> proc.incarnation().nodeUid();
    return before.proc().isPresent() && !before.proc().map(node).equals(after.proc().map(node));
  }

  @Override
  public Location locate(ActorId member) {
    CachedWorld world = watch.state();
    if (!world.isCreated() || early.isHolding()) {
      return new Location.ComingBack(!nodes.isAlone());
    }
    Optional<FailureCause> conflict = conflictWith(world);
    if (conflict.isPresent()) {
      return new Location.Gone(conflict.get());
    }
    if (!hasRank(member.owner().rank().value())) {
      return new Location.Gone(new MemberUnavailable("its shard has no such replica"));
    }
    CachedRank rank = world.rank(member.owner().rank().value());
    return running(rank)
        .map(proc -> RankLocations.running(proc, Restart.BY_PROC))
        .orElseGet(() -> whileMissing(world, rank));
  }

  @Override
  public Optional<?> version() {
    return early.isHolding()
        ? Optional.empty()
        : nodes.version().map(liveness -> new Version(watch.state(), liveness));
  }

  private record Version(CachedWorld world, Object liveness) {}

  /** Messages wait for a missing member, unless its rank has no place and no prospect of one. */
  private static Location whileMissing(CachedWorld world, CachedRank rank) {
    Optional<WorldCause.Unplaced> unplaced = unplaced(world, rank.id().rank().value());
    if (unplaced.filter(cause -> !cause.isTemporary()).isPresent()) {
      return new Location.Gone(new MemberUnavailable(noPlace(unplaced.get())));
    }
    return new Location.ComingBack(
        unplaced.filter(cause -> cause.reason() == WaitReason.NO_HOST).isEmpty());
  }

  private static Optional<WorldCause.Unplaced> unplaced(CachedWorld world, int rank) {
    for (WorldCause cause : world.summary().problems().others()) {
      if (cause instanceof WorldCause.Unplaced some && some.ranks().contains(rank)) {
        return Optional.of(some);
      }
    }
    return Optional.empty();
  }

  private static String noPlace(WorldCause.Unplaced cause) {
    return "its rank has no place, because " + cause.reason().explanation(Optional.empty());
  }

  /**
   * Returns the shards and nodes of the service; empty if it has not started. If the control plane
   * does not reply in time, returns the shards as this node knows them.
   */
  public CompletableFuture<Optional<ServiceStatus>> status() {
    return watch
        .client()
        .snapshot(id(), watch.client().settings().inspectTimeout())
        .exceptionally(silence -> Optional.empty())
        .thenApply(world -> world.orElseGet(() -> watch.state().toSnapshot()).service());
  }

  @Override
  public String nameOf(ActorId member) {
    Optional<ProcInfo> proc = watch.state().rank(member.owner().rank().value()).proc();
    return layout.nameOf(
        member.owner(),
        current().hasReplicas(),
        proc.map(ProcInfo::node).map(Addresses::hostAndPort));
  }

  @Override
  public String whyUnavailable(ActorId member) {
    CachedWorld world = watch.state();
    if (world.isCreated()) {
      int rank = member.owner().rank().value();
      return unplaced(world, rank)
          .map(ServiceClient::noPlace)
          .or(() ->
              world
                  .rank(rank)
                  .live()
                  .filter(nodes::isUnreachable)
                  .map(proc -> "its node " + proc.node() + " is unreachable"))
          .orElseGet(() -> new RankLocations(world).whyUnavailable(member));
    }
    return stuckPredecessor()
        .map(cause -> "the service was stopped, and waits for one of its old members: " + cause)
        .orElse(
            "the service has not started; it needs the control plane, and a node with the role mesh-host that has declared it");
  }

  private Optional<WorldCause> stuckPredecessor() {
    return watch.previousEnd().orElse(null) instanceof TerminationCause.Stopped stopped
        ? stopped.causes().others().stream()
            .filter(WorldCause.CannotStop.class::isInstance)
            .findFirst()
        : Optional.empty();
  }

  /**
   * A service that stops loses the numbers that were set, so the next one may have other replicas.
   */
  private static boolean areReplicasKnown(CachedWorld world) {
    return world.isCreated()
        && !(world.summary().isStopping() && world.summary().replicas().isPresent());
  }

  private Optional<FailureCause> conflictWith(CachedWorld world) {
    if (!world.isCreated()) {
      return Optional.empty();
    }
    if (world.shards().isEmpty()) {
      return refusal(
          "a world that is not a service has this name; stop that world, or rename the service");
    }
    ServiceLayout actual = world.shards().get().layout();
    if (actual.foreignReplicas().isPresent()) {
      return refusal(ServiceLayout.FOREIGN_REPLICAS);
    }
    return actual.equals(layout)
        ? Optional.empty()
        : refusal(
            "this node declares the shape %s, but the service runs with %s; declare that shape, or use a new name for a new shape"
                .formatted(layout.shape(), actual.shape()));
  }

  private Optional<FailureCause> refusal(String why) {
    return Optional.of(new MemberUnavailable("service " + id + ": " + why));
  }

  /** Renews the subscription early, because a new control plane sends no updates before that. */
  @Override
  public void refresh() {
    watch.subscriber().tell(new WorldSubscription.Renew());
  }
}
