package io.rankmesh.compute;

import io.rankmesh.topology.ProcId;
import java.nio.file.Path;

/**
 * Describes the rank on which a task, or the initializer of a {@link RankLocal}, runs. Thread-safe.
 */
public interface TaskContext {
  /** Returns the index of this rank among those of the {@link Compute}, from 0. */
  int index();

  /** Returns the number of ranks of the {@link Compute}. */
  int size();

  /** Returns the name of this rank in its world, such as {@code train[3]}. */
  ProcId proc();

  /**
   * Returns the index of this rank among the ranks of its world on its host, from 0, as {@code
   * LOCAL_RANK} does for a program. Use it to choose a GPU. It stays the same while the rank's proc
   * runs, also on a slice, and may differ after a restart. The ranks of another world have the same
   * numbers.
   */
  int localRank();

  /**
   * Returns the host name or IP address at which the other ranks reach this rank's machine, without
   * a port or brackets. Pass it to libraries that open their own connections between ranks.
   */
  String address();

  /**
   * Returns this rank's copy of a file that was shipped with {@link io.rankmesh.WorldSpec#withFile}
   * or {@code mesh run --file}.
   *
   * @param name the last part of the path that was shipped, such as {@code model.onnx}
   * @throws IllegalArgumentException if there is no such file; the message lists those that exist
   */
  Path file(String name);
}
