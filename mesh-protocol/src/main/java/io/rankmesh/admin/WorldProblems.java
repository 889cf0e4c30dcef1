package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The failures of a world since it was last LIVE, with the probable cause first. Only the control
 * plane decides that order, and it publishes the same value in events, snapshots and finished
 * worlds. If the world is LIVE again, these are the failures from which it has recovered.
 *
 * @param problems the causes, each with the failures that follow from it
 * @param omitted number of additional failed ranks whose failures were discarded because there were
 *     too many distinct ones
 * @param restarts the restarts of the first failed rank, or of the world if its ranks restart
 *     together; empty if ranks are not restarted
 * @param keptUntil time at which the world is evicted or, if its programs have exited, removed
 * @param abandoned the ranks that are not restarted because they have exceeded the restart limit
 * @param others the causes that are not failures of ranks
 */
@ApiMayChange
@JsonTypeName("world-problems")
public record WorldProblems(
    List<Problem> problems,
    int omitted,
    Optional<Restarts> restarts,
    Optional<Instant> keptUntil,
    RankSet abandoned,
    List<WorldCause> others) {
  private static final WorldProblems NONE =
      new WorldProblems(List.of(), 0, Optional.empty(), Optional.empty());

  public WorldProblems {
    problems = List.copyOf(problems);
    others = List.copyOf(others);
  }

  /** Creates problems that consist only of failures of ranks. */
  public WorldProblems(
      List<Problem> problems,
      int omitted,
      Optional<Restarts> restarts,
      Optional<Instant> keptUntil) {
    this(problems, omitted, restarts, keptUntil, RankSet.none(), List.of());
  }

  /**
   * The restarts within a period.
   *
   * @param used number of restarts so far
   * @param max maximum number of restarts within {@code window}
   */
  @JsonTypeName("world-problems.restarts")
  public record Restarts(int used, int max, Duration window) {}

  public static WorldProblems none() {
    return NONE;
  }

  /** Returns the problems of a world in which one rank has failed. */
  public static WorldProblems of(RankFailure failure) {
    Problem only = new Problem(FailureGroup.of(List.of(failure)).get(0), List.of());
    return new WorldProblems(List.of(only), 0, Optional.empty(), Optional.empty());
  }

  /** Returns the problems of a world in which no rank has failed. */
  public static WorldProblems of(WorldCause cause) {
    return NONE.with(List.of(cause));
  }

  /**
   * Returns the same failures of ranks with these other causes.
   *
   * @hidden
   */
  @InternalApi
  public WorldProblems with(List<WorldCause> causes) {
    return new WorldProblems(problems, omitted, restarts, keptUntil, abandoned, causes);
  }

  public boolean isEmpty() {
    return problems.isEmpty() && others.isEmpty();
  }

  /** Returns the hosts for which the world is waiting, if any. */
  public Optional<WorldCause.SilentHosts> silentHosts() {
    return others.stream()
        .filter(WorldCause.SilentHosts.class::isInstance)
        .map(WorldCause.SilentHosts.class::cast)
        .findFirst();
  }

  /** Returns the failure that probably caused the others. */
  public Optional<RankFailure> first() {
    return problems.stream().findFirst().map(Problem::first);
  }

  /** Returns all groups of failures. A cause comes before the failures that follow from it. */
  public List<FailureGroup> groups() {
    return problems.stream().flatMap(Problem::groups).toList();
  }

  /**
   * Returns a text for each group of failures and each other cause, for an error message. The cause
   * is first, with the last lines of its output.
   */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Problem problem : problems) {
      lines.add(problem.toString());
      problem.followed().forEach(failures -> lines.add("then " + failures));
    }
    if (omitted > 0) {
      lines.add("and " + omitted + " more failed ranks");
    }
    others.forEach(cause -> lines.add(cause.toString()));
    return lines;
  }

  /** Returns the same text as {@link #lines}, with all lines but the first indented. */
  @Override
  public String toString() {
    return String.join("\n  ", lines());
  }

  /**
   * A root cause of failures in a world.
   *
   * @param cause the ranks that failed on their own
   * @param followed the failures that the cause probably triggered, in chronological order
   */
  @JsonTypeName("world-problems.problem")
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
     * Returns the number of other failed ranks, with the same cause or because of it. The ranks of
     * a lost host are one failure.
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
}
