package io.rankmesh;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.ProgramExits;
import io.rankmesh.internal.client.Rollout;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.protocol.system.Change;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueMesh;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A world whose procs are running and accept actors. Thread-safe. */
public final class World extends WorldSlice {
  World(WorldClient client) {
    super(client, new Senders(client), Slice.all(client.shape()));
  }

  /**
   * Returns the procs of this world; rank i is at index i.
   *
   * <p>The list starts with the procs that the world had when this object was created. Replacements
   * of lost procs are included as soon as this node is notified, which requires that an actor mesh
   * has been created on this world.
   */
  public List<ProcInfo> procs() {
    return client().placement().procs().stream()
        .filter(proc -> shape().contains(proc.proc().rank()))
        .toList();
  }

  /**
   * Returns the exit status of this world's {@linkplain WorldSpec#program programs}, once all have
   * exited. Rank i is at index i. A rank that will be restarted does not count as exited.
   *
   * @return fails with {@link MeshException} if the world is stopped or evicted first; after an
   *     eviction, the message names the failed ranks
   */
  public CompletableFuture<ValueMesh<ProcExit>> exits() {
    return ProgramExits.of(client());
  }

  /**
   * Resizes this world while its other ranks keep running. Ranks are added or removed at the end of
   * the outermost dimension, so that all others keep their numbers and hosts.
   *
   * <pre>{@code
   * World bigger = world.resize("host", 4).join();
   * }</pre>
   *
   * <p>This object and its actor meshes keep their shape, so their casts and asks still address the
   * previous ranks. Messages to removed ranks are returned. Use {@link ActorMesh#resize} to adapt
   * an actor mesh. In a world that restarts jointly ({@link WorldSpec#restartAll}), all ranks
   * restart with the new size.
   *
   * <p>If the new ranks do not start, because hosts are missing or a rank fails, the control plane
   * rolls the world back to its previous size, even if this application has exited.
   *
   * @param dimension name of the outermost dimension
   * @param size its new size, at least 1
   * @return the world with its new shape, once new ranks are running and removed ones have stopped;
   *     fails with {@link MeshException} if the dimension is not the outermost one, the world
   *     already has this size, it would grow while ranks are being removed, a later resize
   *     supersedes this one, a new rank fails, or there is no progress for {@code
   *     mesh.system.change-timeout}
   */
  public CompletableFuture<World> resize(String dimension, int size) {
    ControlPlaneClient controlPlane = client().controlPlaneClient();
    return Rollout.resize(controlPlane, new Change.Resize(id(), dimension, size))
        .thenApply(resized -> new World(new WorldClient(controlPlane, resized)));
  }

  /**
   * Stops this world: its actors, its procs, and the hosts that were started for it.
   *
   * @return the report, once the world has stopped
   */
  public CompletableFuture<ShutdownReport> stop() {
    return client().controlPlaneClient().stop(id());
  }

  @Override
  public String toString() {
    return "world " + id() + " " + shape();
  }
}
