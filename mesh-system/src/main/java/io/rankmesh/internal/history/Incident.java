package io.rankmesh.internal.history;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry.Kind;
import io.rankmesh.internal.history.Entries.Entry;
import io.rankmesh.internal.rootcause.FailureHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Failures that are close in time. They are summarized in a few entries, and the control plane says
 * which of them are consequences.
 */
final class Incident {
  private static final int MAX_GROUPS = 4;

  private final FailureHistory failures = new FailureHistory();
  private final BitSet ranks = new BitSet();

  /** The kinds of failures that another failure has caused. */
  private final Set<String> consequences = new HashSet<>();

  private final long from;
  private long to;

  Incident(long from) {
    this.from = from;
    this.to = from;
  }

  void add(long now, RankFailure failure) {
    failures.add(failure);
    ranks.set(failure.rank());
    to = now;
  }

  /** Adds failures that have ended at {@code end}, and are known only from a snapshot. */
  void load(long end, List<FailureGroup> groups) {
    failures.load(groups);
    groups.forEach(group -> ranks.or(RankSets.bits(group.ranks())));
    to = Math.max(to, end);
  }

  /**
   * Marks the recorded failures as causes or consequences, according to the control plane's latest
   * analysis.
   */
  void explain(WorldProblems verdict) {
    for (FailureGroup own : failures.ended()) {
      if (verdict.problems().stream().anyMatch(problem -> covers(problem.cause(), own.first()))) {
        consequences.remove(own.first().kind());
      } else if (verdict.groups().stream().anyMatch(group -> covers(group, own.first()))) {
        consequences.add(own.first().kind());
      }
    }
  }

  private static boolean covers(FailureGroup group, RankFailure failure) {
    return group.ranks().contains(failure.rank())
        && group.first().actor().isPresent() == failure.actor().isPresent();
  }

  private boolean isConsequence(FailureGroup group) {
    return consequences.contains(group.first().kind());
  }

  long to() {
    return to;
  }

  List<Entry> entries() {
    List<FailureGroup> groups =
        failures.ended().stream()
            .sorted(Comparator.comparing(this::isConsequence))
            .limit(MAX_GROUPS)
            .toList();
    Instant began = groups.get(0).first().at();
    List<Entry> entries = new ArrayList<>();
    BitSet others = (BitSet) ranks.clone();
    for (FailureGroup group : groups) {
      BitSet failed = RankSets.bits(group.ranks());
      String then = isConsequence(group) ? "then " : "";
      long first = time(began, group.first().at());
      long last = time(began, group.last());
      entries.add(
          new Entry(
              Kind.FAILURE, then + group.first().kind(), first, last, failed, then + text(group)));
      others.andNot(failed);
    }
    if (!others.isEmpty()) {
      entries.add(new Entry(Kind.FAILURE, "others", to, to, others, "failed in other ways"));
    }
    return entries;
  }

  /**
   * Converts a failure's time to the timeline's clock. Uses only its distance from {@code began},
   * because it comes from a host's clock.
   */
  private long time(Instant began, Instant at) {
    return Math.min(to, from + Math.max(0, Duration.between(began, at).toMillis()));
  }

  private static String text(FailureGroup group) {
    RankFailure first = group.first();
    if (first.lostHost().isPresent()) {
      String how =
          first.isUnreachable()
              ? "unreachable"
              : first.health() instanceof ProcHealth.Expired ? "lost" : "shut down";
      return how + " with host " + first.lostHost().get();
    }
    return first.actor().map(actor -> "actor " + actor.name() + " ").orElse("")
        + first.cause().lines().findFirst().orElse("")
        + (group.ranks().size() > 1 ? " (rank " + first.rank() + " first)" : "");
  }
}
