package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.internal.controlplane.core.reconcile.ChangeTracker;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.RankSet;
import java.lang.System.Logger.Level;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.function.LongBinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Keeps the {@link ReplicaTable} of one service. It decides how many replicas each shard should
 * have, and adds the missing ones. The allocator chooses those that a shard gives up.
 *
 * <p>A number that an operator has set applies until it is reset, or a release declares it. Any
 * other stays as it is while it lies between the lowest and the highest declaration. So a canary
 * changes nothing, and no node that comes and goes makes a number swing. A node that declares no
 * replicas at all may be unable to run beside others, and so takes each shard back to one.
 */
public final class ServiceReplicas {
  /** Catches a mistyped number, which would fill every node. Declarations may exceed it. */
  private static final int MAX_REQUESTED = 32;

  private static final PerShard ONE = PerShard.all(1);

  private final MeshState mesh;
  private final WorldState world;
  private ShardMap map;

  /** The shards whose numbers have changed since the last {@link #review}. */
  private final BitSet resized = new BitSet();

  /**
   * Ranks that were added too recently for all senders to know them, by the round that added them.
   * They stay optional.
   */
  private final Set<RankSet> recent = new HashSet<>();

  /**
   * The ranks that were optional at the takeover. Senders may not know them, so they count as just
   * added.
   */
  private RankSet restored = RankSet.none();

  ServiceReplicas(MeshState mesh, WorldState world) {
    this.mesh = mesh;
    this.world = world;
    this.map = ShardMap.of(world.shape(), world.labels(), Optional.empty());
  }

  public ShardMap map() {
    return map;
  }

  void load(Optional<ReplicaTable> stored) {
    map = ShardMap.of(world.shape(), world.labels(), stored);
    restored = stored.map(ReplicaTable::optional).orElse(RankSet.none());
  }

  /** Gives a new service the lowest numbers that its hosts declare. */
  void begin() {
    if (areDeclaredByAll()) {
      update(Optional.of(ReplicaTable.of(map.layout(), declared(Math::min))));
    }
  }

  /**
   * Follows the declarations, and adds the replicas that are missing. Call it before each round of
   * planning.
   *
   * @param isCalm whether all hosts are known, and none is coming or going. Other declarations wait
   *     for that, so that a rolling update does not also have to load or give up replicas.
   * @return the shards whose numbers have changed since the last call
   */
  RankSet review(boolean isCalm) {
    boolean isAnyWithout = members().reports().anyMatch(report -> report.replicas().isEmpty());
    if (isAnyWithout && map.hasReplicas()) {
      renumber(ONE, ReplicaTable.NO_REQUESTS);
    } else if (isCalm && areDeclaredByAll()) {
      ReplicaTable table = table();
      PerShard lowest = declared(Math::min);
      PerShard highest = declared(Math::max);
      PerShard declared =
          perShard(shard ->
              Math.clamp(table.declared().get(shard), lowest.get(shard), highest.get(shard)));
      IntPredicate isAdopted =
          shard ->
              declared.get(shard) != table.declared().get(shard)
                  && declared.get(shard) == table.requested().get(shard);
      renumber(
          declared, perShard(shard -> isAdopted.test(shard) ? 0 : table.requested().get(shard)));
    }
    if (map.hasReplicas()) {
      grow(isAnyWithout);
    }
    RankSet changed = RankSet.of(resized.stream());
    resized.clear();
    return changed;
  }

  /** Handles {@link Change.SetReplicas}. Returns why it is refused, if so. */
  Optional<Refusal> request(RankSet selected, Optional<Integer> replicas) {
    int shards = map.layout().shards();
    if (selected.end() > shards) {
      return refuse(
          "there is no shard " + (selected.end() - 1), "choose from 0 to " + (shards - 1));
    } else if (!areDeclaredByAll()) {
      return refuse(
          "not all of its nodes allow several members of a shard",
          "call withReplicas in the declaration, even with the number 1, and update all nodes");
    }
    long most = Math.max(MAX_REQUESTED, declared(Math::min).max());
    if (replicas.filter(number -> number < 1 || number > most).isPresent()) {
      return refuse(
          "a shard can't get %s replicas".formatted(replicas.get()), "choose from 1 to " + most);
    }
    ReplicaTable table = table();
    PerShard requested =
        perShard(shard ->
            selected.isEmpty() || selected.contains(shard)
                ? replicas.orElse(0)
                : table.requested().get(shard));
    long ranks = perShard(table.withNumbers(table.declared(), requested)::wanted).sum(shards);
    if (ranks > ServiceLayout.MAX_RANKS) {
      return refuse(
          "its shards would have %s replicas together".formatted(ranks),
          "the limit is " + ServiceLayout.MAX_RANKS);
    }
    renumber(table.declared(), requested);
    return Optional.empty();
  }

  private Optional<Refusal> refuse(String reason, String next) {
    return Optional.of(new Refusal("service " + world.id(), reason, next));
  }

