package io.rankmesh;

import io.rankmesh.actor.FailureCause;
import java.util.function.Function;

/** The result of an {@link Ask} for one rank: a value or a failure. */
public sealed interface Reply<R> {
  /** Applies {@code onValue} to the value, or {@code onFailure} to the message of the failure. */
  <T> T fold(Function<R, T> onValue, Function<String, T> onFailure);

  /** The rank replied. */
  record Value<R>(R value) implements Reply<R> {
    @Override
    public <T> T fold(Function<R, T> onValue, Function<String, T> onFailure) {
      return onValue.apply(value);
    }

    @Override
    public String toString() {
      return value.toString();
    }
  }

  /**
   * The rank did not reply, or replied with {@linkplain FailureCause.ErrorReply an error}.
   *
   * @param rank its rank in the world, or its shard in a service
   * @param message describes the cause for people; starts with the name of the actor or proc
   */
  record Failure<R>(int rank, FailureCause cause, String message) implements Reply<R> {
    @Override
    public <T> T fold(Function<R, T> onValue, Function<String, T> onFailure) {
      return onFailure.apply(message);
    }

    @Override
    public String toString() {
      return message;
    }
  }
}
