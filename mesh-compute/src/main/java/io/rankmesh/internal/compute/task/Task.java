package io.rankmesh.internal.compute.task;

import io.rankmesh.compute.TaskResult;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One serialized input item of {@code Compute.map}, and later its result. Used by one thread at a
 * time.
 */
final class Task {
  private static final byte[] NONE = new byte[0];

  final long index;
  final long digest; // the item's digest, if the map stores its results
  byte[] item; // the serialized item; dropped once the task has a result
  @Nullable TaskResult<byte[]> result; // null until it is finished
  List<ItemFiles.Watched> files = List.of(); // those of the item, if the map stores its results
  boolean isStored; // whether an earlier run has stored the result
  private @Nullable Supplier<byte[]> onDisk;

  /**
   * Whether this task carries the failure of the whole {@code Compute.map} call. No task follows
   * it.
   */
  boolean isFatal;

  int losses;
  int failedTransfers;
  boolean runsAlone;

  Task(long index, byte[] item, long digest) {
    this.index = index;
    this.item = item;
    this.digest = digest;
  }

  static Task failed(long index, RuntimeException error) {
    Task task = new Task(index, NONE, 0);
    task.finish(new TaskResult.Failure<>(error));
    return task;
  }

  /**
   * Returns a task that fails the whole {@code Compute.map} call. The error travels as a stream
   * element, because a stream failure would overtake the earlier results.
   */
  static Task fatal(RuntimeException error) {
    Task task = failed(Long.MAX_VALUE, error);
    task.isFatal = true;
    return task;
  }

  void finish(TaskResult<byte[]> outcome) {
    result = outcome;
    item = NONE;
  }

  /** Finishes this task with a result that stays on disk until {@link #load}. */
  void finishOnDisk(Supplier<byte[]> bytes) {
    finish(new TaskResult.Value<>(NONE));
    onDisk = bytes;
  }

  Task load() {
    if (onDisk != null) {
      finish(new TaskResult.Value<>(onDisk.get()));
    }
    return this;
  }

  /** Returns the approximate heap usage of this task. */
  long sizeBytes() {
    if (result instanceof TaskResult.Failure) {
      return TaskBatch.FAULT_BYTES;
    }
    return 128L + (result == null ? item : result.orThrow()).length;
  }
}
