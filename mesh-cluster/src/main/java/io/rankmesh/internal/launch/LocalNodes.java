package io.rankmesh.internal.launch;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.MeshSetup;
import io.rankmesh.internal.client.UnfinishedWork;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.settings.Addresses;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The nodes of a cluster in this JVM, on the loopback address. Thread-safe. */
public final class LocalNodes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalNodes.class);

  private static final long CLOSE_TIMEOUT_S = 30;

  /**
   * Settings that make these nodes a separate cluster. They override any settings in
   * application.conf for the application's real cluster.
   */
  private static final Config OWN_CLUSTER =
      ConfigFactory.parseString(
          """
          akka.remote.artery.bind { hostname = "", port = "" }
          akka.coordinated-shutdown.exit-jvm = off
          mesh.control-plane-nodes = 1
          mesh.store.directory = off
          """);

  private final List<ActorSystem<?>> nodes = new CopyOnWriteArrayList<>();
  private final Config settings;
  private final MeshSetup setup;
  private final UnaryOperator<NodeConfig> options;
  private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
  private boolean isClosed; // guarded by this

  /**
   * @param options applied to each node; they override the settings and the system properties
   */
  public LocalNodes(Config settings, MeshSetup setup, UnaryOperator<NodeConfig> options) {
    this.settings = settings;
    this.setup = setup;
    this.options = options;
  }

  /**
   * Starts a node with its part of the mesh. Does not wait until it has joined.
   *
   * @param port 0 selects a free port
   * @throws IllegalStateException after {@link #close}
   */
  public synchronized ActorSystem<?> add(NodeConfig roles, int port, Config overrides) {
    if (isClosed) {
      throw new IllegalStateException("cannot add a host to a mesh that is closed");
    }
    Thread thread = Thread.currentThread();
    ClassLoader ofThread = thread.getContextClassLoader();
    thread.setContextClassLoader(classLoader); // finds the application's settings and actor types
    try {
      Config config =
          options
              .apply(roles.withAddress("127.0.0.1", port).withSeeds(List.of()))
              .over(OWN_CLUSTER.withFallback(overrides).withFallback(settings));
      ActorSystem<Void> node =
          ActorSystem.create(
              Behaviors.empty(),
              Addresses.SYSTEM_NAME,
              ActorSystemSetup.create(BootstrapSetup.create(config), setup));
      nodes.add(node);
      Cluster.get(node).manager().tell(Join.create(oldest().address()));
      Mesh.get(node);
      return node;
    } finally {
      thread.setContextClassLoader(ofThread);
    }
  }

  /** Returns the nodes that have not terminated, oldest first. */
  public List<ActorSystem<?>> running() {
    return nodes.stream().filter(node -> !node.whenTerminated().isCompleted()).toList();
  }

  /** Returns the running nodes with a role, oldest first. */
  public List<ActorSystem<?>> withRole(String role) {
    return running().stream().filter(node -> Cluster.get(node).selfMember().hasRole(role)).toList();
  }

  /** Returns the oldest running node, or the first one if all have terminated. */
  public ActorSystem<?> oldest() {
    return running().stream().findFirst().orElse(nodes.get(0));
  }

  /**
   * Stops every world and all nodes, and blocks until they have terminated.
   *
   * @throws IllegalStateException if a node does not terminate within 30 seconds
   */
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    if (nodes.isEmpty()) {
      return;
    }
    UnfinishedWork work = UnfinishedWork.get(oldest());
    List<ActorSystem<?>> controlPlane = withRole(MeshRoles.SYSTEM);
    if (!controlPlane.isEmpty()) {
      // The oldest of several nodes reports the end of the mesh only after the others have left.
      shutDown(Mesh.get(controlPlane.getLast()), work);
    }
    try {
      // The oldest node would wait in vain to hand the control plane over to one of these.
      terminate(controlPlane.stream().skip(1).toList());
    } finally {
      terminate(nodes);
    }
    work.awaitHandlers();
  }

  private static void shutDown(Mesh mesh, UnfinishedWork work) {
    if (mesh.whenTerminated().isDone()) {
      return;
    }
    work.warn();

    try {
      // A control plane that is already stopping may not reply.
      CompletableFuture.anyOf(mesh.admin().shutdown(), mesh.whenTerminated()).join();
    } catch (CompletionException e) {
      LOG.warn("the mesh did not stop gracefully: {}", e.getMessage());
    }
  }

  private static void terminate(List<ActorSystem<?>> systems) {
    systems.forEach(ActorSystem::terminate);
    try {
      for (ActorSystem<?> node : systems) {
        Background.fromAkka(node.getWhenTerminated()).get(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("a node of the mesh did not stop: " + e, e);
    }
  }
}
