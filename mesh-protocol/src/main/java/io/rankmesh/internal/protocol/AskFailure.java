package io.rankmesh.internal.protocol;

import akka.pattern.StatusReply;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.protocol.ProtocolMessage;
import java.util.Objects;
import java.util.Optional;

/**
 * Tells the caller of an ask that a receiver will not reply with a value. The receiver's node sends
 * it, possibly twice. The first result for a rank counts.
 *
 * @param rank the rank in the world
 * @param isReturned whether the request was returned to the caller
 */
@JsonTypeName(AskFailure.NAME)
public record AskFailure(int rank, FailureCause cause, boolean isReturned)
    implements ProtocolMessage {
  /** The manifest of this message. */
  public static final String NAME = "ask-failure";

  /** The cause for an actor that has terminated without a failure of its own. */
  public static final FailureCause.ActorTerminated STOPPED =
      new FailureCause.ActorTerminated("has terminated");

  /** Maximum length of an error text. Longer exception messages are truncated. */
  private static final int LONGEST_ERROR = 1000;

  /** Returns the failure for a request that the receiver had started to handle. */
  public static AskFailure of(int rank, FailureCause cause) {
    return new AskFailure(rank, cause, false);
  }

  /** Returns the failure for a reply that cannot be serialized or deserialized. */
  public static AskFailure invalid(int rank, Throwable why) {
    String error =
        why instanceof IllegalArgumentException ? Throwables.message(why) : why.toString();
    return of(
        rank,
        new FailureCause.InvalidReply(error.substring(0, Math.min(error.length(), LONGEST_ERROR))));
  }

  /** Returns the failure for the error of a {@link StatusReply}. */
  public static AskFailure errorReply(int rank, Throwable error) {
    Throwable cause = Throwables.unwrap(error);
    Optional<String> type =
        cause instanceof StatusReply.ErrorMessage
            ? Optional.empty()
            : Optional.of(cause.getClass().getName());
    return of(rank, new FailureCause.ErrorReply(Objects.toString(cause.getMessage(), ""), type));
  }

  /** Returns the failure for a request that was returned. */
  public static AskFailure undeliverable(int rank, FailureCause why) {
    return new AskFailure(rank, why, true);
  }

  /** Returns whether the cause may be only a symptom of the loss of the receiver's proc. */
  public boolean mayHideLoss() {
    return cause.equals(STOPPED)
        || cause instanceof FailureCause.NoSuchName
        || cause instanceof FailureCause.StaleIncarnation
        || cause instanceof FailureCause.NodeRemoved
        || cause instanceof FailureCause.NodeUnreachable
        || cause instanceof FailureCause.TimedOut
        || cause instanceof FailureCause.Unknown;
  }

  /** Returns the description of the failure, which follows the receiver's name in an error. */
  public String message() {
    boolean isSelfEvident = cause instanceof FailureCause.ActorTerminated;
    return (isReturned && !isSelfEvident ? "the request could not be delivered: " : "") + cause;
  }
}
