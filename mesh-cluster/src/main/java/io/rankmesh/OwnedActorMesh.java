package io.rankmesh;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.supervision.SupervisorHandle;
import io.rankmesh.topology.Slice;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * An actor mesh that this node has spawned, and supervises according to its {@link Ownership}.
 * Thread-safe.
 *
 * @param <M> type of the messages that the members accept
 */
public final class OwnedActorMesh<M> extends ActorMesh<M> {
  private final SupervisorHandle supervisor;

  OwnedActorMesh(WorldClient world, Shared shared, Slice slice, SupervisorHandle supervisor) {
    super(world, shared, slice);
    this.supervisor = supervisor;
  }

  @Override
  public OwnedActorMesh<M> withReturnHandler(Consumer<Undeliverable> handler) {
    return new OwnedActorMesh<>(world(), sharedWith(handler), slice(), supervisor);
  }

  /**
   * Stops the members, as {@link WorldSlice#stopActors} does, and ends their supervision. It never
   * stops the actors of another spawn.
   */
  public CompletableFuture<StopReport> stop() {
    return world().lifetime().forCaller(supervisor::stop);
  }

  /**
   * Completes when the actor mesh has failed according to its {@link FailurePolicy} and all members
   * have been stopped. Never completes if it stops normally.
   *
   * @return fails with {@link MeshException} if the ActorSystem terminates first
   */
  public CompletableFuture<MeshFailure> whenFailed() {
    return world().lifetime().forCaller(supervisor::whenFailed);
  }

  /**
   * Returns the failures of the members that have not been restarted. Once {@link
   * WorldSlice#whenRunning} has completed, the result includes each member whose proc was replaced
   * after a failure. The future waits for members that are being spawned again after a planned
   * restart, move or drain. The listeners of the {@link Ownership} are called before the future
   * completes.
   *
   * @return after the actor mesh has failed or stopped, the failures that it had at its end
   */
  public CompletableFuture<List<MemberFailure>> failures() {
    return world().lifetime().forCaller(supervisor::failures);
  }

  /**
   * Returns a reference that terminates together with this actor mesh, for use with {@code
   * context.watch(mesh.lifecycleRef())}. A watcher that does not handle the {@code Terminated}
   * signal fails as well, which escalates a member's failure from owner to owner.
   */
  public ActorRef<?> lifecycleRef() {
    return supervisor.ref();
  }
}
