package io.rankmesh.compute;

import io.rankmesh.actor.MeshSerializable;
import java.io.Serializable;

/** A {@link RankFunction} without a result, for {@link Compute#execute}. */
@FunctionalInterface
public interface RankProcedure extends MeshSerializable, Serializable {
  /** Does the work of one rank. May block. */
  void run(RankContext rank) throws Exception;
}
