package io.rankmesh.compute;

import java.io.Serializable;

/** A {@link RankFunction} without a result, for {@link Compute#execute}. */
@FunctionalInterface
public interface RankProcedure extends Serializable {
  /** Does the work of one rank. May block. */
  void run(RankContext rank) throws Exception;
}
