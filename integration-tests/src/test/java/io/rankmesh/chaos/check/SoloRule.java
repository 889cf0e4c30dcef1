package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.workload.Worlds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Nodes, ranks, actors, clients and the job's attempt outlast a tolerated disturbance and a fault
 * of the store, and the latter blocks no query. No other fault can excuse a failure, because these
 * occur alone. A disturbance that the lab has let overrun is not judged.
 */
record SoloRule(Bounds bounds) implements Rule {
  @Override
  public void judge(History history, Consumer<Violation> breach) {
    Optional<Entry> solo = Optional.empty();
    for (Entry entry : history.all(Fact.Reached.class)) {
      Milestone milestone = milestoneOf(entry);
      if (milestone == Milestone.TOLERATED || milestone == Milestone.STORE_FAULT) {
        solo = Optional.of(entry);
      } else if (milestone == Milestone.OVERRUN) {
        solo = Optional.empty();
      } else if (milestone == Milestone.RECOVERED && solo.isPresent()) {
        Entry start = solo.get();
        judgeWork(history, start, entry, breach);
        if (milestoneOf(start) == Milestone.STORE_FAULT) {
          judgeQueries(history, start, entry, breach);
        } else if (!hasWork(history, start)) {
          String what = "it needs a rank and a job";
          breach.accept(new Violation(Guarantee.WORK_RUNS, "mesh", what, List.of(start)));
        }
      }
    }
  }

  /** Returns the number of tolerated disturbances that were judged. */
  static int tolerated(History history) {
    List<Milestone> order =
        history.all(Fact.Reached.class).stream()
            .map(SoloRule::milestoneOf)
            .filter(
                EnumSet.of(Milestone.TOLERATED, Milestone.OVERRUN, Milestone.RECOVERED)::contains)
            .toList();
    return (int)
        IntStream.range(1, order.size())
            .filter(
                i -> order.get(i - 1) == Milestone.TOLERATED && order.get(i) == Milestone.RECOVERED)
            .count();
  }

  private boolean hasWork(History history, Entry start) {
    boolean hasJob =
        history.all(Fact.Attempted.class).stream().anyMatch(entry -> entry.nanos() < start.nanos());
    return hasJob
        && history.instances().stream()
            .filter(instance -> !instance.life().proc().isEmpty())
            .anyMatch(rank -> rank.start().nanos() < start.nanos() && actsFrom(start, rank));
  }

  /** An instance that is paused and then killed has its last fact just before the disturbance. */
  private boolean actsFrom(Entry start, Instance instance) {
    return instance.lastAct().nanos() > start.nanos() - bounds.silence().toNanos();
  }

  private void judgeWork(History history, Entry start, Entry end, Consumer<Violation> breach) {
    for (Entry entry : between(start, end, history.all(Fact.class))) {
      if (entry.fact() instanceof Fact.GaveUp failure) {
        breach.accept(loss(failure.what(), failure.reason(), start, entry));
      } else if (entry.fact() instanceof Fact.Exited exit) {
        breach.accept(loss(exit.machine(), "its node has exited", start, entry));
      } else if (entry.fact() instanceof Fact.Attempted next) {
        breach.accept(loss(next.job(), "attempt " + next.attempt() + " has begun", start, entry));
      }
    }
    for (Instance instance : history.instances()) {
      boolean isStoppedAnyway = instance.life().proc().equals(Worlds.REUSED.proc(0).toString());
      Entry last = instance.lastAct();
      if (!isStoppedAnyway && actsFrom(start, instance) && last.nanos() < end.nanos()) {
        breach.accept(loss(instance.life().instance(), "it has ended", start, last));
      }
    }
  }

  private static Violation loss(String where, String what, Entry start, Entry evidence) {
    return new Violation(Guarantee.WORK_OUTLASTS, where, what, List.of(start, evidence));
  }

  private void judgeQueries(History history, Entry start, Entry end, Consumer<Violation> breach) {
    List<Entry> answers = new ArrayList<>(between(start, end, history.reached(Milestone.ANSWERED)));
    answers.add(end);
    Entry before = start;
    for (Entry answer : answers) {
      Duration silence = Duration.ofNanos(answer.nanos() - before.nanos());
      if (silence.compareTo(bounds.query()) > 0) {
        String what = "for " + silence.toSeconds() + " s";
        breach.accept(
            new Violation(
                Guarantee.QUERIES_ANSWERED, "mesh", what, List.of(start, before, answer)));
      }
      before = answer;
    }
  }

  private static List<Entry> between(Entry start, Entry end, List<Entry> entries) {
    return entries.stream().filter(entry -> isBetween(start, end, entry)).toList();
  }

  private static boolean isBetween(Entry start, Entry end, Entry entry) {
    return start.nanos() < entry.nanos() && entry.nanos() < end.nanos();
  }

  private static Milestone milestoneOf(Entry entry) {
    return ((Fact.Reached) entry.fact()).milestone();
  }
}
