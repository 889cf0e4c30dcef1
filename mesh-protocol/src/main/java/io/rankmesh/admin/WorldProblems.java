package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import io.rankmesh.admin.RankFailure.FailureGroup;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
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

  /** Returns the same failures of ranks with these other causes. */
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

  /** Why a world is waiting, is not LIVE or has ended, other than a {@link RankFailure}. */
  public sealed interface WorldCause {

    /**
     * A rank is not restarted any more.
     *
     * @param reasons the distinct reasons of its deaths
     */
    record RankRestartLimit(ProcId proc, int deaths, List<String> reasons) implements WorldCause {
      @Override
      public String toString() {
        return "proc %s has exceeded its restart limit: it died %s times: %s"
            .formatted(proc, deaths, String.join("; ", reasons));
      }
    }

    /**
     * The ranks of a world that restart together are not restarted any more.
     *
     * @param reasons the distinct reasons of the restarts
     */
    record WorldRestartLimit(WorldId world, List<String> reasons) implements WorldCause {
      @Override
      public String toString() {
        return "world %s has exceeded its restart limit: %s"
            .formatted(world, String.join("; ", reasons));
      }
    }

    /**
     * A rank that is being restarted has not joined.
     *
     * @param death how its previous incarnation has died, if it has
     * @param activity its phase, such as {@code waiting for a host}
     */
    record NotJoined(ProcId proc, boolean wasStarted, Optional<String> death, String activity)
        implements WorldCause {
      @Override
      public String toString() {
        return "proc %s has not %s%s: %s"
            .formatted(
                proc,
                wasStarted ? "rejoined" : "joined yet",
                death.map(" since it "::concat).orElse(""),
                activity);
      }
    }

    /**
     * The world waits for hosts that do not respond.
     *
     * @param nodes the nodes of the first of these hosts
     * @param count the number of all these hosts
     * @param limit the silence after which the ranks of a host are lost
     * @param longestLimit that time if the hosts may have extended their leases
     */
    record SilentHosts(List<String> nodes, int count, Duration limit, Duration longestLimit)
        implements WorldCause {
      public SilentHosts {
        nodes = List.copyOf(nodes);
      }

      /** Returns which hosts are silent, how long the mesh waits, and how to end the wait. */
      public String describe(MeshCommands commands) {
        List<String> addresses = nodes.stream().map(RankFailure::address).toList();
        String more = count > nodes.size() ? " and " + (count - nodes.size()) + " more" : "";
        return ("%s not respond; the mesh gives up after about %s of silence, or %s if most hosts or"
                + " the control plane were lost. If %s stopped for good, end the wait with `%s`")
            .formatted(
                (count == 1 ? "host %s does" : "hosts %s do")
                    .formatted(String.join(", ", addresses) + more),
                text(limit),
                text(longestLimit),
                count == 1 ? "it has" : "they have",
                commands.line("down", addresses.toArray()));
      }

      private static String text(Duration time) {
        return time.toMinutes() < 5
            ? time.toSeconds() + " s"
            : time.plusSeconds(30).toMinutes() + " min";
      }

      @Override
      public String toString() {
        return describe(MeshCommands.DEFAULTS) + " and your connection options, such as --seed";
      }
    }

    /**
     * A host that can't start processes, reported while the world lacks a host.
     *
     * @param error why it can't start processes, with the remedy
     */
    record BrokenHost(String node, String error) implements WorldCause {
      @Override
      public String toString() {
        return "host " + RankFailure.address(node) + " gets no ranks: " + error;
      }
    }

    /**
     * A host is loading ranks of a service.
     *
     * @param isAhead whether their members still run on other hosts meanwhile
     */
    record Loading(String node, RankSet ranks, boolean isAhead) implements WorldCause {
      @Override
      public String toString() {
        return (isAhead
                ? "host %s is preparing to take over ranks [%s]"
                : "host %s is loading ranks [%s]")
            .formatted(RankFailure.address(node), ranks);
      }
    }

    /** A host has failed to prepare or start ranks of a service. They may be serving elsewhere. */
    record CannotStart(String node, RankSet ranks, String error) implements WorldCause {
      @Override
      public String toString() {
        return "host %s could not start ranks [%s]: %s; see the log of that node, and restart it when the cause is fixed"
            .formatted(RankFailure.address(node), ranks, error);
      }
    }

    /**
     * The member of a service ignores an interrupt. Its rank can't start again, because it would
     * then run twice.
     *
     * @param activity the handler in which the member is blocked
     */
    record CannotStop(String node, ProcId proc, String activity) implements WorldCause {
      @Override
      public String toString() {
        return "host %s can't stop %s, whose member ignores an interrupt (%s); the rank starts again when that code returns, or when you have restarted that node"
            .formatted(RankFailure.address(node), proc, activity);
      }
    }

    /** A placeholder for the causes that were omitted from a long list. */
    record Omitted(int count) implements WorldCause {
      @Override
      public String toString() {
        return "and " + count + " more";
      }
    }

    /**
     * The world stops with its creator, which is gone.
     *
     * @param how how the creator was lost, such as {@code has terminated}
     */
    record CreatorLost(String node, String how) implements WorldCause {
      @Override
      public String toString() {
        return "its creator at " + node + " " + how;
      }
    }

    /**
     * A client has reported that its job or its driver has failed.
     *
     * @param message the error message, truncated to its first line and to 1,000 characters
     */
    record JobFailed(String message) implements WorldCause {
      private static final int MAX_LENGTH = 1000;

      public JobFailed {
        String first = message.lines().findFirst().orElse("");
        message = first.substring(0, Math.min(first.length(), MAX_LENGTH));
      }

      @Override
      public String toString() {
        return message;
      }
    }
  }
}
