package io.rankmesh;

import io.rankmesh.actor.FailureKind;
import java.util.function.Function;

/** The result of an {@link Ask} for one rank: a value or a failure. */
public sealed interface Reply<R> {
  /** Applies {@code onValue} to the value, or {@code onFailure} to the cause of the failure. */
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
   * The rank did not reply.
   *
   * @param rank its rank in the world
   * @param cause the reason; starts with the name of the actor or proc
   */
  record Failure<R>(FailureKind kind, int rank, String cause) implements Reply<R> {
    @Override
    public <T> T fold(Function<R, T> onValue, Function<String, T> onFailure) {
      return onFailure.apply(cause);
    }

    @Override
    public String toString() {
      return kind + ": " + cause;
    }
  }
}
