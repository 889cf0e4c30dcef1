package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** An epoch has one control plane, which does not act after a later one has started (SY-3). */
final class ControlPlaneRule implements Rule {
  private final Bounds bounds;

  ControlPlaneRule(Bounds bounds) {
    this.bounds = bounds;
  }

  @Override
  public void judge(History history, Consumer<Violation> breach) {
    Pauses pauses = new Pauses(history, bounds);
    NavigableMap<Long, Entry> starts = new TreeMap<>();
    for (Entry act : history.all(Fact.Decided.class)) {
      long epoch = ((Fact.Decided) act.fact()).epoch();
      Entry start = starts.computeIfAbsent(epoch, first -> act);
      if (start.pid() != act.pid()) {
        breach.accept(violation("both in epoch " + epoch, start, act));
      } else if (epoch < starts.lastKey() && !pauses.excuse(act)) {
        String what = "epoch " + epoch + " after epoch " + starts.lastKey();
        breach.accept(violation(what, starts.lastEntry().getValue(), act));
      }
    }
  }

  private static Violation violation(String what, Entry other, Entry act) {
    return new Violation(Guarantee.ONE_CONTROL_PLANE, "mesh", what, List.of(other, act));
  }
}
