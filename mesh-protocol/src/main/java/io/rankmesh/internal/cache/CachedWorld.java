package io.rankmesh.internal.cache;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.protocol.PendingRuns;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import scala.collection.immutable.TreeMap;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;
import scala.math.Ordering$;

/**
 * What a subscriber knows of one world. Immutable. Successive states share their unchanged ranks in
 * Scala's persistent maps, so the change of one of n ranks takes O(log n) time.
 */
public final class CachedWorld {
  private static final TreeMap<Integer, CachedRank> NO_RANKS =
      new TreeMap<>(Ordering$.MODULE$.comparatorToOrdering(Comparator.<Integer>naturalOrder()));

  private final WorldSnapshot summary;
  private final Optional<ShardMap> shards;
  private final TreeMap<Integer, CachedRank> ranks;
  private final TreeMap<Integer, CachedRank> notAlive;
  private final int started;
  private final Optional<TerminationCause> end;

  private CachedWorld(
      WorldSnapshot summary,
      Optional<ShardMap> shards,
      TreeMap<Integer, CachedRank> ranks,
      TreeMap<Integer, CachedRank> notAlive,
      int started,
      Optional<TerminationCause> end) {
    this.summary = summary;
    this.shards = shards;
    this.ranks = ranks;
    this.notAlive = notAlive;
    this.started = started;
    this.end = end;
  }

  /** Returns a world of which nothing is known yet. */
  public static CachedWorld unknown(WorldRef world) {
    WorldSnapshot summary =
        new WorldSnapshot(
            world.name(),
            world.uid(),
            Shape.unknown(),
            new WorldStatus.AwaitingCreation(),
            Labels.none(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            WorldProblems.none(),
            false,
            Duration.ZERO,
            Map.of(),
            false,
            Optional.empty());
    return new CachedWorld(summary, Optional.empty(), NO_RANKS, NO_RANKS, 0, Optional.empty());
  }

  /** Returns the world without its hosts and ranks. */
  public WorldSnapshot summary() {
    return summary;
  }

  /**
   * Returns the ranks of each shard, if the world is a service. The object stays until they change.
   */
  public Optional<ShardMap> shards() {
    return shards;
  }

  public WorldId id() {
    return summary.world();
  }

  public boolean isCreated() {
    return !(summary.status() instanceof WorldStatus.AwaitingCreation);
  }

  /**
   * Returns why the world has terminated, if it has. The other methods then return its last known
   * state.
   */
  public Optional<TerminationCause> end() {
    return end;
  }

  public CachedRank rank(int rank) {
    return OptionConverters.toJava(ranks.get(rank))
        .orElseGet(() -> CachedRank.unknown(id().proc(rank)));
  }

  /** Returns the ranks that have got a host or have started, in order. */
  public Stream<CachedRank> ranks() {
    return CollectionConverters.asJava(ranks).values().stream();
  }

  /** Returns those of {@link #ranks} that are pending, unreachable or have ended. */
  public Stream<CachedRank> notAlive() {
    return notAlive.isEmpty()
        ? Stream.empty()
        : CollectionConverters.asJava(notAlive).values().stream();
  }

  /** Returns whether each rank {@linkplain CachedRank#hasStarted has started}. */
  public boolean haveAllStarted() {
    return isCreated() && started == summary.size().orElseThrow();
  }

  /** Returns the world as a snapshot without hosts, in O(n) time. */
  public WorldSnapshot toSnapshot() {
    return toSnapshot(List.of());
  }

  /** Returns the world as a snapshot with these hosts. */
  public WorldSnapshot toSnapshot(List<HostInfo> hosts) {
    PendingRuns pending = new PendingRuns(id(), summary.replicas());
    ranks().forEach(rank -> pending.add(rank.id().rank().value(), rank.pending()));
    List<ProcInfo> procs =
        ranks().filter(rank -> rank.pending().isEmpty()).flatMap(r -> r.proc().stream()).toList();
    List<PendingRanks> runs = isCreated() ? pending.upTo(summary.shape().size()) : List.of();
    return summary.with(hosts, procs, runs).with(summary.problems());
  }

  /** Returns this world after its termination. */
  public CachedWorld terminated(TerminationCause cause) {
    return new CachedWorld(summary, shards, ranks, notAlive, started, Optional.of(cause));
  }

  CachedWorld with(WorldSnapshot status) {
    WorldSnapshot next = status.withoutParts();
    if (!Environment.Service.LABEL.matches(next.labels())
        || (shards.isPresent() && next.replicas().equals(summary.replicas()))) {
      return new CachedWorld(next, shards, ranks, notAlive, started, end);
    }
    ShardMap map = ShardMap.of(next);
    CachedWorld world = new CachedWorld(next, Optional.of(map), ranks, notAlive, started, end);
    for (CachedRank rank : ranks().toList()) {
      world = map.contains(rank.id().rank().value()) ? world : world.without(rank);
    }
    return world;
  }

  /** Forgets a replica that its shard has given up. */
  private CachedWorld without(CachedRank gone) {
    int rank = gone.id().rank().value();
    return new CachedWorld(
        summary,
        shards,
        ranks.removed(rank),
        notAlive.removed(rank),
        started - (gone.hasStarted() ? 1 : 0),
        end);
  }

  CachedWorld with(CachedRank next) {
    int rank = next.id().rank().value();
    boolean isAlive =
        next.pending().isEmpty() && next.proc().orElseThrow().health() instanceof ProcHealth.Alive;
    int more = Boolean.compare(next.hasStarted(), rank(rank).hasStarted());
    return new CachedWorld(
        summary,
        shards,
        ranks.updated(rank, next),
        isAlive ? notAlive.removed(rank) : notAlive.updated(rank, next),
        started + more,
        end);
  }
}
