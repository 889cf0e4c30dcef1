package io.rankmesh.compute;

import io.rankmesh.internal.compute.closure.RankScope;
import io.rankmesh.internal.compute.closure.StateKey;
import io.rankmesh.internal.compute.closure.StaticField;
import java.io.Serializable;
import java.util.Objects;
import java.util.Optional;

/**
 * A value that each rank keeps between calls, such as a model or its part of the data. Like a
 * ThreadLocal, this object is only the key. Thread-safe.
 *
 * <pre>{@code
 * RankLocal<double[][]> points = RankLocal.of(rank -> load(rank.index(), rank.size()));
 * compute.run(rank -> points.get(rank).length);
 * }</pre>
 *
 * <p>A rank creates its value on first use, and again after a restart, so <b>later changes to the
 * value are lost at a restart</b>. Functions and tasks share the value, also if they run at the
 * same time. The ranks drop the value when the program that made the calls exits, or no longer
 * references this object. A value that is {@link AutoCloseable} is closed when it is dropped, and
 * when its proc stops.
 *
 * <p>The initializer is serialized once, by the first call that captures this object, and each rank
 * fetches it once. {@code RankLocal.of(rank -> table)} therefore sends a large value only once.
 *
 * @param <T> type of the value, which need not be serializable
 */
public final class RankLocal<T> implements Serializable {
  private static final long serialVersionUID = 1L;

  private final StateKey key;
  private final transient Optional<Class<?>> owner = StaticField.classBeingInitialized();

  /**
   * Creates the value of one rank. It is serialized like a {@link RankFunction}. It can't exchange
   * messages with other ranks, because they may not be running their initializers.
   */
  @FunctionalInterface
  public interface Initializer<T> extends Serializable {
    /** Returns the value, which must not be null. May block. */
    T create(TaskContext rank) throws Exception;
  }

  private RankLocal(Initializer<T> initializer) {
    this.key = new StateKey(Objects.requireNonNull(initializer, "initializer"));
  }

  /**
   * Returns a {@code RankLocal} whose value each rank creates with {@code initializer} on first
   * use. This call does not contact the ranks.
   */
  public static <T> RankLocal<T> of(Initializer<T> initializer) {
    return new RankLocal<>(initializer);
  }

  /**
   * Returns the value of a rank. If the initializer throws, so does this method, and the job or the
   * whole {@link Compute#map} fails with the cause. The next call tries again.
   *
   * @param rank the argument of the function, task or initializer that is running
   * @throws IllegalStateException if the initializer has read the rank's index or size, and this
   *     call is on a slice where that differs
   */
  @SuppressWarnings("unchecked") // the initializer has returned a T
  public T get(TaskContext rank) {
    return (T) RankScope.get(rank, key);
  }

  /** Discards and closes the value of a rank, if it has one. No other call may be using it. */
  public void remove(TaskContext rank) {
    RankScope.of(rank).remove(key);
  }

  /**
   * Serializes a RankLocal that is in a static final field as a reference to that field. Otherwise
   * a rank would have two instances with separate values: the field's and the deserialized one.
   */
  private Object writeReplace() {
    return owner == null // null in a deserialized copy
        ? this
        : owner.<Object>flatMap(type -> StaticField.holding(this, type)).orElse(this);
  }
}
