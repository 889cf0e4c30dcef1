package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.topology.ProcIncarnation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that restarts, moves and drains compose. It follows each change on its own, so the checks
 * do not depend on a client that survives.
 */
final class ChangeChecker {
  /** The time in which a drain takes its next step if nothing that concerns it is in progress. */
  private static final long NEXT_STEP = 8_000;

  private final Mesh mesh;
  private final List<ChangeHistory> all = new ArrayList<>();
  private final List<ChangeHistory> open = new ArrayList<>();
  private final Set<ProcIncarnation> spawned = new HashSet<>();
  private long drainIdleSince = Long.MAX_VALUE;

  ChangeChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  List<ChangeHistory> open() {
    return open;
  }

  // Admission

  /**
   * Checks the reply of the newest control plane before its effects are taken.
   *
   * @return what to do when the reply is sent
   */
  Runnable applied(
      Plane plane, String id, Change change, ChangeReply reply, List<WorldSnapshot> before) {
    mesh.clock.say("%s: %s %s: %s", plane, id, change, reply);
    Optional<ChangeHistory> earlier =
        all.stream()
            .filter(known -> known.id.equals(id) && (known.isStored || known.isOpen()))
            .findAny();
    if (earlier.isEmpty() && reply instanceof ChangeReply.Accepted accepted) {
      return accepted(new ChangeHistory(mesh, plane, id, change, accepted.generation(), before));
    }
    mesh.seen.add(earlier.isPresent() ? "repeated" : name(change) + " refused");
    earlier.ifPresent(first ->
        check(
            reply.equals(new ChangeReply.Accepted(first.generation)),
            "%s was accepted as %s, and now gets %s",
            first,
            first.generation,
            reply));
    List<Object> results = new ArrayList<>(plane.worlds().takeEffects(plane.now()));
    if (!plane.isSaving()) {
      results.addAll(plane.worlds().takeRecords(plane.now()));
    }
    check(
        results.isEmpty() && before.equals(plane.snapshot()),
        "%s is refused or repeated, but changes something: %s",
        id,
        results);
    return () -> {};
  }

  private Runnable accepted(ChangeHistory change) {
    check(
        all.stream()
            .noneMatch(other -> other.isStored && other.generation.equals(change.generation)),
        "%s gets a generation that is taken",
        change);
    check(
        change.world.stream()
            .allMatch(world -> world.spec.uid().equals(change.change.world().uid())),
        "%s is accepted for a later world",
        change);
    if (!open.isEmpty()) {
      mesh.seen.add("overlap");
    }
    if (change.change instanceof Change.Move || change.change instanceof Change.Drain) {
      open.forEach(
          earlier -> earlier.isOvertaken |= earlier.world.filter(change::concerns).isPresent());
    }
    all.add(change);
    open.add(change);
    return () -> {
      change.isStored = true;
      change.isAcknowledged = true;
    };
  }

  /** The control plane begins to store these records, which contain all changes so far. */
  void saving(Plane plane, List<WorldRecord> records) {
    for (ChangeHistory change : open) {
      if (change.acceptedBy == plane && change.version.isEmpty()) {
        change.version =
            records.stream()
                .filter(record -> record.world().equals(change.generation.world()))
                .map(WorldRecord::version)
                .findAny();
      }
    }
  }

  void kept(WorldRecord record) {
    for (ChangeHistory change : open) {
      if (record.world().equals(change.generation.world())) {
        change.isStored |=
            change
                .version
                .filter(first -> first.epoch().equals(record.version().epoch()))
                .filter(first -> first.compareTo(record.version()) <= 0)
                .isPresent();
      }
    }
  }

  /** A new control plane has read the records, so changes that were not stored are forgotten. */
  void takenOver() {
    for (ChangeHistory change : List.copyOf(open)) {
      mesh.seen.add(change.isStored ? "takeover during " + name(change.change) : "forgotten");
      if (!change.isStored) {
        end(change);
      }
    }
  }

  private void end(ChangeHistory change) {
    change.endedAt = mesh.clock.now();
    open.remove(change);
  }

  // Outcomes

  /**
   * Checks the changes that the last input has completed.
   *
   * @return what to do when their outcomes are stored, if there are any
   */
  Optional<Runnable> review(Plane plane) {
    List<Runnable> outcomes = new ArrayList<>();
    for (ChangeHistory change : open) {
      if (change.decidedBy.orElse(null) != plane) {
        Progress progress = plane.worlds().progress(change.generation);
        if (progress instanceof Progress.Pending pending) {
          check(!pending.remaining().isEmpty(), "%s is pending without a reason", change);
        } else {
          decided(plane, change, progress);
          outcomes.add(() -> announced(change, progress));
        }
      }
    }
    return outcomes.isEmpty()
        ? Optional.empty()
        : Optional.of(() -> outcomes.forEach(Runnable::run));
  }

  private void decided(Plane plane, ChangeHistory change, Progress progress) {
    mesh.clock.say("%s: %s is %s", plane, change, progress);
    change.decidedBy = Optional.of(plane);
    if (progress instanceof Progress.Reached reached) {
      Optional<String> contradiction = change.contradiction(reached);
      check(contradiction.isEmpty(), "%s is not %s: %s", change, reached, contradiction);

    } else {
      check(!((Progress.Failed) progress).reason().isBlank(), "%s fails without a reason", change);
      check(mayFail(change), "nothing stood in the way of %s, but it is %s", change, progress);
    }
  }

  private boolean mayFail(ChangeHistory change) {
    return mesh.isDisturbed()
        || all.stream()
            .filter(change::overlaps)
            .anyMatch(other ->
                other.world.isEmpty() || change.world.isEmpty() || other.world.equals(change.world))
        || mesh.checker.worlds.histories().stream()
            .filter(change::concerns)
            .anyMatch(world -> world.isGivenUp() || hasExits(world));
  }

