package io.rankmesh.it;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.NamedActor;
import io.rankmesh.NodeConfig;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.util.List;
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
            NodeConfig.SYSTEM_NAME, NodeConfig.detached().address("127.0.0.1", 0).load());
    Mesh mesh = Waiting.get("the mesh at " + address, Mesh.attach(system, List.of(address)));
    return new Client(system, () -> mesh);
  }

  /** Joins the mesh with a node at {@code address}, and these settings. */
  public static Client of(String address, String... settings) {
    return new Client(
        ActorSystem.create(
            Behaviors.empty(),
            NodeConfig.SYSTEM_NAME,
            NodeConfig.withRoles(MeshRoles.CLIENT)
                .address("127.0.0.1", 0)
                .seeds(List.of(address))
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

  /** Returns the actor of this name on all ranks of a world. */
  public NamedActor actor(String world, String name) {
    return Waiting.get("world " + world, mesh().actor(SliceName.parse(world), name));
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
