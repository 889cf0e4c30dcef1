package io.rankmesh.internal.store;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.MeshException;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.controlplane.WorldStore;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.host.ShutdownTimes;
import io.rankmesh.internal.membership.ControlPlaneQuorum;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.store.core.Acceptor;
import io.rankmesh.internal.store.core.Voters;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.Epoch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Replicates the records of worlds to the control plane nodes, through this node's {@link
 * AcceptorActor}. Thread-safe.
 */
public final class DistributedWorldStore implements WorldStore {
  private final ActorSystem<?> system;
  private final StoreSettings settings;
  private final ActorRef<AcceptorActor.Command> acceptor;

  /** Receives the events of this node's acceptor of the store. The methods must not block. */
  public interface Listener {
    /**
     * Called for each {@link Bucket} of world records that is on the disk at the start, or arrives
     * later.
     */
    void onBucket(Bucket bucket);

    /** Answers {@link Acceptor.Context#objectionToLead}. */
    default Optional<String> objectionToLead(Optional<String> mesh) {
      return Optional.empty();
    }

    /** Receives {@link Acceptor.Context#onUnopposed}. */
    default void onUnopposed(Optional<String> mesh) {}

    void onMeshStopped();

    /**
     * Called when this node must exit, because its store does not fit the mesh that it has joined.
     */
    void onRefused(String reason);
  }

  /**
   * Starts this node's {@link AcceptorActor}. Blocks until the store directory is read, if this
   * node has one.
   *
   * @throws MeshException if the data on the disk can't be used
   */
  public DistributedWorldStore(
      ActorSystem<?> system, StoreSettings settings, ControlPlaneQuorum quorum, Listener listener) {
    this.system = system;
    this.settings = settings;
    Optional<StoreDirectory> directory =
        settings.directory().map(path -> DiskStore.open(system, path));
    List<StoredData> stored =
        directory
            .map(files -> DiskStore.load(system, files.path(), files.values()))
            .orElse(List.of());
    Optional<String> refusal = Acceptor.refusal(stored, settings.voters());
    if (refusal.isPresent()) {
      throw new MeshException(
          "store %s %s".formatted(directory.orElseThrow().path(), refusal.get()));
    }
    DiskStore.buckets(stored).forEach(listener::onBucket);
    var setup = new AcceptorActor.Setup(settings, quorum, listener, directory, stored);
    this.acceptor =
        system.systemActorOf(AcceptorActor.create(setup), AcceptorActor.NAME, AcceptorActor.PROPS);
    if (settings.voters() == Voters.NONE) {
      flushBeforeLeaving();
    }
  }

  /**
   * Delays this node's shutdown for a few seconds at most, until its leader has given the state to
   * all nodes. A node that has just joined may be the only one that remains.
   */
  private void flushBeforeLeaving() {
    Duration wait = ShutdownTimes.of(system).overtime();
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
            AcceptorActor.NAME,
            () ->
                Background.completeOnTimeout(
                    ask(AcceptorActor.Flush::new), Done.getInstance(), wait));
  }

  @Override
  public CompletionStage<StoredState> takeOver() {
    // Take over the store first, because nodes that join need its state. Only the start of the
    // control plane waits until the downed control plane nodes must have stopped.
    return this.<StoredState>ask(AcceptorActor.TakeOver::new)
        .thenCompose(
            state -> Leases.get(system).whenPredecessorsStopped().thenApply(stopped -> state));
  }

  @Override
  public CompletionStage<Done> save(Epoch epoch, List<WorldRecord> worlds) {
    Instant expired = WallClock.now().minus(settings.endedKept());
    return this.<Void>ask(reply -> new AcceptorActor.Save(epoch, worlds, expired, reply))
        .thenApply(stored -> Done.getInstance());
  }

  /**
   * Tells all control plane nodes that the mesh has stopped. Completes when a quorum has stored
   * that.
   */
  public CompletableFuture<Void> stopMesh() {
    return ask(AcceptorActor.StopMesh::new);
  }

  /**
   * Sends a request to the {@link AcceptorActor}. The reply completes on another dispatcher, so
   * that callbacks don't run on the acceptor's thread.
   */
  private <T> CompletableFuture<T> ask(
      Function<CompletableFuture<T>, AcceptorActor.Command> request) {
    CompletableFuture<T> reply = new CompletableFuture<>();
    acceptor.tell(request.apply(reply));
    return reply.thenApplyAsync(Function.identity(), MeshProps.executor(system));
  }
}