  private static boolean hasExits(WorldHistory world) {
    return world.failures() > 0 || world.procs().anyMatch(SimulatedProc::hasCompleted);
  }

  private void announced(ChangeHistory change, Progress progress) {
    if (change.isOpen()) {
      change.outcome = Optional.of(progress);
      mesh.seen.add(name(change.change) + " " + progress.getClass().getSimpleName());
      end(change);
    }
  }

  /** Checks that no outcome has changed, as long as the mesh runs. */
  void checkOutcomes(Plane plane) {
    for (ChangeHistory change : all) {
      if (change.outcome.isPresent()) {
        Progress now = plane.worlds().progress(change.generation);
        check(
            now.equals(change.outcome.get()) || mesh.checker.worlds.isEverythingStopWanted(),
            "%s was %s, and is now %s",
            change,
            change.outcome.get(),
            now);
      }
    }
  }

  // Processes

  /** Returns whether a change is the reason why the process is stopped. */
  boolean explainStop(SimulatedProc proc) {
    return all.stream().anyMatch(change -> change.displaces(proc))
        || all.stream().anyMatch(change -> change.restarts(proc));
  }

  /**
   * A forced drain takes a rank that can't move as soon as it stops it, before it stops the host.
   */
  void stopping(SimulatedProc proc) {
    if (isForced(proc.host) && !proc.world.respawns()) {
      proc.world.losesHost();
    }
  }

  private boolean isForced(SimulatedHost host) {
    return all.stream()
        .anyMatch(change -> change.drains(host) && ((Change.Drain) change.change).isForced());
  }

  /** Returns the number of changes that concern the world. */
  int count(WorldHistory world) {
    return (int) all.stream().filter(change -> change.concerns(world)).count();
  }

  /** Returns the last time at which a change that concerns the world was in progress. */
  long lastOpenAt(WorldHistory world) {
    return all.stream()
        .filter(change -> change.concerns(world))
        .mapToLong(change -> Math.min(change.endedAt, mesh.clock.now()))
        .max()
        .orElse(0);
  }

  // Drains

  /** Checks that a draining host gets no new ranks. Programs may have been waiting for a port. */
  void spawning(Plane plane, SimulatedHost host, Effect.SpawnProcs spawn) {
    for (ProcIncarnation start : spawn.procs().stream().toList()) {
      if (spawned.add(start) && spawn.group().isEmpty()) {
        check(
            lastChange(host)
                .filter(
                    last -> last.drains(host) && last.isAcknowledged && last.decidedBy.isEmpty())
                .filter(last -> last.acceptedBy == plane)
                .isEmpty(),
            "%s starts on %s, which is draining",
            start,
            host);
      }
    }
  }

  /** Checks that the host is drained, and that only a forced drain stops ranks with it. */
  void stopping(SimulatedHost host) {
    if (isForced(host)) {
      mesh.checker.worlds.histories().stream()
          .filter(world -> !world.respawns())
          .filter(
              world -> all.stream().anyMatch(drain -> drain.drains(host) && drain.concerns(world)))
          .forEach(WorldHistory::losesHost);
    }
    if (!mesh.checker.worlds.isEverythingStopWanted()) {
      check(
          all.stream()
              .filter(change -> change.isStored && change.host.equals(Optional.of(host)))
              .reduce((first, second) -> second)
              .filter(last -> last.drains(host))
              .isPresent(),
          "%s is stopped without a drain",
          host);
      check(
          isForced(host)
              || host.procs().stream().allMatch(p -> p.isStopping() || p.world.isGivenUp())
              || mesh.isDisturbed(),
          "%s is stopped with %s",
          host,
          host.procs());
    }
  }

  private Optional<ChangeHistory> lastChange(SimulatedHost host) {
    return all.stream()
        .filter(change -> change.host.equals(Optional.of(host)))
        .reduce((first, second) -> second);
  }

  /** Checks that a drain waits only for other drains, for room, and for the worlds it concerns. */
  void tick() {
    if (open.isEmpty()) {
      drainIdleSince = Long.MAX_VALUE;
      return;
    }
    List<ChangeHistory> drains = open.stream().filter(change -> change.host.isPresent()).toList();
    boolean isIdle =
        drains.size() == 1
            && mesh.singleton.isPresent()
            && mesh.disturbedAt() < mesh.clock.now() - Times.EVICTION
            && couldContinue(drains.get(0));
    drainIdleSince = isIdle ? Math.min(drainIdleSince, mesh.clock.now()) : Long.MAX_VALUE;
    check(!isIdle || mesh.clock.now() - drainIdleSince <= NEXT_STEP, "%s is stalled", drains);
  }

  private boolean couldContinue(ChangeHistory drain) {
    SimulatedHost host = drain.host.orElseThrow();
    return !host.isShuttingDown()
        && mesh.checker.worlds.histories().stream()
            .filter(drain::concerns)
            .allMatch(world ->
                !world.isGivenUp()
                    && world.isWholeSince(mesh.clock.now())
                    && world.procs().noneMatch(proc -> proc.isAlive() && proc.isStopping())
                    && open.stream().noneMatch(other -> other.world.equals(Optional.of(world)))
                    && (isForced(host) || hasRoomWithout(host, world)));
  }

  private boolean hasRoomWithout(SimulatedHost host, WorldHistory world) {
    long others =
        mesh.hosts.values().stream()
            .filter(other -> other != host && !other.isShuttingDown())
            .filter(other -> mesh.cluster.isMember(other.node))
            .count();
    return world.respawns() && world.size() <= others * world.spec.procsPerHost();
  }

  private static String name(Change change) {
    return change.getClass().getSimpleName();
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
