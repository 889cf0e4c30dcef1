package io.rankmesh.compute;

import java.util.Optional;

/**
 * The context of a function that runs on a rank: the {@link Communicator} of all ranks of the job,
 * and the job's checkpoints.
 */
public interface RankContext extends Communicator, TaskContext {
  /** Returns 1 at first, and a higher number each time that the job resumes after a lost rank. */
  int attempt();

  /**
   * Returns what this rank passed to the last committed {@link #checkpoint} in the job's directory,
   * even in an earlier run of the program. Does not communicate.
   *
   * @return empty if no checkpoint has been committed
   * @throws CheckpointException if the checkpoint is damaged, was written in another shape, holds
   *     another type, or has a class whose fields have changed
   * @throws IllegalStateException if the job has no {@linkplain Compute#withCheckpoints directory}
   */
  <T> Optional<T> restore(Class<T> type);

  /**
   * Returns the last committed checkpoint in the job's directory, with the states and files of all
   * ranks. It can have another shape only with {@link CheckpointOption#ALLOW_OTHER_SHAPE}. Does not
   * communicate.
   *
   * @return empty if no checkpoint has been committed; need not be closed
   * @throws CheckpointException if the checkpoint is damaged
   * @throws IllegalStateException if the job has no {@linkplain Compute#withCheckpoints directory}
   */
  Optional<Checkpoint> lastCheckpoint();

  /**
   * Saves the state of this rank. This is a collective: the checkpoint is committed, atomically,
   * when all ranks have written theirs to stable storage, and the call returns after that. Messages
   * that were sent but not received are not part of it.
   *
   * @param state a value that the mesh can serialize, of up to 2 GiB, which may differ between
   *     ranks
   * @throws CheckpointException if it can't be written, or another job has taken over the directory
   * @throws IllegalStateException if the job has no {@linkplain Compute#withCheckpoints directory}
   */
  void checkpoint(Object state);

  /**
   * Saves files of any size together with the state, as {@link #checkpoint(Object)} does. The files
   * of all ranks are merged into one {@linkplain Checkpoint#directory directory}, so their names
   * must differ. They are moved there, and do not pass through the heap.
   *
   * @param files if it throws, the job fails; a checked exception is wrapped
   * @throws CheckpointException also if two ranks save the same file, or one saves a symbolic link
   */
  void checkpoint(Object state, FileSaver files);
}
