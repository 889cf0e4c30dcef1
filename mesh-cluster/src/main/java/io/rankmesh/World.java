package io.rankmesh;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueMesh;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A world whose procs are running and accept actors. Thread-safe.
 *
 * <p>This object, its slices and its actor meshes never refer to a later world of the same name.
 */
public final class World extends WorldSlice {
  World(WorldClient client) {
    super(client, Slice.all(client.shape()));
  }

  /**
   * Returns the procs of this world as this node knows them now, in rank order. A lost proc stays
   * in the list until its replacement has joined. A program that has exited before a control plane
   * takeover may be missing.
   */
  public List<ProcInfo> procs() {
    return client().locations().procs();
  }

  /**
   * Returns the exit status of this world's {@linkplain WorldSpec#withProgram programs}, once all
   * have exited. Rank i is at index i. A rank that will be restarted does not count as exited.
   *
   * @return fails with {@link MeshException} if the world is stopped or evicted first; after an
   *     eviction, the message names the failed ranks
   */
  public CompletableFuture<ValueMesh<ProcExit>> exits() {
    return client().lifetime().forCaller(() -> client().exits());
  }

  /**
   * Stops this world: its actors, its procs, and the hosts that were started for it.
   *
   * @return the report, once the world has stopped; it is empty if the world has already terminated
   */
  public CompletableFuture<ShutdownReport> stop() {
    return client().lifetime().forCaller(() -> client().stop());
  }

  @Override
  public String toString() {
    return "world " + id() + " " + shape();
  }
}
