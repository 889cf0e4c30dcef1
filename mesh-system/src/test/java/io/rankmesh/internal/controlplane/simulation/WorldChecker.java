package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.WorldId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Checks that worlds are in the state that their users requested, under any control plane. */
final class WorldChecker {
  /** The size of the largest message. The request of a world must fit into one. */
  static final int FRAME_BYTES = 256 * 1024;

  /** After this time without a fault, each control plane must know that a world is complete. */
  private static final long CALM = 15_000;

  /** The maximum time for which a world may exist after its deadline, even with a takeover. */
  private static final long LATE = Times.TAKEOVER_TIMEOUT + Times.CLOCK_SKEW_MOST + 3_000;

  /** The time in which a control plane hears of a failure and stores its deadline. */
  private static final long TOLD_WITHIN = 5_000;

  private final Mesh mesh;
  private final Map<String, WorldHistory> histories = new LinkedHashMap<>();
  private final Map<WorldId, WorldHistory> newest = new HashMap<>();

  private final Map<Labels, WorldHistory> byLabels = new HashMap<>();

  private boolean isEverythingStopWanted;
  private boolean hasSystemEnded;

  WorldChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  Collection<WorldHistory> histories() {
    return histories.values();
  }

  /** Returns the world of a request. */
  WorldHistory of(Effect.SpawnProcs spawn) {
    return histories.get(spawn.uid().value());
  }

  WorldHistory of(Labels labels) {
    return byLabels.get(labels);
  }

  void wanted(WorldRequest spec) {
    WorldHistory history = new WorldHistory(mesh, spec);
    histories.put(spec.uid().value(), history);
    byLabels.put(spec.labels(), history);
  }

  void acknowledged(WorldRequest spec) {
    WorldHistory history = histories.get(spec.uid().value());
    check(history.kept.isPresent(), "%s is acknowledged and not kept", history);
    history.isAcknowledged = true;
  }

  void stopWanted(WorldId world) {
    histories.values().stream()
        .filter(history -> history.spec.world().equals(world))
        .forEach(history -> history.isStopWanted = true);
  }

  /** Checks that a report tells how each stopped proc has exited, unless that can't be known. */
  void stopReported(ShutdownReport report) {
    Set<MeshName> unexplained = new HashSet<>(report.stopped());
    report.exited().forEach(exit -> unexplained.remove(exit.proc()));
    mesh.procs.values().stream()
        .filter(proc -> proc.host.node.wasRemoved() || proc.host.isShuttingDown())
        .forEach(proc -> unexplained.remove(proc.id()));
    check(
        unexplained.isEmpty() || !report.unresponsive().isEmpty(),
        "the exits of %s are missing in %s",
        unexplained,
        report);
  }

  void everythingStopWanted() {
    isEverythingStopWanted = true;
    histories.values().forEach(history -> history.isStopWanted = true);
  }

  boolean isEverythingStopWanted() {
    return isEverythingStopWanted;
  }

  boolean isOver() {
    return hasSystemEnded;
  }

  void systemHasEnded() {
    check(isEverythingStopWanted, "the system has ended and nobody asked for it");
    hasSystemEnded = true;
  }

  // Records

  void kept(WorldRecord record) {
    if (record instanceof WorldRecord.Created service && mesh.hasServices()) {
      WorldRequest spec = service.request();
      histories
          .computeIfAbsent(spec.uid().value(), uid -> new WorldHistory(mesh, spec))
          .keep(service);
    } else if (record instanceof WorldRecord.Created created) {
      created(created);
    } else if (record instanceof WorldRecord.Ended ended && newest.containsKey(ended.world())) {
      end(newest.get(ended.world()));
    } else if (record instanceof WorldRecord.SystemEnding) {
      check(isEverythingStopWanted, "the system is ending and nobody asked for it");
    }
  }

  private void created(WorldRecord.Created record) {
    WorldHistory history = histories.get(record.request().uid().value());
    WorldRequest spec = history.spec;
    WorldHistory before = newest.put(record.world(), history);
    if (before != null && before != history) {
      end(before);
    }
    check(!history.isEnded, "%s has ended and is there again", history);
    check(record.request().equals(spec), "%s is kept as %s", history, record);
    if (history.kept.isEmpty()) {
      int bytes = spec.procLabels().toString().length();
      check(
          bytes < FRAME_BYTES, "%s is admitted with %s bytes, which can't be sent", history, bytes);
      mesh.seen.add(bytes > FRAME_BYTES / 2 ? "large record" : "small record");
      history.lastWhole = mesh.clock.now();
    }
    history.keep(record);
    if (record.ending().filter(ending -> ending.evictedFor().isPresent()).isPresent()) {
      WorldProblems causes = record.ending().get().evictedFor().get();
      check(
          !causes.others().isEmpty()
              || causes.groups().stream().anyMatch(group -> !group.first().isUnreachable()),
          "%s is evicted although its ranks are only unreachable",
          history);
      evicted(history);
    } else if (record.ending().isPresent()) {
      check(history.isStopWanted, "nobody asked for the stop of %s", history);
    }
  }

  private void end(WorldHistory history) {
    if (!history.isEnded && !history.isStopWanted) {
      evicted(history);
    }
    history.isEnded = true;
  }

