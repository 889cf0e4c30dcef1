package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.topology.RankSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** One change that a control plane has accepted, and what it means for the processes. */
final class ChangeHistory {
  final String id;
  final Change change;
  final Generation generation;
  final Plane acceptedBy;
  final long acceptedAt;

  /** The world that it changes, or empty if it changes a host. */
  final Optional<WorldHistory> world;

  /** The host that it changes, or empty if it changes a world. */
  final Optional<SimulatedHost> host;

  /** The first record that contains it. */
  Optional<RecordVersion> version = Optional.empty();

  /** False until a majority has it. A control plane that is replaced before that may forget it. */
  boolean isStored;

  /** Whether the reply was sent, and so all earlier effects have run. */
  boolean isAcknowledged;

  /** The last control plane that has found an outcome, which it may not have stored yet. */
  Optional<Plane> decidedBy = Optional.empty();

  Optional<Progress> outcome = Optional.empty();

  /** The time at which it got its outcome or was forgotten. */
  long endedAt = Long.MAX_VALUE;

  /** Whether a later change may have moved its ranks again. */
  boolean isOvertaken;

  /** The worlds that used the host when it was accepted, even if only for a future start. */
  private final List<WorldHistory> usingHost;

  private final List<SimulatedProc> runningBefore;
  private final Map<Integer, Integer> stops = new HashMap<>();

  ChangeHistory(
      Mesh mesh,
      Plane plane,
      String id,
      Change change,
      Generation generation,
      List<WorldSnapshot> before) {
    this.id = id;
    this.change = change;
    this.generation = generation;
    this.acceptedBy = plane;
    this.acceptedAt = mesh.clock.now();
    Optional<WorldSnapshot> snapshot =
        before.stream().filter(some -> some.world().equals(generation.world())).findAny();
    this.world = snapshot.map(some -> mesh.checker.worlds.of(some.labels()));
    this.host =
        plane.worlds().hosts().nodes().stream()
            .filter(node -> Optional.of(node.address()).equals(node(change)))
            .findAny()
            .map(node -> mesh.hosts.get(node.uid()));
    this.usingHost =
        before.stream()
            .filter(some ->
                some.hosts().stream()
                    .anyMatch(host -> Optional.of(host.node()).equals(node(change))))
            .map(some -> mesh.checker.worlds.of(some.labels()))
            .toList();
    this.runningBefore = mesh.checker.processes.alive();
  }

  private static Optional<String> node(Change change) {
    if (change instanceof Change.Drain drain) {
      return Optional.of(drain.node());
    }
    return change instanceof Change.CancelDrain cancel
        ? Optional.of(cancel.node())
        : Optional.empty();
  }

  boolean isOpen() {
    return endedAt == Long.MAX_VALUE;
  }

  boolean isReached() {
    return outcome.filter(Progress.Reached.class::isInstance).isPresent();
  }

  boolean overlaps(ChangeHistory other) {
    return other != this && acceptedAt <= other.endedAt && other.acceptedAt <= endedAt;
  }

  boolean drains(SimulatedHost some) {
    return change instanceof Change.Drain && host.equals(Optional.of(some));
  }

  /** Returns whether it changes the world, or drains one of its hosts. */
  boolean concerns(WorldHistory some) {
    return world.equals(Optional.of(some))
        || change instanceof Change.Drain && usingHost.contains(some)
        || some.procs().anyMatch(proc -> drains(proc.host) && !proc.endedBefore(acceptedAt));
  }

  /** Returns the ranks that the user has asked to restart or move. */
  private IntStream ranksAsked() {
    RankSet ranks =
        change instanceof Change.Restart restart ? restart.ranks() : ((Change.Move) change).ranks();
    return ranks.isEmpty() ? IntStream.range(0, world.orElseThrow().size()) : ranks.stream();
  }

  /** Returns whether it empties the host of the process. */
  boolean displaces(SimulatedProc proc) {
    return proc.begunAt - Times.IN_TRANSIT_MOST <= endedAt
        && concerns(proc.world)
        && (drains(proc.host) || change instanceof Change.Drain && proc.world.isJoint());
  }

  /** Returns whether it restarts the process, and counts that. A change restarts a rank once. */
  boolean restarts(SimulatedProc proc) {
    if (!isStored || isReached() || !world.equals(Optional.of(proc.world))) {
      return false;
    }
    return mayInclude(proc) && stops.merge(proc.rank(), 1, Integer::sum) <= 1;
  }

  /** Returns whether the rank was asked for, or may have to restart with one that was. */
  private boolean mayInclude(SimulatedProc proc) {
    Environment environment = proc.world.spec.environment();
    return proc.world.isJoint()
        || ranksAsked()
            .map(environment::jvmOf)
            .anyMatch(jvm -> jvm == environment.jvmOf(proc.rank()));
  }

  /** Returns how the processes contradict the claim that the change is reached, if they do. */
  Optional<String> contradiction(Progress.Reached reached) {
    if (change instanceof Change.CancelDrain) {
      return Optional.empty();
    }
    if (change instanceof Change.Drain) {
      SimulatedHost drained = host.orElseThrow();
      boolean isGone = drained.isShuttingDown() || drained.node.wasRemoved();
      // Only a lease stops the procs of a host that was removed.
      boolean mayRun =
          drained.procs().stream()
              .anyMatch(proc -> proc.spawn.isLeased() || !drained.node.wasRemoved());
      return !drained.node.isAlive() || isGone && !mayRun
          ? Optional.empty()
          : Optional.of(drained + " is still running, with " + drained.procs());
    }
    return contradictionOfRestart(reached.ranks());
  }

  private Optional<String> contradictionOfRestart(RankSet reported) {
    return first(ranksAsked().filter(rank -> !reported.contains(rank)), "is not reported")
        .or(() -> first(reported.stream().filter(rank -> !hasRestarted(rank)), "is not as asked"));
  }

  private boolean hasRestarted(int rank) {
    boolean isAsked = ranksAsked().anyMatch(asked -> asked == rank);
    return world
        .orElseThrow()
        .procs(rank)
        .filter(proc -> proc.wasUp() && !runningBefore.contains(proc) && proc.begunAt >= acceptedAt)
        .anyMatch(proc -> isAsked ? isPlaced(proc) : mayInclude(proc));
  }

  private boolean isPlaced(SimulatedProc proc) {
    if (!(change instanceof Change.Move move)) {
      return true;
    }
    return move.node().isPresent()
        ? proc.host.node.id.address().equals(move.node().get())
        : isOvertaken
            || runningBefore.stream()
                .filter(old -> old.world == proc.world && old.rank() == proc.rank())
                .noneMatch(old -> old.host == proc.host && old.stoppedAt() >= acceptedAt);
  }

  private static Optional<String> first(IntStream ranks, String what) {
    return ranks.boxed().findFirst().map(rank -> "rank " + rank + " " + what);
  }

  @Override
  public String toString() {
    return id + " " + change;
  }
}
