package io.rankmesh.compute;

import io.rankmesh.topology.ProcId;
import java.util.Optional;

/**
 * What a function sees of its rank: the {@link Communicator} of all ranks of the job, and the job's
 * checkpoints.
 */
public final class RankContext extends Communicator {
  private final Endpoint endpoint;
  private final int attempt;
  private final Optional<Checkpoints> checkpoints;

  RankContext(Endpoint endpoint, Group group, int attempt, Optional<Checkpoints> checkpoints) {
    super(endpoint, group, Optional.of(Thread.currentThread()));
    this.endpoint = endpoint;
    this.attempt = attempt;
    this.checkpoints = checkpoints;
  }

  /** Returns the name of this rank in its world, such as {@code train[3]}. */
  public ProcId proc() {
    return endpoint.proc();
  }

  /** Returns 1 at first, and a higher number each time that the job resumes after a lost rank. */
  public int attempt() {
    return attempt;
  }

  /**
   * Returns what this rank passed to the last committed {@link #checkpoint} in the job's directory,
   * even in an earlier run of the program. Does not communicate.
   *
   * @return empty if no checkpoint has been committed
   * @throws CheckpointException if the checkpoint is damaged, or holds another type
   * @throws IllegalStateException if the job has no {@linkplain Compute#checkpoints directory}
   */
  public <T> Optional<T> restore(Class<T> type) {
    return checkpoints().restore(type);
  }

  /**
   * Saves the state of this rank. This is a collective: the checkpoint is committed, atomically,
   * when all ranks have written theirs to stable storage, and the call returns after that. Messages
   * that were sent but not received are not part of it.
   *
   * @param state a value that the mesh can serialize, which may differ between ranks
   * @throws CheckpointException if it can't be written, or another job has taken over the directory
   * @throws IllegalStateException if the job has no {@linkplain Compute#checkpoints directory}
   */
  public void checkpoint(Object state) {
    checkpoints().write(state);
  }

  private Checkpoints checkpoints() {
    return checkpoints.orElseThrow(
        () ->
            new IllegalStateException(
                proc()
                    + ": the job has no checkpoint directory; use"
                    + " Compute.on(world).checkpoints(directory)"));
  }
}
