package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.workload.Training;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A job never resumes below a checkpoint that it has committed, and ends with the result of an
 * undisturbed job. Checkpoints are ordered by their attempts, because a paused rank records late.
 */
final class JobRule implements Rule {
  @Override
  public void judge(History history, Consumer<Violation> breach) {
    List<Entry> checkpoints = new ArrayList<>(history.all(Fact.Checkpointed.class));
    checkpoints.sort(Comparator.comparingLong(entry -> checkpoint(entry).attempt()));
    Map<String, Entry> latest = new HashMap<>();
    for (Entry entry : checkpoints) {
      Fact.Checkpointed next = checkpoint(entry);
      Entry before = latest.put(next.job(), entry);
      if (before != null && checkpoint(before).step() >= next.step()) {
        String what = "step " + next.step() + " after step " + checkpoint(before).step();
        breach.accept(
            new Violation(Guarantee.CHECKPOINTS_ADVANCE, next.job(), what, List.of(before, entry)));
      }
    }
    List<Entry> results = history.all(Fact.Computed.class);
    if (results.isEmpty() && !latest.isEmpty()) {
      breach.accept(
          new Violation(Guarantee.SAME_RESULT, "job", "it has none", List.copyOf(latest.values())));
    }
    for (Entry entry : results) {
      Fact.Computed computed = (Fact.Computed) entry.fact();
      long expected = Training.resultOf(computed.steps());
      if (computed.result() != expected) {
        breach.accept(
            new Violation(
                Guarantee.SAME_RESULT, computed.job(), "expected " + expected, List.of(entry)));
      }
    }
  }

  private static Fact.Checkpointed checkpoint(Entry entry) {
    return (Fact.Checkpointed) entry.fact();
  }
}
