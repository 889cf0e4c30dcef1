package io.rankmesh.internal.ask;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.concurrent.Lifetime;

/**
 * Keeps the termination of the caller's ActorSystem from being reported as a failure of members. It
 * withholds such failures from another sink, and fails the whole ask instead.
 */
public final class TerminationSink<R, T> implements ReplySink<R, T> {
  private final Lifetime lifetime;
  private final ReplySink<R, T> sink;
  private boolean hasWithheld;

  public TerminationSink(Lifetime lifetime, ReplySink<R, T> sink) {
    this.lifetime = lifetime;
    this.sink = sink;
  }

  /** Returns whether a member's reply is missing, and the termination may be the reason. */
  static boolean isEffect(Reply<?> reply, Lifetime lifetime) {
    return reply instanceof Reply.Failure<?> failure
        && !(failure.cause() instanceof FailureCause.ErrorReply)
        && lifetime.isEnding();
  }

  @Override
  public void onReply(int position, Reply<R> reply) {
    if (isEffect(reply, lifetime)) {
      hasWithheld = true;
    } else {
      sink.onReply(position, reply);
    }
  }

  @Override
  public T result() {
    if (hasWithheld) {
      throw lifetime.failure();
    }
    return sink.result();
  }

  @Override
  public boolean onlyCollects() {
    return sink.onlyCollects();
  }
}
