package io.rankmesh.compute;

import io.rankmesh.internal.compute.checkpoint.PinnedCheckpoint;
import io.rankmesh.topology.Shape;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A committed checkpoint of a job: the state of each rank, and the files that the ranks have saved.
 * Any program gets one from {@link #latest}, and a job's function from {@link
 * RankContext#lastCheckpoint}. Thread-safe.
 *
 * <pre>{@code
 * try (Checkpoint checkpoint = Checkpoint.latest(directory).orElseThrow()) {
 *   Shard first = checkpoint.state(0, Shard.class);
 *   Path weights = checkpoint.file("weights-0");
 * }
 * }</pre>
 *
 * <p>The methods that read block, and throw {@link CheckpointException} if the checkpoint is
 * damaged or can't be read.
 */
public interface Checkpoint extends AutoCloseable {
  /**
   * Opens the newest checkpoint in a job's directory. Needs no mesh, and changes nothing in the
   * directory, so the job may be running.
   *
   * <p>The checkpoint keeps all its files open until it is closed. It therefore stays readable
   * after the job has deleted it, except on a network file system such as NFS, or if it has more
   * files than half of the file descriptors that are left. A read may then throw.
   *
   * @param options as for {@link Compute#withCheckpoints}
   * @return empty if the directory has no checkpoint yet, or does not exist
   * @throws CheckpointException also if other users can write to the directory
   */
  static Optional<Checkpoint> latest(Path directory, CheckpointOption... options) {
    Class<?> caller =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).getCallerClass();
    return PinnedCheckpoint.latest(directory, List.of(options), caller);
  }

  /** Returns the position of this checkpoint among those of its directory, from 1. */
  long number();

  /** Returns the {@linkplain Communicator#shape shape} of the job that has written it. */
  Shape shape();

  /** Returns the number of ranks that have written it. */
  default int size() {
    return shape().size();
  }

  /**
   * Reads the state that a rank has passed to {@link RankContext#checkpoint}.
   *
   * @param index the index that the rank had, from 0 to {@link #size} - 1
   * @throws CheckpointException also if the state has another type, or a class whose fields have
   *     changed
   * @throws IndexOutOfBoundsException if there was no such rank
   */
  <T> T state(int index, Class<T> type);

  /** Returns the sorted names of the files of all ranks, such as {@code model/shard-0}. */
  List<String> fileNames();

  /**
   * Returns a copy of a file or directory that the ranks have saved. Its content has been checked
   * against the checksums. The copy is in the temporary directory, and changing it leaves the
   * checkpoint intact. A second call returns the same copy.
   *
   * <p>After {@link #latest}, {@link #close} deletes the copy. In a job, each rank has copies of
   * its own, until its function ends. Those of a checkpoint that this call of the function has
   * written are deleted earlier, when the job has committed two more.
   *
   * @param name relative to the directory that the {@link FileSaver} got
   * @throws IllegalArgumentException if no rank has saved it
   */
  Path file(String name);

  /** Returns one directory with the files of all ranks, as {@link #file} does for a part of it. */
  default Path directory() {
    return file("");
  }

  /** Closes the files, and deletes their copies. Has no effect in a job. */
  @Override
  void close();
}
