package io.rankmesh.actor;

/**
 * Combines the replies of many ranks into one, in rank order. Each node combines the replies that
 * pass through it on the way to the caller.
 *
 * <p>{@code combine} must be associative, with {@code identity} as its identity element. It need
 * not be commutative. The reducer is serialized and sent to the nodes that combine replies. Write
 * your own reducer as a serializable record, preferably without components.
 *
 * <p>The grouping depends only on the ranks: {@code ((0 1) (2 3)) ((4 5) (6 7))} and so on, without
 * the ranks that have failed. The same floating-point replies therefore give the same bits,
 * regardless of timing and placement.
 *
 * <p>A reply that cannot be combined with the identity fails its member. If {@code combine} throws
 * for two replies, the ask fails with that exception.
 *
 * @param <R> type of the replies; implementations must not modify the values passed to them
 */
public interface Reducer<R> extends MeshSerializable {
  /** Returns the result if there are no replies. Combining it with any value gives that value. */
  R identity();

  /** Combines two values into one. {@code left} comes from the lower ranks. */
  R combine(R left, R right);
}
