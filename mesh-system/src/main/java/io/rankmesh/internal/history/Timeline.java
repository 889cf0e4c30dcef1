package io.rankmesh.internal.history;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry.Kind;
import io.rankmesh.internal.history.Entries.Entry;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Turns the events of a world into timeline entries. */
final class Timeline {
  /** Similar events share an entry if they are at most this far apart. */
  private static final long CLOSE_MILLIS = 10_000;

  private static final int START_BYTES = 80;

  /**
   * One incarnation of a rank.
   *
   * @param node the node of the rank's host
   */
  private record Start(long number, String node) {}

  private final Entries entries = new Entries();
  private final Map<Integer, Start> starts = new HashMap<>();
  private final BitSet stoppedOnRequest = new BitSet();
  private Optional<Incident> incident = Optional.empty();
  private Instant lastFailure = Instant.MIN;
  private boolean isRecovering;

  /** Records an event that is not a join. {@code at} is {@code now} on the wall clock. */
  void record(long now, Instant at, WorldEvent.Change event) {
    if (event instanceof WorldEvent.WithCauses verdict) {
      incident.ifPresent(open -> open.explain(verdict.causes()));
    }
    if (event instanceof WorldEvent.ProcLost lost) {
      lost(now, at, lost);
    } else if (event instanceof WorldEvent.ProcUnreachable silent) {
      failed(now, RankFailure.ofProc(silent.proc(), silent.health(), at, "", 0));
    } else if (event instanceof WorldEvent.ActorFailed actor) {
      StackTrace thrown = new StackTrace(actor.failed().cause(), Optional.empty());
      failed(now, RankFailure.ofActor(actor.failed().actor(), thrown, actor.failed().at(), "", 0));
    } else if (event instanceof WorldEvent.ProcCompleted completed) {
      BitSet rank = only(completed.proc().rank().value());
      entries.add(new Entry(Kind.WORLD, "ranks", now, now, rank, "completed"), CLOSE_MILLIS);
    } else if (event instanceof WorldEvent.ProcRemoved removed) {
      int rank = removed.proc().rank().value();
      starts.remove(rank);
      entries.add(new Entry(Kind.WORLD, "removed", now, now, only(rank), "given up"), CLOSE_MILLIS);
    } else if (event instanceof WorldEvent.Created created) {
      world(now, "created", "created with shape " + created.shape());
    } else if (isRecovering
        && (event instanceof WorldEvent.Live || event instanceof WorldEvent.Degraded)) {
      isRecovering = false;
      world(now, "recovered", "recovered");
    } else if (event instanceof WorldEvent.Completed) {
      world(now, "completed", "completed: all programs exited with code 0");
    } else if (event instanceof WorldEvent.Failed) {
      world(now, "failed", "failed: all programs exited, at least one with a failure");
    } else if (event instanceof WorldEvent.Stopped) {
      world(now, "stopped", "stopped");
    } else if (event instanceof WorldEvent.Evicted evicted) {
      String cause = evicted.causes().lines().stream().findFirst().map(": "::concat).orElse("");
      world(now, "evicted", "evicted" + cause);
    } else if (event instanceof WorldEvent.Checkpointed saved) {
      String text = "committed checkpoint " + saved.checkpoint();
      entries.add(new Entry(Kind.CHECKPOINT, "", now, now, new BitSet(), text), CLOSE_MILLIS);
    }
  }

  void world(long now, String topic, String text) {
    closeIncident();
    entries.add(new Entry(Kind.WORLD, topic, now, now, new BitSet(), text), CLOSE_MILLIS);
  }

  /** Records a join. Returns false if it was already known. */
  boolean joined(long now, int rank, Incarnation incarnation, String node) {
    Start before = starts.get(rank);
    if (before != null && before.number == incarnation.number()) {
      return false;
    }
    running(rank, incarnation, node);
    if (before == null) {
      Entry started = new Entry(Kind.START, "", now, now, only(rank), "started");
      entries.add(started, Long.MAX_VALUE);
    } else {
      boolean isPlanned = stoppedOnRequest.get(rank);
      boolean hasMoved = !before.node.equals(node);
      Kind kind = isPlanned && hasMoved ? Kind.MOVE : Kind.RESTART;
      String text =
          isPlanned
              ? hasMoved ? "moved to another host" : "restarted on request"
              : hasMoved ? "restarted on another host" : "restarted";
      entries.add(new Entry(kind, text, now, now, only(rank), text), CLOSE_MILLIS);
    }
    stoppedOnRequest.clear(rank);
    return true;
  }

  /** Notes a rank that has joined at an unknown time. */
  void running(int rank, Incarnation incarnation, String node) {
    starts.put(rank, new Start(incarnation.number(), node.intern()));
  }

  private void lost(long now, Instant at, WorldEvent.ProcLost lost) {
    int rank = lost.proc().rank().value();
    if (lost.health() instanceof ProcHealth.Restarting) {
      stoppedOnRequest.set(rank);
    } else if (!(lost.health() instanceof ProcHealth.Superseded)) {
      failed(now, RankFailure.ofProc(lost.proc(), lost.health(), at, "", 0));
    }
  }

  void failed(long now, RankFailure failure) {
    if (incident.filter(open -> now - open.to() <= CLOSE_MILLIS).isEmpty()) {
      closeIncident();
      incident = Optional.of(new Incident(now));
    }
    incident.orElseThrow().add(now, failure);
    lastFailure = failure.at().isAfter(lastFailure) ? failure.at() : lastFailure;
    isRecovering = true;
  }

  /** Records those failures of a snapshot whose events were missed. */
  void failures(long now, Instant at, WorldProblems problems) {
    List<FailureGroup> missed =
        problems.groups().stream()
            .filter(group -> group.first().at().isAfter(lastFailure))
            .toList();
    if (!missed.isEmpty()) {
      closeIncident();
      Instant first =
          missed.stream().map(g -> g.first().at()).min(Instant::compareTo).orElseThrow();
      lastFailure = missed.stream().map(FailureGroup::last).max(Instant::compareTo).orElseThrow();
      incident =
          Optional.of(new Incident(now - Math.max(0, Duration.between(first, at).toMillis())));
      incident.get().load(now - Math.max(0, Duration.between(lastFailure, at).toMillis()), missed);
      isRecovering = true;
    }
    incident.ifPresent(open -> open.explain(problems));
  }

  private void closeIncident() {
    incident.ifPresent(over -> over.entries().forEach(entry -> entries.add(entry, CLOSE_MILLIS)));
    incident = Optional.empty();
  }

  /** Records a period in which ranks held up the others, or extends it. */
  void straggler(StragglerDetector.Period period) {
    RankSet ranks = period.ranks();
    String topic = "" + period.rank();
    entries.add(
        new Entry(
            Kind.STRAGGLER,
            topic,
            period.from(),
            period.to(),
            RankSets.bits(ranks),
            period.outlier().text()),
        0);
  }

  private static BitSet only(int rank) {
    BitSet ranks = new BitSet();
    ranks.set(rank);
    return ranks;
  }

  List<TimelineEntry> entries(Optional<RankSet> ranks, LongFunction<Instant> clock) {
    Optional<BitSet> slice = ranks.map(RankSets::bits);
    return Stream.concat(
            entries.all().stream(), incident.stream().flatMap(open -> open.entries().stream()))
        .flatMap(entry -> entry.in(slice, clock).stream())
        .sorted(Comparator.comparing(TimelineEntry::from))
        .toList();
  }

  int omitted() {
    return entries.omitted();
  }

  long bytes() {
    return entries.bytes() + (long) START_BYTES * starts.size();
  }
}
