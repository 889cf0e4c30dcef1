package io.rankmesh.internal.supervision;

import akka.actor.typed.ActorRef;
import io.rankmesh.MemberFailure;
import io.rankmesh.MeshFailure;
import io.rankmesh.StopReport;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.supervision.MeshSupervisor.GetFailures;
import io.rankmesh.internal.supervision.MeshSupervisor.Stops;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The {@link MeshSupervisor} of an actor mesh that this node owns. Thread-safe.
 *
 * @param ref stops when the actor mesh terminates, for any reason
 * @param failure completes when the actor mesh fails, and never if it stops gracefully
 * @param terminated completes when the supervisor has stopped, with the last {@link #failures}
 */
public record SupervisorHandle(
    MemberSpawner spawner,
    ActorRef<MeshSupervisor.Command> ref,
    CompletableFuture<MeshFailure> failure,
    CompletableFuture<List<MemberFailure>> terminated) {

  /**
   * Returns the failures of the members that are down, once the supervisor has handled all updates
   * of the world that this node has received.
   */
  public CompletableFuture<List<MemberFailure>> failures() {
    CompletableFuture<List<MemberFailure>> result = new CompletableFuture<>();
    spawner.world().watch().afterListeners(() -> ref.tell(new GetFailures(result)));
    return CompletableFuture.anyOf(result, terminated)
        .thenCompose(any -> result.isDone() ? result : terminated);
  }

  /**
   * Returns a copy of {@link #failure}. It fails if the termination of the owner's ActorSystem may
   * have stopped the members.
   */
  public CompletableFuture<MeshFailure> whenFailed() {
    Lifetime lifetime = spawner.world().lifetime();
    return failure.thenCompose(failed ->
        lifetime.isEnding()
            ? CompletableFuture.failedFuture(lifetime.failure())
            : CompletableFuture.completedFuture(failed));
  }

  /** Stops the whole mesh gracefully. The supervisor then no longer sends keepalives. */
  public CompletableFuture<StopReport> stop() {
    return spawner.stopGracefully(stop -> ref.tell(new Stops(stop)));
  }
}
