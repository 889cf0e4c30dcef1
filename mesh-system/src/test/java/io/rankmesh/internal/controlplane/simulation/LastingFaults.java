package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.service.LastPlan;
import io.rankmesh.internal.controlplane.core.service.ServiceMembers;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.controlplane.simulation.Application.Load;
import io.rankmesh.internal.controlplane.simulation.LastingFault.BrokenShard;
import io.rankmesh.internal.controlplane.simulation.LastingFault.FullDisk;
import io.rankmesh.internal.controlplane.simulation.LastingFault.StuckCall;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Gives a healthy and quiet mesh a {@link LastingFault}, and checks that this stays one fault: it
 * costs no load of a shard that it has not hit, and the mesh comes to rest, with all else working.
 * The mesh must come to rest again after a change of its nodes.
 */
final class LastingFaults {
  /** Longer than any timeout, and than the backoff of a host. */
  private static final long QUIET = 80_000;

  /** Allows for several of the longest pauses between the attempts of a rank. */
  private static final long SETTLING_MOST = 1_500_000;

  private final Mesh mesh;
  private final VirtualClock clock;
  private final Supplier<List<SimulatedHost>> hosts;
  private final List<Load> loads = new ArrayList<>();
  private long lastHealthyLoadAt;

  LastingFaults(Mesh mesh, Supplier<List<SimulatedHost>> hosts) {
    this.mesh = mesh;
    this.clock = mesh.clock;
    this.hosts = hosts;
  }

  void run(Runnable changeTheNodes) {
    List<SimulatedProc> procs = hosts.get().stream().flatMap(it -> it.procs().stream()).toList();
    if (procs.isEmpty()) {
      return;
    }
    boolean wasComplete =
        plane().snapshot().stream().allMatch(it -> it.status() instanceof WorldStatus.Live);
    mesh.application.onLoad = this::note;
    long beganAt = clock.now();
    List<SimulatedProc> victims = begin(clock.any(procs), procs);
    clock.say("FAULT for good: %s", fault());
    mesh.seen.add(fault().getClass().getSimpleName());
    victims.forEach(SimulatedProc::kill);
    comeToRest();
    if (wasComplete) {
      checkLoads(victims, procs);
    }
    checkAttempts(victims, clock.now() - beganAt);
    changeTheNodes.run();
    comeToRest();
  }

  /** Begins a fault that hits a member, and returns the members that must load again. */
  private List<SimulatedProc> begin(SimulatedProc member, List<SimulatedProc> all) {
    WorldId service = member.id().world();
    int shard = shardOf(member);
    boolean hasPreparation = spec(service).hasPreparation();
    if (hasPreparation && mesh.application.hasDisks && clock.chance(0.6)) {
      int size = (int) clock.between(0, member.host.procs().size() + 2);
      mesh.application.lasting = new FullDisk(member.host.node.place, size);
      member.host.services.fillDisk();
      return List.copyOf(member.host.procs());
    } else if (hasPreparation && clock.chance(0.3)) {
      mesh.application.lasting = new StuckCall(member.host, service, shard);
      return List.of(member);
    }
    mesh.application.lasting = new BrokenShard(service, shard, hasPreparation && clock.chance(0.3));
    return clock.chance(0.25)
        ? List.of(member)
        : all.stream()
            .filter(it -> it.id().world().equals(service) && shardOf(it) == shard)
            .toList();
  }

  private void note(Load load) {
    loads.add(load);
    if (!fault().hits(load)) {
      lastHealthyLoadAt = clock.now();
    }
  }

  private void comeToRest() {
    long beganAt = clock.now();
    lastHealthyLoadAt = beganAt;
    List<String> problems;
    do {
      clock.runUntil(clock.now() + QUIET / 4);
      problems =
          clock.now() - lastHealthyLoadAt < QUIET || !mesh.singleton.isPresent()
              ? List.of("healthy shards keep loading")
              : problems();
      check(
          problems.isEmpty() || clock.now() - beganAt < SETTLING_MOST,
          "no rest with %s: %s",
          fault(),
          problems);
    } while (!problems.isEmpty());
  }

  /**
   * A full disk or a stuck call costs its node a place. For each rank that it has hit, one other
   * may then move for the balance of its service, and one for the totals. Each counts as the small
   * shards that fit into its place, or into that of a replica that has made way. A broken shard
   * costs nothing.
   */
  private void checkLoads(List<SimulatedProc> victims, List<SimulatedProc> before) {
    List<Load> others =
        loads.stream()
            .filter(load -> !fault().hits(load))
            .filter(load -> victims.stream().noneMatch(victim -> isOf(victim, load)))
            .toList();
    long freed =
        before.stream()
            .filter(it ->
                LastPlan.of(plane().state().world(it.id().world()).orElseThrow())
                    .whyUnplaced(it.rank())
                    .isPresent())
            .mapToLong(this::bytesOf)
            .max()
            .orElse(0);
    long allowed =
        fault() instanceof BrokenShard
            ? 0
            : 2
                    * victims.stream()
                        .mapToLong(
                            it -> mesh.application.smallShardsIn(Math.max(bytesOf(it), freed)))
                        .sum()
                + countWastedDetours(victims);
    check(others.size() <= allowed, "%s has cost loads of other shards: %s", fault(), others);
    mesh.seen.add("loads of a lasting fault counted");
  }

