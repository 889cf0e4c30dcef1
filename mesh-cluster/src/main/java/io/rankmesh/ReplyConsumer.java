package io.rankmesh;

/**
 * Receives replies as they arrive. Called with one reply at a time, on an actor's thread; must not
 * block.
 */
@FunctionalInterface
public interface ReplyConsumer<R> {
  /** Receives the reply or failure of the member with this rank. */
  void accept(int rank, Reply<R> reply);
}
