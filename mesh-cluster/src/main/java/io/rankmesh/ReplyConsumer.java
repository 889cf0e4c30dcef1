package io.rankmesh;

/**
 * Receives answers as they arrive. Called with one answer at a time, on an actor's thread; must not
 * block.
 */
@FunctionalInterface
public interface ReplyConsumer<R> {
  /** Receives the answer or failure of the member with this rank. */
  void accept(int rank, Reply<R> answer);
}
