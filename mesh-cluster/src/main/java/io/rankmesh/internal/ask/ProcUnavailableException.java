package io.rankmesh.internal.ask;

import io.rankmesh.actor.FailureCause;

/** Marks a spawn that failed because of a proc or the network, and not because of the actor. */
public final class ProcUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isStopping;

  public ProcUnavailableException(boolean isStopping) {
    super(isStopping ? "a proc is stopping" : "a proc has not answered", null, false, false);
    this.isStopping = isStopping;
  }

  /**
   * Returns whether a request has failed because of a proc or the network, rather than the actor or
   * the message.
   */
  public static boolean explains(FailureCause cause) {
    return !(cause instanceof FailureCause.ActorTerminated
        || cause instanceof FailureCause.ErrorReply
        || cause instanceof FailureCause.InvalidReply
        || cause instanceof FailureCause.CannotDeserialize
        || cause instanceof FailureCause.TooLarge);
  }

  /** Returns whether a proc has answered that it has begun to stop. */
  public boolean isStopping() {
    return isStopping;
  }
}
