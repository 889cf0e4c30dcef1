package io.rankmesh.it;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.chaos.workload.UnownedActors;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A client of a mesh: a node in this JVM. */
public final class Client implements AutoCloseable {
  /**
   * Settings for leaving without waiting. The other nodes are ended next, so they need not be
   * notified.
   */
  private static final String LEAVE_AT_ONCE =
      "akka.coordinated-shutdown.run-by-actor-system-terminate = off";

  private final ActorSystem<Void> system;
  private final Supplier<Mesh> mesh;

  private Client(ActorSystem<Void> system) {
    this(system, () -> Mesh.get(system));
  }

  private Client(ActorSystem<Void> system, Supplier<Mesh> mesh) {
    this.system = system;
    this.mesh = mesh;
  }

  /** Attaches to the mesh as a command does, without joining the cluster. */
  public static Client attached(String address) {
    ActorSystem<Void> system =
        NodeConfig.startClient(
            Addresses.SYSTEM_NAME, NodeConfig.detached().withAddress("127.0.0.1", 0).load());
    Mesh mesh = Waiting.get("the mesh at " + address, Mesh.attach(system, List.of(address)));
    return new Client(system, () -> mesh);
  }

  /** Joins the mesh with a node at {@code address}, and these settings. */
  public static Client of(String address, String... settings) {
    return new Client(
        ActorSystem.create(
            Behaviors.empty(),
            Addresses.SYSTEM_NAME,
            NodeConfig.withRoles(MeshRoles.CLIENT)
                .withAddress("127.0.0.1", 0)
                .withSeeds(List.of(address))
                .over(
                    ConfigFactory.parseString(LEAVE_AT_ONCE + "\n" + String.join("\n", settings))
                        .withFallback(ConfigFactory.defaultApplication()))));
  }

  public ActorSystem<?> system() {
    return system;
  }

  public SystemSnapshot snapshot() {
    return Waiting.get("a snapshot", mesh().snapshot(SnapshotFilter.all()));
  }

  public World world(WorldSpec spec) {
    return Waiting.get("a world that is live", mesh().createWorld(spec));
  }

  /** Looks up a world. Fails if one of its procs is not running. */
  public CompletableFuture<World> find(String world) {
    return mesh().world(new WorldId(world));
  }

  /** Spawns an actor on all ranks of a world. It keeps running when this client is closed. */
  public <P> void spawnUnowned(String world, String name, ActorType<?, P> type, P params) {
    World found = Waiting.get("world " + world, find(world));
    UnownedActors actors = new UnownedActors(system, Waiting.LIMIT);
    for (ProcInfo proc : found.procs()) {
      Waiting.get("the spawn of " + name, actors.spawn(found.shape(), proc, name, type, params));
    }
  }

  /** Stops the world and returns the result. Its actors have this time to stop. */
  public ShutdownReport stop(World world, Duration timeout) {
    return Waiting.get("the end of " + world, mesh().stop(List.of(world.id()), timeout));
  }

  public void shutDownTheMesh() {
    Waiting.get("a stop of the mesh", mesh().admin().shutdown());
  }

  private Mesh mesh() {
    return mesh.get();
  }

  @Override
  public void close() {
    system.terminate();
    Waiting.get("the end of the client", system.getWhenTerminated());
  }
}
