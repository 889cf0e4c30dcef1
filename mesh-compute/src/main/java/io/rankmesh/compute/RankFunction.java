package io.rankmesh.compute;

import io.rankmesh.actor.MeshSerializable;
import java.io.Serializable;

/**
 * A function that {@link Compute#run} calls on every rank: a lambda, a method reference or a
 * record. The values that it captures must be ones that the mesh can serialize. The interface is
 * {@link Serializable} only so that the compiler names its lambdas; Java serialization is not used.
 *
 * @param <R> type of the result
 */
@FunctionalInterface
public interface RankFunction<R> extends MeshSerializable, Serializable {
  /** Computes the result of one rank, which must not be null. May block. */
  R apply(RankContext rank) throws Exception;
}
