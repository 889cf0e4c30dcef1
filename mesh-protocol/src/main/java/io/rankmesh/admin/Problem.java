package io.rankmesh.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * A root cause of failures in a world.
 *
 * @param cause the ranks that failed on their own
 * @param followed the failures that the cause probably triggered, in chronological order
 */
public record Problem(FailureGroup cause, List<FailureGroup> followed) {
  public Problem {
    followed = List.copyOf(followed);
  }

  /** Returns the earliest failure of the cause. */
  public RankFailure first() {
    return cause.first();
  }

  /** Returns the cause and the failures that it triggered. */
  public Stream<FailureGroup> groups() {
    return Stream.concat(Stream.of(cause), followed.stream());
  }

  /**
   * Returns the number of other failed ranks, with the same cause or because of it. The ranks of a
   * lost host are one failure.
   */
  public int more() {
    int same = first().lostHost().isPresent() ? 0 : cause.ranks().size() - 1;
    return same + followed.stream().mapToInt(f -> f.ranks().size()).sum();
  }

  /** Returns the time from the first failure to the last one. */
  public Duration lasted() {
    Instant last = followed.stream().map(FailureGroup::last).reduce(cause.last(), Problem::later);
    return Duration.between(first().at(), last);
  }

  /** Returns the cause in one line, followed by the last lines of output, indented. */
  @Override
  public String toString() {
    List<String> output = first().output();
    return cause()
        + (output.isEmpty() ? "" : "; last lines of stderr:\n  " + String.join("\n  ", output));
  }

  private static Instant later(Instant a, Instant b) {
    return a.isAfter(b) ? a : b;
  }
}