  /** Checks that the world has lost a rank, and for long enough. */
  private void evicted(WorldHistory history) {
    if (history.evictedAt >= 0) {
      return;
    }
    history.evictedAt = mesh.clock.now();
    check(!history.hasIndependentRanks(), "%s is evicted with independent programs", history);
    check(history.mayBeEvicted || mesh.isDisturbed(), "%s is evicted without a loss", history);
    boolean hasGivenUp =
        history.isJoint() && (history.failures() > history.maxRestarts() || mesh.isDisturbed());
    check(
        hasGivenUp
            || history.evictedAt - history.lastWhole
                >= Times.EVICTION - Times.CLOCK_SKEW_MOST - Times.TICK,
        "%s is given up at once: it was whole until %s",
        history,
        history.lastWhole / 1000.0);
    check(
        hasGivenUp || history.evictedAt - history.loadedAt >= Times.EVICTION / 2,
        "%s is evicted for the time in which there was no control plane",
        history);
  }

  /** Checks that each world reported to a user still exists after a takeover. */
  void loaded(List<WorldSnapshot> worlds) {
    for (WorldHistory history : newest.values()) {
      Optional<WorldSnapshot> world =
          worlds.stream().filter(some -> of(some.labels()) == history).findAny();
      check(
          history.isEnded || world.filter(some -> some.shape().equals(history.shape())).isPresent(),
          "%s is not there after the takeover: %s",
          history,
          world);
      history.loadedAt = mesh.clock.now();
      boolean hadDeadline = world.flatMap(some -> some.problems().keptUntil()).isPresent();
      history.timeAfterTakeover = history.recoveryMillis() / (hadDeadline ? 2 : 1);
    }
  }

  // Events

  void published(Plane plane, Labels labels, WorldEvent.Change event) {
    if (mesh.hasServices()) {
      check(!(event instanceof WorldEvent.Evicted), "a service is evicted: %s", event);
      return;
    }
    WorldHistory history = of(labels);
    if (event instanceof WorldEvent.ProcJoined joined && history != null) {
      history.joined(joined.proc().rank().value());
    } else if (event instanceof WorldEvent.Evicted evicted) {
      check(!evicted.causes().lines().isEmpty(), "%s was evicted without a cause", evicted.world());
      evictedFor(history, evicted.causes().lines());
    } else if (event instanceof WorldEvent.ProcLost lost && !mesh.isDisturbed()) {
      check(
          lost.health().isStoppedOnRequest() || history.failures(lost.proc().rank().value()) > 0,
          "a planned stop appears as a failure: %s",
          lost);
      plane.snapshot(lost.world()).ifPresent(this::checkProblems);
    } else if (event instanceof WorldEvent.Unhealthy && !mesh.isDisturbed()) {
      check(history.failures() > 0, "a planned change makes %s unhealthy", history);
    } else if (event instanceof WorldEvent.Live && !mesh.isDisturbed()) {
      plane.snapshot(event.world()).ifPresent(this::checkProblems);
    }
  }

  /** Checks that only failures appear as problems and count against the restart limit. */
  private void checkProblems(WorldSnapshot world) {
    WorldHistory history = of(world.labels());
    WorldProblems problems = world.problems();
    check(
        (problems.isEmpty() || history.failures() > 0)
            && problems.restarts().filter(limit -> limit.used() > history.failures()).isEmpty()
            && problems.abandoned().stream()
                .allMatch(rank -> history.failures(rank) > history.maxRestarts()),
        "%s has had %s failures, but reports %s, %s, abandoned %s",
        history,
        history.failures(),
        problems,
        problems.restarts(),
        problems.abandoned());
  }

  /** Checks that the causes contain each exit of a rank that has used up its restarts. */
  private void evictedFor(WorldHistory history, List<String> causes) {
    int times = history.maxRestarts() + 1;
    boolean hasUsedUpItsRestarts =
        IntStream.range(0, history.size())
            .filter(rank -> history.behavior(rank) == ProcBehavior.CRASHES)
            .anyMatch(rank ->
                history
                        .procs(rank)
                        .filter(p -> p.endedBefore(history.evictedAt - TOLD_WITHIN))
                        .count()
                    >= times);
    if (hasUsedUpItsRestarts
        && history.respawns()
        && !history.isJoint()
        && !mesh.isDisturbed()
        && mesh.checker.changes.count(history) == 0) {
      mesh.seen.add("restart limit exceeded");
      String reported = " has exceeded its restart limit: it died " + times + " times";
      check(
          causes.stream().anyMatch(cause -> cause.contains(reported)),
          "%s is evicted for %s",
          history,
          causes);
    }
  }

  /** Checks that a world is evicted in time if a failed rank does not return. */
  void tick() {
    long now = mesh.clock.now();
    long presentFor = mesh.singleton.presentMillis();
    for (WorldHistory history : newest.values()) {
      if (history.isGivenUp() || history.hasIndependentRanks() || history.isOver()) {
        continue;
      }
      if (presentFor >= CALM && mesh.network.isWhole() && history.isWholeSince(now - 2 * CALM)) {
        history.lastWhole = now;
      }
      long missing = history.missingMillis(now, presentFor > TOLD_WITHIN);
      if (missing > history.recoveryMillis() + LATE) {
        // The deadline begins again if it has waited for a lease, a change or a grace period.
        long restarted = Math.max(mesh.disturbedAt(), mesh.checker.changes.lastOpenAt(history));
        check(
            history.respawns()
                    && history
                        .procs()
                        .anyMatch(proc ->
                            proc.isStopping()
                                && !proc.endedBefore(now - history.recoveryMillis() - LATE))
                || now - restarted <= history.recoveryMillis() + LATE
                || presentFor <= history.timeAfterTakeover + LATE,
            "%s has lost a rank for %s ms",
            history,
            missing);
      }
    }
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
