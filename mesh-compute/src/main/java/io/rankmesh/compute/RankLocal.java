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
   * Creates the value of one rank. It is sent like a {@link RankFunction}. It can't communicate,
   * because the other ranks may have their values already.
   */
  @FunctionalInterface
  public interface Initializer<T> extends Serializable {
    /** Returns the value, which must not be null. May block. */
    T create(TaskContext rank) throws Exception;
  }

  private RankLocal(Initializer<T> initializer) {
    this.key = new StateKey(Objects.requireNonNull(initializer, "initializer"));
  }

  /** Returns a new key. Nothing is sent or created yet. */
  public static <T> RankLocal<T> of(Initializer<T> initializer) {
    return new RankLocal<>(initializer);
  }

  /**
   * Returns the value of a rank. If the initializer throws, so does this method, and the job or the
   * whole map fails with the cause. The next call tries again.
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
   * Serializes a RankLocal that is in a static final field as a reference to that field. Each rank
   * initializes the field itself, so a deserialized copy would be the key of a second value.
   */
  private Object writeReplace() {
    return owner == null // null in a deserialized copy
        ? this
        : owner.<Object>flatMap(type -> StaticField.holding(this, type)).orElse(this);
  }
}
