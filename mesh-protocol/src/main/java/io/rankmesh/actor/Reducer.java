package io.rankmesh.actor;

/**
 * Combines the replies of many ranks into one, in rank order. Each node combines the replies that
 * pass through it on the way to the caller.
 *
 * <p>{@code combine} must be associative, with {@code identity} as its identity element. It need
 * not be commutative. The reducer is serialized and sent to the nodes that combine replies. Write
 * your own reducer as a serializable record, preferably without components.
 *
 * @param <R> type of the replies; implementations must not modify the values passed to them
 */
public interface Reducer<R> extends MeshSerializable {
  /** Returns the result if there are no replies. Combining it with any value gives that value. */
  R identity();

  /** Combines two values into one. {@code left} comes from the lower ranks. */
  R combine(R left, R right);
}
