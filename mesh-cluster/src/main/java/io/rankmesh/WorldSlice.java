package io.rankmesh;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.annotation.InternalApi;
import io.rankmesh.actor.ActorType;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.client.ChangeRequests;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.service.ServiceClient;
import io.rankmesh.internal.supervision.MemberSpawner;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/**
 * A subset of a world's ranks on which actors can be spawned. Thread-safe.
 *
 * <p>Indices and ranks are relative to this slice: ranks are 0 to size - 1, in row-major order of
 * its {@link #shape}.
 */
public sealed class WorldSlice permits World {
  private final WorldClient client;

  private final Slice slice;

  WorldSlice(WorldClient client, Slice slice) {
    this.client = client;
    this.slice = slice;
  }

  WorldClient client() {
    return client;
  }

  /** Returns the name of the world. */
  public WorldId id() {
    return client.id();
  }

  /** Returns the name and uid of the world. The uid distinguishes worlds of the same name. */
  public WorldRef ref() {
    return client.ref();
  }

  /** Returns the ActorSystem through which this application uses the world. */
  public ActorSystem<?> system() {
    return client.controlPlaneClient().system();
  }

  /**
   * Returns true if the world was created with {@link WorldSpec#withRespawn} or {@link
   * WorldSpec#withRestartAll}.
   */
  public boolean restartsLostRanks() {
    return client.watch().state().summary().restartsLostRanks();
  }

  /**
   * Gives the mesh's own modules access to the connection to the world.
   *
   * @hidden
   */
  @InternalApi
  public <T> T unwrap(Class<T> internal) {
    return internal.cast(client);
  }

  /** Returns the selected ranks, as a slice of the shape of the whole world. */
  public Slice slice() {
    return slice;
  }

  /** Returns the dimensions and their sizes. */
  public Shape shape() {
    return slice.shape();
  }

  /**
   * Returns the ranks at one index of a dimension.
   *
   * @throws IllegalArgumentException if the dimension or index does not exist
   */
  public WorldSlice slice(String dimension, int index) {
    return slice(dimension, Selection.at(index));
  }

  /**
   * Returns the ranks at the selected indices of a dimension.
   *
   * @throws IllegalArgumentException if the dimension or an index does not exist
   */
  public WorldSlice slice(String dimension, Selection indices) {
    return new WorldSlice(client, slice.select(dimension, indices));
  }

  /**
   * Returns the ranks whose procs have a label, such as {@code zone} = {@code a}. The labels are
   * those of {@link WorldSpec#withProcLabel} and of the host ({@code mesh.host.labels}).
   *
   * @throws IllegalArgumentException if no proc has the label, or if the matching ranks do not form
   *     a slice, that is, a product of selected indices of each dimension
   */
  public WorldSlice sliceByLabel(String key, String value) {
    return new WorldSlice(client, client.locations().withLabel(slice, key, value));
  }

  /**
   * Returns a slice with one rank.
   *
   * @throws IndexOutOfBoundsException if the rank does not exist
   */
  public WorldSlice at(int rank) {
    return new WorldSlice(client, Slice.ofRank(client.shape(), slice.baseRank(rank)));
  }

  /**
   * Spawns an actor on every rank and completes when all are running. If one cannot be started, the
   * others are stopped.
   *
   * <p>This node owns the actors. If one fails, the others are stopped. If this node is lost, all
   * are stopped. Pass an {@link Ownership} to change this.
   *
   * <pre>{@code
   * ActorMesh<Greeter.Command> greeters =
   *     world.spawn("greeter", Greeter.TYPE, new Greeter.Params("Hello")).join();
   * }</pre>
   *
   * @param name name of the actor on each rank, {@code [A-Za-z_][A-Za-z0-9_-]*}
   * @param type the type of the actor, usually a static field of its class ({@link ActorType#of})
   * @param params parameters that every actor receives
   * @return the actors; fails with {@link MeshException} if a rank fails, and with
   *     IllegalArgumentException if {@code params} cannot be serialized. The message of the
   *     MeshException lists the failed ranks and the reasons.
   */
  public <M, P> CompletableFuture<OwnedActorMesh<M>> spawn(
      String name, ActorType<M, P> type, P params) {
    return spawn(name, type, params, Ownership.stopAllOnFailure());
  }

  /** Spawns an actor on every rank, with the given failure policy, owner, timeout and listeners. */
  public <M, P> CompletableFuture<OwnedActorMesh<M>> spawn(
      String name, ActorType<M, P> type, P params, Ownership ownership) {
    return start(name, type, params, ownership, Optional.empty());
  }

