package io.rankmesh;

import akka.annotation.InternalApi;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.error.ErrorText;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.ValueMesh.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The result of stopping an actor mesh, at the time of the report.
 *
 * @param ranks outcome for each member, by rank in the mesh or slice
 * @param causes explanations for members that were killed, did not reply or are still running, in
 *     rank order
 */
public record StopReport(ValueMesh<Outcome> ranks, List<String> causes) {
  /** Maximum number of causes in the text. */
  private static final int MAX_CAUSES = 20;

  /** The outcome for one member. */
  public enum Outcome {
    /** The member stopped in time. */
    STOPPED("stopped"),
    /** The member did not stop in time, but terminated after it was interrupted. */
    ABORTED("aborted"),
    /** The member terminated together with its proc or world. */
    KILLED("killed"),
    /** The proc of the member did not reply. */
    NO_REPLY("did not reply"),
    /** The member is still running although it was interrupted. */
    STILL_RUNNING("still running"),
    /** The member had already terminated. */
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
   * @param replies outcome for each member, or the reason why it is unknown
   * @param member returns the member at a rank
   * @param timeout time that the members had to stop
   * @hidden
   */
  @InternalApi
  public static StopReport of(
      ValueMesh<Reply<Outcome>> replies, IntFunction<ActorId> member, Duration timeout) {
    List<String> causes = new ArrayList<>();
    ValueMesh<Outcome> ranks =
        ValueMesh.of(
            replies.size(),
            rank -> {
              if (replies.get(rank) instanceof Reply.Failure<Outcome> failure) {
                causes.add(failure.message());
                return failure.cause() instanceof FailureCause.ProcLost
                        || failure.cause() instanceof FailureCause.WorldTerminated
                    ? Outcome.KILLED
                    : Outcome.NO_REPLY;
              }
              Outcome outcome = ((Reply.Value<Outcome>) replies.get(rank)).value();
              if (outcome == Outcome.STILL_RUNNING) {
                causes.add(
                    "%s: was interrupted after %s ms but is still running"
                        .formatted(member.apply(rank), timeout.toMillis()));
              }
              return outcome;
            });
    return new StopReport(ranks, causes);
  }

  /**
   * Returns true if no member is known to be running, and every proc that is still alive has
   * replied.
   */
  public boolean isComplete() {
    return ranks.runs().stream()
        .map(Run::value)
        .noneMatch(outcome -> outcome == Outcome.NO_REPLY || outcome == Outcome.STILL_RUNNING);
  }

  /**
   * Returns text such as {@code ranks 0-46 stopped, rank 47 killed}, followed by one line per
   * cause.
   */
  @Override
  public String toString() {
    return ranks
        + ErrorText.indented(causes.subList(0, Math.min(MAX_CAUSES, causes.size())))
        + (causes.size() <= MAX_CAUSES ? "" : "\n  and " + (causes.size() - MAX_CAUSES) + " more");
  }
}
