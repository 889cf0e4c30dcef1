package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.service.ServiceMembers;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks how many replicas each shard has. A number changes only for a reason, also in a takeover,
 * a shard loses only the replicas that it has too many of, and in the end it has the right number.
 */
final class ReplicaChecker {
  private final Mesh mesh;

  /** The replicas of each service at the last step of the newest control plane. */
  private final Map<WorldUid, ShardMap> last = new HashMap<>();

  /** The replicas in the newest record of each service that a majority has. */
  private final Map<WorldUid, Optional<ReplicaTable>> kept = new HashMap<>();

  private Optional<Plane> lastPlane = Optional.empty();
  private Optional<Change.SetReplicas> justAccepted = Optional.empty();
  private long resizedAt = -1;

  /** The shards whose numbers have changed at that time. */
  private final Set<Shard> resized = new HashSet<>();

  /** The numbers that were set for each service since its newest record that a majority has. */
  private final Map<WorldUid, List<PerShard>> unkept = new HashMap<>();

  /** When the newest control plane has added the ranks that have been optional since. */
  private final Map<ProcId, Long> addedAt = new HashMap<>();

  private record Shard(WorldId service, int number) {}

  ReplicaChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  void accepted(Change change) {
    justAccepted =
        change instanceof Change.SetReplicas request ? Optional.of(request) : Optional.empty();
  }

  void kept(WorldRecord record) {
    if (record instanceof WorldRecord.Created created) {
      kept.put(created.request().uid(), created.replicas());
      List<PerShard> later =
          unkept.computeIfAbsent(created.request().uid(), _ -> new ArrayList<>());
      later.subList(0, later.indexOf(requested(created.replicas())) + 1).clear();
    }
  }

  /** Called after each input of the newest control plane. */
  void decided(Plane plane) {
    if (!lastPlane.equals(Optional.of(plane))) {
      last.clear();
      addedAt.clear();
      lastPlane = Optional.of(plane);
    }
    for (WorldState world : ServiceWorkload.allIn(plane.state())) {
      ShardMap now = PlacementChecker.shards(world);
      ShardMap before = last.put(world.uid(), now);
      if (before == null) {
        addedAt.keySet().removeIf(proc -> proc.world().equals(world.id()));
        checkRestored(world, requested(now.table()));
      } else if (before != now) {
        if (!requested(now.table()).equals(requested(before.table()))) {
          unkept.computeIfAbsent(world.uid(), _ -> new ArrayList<>()).add(requested(now.table()));
        }
        IntStream.range(0, now.layout().shards())
            .forEach(shard -> checkStep(world, shard, before, now));
      }
    }
    justAccepted = Optional.empty();
  }

  /** A takeover may lose only the requests that no majority has stored. */
  private void checkRestored(WorldState world, PerShard requested) {
    check(
        requested.equals(requested(kept.getOrDefault(world.uid(), Optional.empty())))
            || unkept.getOrDefault(world.uid(), List.of()).contains(requested),
        "a takeover has changed the set numbers of %s to %s",
        world.id(),
        requested);
  }

  private void checkStep(WorldState world, int shard, ShardMap before, ShardMap now) {
    LongSummaryStatistics declared =
        declared(
            ServiceMembers.of(world)
                .hosts()
                .flatMap(host -> ServiceMembers.of(world).on(host).stream()),
            shard);
    Optional<Change.SetReplicas> request =
        justAccepted.filter(it ->
            it.world().name().equals(world.id())
                && (it.shards().isEmpty() || it.shards().contains(shard)));
    long expected =
        declared.getMin() == 0
            ? 0
            : request.map(it -> (long) it.replicas().orElse(0)).orElse(requested(before, shard));
    boolean isAdopted =
        requested(now, shard) == 0
            && now.wanted(shard) == before.wanted(shard)
            && now.wanted(shard) >= declared.getMin()
            && now.wanted(shard) <= declared.getMax();
    check(
        requested(now, shard) == expected
            || isAdopted
            || (requested(now, shard) == requested(before, shard) && request.isEmpty()),
        "the request for shard %s of %s has changed from %s to %s",
        shard,
        world.id(),
        before.table(),
        now.table());
    now.ranksOf(shard).forEach(rank -> checkRequiredLate(world.id().proc(rank), before, now));
    if (now.wanted(shard) != before.wanted(shard)) {
      if (resizedAt != mesh.clock.now()) {
        resized.clear();
      }
      resizedAt = mesh.clock.now();
      resized.add(new Shard(world.id(), shard));
      mesh.seen.add(request.isPresent() ? "replicas set" : "replicas declared");
      boolean isNearest =
          now.wanted(shard)
              == (declared.getMin() == 0
                  ? 1
                  : Math.clamp(before.wanted(shard), declared.getMin(), declared.getMax()));
      check(
          request.isPresent() || isNearest,
          "shard %s of %s goes from %s to %s replicas, but its nodes declare %s",
          shard,
          world.id(),
          before.wanted(shard),
          now.wanted(shard),
          declared);
    }
    check(
        now.ranksOf(shard).count() >= Math.min(now.wanted(shard), before.ranksOf(shard).count()),
        "shard %s of %s has given up a replica that it needs: %s",
        shard,
        world.id(),
        now.table());
  }