  /**
   * Spawns an actor on every rank, and gives a {@linkplain Ownership#restartOnFailure() restarted}
   * member other parameters. Use them to restore its state, because the member gets them before any
   * message.
   *
   * @param paramsOnRestart called with the member's rank in the world, before each attempt to
   *     restart it, concurrently for different ranks. It may block, but must not wait for that
   *     member. An exception counts as a failure of the member.
   */
  public <M, P> CompletableFuture<OwnedActorMesh<M>> spawn(
      String name,
      ActorType<M, P> type,
      P params,
      Ownership ownership,
      IntFunction<P> paramsOnRestart) {
    return start(name, type, params, ownership, Optional.of(paramsOnRestart));
  }

  private <M, P> CompletableFuture<OwnedActorMesh<M>> start(
      String name,
      ActorType<M, P> type,
      P params,
      Ownership ownership,
      Optional<IntFunction<?>> paramsOnRestart) {
    Payload payload;
    try {
      payload = client.router().codec().encode(params);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
    Optional<String> spawnId = Optional.of(UUID.randomUUID().toString());
    MemberSpawner spawner =
        new MemberSpawner(
            client,
            slice,
            name,
            type.qualifiedName(),
            payload,
            paramsOnRestart,
            ownership,
            spawnId);
    return client
        .lifetime()
        .forCaller(() ->
            spawner
                .spawn()
                .thenApply(supervisor ->
                    new OwnedActorMesh<>(
                        client, shared(name, Optional.of(slice)), slice, supervisor)));
  }

  /**
   * Waits until all ranks of this slice are running, such as after one was lost. Waits for as long
   * as the world does, and logs the missing ranks after 30 s. Cancelling the future ends the wait.
   *
   * @return fails with {@link MeshException} as soon as a rank can't return on its own: it has
   *     exceeded the restart limit, the world does not restart lost ranks, or the world has
   *     terminated
   */
  public CompletableFuture<Done> whenRunning() {
    return client
        .lifetime()
        .forCaller(() -> client.whenRunning(new Ranks(slice.baseRanks().boxed().toList())));
  }

  /**
   * Restarts the ranks of this slice, as {@link MeshAdmin#restart} does. Only the members of actor
   * meshes with {@link Ownership#restartOnFailure} are spawned again, possibly after the result has
   * completed; {@link OwnedActorMesh#failures} waits for them.
   *
   * @return the new procs, once all have joined
   */
  public CompletableFuture<List<ProcInfo>> restart() {
    return restart(Change.Restart::new);
  }

  /** Moves the ranks of this slice to other hosts, as {@link MeshAdmin#move} does. */
  public CompletableFuture<List<ProcInfo>> move() {
    return restart((world, ranks) -> new Change.Move(world, ranks, Optional.empty()));
  }

  /** Moves the ranks of this slice to the host at this address, as {@link MeshAdmin#move} does. */
  public CompletableFuture<List<ProcInfo>> moveTo(String node) {
    return restart((world, ranks) -> new Change.Move(world, ranks, Optional.of(node)));
  }

  private CompletableFuture<List<ProcInfo>> restart(BiFunction<WorldRef, RankSet, Change> change) {
    Ranks ranks = new Ranks(slice.baseRanks().boxed().toList());
    return client
        .lifetime()
        .forCaller(() ->
            new ChangeRequests(client.controlPlaneClient()).restart(client.watch(), ranks, change));
  }

  /**
   * Returns the actors with this name on every rank. Another application may have started them, or
   * may start them later. They have {@linkplain ActorMesh#forKey keys} only if the world is a
   * service.
   *
   * @param messages type of the messages that the actors accept; other messages are returned
   *     ({@link ActorMesh#withReturnHandler})
   * @throws IllegalStateException for the members of a service with replicas, each of which would
   *     count as a shard; use {@link Mesh#service(String, Class)}. The handle throws it too, if the
   *     service gets replicas later.
   */
  public <M> ActorMesh<M> actors(String name, Class<M> messages) {

    // A service runs on its whole world. A spawn may cover any slice.
    Optional<Slice> whole =
        ServiceClient.isService(client) ? Optional.of(Slice.all(slice.base())) : Optional.empty();
    return new ActorMesh<>(client, shared(name, whole), slice);
  }

  /**
   * Stops the actors with this name on these ranks, whoever has spawned them. They first handle the
   * messages that the caller has sent before. Those that have not stopped within {@code
   * mesh.client.stop-timeout} are interrupted, and their remaining messages are returned. An actor
   * that ignores the interrupt keeps running and is reported as such.
   *
   * @return the outcome for each actor
   */
  public CompletableFuture<StopReport> stopActors(String name) {
    return client
        .lifetime()
        .forCaller(() ->
            new ActorCalls(client, name)
                .stopReport(slice, client.settings().stopTimeout(), stop -> {}));
  }

  private ActorMesh.Shared shared(String name, Optional<Slice> whole) {
    return new ActorMesh.Shared(
        name, whole, OptionalInt.empty(), Links.get(system()).undelivered()::add, Runnable::run);
  }

  @Override
  public String toString() {
    return "world " + client.id() + (slice.isAll() ? "" : "[" + slice + "]");
  }
}
