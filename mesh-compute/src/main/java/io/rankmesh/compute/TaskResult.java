package io.rankmesh.compute;

import io.rankmesh.MeshException;

/** The result of one item of a {@link Compute#tryMap}: a value or an error. */
public sealed interface TaskResult<R> {
  /** Returns the value, or throws the {@linkplain Failure#error error}. */
  R orThrow();

  /** The function has returned a value. */
  record Value<R>(R value) implements TaskResult<R> {
    @Override
    public R orThrow() {
      return value;
    }
  }

  /**
   * The result of an item that has failed.
   *
   * @param error a {@link RankException} if the function threw, its result could not be sent, or
   *     the rank that ran the item was lost too often; an IllegalArgumentException if the item is
   *     null or can't be serialized, or its result can't be deserialized; a {@link MeshException}
   *     if {@link Compute#tryMap} ended before the item was finished
   */
  record Failure<R>(RuntimeException error) implements TaskResult<R> {
    @Override
    public R orThrow() {
      throw error;
    }
  }
}
