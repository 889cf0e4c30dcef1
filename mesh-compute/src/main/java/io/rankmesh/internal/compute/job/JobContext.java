package io.rankmesh.internal.compute.job;

import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.FileSaver;
import io.rankmesh.compute.RankContext;
import io.rankmesh.internal.compute.checkpoint.Checkpointer;
import io.rankmesh.internal.compute.closure.RankScope;
import io.rankmesh.internal.compute.collective.Endpoint;
import io.rankmesh.internal.compute.collective.Group;
import io.rankmesh.internal.compute.collective.GroupCommunicator;
import io.rankmesh.topology.ProcId;
import java.nio.file.Path;
import java.util.Optional;

/** The {@link RankContext} that a job's function gets on each rank. */
final class JobContext extends GroupCommunicator implements RankContext, RankScope.Owner {
  private final RankScope scope;
  private final int attempt;
  private final Optional<Checkpointer> checkpoints;

  JobContext(
      Endpoint endpoint,
      Group group,
      RankScope scope,
      int attempt,
      Optional<Checkpointer> checkpoints) {
    super(endpoint, group, Optional.of(Thread.currentThread()));
    this.scope = scope;
    this.attempt = attempt;
    this.checkpoints = checkpoints;
  }

  @Override
  public RankScope scope() {
    return scope;
  }

  @Override
  public ProcId proc() {
    return scope.proc();
  }

  @Override
  public int localRank() {
    return scope.localRank();
  }

  @Override
  public String address() {
    return scope.address();
  }

  @Override
  public Path file(String name) {
    return scope.file(name);
  }

  @Override
  public int attempt() {
    return attempt;
  }

  @Override
  public <T> Optional<T> restore(Class<T> type) {
    return checkpoints().restore(type);
  }

  @Override
  public void checkpoint(Object state) {
    checkpoints().write(state, Optional.empty());
  }

  @Override
  public void checkpoint(Object state, FileSaver files) {
    checkpoints().write(state, Optional.of(files));
  }

  @Override
  public Optional<Checkpoint> lastCheckpoint() {
    return checkpoints().last();
  }

  private Checkpointer checkpoints() {
    return checkpoints.orElseThrow(() ->
        new IllegalStateException(
            proc()
                + ": the job has no checkpoint directory; use"
                + " Compute.on(world).withCheckpoints(directory)"));
  }
}