  private void renumber(PerShard declared, PerShard requested) {
    ReplicaTable next = table().withNumbers(declared, requested);
    BitSet changed = new BitSet();
    shards().filter(shard -> next.wanted(shard) != map.wanted(shard)).forEach(changed::set);
    changed.stream()
        .boxed()
        .collect(Collectors.groupingBy(next::wanted, TreeMap::new, Collectors.toList()))
        .forEach((replicas, shards) ->
            mesh.emit(
                new Effect.LogService(
                    world.id(),
                    Level.INFO,
                    "the number of replicas of shards [%s] is now %s"
                        .formatted(RankSet.of(shards), replicas))));
    resized.or(changed);
    boolean isPlain =
        !areDeclaredByAll() && next.ranks().equals(RankSet.range(0, map.layout().shards()));
    update(isPlain ? Optional.empty() : Optional.of(next));
  }

  /**
   * Adds the replicas that are missing, and lets requests wait for those whose members are about to
   * start.
   *
   * @param needsFirst whether each shard needs replica 0, for a node that can run no other
   */
  private void grow(boolean needsFirst) {
    int[] added = shards().flatMap(shard -> missing(shard, needsFirst)).toArray();
    awaitSenders(with(restored.stream(), added));
    restored = RankSet.none();
    ReplicaTable table = table();
    IntStream optional = table.optional().stream().filter(rank -> !mayBeRequired(rank));
    update(
        Optional.of(table.withRanks(with(table.ranks().stream(), added), with(optional, added))));
  }

  private void awaitSenders(RankSet ranks) {
    if (!ranks.isEmpty()) {
      recent.add(ranks);
      mesh.emit(
          new Effect.StartDeadline(
              new Effect.Deadline.NewReplicas(world.id(), ranks), ReplicaTable.SENDER_LAG));
    }
  }

  /**
   * Lets new ranks become required, because their {@link Effect.Deadline.NewReplicas} has expired.
   */
  public void onKnownToSenders(RankSet ranks) {
    recent.remove(ranks);
  }

  private boolean mayBeRequired(int rank) {
    return recent.stream().noneMatch(ranks -> ranks.contains(rank))
        && world.ranks().get(rank).filter(members()::isPrepared).isPresent();
  }

  private IntStream missing(int shard, boolean needsFirst) {
    long count = map.wanted(shard) - map.ranksOf(shard).count();
    return IntStream.iterate(shard, rank -> rank + map.layout().shards())
        .filter(rank -> !map.contains(rank))
        .limit(Math.max(count, needsFirst && !map.contains(shard) ? 1 : 0));
  }

  /** Lets requests do without these ranks until they serve again. */
  void makeOptional(IntStream ranks) {
    int[] added = ranks.filter(rank -> !map.isOptional(rank)).toArray();
    if (added.length > 0) {
      update(
          map.table()
              .map(
                  table -> table.withRanks(table.ranks(), with(table.optional().stream(), added))));
    }
  }

  /** Removes replicas that their shards give up, and that have no process. */
  void remove(Set<Integer> ranks) {
    if (ranks.isEmpty()) {
      return;
    }
    for (int rank : ranks) {
      ProcSlot slot = world.ranks().get(rank).orElse(ProcSlot.pending(world.id().proc(rank)));
      ChangeTracker.fail(
          world,
          slot,
          slot.proc() + " was given up, because its shard has more replicas than it should");
      mesh.ledger().remove(slot.proc());
      world.goal().clear(rank);
      world.ranks().remove(rank);
    }
    UnaryOperator<RankSet> without =
        set -> RankSet.of(set.stream().filter(rank -> !ranks.contains(rank)));
    update(
        map.table()
            .map(table ->
                table.withRanks(without.apply(table.ranks()), without.apply(table.optional()))));
  }

  private void update(Optional<ReplicaTable> next) {
    if (!next.equals(map.table())) {
      map = new ShardMap(map.layout(), next);
      world.reshape(map.worldShape(), map.worldLabels());
      mesh.wake(world);
    }
  }

  private boolean areDeclaredByAll() {
    return members().hosts().findAny().isPresent()
        && members().reports().allMatch(report -> report.replicas().isPresent());
  }

  private PerShard declared(LongBinaryOperator choice) {
    Stream<PerShard> all = members().reports().flatMap(report -> report.replicas().stream());
    return PerShard.combine(map.layout().shards(), all, choice).orElseThrow();
  }

  private ReplicaTable table() {
    return map.table().orElseGet(() -> ReplicaTable.of(map.layout(), ONE));
  }

  private ServiceMembers members() {
    return ServiceMembers.of(world);
  }

  private IntStream shards() {
    return IntStream.range(0, map.layout().shards());
  }

  private PerShard perShard(IntToLongFunction valueOfShard) {
    return PerShard.of(map.layout().shards(), valueOfShard);
  }

  private static RankSet with(IntStream ranks, int[] added) {
    return RankSet.of(IntStream.concat(ranks, IntStream.of(added)));
  }
}
