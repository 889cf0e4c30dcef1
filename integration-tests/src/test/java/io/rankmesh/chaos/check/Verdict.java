package io.rankmesh.chaos.check;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a run.
 *
 * @param counts the number of checked items, which distinguishes an empty run from a successful one
 */
public record Verdict(Counts counts, List<Violation> violations) {
  /** The maximum number of printed violations of one kind. */
  private static final int TOLD_OF_A_KIND = 5;

  public Verdict {
    violations = List.copyOf(violations);
  }

  public boolean passed() {
    return violations.isEmpty();
  }

  /** Returns the counts and the first violations of each kind as text. */
  public String text() {
    StringBuilder text = new StringBuilder(counts.text());
    Map<Guarantee, Integer> shown = new EnumMap<>(Guarantee.class);
    for (Violation violation : violations) {
      if (shown.merge(violation.promise(), 1, Integer::sum) <= TOLD_OF_A_KIND) {
        text.append("\n").append(violation);
      }
    }
    shown.forEach((promise, count) -> {
      if (count > TOLD_OF_A_KIND) {
        text.append("\n... ").append(count).append(" times: ").append(promise.breach());
      }
    });
    return text.append(passed() ? "\nPASSED" : "\nFAILED").toString();
  }
}
