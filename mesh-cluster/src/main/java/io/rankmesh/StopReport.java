package io.rankmesh;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.internal.client.TerminationCause;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.ValueMesh;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The result of stopping a mesh, at the time of the report.
 *
 * @param ranks outcome for each member, by rank in the mesh or slice
 * @param causes reasons for members that were killed, did not answer or continue to run, in rank
 *     order
 */
public record StopReport(ValueMesh<Outcome> ranks, List<String> causes) {
  /** Maximum number of causes in the text. */
  private static final int MAX_CAUSES = 20;

  /** The outcome for one member. */
  public enum Outcome {
    /** The member stopped in time. */
    STOPPED("stopped"),
    /** The member did not stop in time, and ended after it was interrupted. */
    ABORTED("aborted"),
    /** The member ended because its proc or world ended. */
    KILLED("killed"),
    /** The proc of the member did not answer. */
    NO_REPLY("did not answer"),
    /** The member continues to run although it was interrupted. */
    RUNS_ON("runs on"),
    /** The member had ended before the stop. */
    NOT_RUNNING("was not running");

    private final String text;

    Outcome(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  public StopReport {
    causes = List.copyOf(causes);
  }

  /**
   * Creates a report.
   *
   * @param answers outcome for each member, or the reason why it is unknown
   * @param member returns the member at a rank
   * @param timeout time that the members had to stop
   */
  public static StopReport of(
      ValueMesh<Reply<Outcome>> answers, IntFunction<ActorId> member, Duration timeout) {
    List<String> causes = new ArrayList<>();
    ValueMesh<Outcome> ranks =
        ValueMesh.of(
            answers.size(),
            rank -> {
              if (answers.get(rank) instanceof Reply.Failure<Outcome> failure) {
                causes.add(failure.cause());
                return failure.kind() == FailureKind.PROC_LOST
                        || failure.kind() == FailureKind.WORLD_TERMINATED
                    ? Outcome.KILLED
                    : Outcome.NO_REPLY;
              }
              Outcome outcome = ((Reply.Value<Outcome>) answers.get(rank)).value();
              if (outcome == Outcome.RUNS_ON) {
                causes.add(
                    "%s: was interrupted after %s ms and runs on"
                        .formatted(member.apply(rank), timeout.toMillis()));
              }
              return outcome;
            });
    return new StopReport(ranks, causes);
  }

  /** Returns true if no member is known to run, and every proc that is still alive has answered. */
  public boolean isComplete() {
    return ranks.runs().stream()
        .map(Run::value)
        .noneMatch(outcome -> outcome == Outcome.NO_REPLY || outcome == Outcome.RUNS_ON);
  }

  /**
   * Returns text such as {@code ranks 0-46 stopped, rank 47 killed}, followed by one line per
   * cause.
   */
  @Override
  public String toString() {
    return ranks
        + TerminationCause.lines(causes.subList(0, Math.min(MAX_CAUSES, causes.size())))
        + (causes.size() <= MAX_CAUSES ? "" : "\n  and " + (causes.size() - MAX_CAUSES) + " more");
  }
}
