package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import java.util.List;
import java.util.function.Consumer;

/** A handle never refers to a later world of the same name. */
final class StaleHandleRule implements Rule {
  @Override
  public void judge(History history, Consumer<Violation> breach) {
    for (Entry entry : history.all(Fact.StaleUse.class)) {
      Fact.StaleUse use = (Fact.StaleUse) entry.fact();
      if (use.reachedSuccessor()) {
        breach.accept(
            new Violation(
                Guarantee.SUCCESSOR_UNTOUCHED, use.world(), use.operation(), List.of(entry)));
      }
    }
  }
}