  /**
   * Among unequal nodes, the balance needs detours. A service that the fault has not hit learns of
   * it only when the last step of one fails, which wastes the step before.
   */
  private long countWastedDetours(List<SimulatedProc> victims) {
    return mesh.application.capacities.size() == 1
        ? 0
        : loads.stream()
            .filter(fault()::hits)
            .map(Load::service)
            .distinct()
            .filter(service -> victims.stream().noneMatch(it -> it.id().world().equals(service)))
            .count();
  }

  private long bytesOf(SimulatedProc member) {
    return spec(member.id().world()).bytesOf(member.rank());
  }

  /**
   * Each replica may restart, try two hosts, and then one after each pause of 5 s, 10 s and so on.
   */
  private void checkAttempts(List<SimulatedProc> victims, long millis) {
    if (fault() instanceof BrokenShard broken && !broken.hangs()) {
      long attempts = loads.stream().filter(broken::hits).count();
      long pauses = 64 - Long.numberOfLeadingZeros(millis / 5_000) + millis / 300_000;
      check(
          attempts <= victims.size() * (3 + pauses),
          "%s was tried %s times in %s ms",
          broken,
          attempts,
          millis);
    }
  }

  private List<String> problems() {
    List<String> problems = new ArrayList<>();
    for (WorldState world : ServiceWorkload.allIn(plane().state())) {
      for (SimulatedHost host : hosts.get()) {
        ServiceReport report = host.services.report().get(world.id());
        for (SimulatedProc proc : host.procs()) {
          if (proc.id().world().equals(world.id())
              && !report.serving().contains(proc.rank())
              && !isExcused(world, proc)) {
            problems.add(proc + " does not serve");
          }
        }
        if (!report.isReady()
            && !host.services.isTooSmallFor(world.id())
            && !mayStall(world, host)) {
          problems.add(host + " is not ready for " + world.id());
        }
        if (lacksSpace(host)) {
          report.localShards().stream()
              .filter(shard -> isNeedless(world, host, shard))
              .forEach(shard -> problems.add(host + " lacks space, and keeps shard " + shard));
        }
      }
      PlacementChecker.shards(world).ranks().stream()
          .filter(
              rank -> LastPlan.of(world).whyUnplaced(rank).isPresent() && hasHostFor(world, rank))
          .forEach(rank -> problems.add(world.id().proc(rank) + " has no place"));
    }
    return problems;
  }

  /** A member need not serve if its shard is broken, or if only the faulty host can take it. */
  private boolean isExcused(WorldState world, SimulatedProc proc) {
    return switch (fault()) {
      case BrokenShard broken -> broken.hits(new Load(proc.host, world.id(), shardOf(proc)));
      case FullDisk _ -> lacksSpace(proc.host) && !hasHostFor(world, proc.rank());
      case StuckCall stuck -> stuck.host() == proc.host && !hasHostFor(world, proc.rank());
      case LastingFault.None _ -> false;
    };
  }

  private boolean hasHostFor(WorldState world, int rank) {
    return hosts.get().stream()
        .filter(host -> !PlacementChecker.ranksOn(world, host.id).contains(rank))
        .anyMatch(host -> mesh.checker.placement.couldTake(plane().state(), world, host.id, rank));
  }

  /**
   * A node may stay unready if it is the faulty one. With a broken shard, it may only if most of
   * the service is broken, or if the rollout that it stalls could stop the last replica that
   * serves.
   */
  private boolean mayStall(WorldState world, SimulatedHost host) {
    if (fault() instanceof BrokenShard broken && broken.service().equals(world.id())) {
      long serving = servingShards(world.id()).count();
      return servingShards(world.id()).anyMatch(shard -> shard == broken.shard())
          || 2 * serving < spec(world.id()).layout().shards();
    }
    return lacksSpace(host);
  }

  private IntStream servingShards(WorldId service) {
    return hosts.get().stream()
        .flatMap(host -> host.services.report().get(service).serving().stream())
        .mapToInt(spec(service).layout()::shardOf)
        .distinct();
  }

  private boolean lacksSpace(SimulatedHost host) {
    return fault() instanceof FullDisk full
        && full.place().equals(host.node.place)
        && host.services.hasFailedSince(clock.now());
  }

  /**
   * Files are needless if all replicas that run serve elsewhere, and the shard does not wait to be
   * tried here again.
   */
  private boolean isNeedless(WorldState world, SimulatedHost host, int shard) {
    ServiceReport report = host.services.report().get(world.id());
    boolean isFailing =
        host.services.report().values().stream().anyMatch(it -> it.failed().isBackingOff());
    return isFailing
        && servingShards(world.id()).anyMatch(other -> other == shard)
        && world.ranks().get(RankSet.of(PlacementChecker.shards(world).ranksOf(shard))).stream()
            .allMatch(slot -> !slot.hasProcess() || ServiceMembers.of(world).isServing(slot))
        && PlacementChecker.shards(world)
            .ranksOf(shard)
            .noneMatch(PlacementChecker.ranksOn(world, host.id)::contains)
        && report.failed().ranks().stream()
            .noneMatch(rank -> spec(world.id()).areReplicas(rank, shard));
  }

  private boolean isOf(SimulatedProc member, Load load) {
    return member.id().world().equals(load.service()) && shardOf(member) == load.shard();
  }

  private int shardOf(SimulatedProc member) {
    return spec(member.id().world()).layout().shardOf(member.rank());
  }

  private Application.Service spec(WorldId id) {
    return mesh.application.service(id);
  }

  private LastingFault fault() {
    return mesh.application.lasting;
  }

  private Plane plane() {
    return mesh.singleton.current().orElseThrow();
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
