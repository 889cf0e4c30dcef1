package io.rankmesh.internal.controlplane.core.health;

import io.rankmesh.admin.Environment.CodeJar;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.system.SystemMessage.ProcSupervisionState;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Creates snapshots of the worlds for users and tools. */
public record Snapshots(MeshState state) {

  public List<WorldSnapshot> matching(SnapshotFilter filter) {
    return state.worlds().stream()
        .filter(world -> filter.matchesWorld(world.id(), world.uid(), world.labels()))
        .map(world -> snapshot(world, filter))
        .toList();
  }

  public WorldSnapshot of(WorldState world) {
    return snapshot(world, SnapshotFilter.all());
  }

  private WorldSnapshot snapshot(WorldState world, SnapshotFilter filter) {
    List<HostInfo> hosts = new ArrayList<>();
    world.hosts().byRank().forEach((hostRank, host) -> hosts.add(info(world, hostRank, host)));
    Labels procLabels = world.request().map(WorldRequest::procLabels).orElse(Labels.none());
    List<ProcInfo> procs = new ArrayList<>();
    List<ProcSlot> slots = world.ranks().all();
    for (ProcSlot slot : slots) {
      slot.joined()
          .map(proc -> info(proc, procLabels.and(proc.labels()), slot.lostStart()))
          .filter(info -> filter.matchesProc(info.labels()))
          .ifPresent(procs::add);
    }
    return new WorldSnapshot(
        world.id(),
        world.uid(),
        world.shape(),
        world.status(),
        world.labels(),
        hosts,
        procs,
        world.shape().isKnown() ? pending(world, slots) : List.of(),
        Causes.of(world),
        world.respawns(),
        state.gracePeriod(world),
        world.request().stream()
            .flatMap(request -> request.environment().files().stream())
            .collect(Collectors.toMap(CodeJar::name, CodeJar::sha256, String::concat)));
  }

  private static HostInfo info(WorldState world, int hostRank, HostNode host) {
    IntStream ranks = world.ranks().on(hostRank).stream().mapToInt(ProcSlot::rank);
    return new HostInfo(HostId.of(world.id(), hostRank), host.node(), RankSet.of(ranks));
  }

  private ProcInfo info(JoinRequest proc, Labels labels, long lostStart) {
    Optional<ProcSupervisionState> known = state.ledger().state(proc.proc());
    ProcHealth health = known.map(ProcSupervisionState::health).orElseGet(ProcHealth.Alive::new);
    return new ProcInfo(
        proc.proc(),
        proc.incarnation(),
        proc.node(),
        proc.pid(),
        proc.address(),
        labels,
        health,
        known.flatMap(Causes::failure),
        known.map(Causes::lastFailures).orElse(List.of()),
        lostStart);
  }

  /**
   * Returns the pending ranks in order. Adjacent ranks with the same state share one entry, so that
   * worlds with millions of ranks stay small.
   */
  private static List<PendingRanks> pending(WorldState world, List<ProcSlot> slots) {
    List<PendingRanks> runs = new ArrayList<>();
    int next = 0;
    for (ProcSlot slot : slots) {
      int rank = slot.proc().rank().value();
      addRun(runs, world, next, rank - next, new Pending(), ProcSlot.NEVER);
      if (slot.joined().isEmpty()) {
        addRun(runs, world, rank, 1, slot.state(), slot.lostStart());
      }
      next = rank + 1;
    }
    addRun(runs, world, next, world.shape().size() - next, new Pending(), ProcSlot.NEVER);
    return runs;
  }

  /** Adds a run of ranks or extends the last one; does nothing if {@code count} is 0. */
  private static void addRun(
      List<PendingRanks> runs,
      WorldState world,
      int first,
      int count,
      RankState rank,
      long lostStart) {
    if (count == 0) {
      return;
    }
    String doing = rank.doing();
    int last = runs.size() - 1;
    if (last >= 0
        && continues(runs.get(last), first, doing)
        && runs.get(last).lostStart() == lostStart) {
      PendingRanks run = runs.get(last);
      runs.set(
          last, new PendingRanks(run.first(), run.count() + count, doing, run.end(), lostStart));
    } else {
      Optional<ProcHealth> end =
          rank instanceof RankState.Ended ended ? Optional.of(ended.health()) : Optional.empty();
      runs.add(new PendingRanks(world.id().proc(first), count, doing, end, lostStart));
    }
  }

  private static boolean continues(PendingRanks run, int first, String doing) {
    return run.activity().equals(doing) && run.first().rank().value() + run.count() == first;
  }
}