  /**
   * A sender that does not know a rank sends it nothing, so its member must not start while another
   * replica can take the message.
   */
  private void checkRequiredLate(ProcId proc, ShardMap before, ShardMap now) {
    int rank = proc.rank().value();
    if (!before.contains(rank)) {
      addedAt.put(proc, mesh.clock.now());
    }
    if (!now.isOptional(rank) && addedAt.containsKey(proc)) {
      long known = mesh.clock.now() - addedAt.remove(proc);
      check(
          known >= ReplicaTable.SENDER_LAG.toMillis()
              || now.otherReplicas(rank).findAny().isEmpty(),
          "%s is required after %s ms",
          proc,
          known);
    }
  }

  /** Returns whether a change of replicas has come after the last change of the nodes. */
  boolean isResizeLatestChange() {
    return resizedAt >= mesh.checker.services.rebalanceDueAt();
  }

  /** Returns whether a shard may stay where it is, because only others have changed since then. */
  boolean mayRestrainBalance(WorldId service, int shard) {
    return isResizeLatestChange() && !resized.contains(new Shard(service, shard));
  }

  /** Checks a service of a mesh that has been quiet for a long time. */
  void checkFinalState(WorldSnapshot world, List<SimulatedHost> hosts) {
    ShardMap map = ShardMap.of(world);
    check(
        world.replicas().equals(kept.get(world.uid())),
        "%s has not stored %s",
        world.world(),
        world.replicas());
    for (ServiceStatus.Shard shard : world.service().orElseThrow().shards()) {
      LongSummaryStatistics declared =
          declared(
              hosts.stream().map(host -> host.services.report().get(world.world())), shard.index());
      int wanted = shard.wantedReplicas();
      check(
          declared.getMin() == 0
              ? wanted == 1
              : shard.isOverridden()
                  || (wanted >= declared.getMin() && wanted <= declared.getMax()),
          "%s does not follow the declarations %s",
          shard,
          declared);
      boolean awaitsFirst =
          declared.getMin() == 0 && shard.replicas().getFirst().waitsFor().isPresent();
      check(
          shard.replicas().size() == wanted || (awaitsFirst && shard.replicas().size() == 2),
          "%s has another number of replicas",
          shard);
      for (ServiceStatus.Replica replica : shard.replicas()) {
        check(
            !map.hasReplicas() || map.isOptional(replica.rank()) == replica.node().isEmpty(),
            "requests must wait for just the replicas that have a place: %s, %s",
            shard,
            map.table());
      }
    }
  }

  /** A declaration without replicas counts as 0. */
  private static LongSummaryStatistics declared(Stream<ServiceReport> reports, int shard) {
    return reports
        .mapToLong(report -> report.replicas().map(all -> all.get(shard)).orElse(0L))
        .summaryStatistics();
  }

  private static long requested(ShardMap map, int shard) {
    return requested(map.table()).get(shard);
  }

  private static PerShard requested(Optional<ReplicaTable> table) {
    return table.map(ReplicaTable::requested).orElse(ReplicaTable.NO_REQUESTS);
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
