package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.FailureGroup;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Shape;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The actual state of one world that a user has requested, from its creation to its end. */
final class WorldHistory {
  final WorldRequest spec;
  boolean isAcknowledged;
  boolean isStopWanted;
  boolean isEnded;

  /** Whether it has lost a rank. */
  boolean mayBeEvicted;

  Optional<WorldRecord.Created> kept = Optional.empty();

  /** The time of the eviction, or -1. */
  long evictedAt = -1;

  /** The last time at which the world was new, or complete for a while. */
  long lastWhole;

  /** The time after a takeover in which the world is not evicted. */
  long timeAfterTakeover;

  /** The time at which a control plane last loaded it. */
  long loadedAt = Long.MIN_VALUE / 2;

  private final Mesh mesh;
  private final List<SimulatedProc> begun = new ArrayList<>();
  private final List<SimulatedProc> failed = new ArrayList<>();
  private final Map<Integer, SimulatedProc> newest = new HashMap<>();
  private final Map<Integer, ProcBehavior> behaviors = new HashMap<>();
  private final Map<Integer, Integer> jointRestarts = new HashMap<>();

  /** The ranks that have failed and have not joined since, and when that became known. */
  private final Map<Integer, Long> missingSince = new HashMap<>();

  private final Set<FailureGroup> lossesToSilence = new HashSet<>();
  private int lostHosts;

  WorldHistory(Mesh mesh, WorldRequest spec) {
    this.mesh = mesh;
    this.spec = spec;
  }

  Shape shape() {
    return kept.map(record -> record.request().shape()).orElse(spec.shape());
  }

  int size() {
    return shape().size();
  }

  boolean isThere() {
    return kept.isPresent() && !isEnded;
  }

  boolean isShuttingDown() {
    return kept.isPresent() && kept.get().ending().isPresent();
  }

  /** Returns whether a user has stopped it or it was evicted. Its procs may still be running. */
  boolean isGivenUp() {
    return isStopWanted || isEnded || isShuttingDown();
  }

  /** Returns whether all its programs have exited for good. */
  boolean isOver() {
    return kept.isPresent() && kept.get().status().isOver();
  }

  boolean respawns() {
    return spec.recovery() instanceof Recovery.Respawn;
  }

  boolean isJoint() {
    return spec.recovery() instanceof Recovery.Respawn respawn && respawn.isJoint();
  }

  int maxRestarts() {
    return spec.recovery() instanceof Recovery.Respawn respawn ? respawn.maxRestarts() : 0;
  }

  /** Returns whether the other ranks continue if one is lost for good. */
  boolean hasIndependentRanks() {
    return spec.environment() instanceof Environment.Exec && !isJoint();
  }

  long recoveryMillis() {
    return (respawns() ? Times.RECOVERY : Times.EVICTION)
        + (isJoint() ? spec.gracePeriod().toMillis() : 0);
  }

  ProcBehavior behavior(int rank) {
    if (mesh.hasServices()) {
      return ProcBehavior.GOOD; // a member that fails does not end its proc
    }
    return behaviors.computeIfAbsent(
        rank, r -> ProcBehavior.any(mesh.clock, spec.environment(), mesh.faultLevel.crashing));
  }

  // Processes

  void begun(SimulatedProc proc) {
    begun.add(proc);
    newest.merge(
        proc.rank(), proc, (a, b) -> a.start.incarnation() > b.start.incarnation() ? a : b);
  }

  /** The process has ended although nobody has stopped it, or has not joined in time. */
  void failed(SimulatedProc proc) {
    failed.add(proc);
    mayBeEvicted = true;
    if (newest.get(proc.rank()) == proc) {
      missingSince.putIfAbsent(proc.rank(), Long.MAX_VALUE);
    }
  }

  /** A forced drain gives up the ranks that can't move, even those that have not begun. */
  void losesHost() {
    lostHosts++;
    mayBeEvicted = true;
  }

  void keep(WorldRecord.Created record) {
    kept = Optional.of(record);
    record.failures().stream()
        .filter(group -> group.first().health().isLostToSilence())
        .forEach(lossesToSilence::add);
  }

  /** Returns how often the rank may have restarted because of a silence. */
  long lossesToSilence(int rank) {
    return lossesToSilence.stream()
        .filter(group -> isJoint() || group.ranks().contains(rank))
        .count();
  }

  /** A control plane has seen the rank join. */
  void joined(int rank) {
    missingSince.remove(rank);
  }

  /** Returns all processes that have ever run, in the order in which they began. */
  Stream<SimulatedProc> procs() {
    return begun.stream();
  }

  Stream<SimulatedProc> procs(int rank) {
    return procs().filter(proc -> proc.rank() == rank);
  }

  Optional<SimulatedProc> newest(int rank) {
    return Optional.ofNullable(newest.get(rank));
  }

  int failures() {
    return failed.size() + lostHosts;
  }

  /** Returns the failures that count against the restart limit of the rank. */
  long failures(int rank) {
    return failed.stream().filter(proc -> isJoint() || proc.rank() == rank).count() + lostHosts;
  }

  /** Returns whether a failure explains one more stop of this rank, and counts that stop. */
  boolean restartsJointly(int rank) {
    return isJoint() && jointRestarts.merge(rank, 1, Integer::sum) <= failures();
  }

  /** Returns whether each rank has had a joined, running process without faults since this time. */
  boolean isWholeSince(long millis) {
    for (int rank = 0; rank < size(); rank++) {
      SimulatedProc proc = newest.get(rank);
      if (proc == null
          || !proc.isRunning()
          || proc.isStopping()
          || !proc.hasJoined()
          || proc.joinedAt() > millis
          || proc.isDisturbedSince(millis)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns for how long a failed rank has been missing since a control plane could know it.
   *
   * @param isKnown whether all failures up to now count as known
   */
  long missingMillis(long now, boolean isKnown) {
    if (missingSince.isEmpty()) {
      return 0;
    }
    if (isKnown) {
      missingSince.replaceAll((rank, since) -> Math.min(since, now));
    }
    return now - missingSince.values().stream().reduce(now, Math::min);
  }

  @Override
  public String toString() {
    return "world " + spec.world() + " of " + spec.uid().value();
  }
}
