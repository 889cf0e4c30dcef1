package io.rankmesh.internal.history;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.Problem;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.TimelineEntry.Kind;
import io.rankmesh.internal.history.Entries.Entry;
import io.rankmesh.rootcause.FailureHistory;
import io.rankmesh.rootcause.RootCauses;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Failures that are close in time. They are summarized in a few entries, with the probable cause
 * first.
 */
final class Incident {
  private static final int MAX_GROUPS = 4;

  private final FailureHistory failures = new FailureHistory();
  private final BitSet ranks = new BitSet();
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
  void restore(long end, List<FailureGroup> groups) {
    failures.restore(groups);
    groups.forEach(group -> ranks.or(Ranks.bits(group.ranks())));
    to = Math.max(to, end);
  }

  long to() {
    return to;
  }

  List<Entry> entries() {
    List<Problem> problems = RootCauses.ofGroups(failures.all()).problems();
    Instant began = problems.get(0).first().at();
    List<Entry> entries = new ArrayList<>();
    BitSet others = (BitSet) ranks.clone();
    for (Problem problem : problems) {
      for (FailureGroup group : problem.groups().toList()) {
        BitSet failed = Ranks.bits(group.ranks());
        if (entries.size() < MAX_GROUPS) {
          String then = group.equals(problem.cause()) ? "" : "then ";
          long first = time(began, group.first().at());
          long last = time(began, group.last());
          String topic = then + group.first().kind();
          entries.add(new Entry(Kind.FAILURE, topic, first, last, failed, then + text(group)));
          others.andNot(failed);
        }
      }
    }
    if (!others.isEmpty()) {
      entries.add(new Entry(Kind.FAILURE, "others", to, to, others, "failed in other ways"));
    }
    return entries;
  }

  /** Failure times come from the hosts' clocks, so only their differences are used. */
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
