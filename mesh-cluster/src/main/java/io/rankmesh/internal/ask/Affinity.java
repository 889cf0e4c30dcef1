package io.rankmesh.internal.ask;

import java.util.List;

/** Keeps the reads of a session with the same replicas, which are identified by their ranks. */
public interface Affinity {
  /** That of a read without a session. */
  Affinity NONE = _ -> List.of();

  /** Returns some replicas of one shard, the preferred one first; none if the read is free. */
  List<Integer> order(List<Integer> ranks);

  default void onChosen(int rank) {}

  /** Records whose value counts for an ask. */
  default void onAnswered(int rank, String member) {}
}
