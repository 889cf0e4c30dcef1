package io.rankmesh.internal.compute.job;

import io.rankmesh.compute.RankContext;
import io.rankmesh.internal.compute.checkpoint.Checkpoints;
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
  private final Optional<Checkpoints> checkpoints;

  JobContext(
      Endpoint endpoint,
      Group group,
      RankScope scope,
      int attempt,
      Optional<Checkpoints> checkpoints) {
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
    checkpoints().write(state);
  }

  private Checkpoints checkpoints() {
    return checkpoints.orElseThrow(
        () ->
            new IllegalStateException(
                proc()
                    + ": the job has no checkpoint directory; use"
                    + " Compute.on(world).withCheckpoints(directory)"));
  }
}
