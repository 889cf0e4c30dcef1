package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import java.util.List;

/** The pauses after which a process needs a moment to notice that it was replaced. */
final class Pauses {
  private final List<Entry> ends;
  private final long momentNanos;

  Pauses(History history, Bounds bounds) {
    this.ends = history.all(Fact.Resumed.class);
    this.momentNanos = bounds.afterPause().toNanos();
  }

  /** Returns whether the process of this fact had only just resumed. */
  boolean excuse(Entry act) {
    return ends.stream()
        .anyMatch(end ->
            end.fact() instanceof Fact.Resumed resumed
                && resumed.pid() == act.pid()
                && end.nanos() - resumed.signalNanos() <= act.nanos()
                && act.nanos() <= end.nanos() + momentNanos);
  }
}
