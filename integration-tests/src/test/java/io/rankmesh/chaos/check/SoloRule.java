package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.workload.Worlds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Ranks, jobs and clients outlast a fault that concerns only the control plane, and a fault of its
 * store blocks no query. No other fault can excuse a failure, because these occur alone.
 */
record SoloRule(Bounds bounds) implements Rule {
  @Override
  public void judge(History history, Consumer<Violation> breach) {
    Optional<Entry> solo = Optional.empty();
    for (Entry entry : history.all(Fact.Reached.class)) {
      Milestone milestone = milestoneOf(entry);
      if (milestone == Milestone.OUTAGE || milestone == Milestone.STORE_FAULT) {
        solo = Optional.of(entry);
      } else if (milestone == Milestone.RECOVERED) {
        Entry start = solo.orElseThrow();
        judgeWork(history, start, entry, breach);
        if (milestoneOf(start) == Milestone.STORE_FAULT) {
          judgeQueries(history, start, entry, breach);
        }
      }
    }
  }

  private static void judgeWork(
      History history, Entry start, Entry end, Consumer<Violation> breach) {
    for (Entry entry : between(start, end, history.all(Fact.GaveUp.class))) {
      Fact.GaveUp failure = (Fact.GaveUp) entry.fact();
      breach.accept(
          new Violation(
              Guarantee.WORK_OUTLASTS, failure.what(), failure.reason(), List.of(start, entry)));
    }
    for (Instance instance : history.instances()) {
      boolean isStoppedAnyway = instance.life().proc().equals(Worlds.REUSED.proc(0).toString());
      if (!isStoppedAnyway && isBetween(start, end, instance.lastAct())) {
        breach.accept(
            new Violation(
                Guarantee.WORK_OUTLASTS,
                instance.life().instance(),
                "it has ended",
                List.of(start, instance.lastAct())));
      }
    }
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
