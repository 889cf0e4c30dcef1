package io.rankmesh;

import akka.actor.Address;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.ActorType;
import io.rankmesh.internal.client.UnfinishedWork;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.downing.Leases;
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

/**
 * A complete mesh in this JVM. Runs the control plane, a client, and one or more hosts on free
 * ports of the loopback address. Tests use {@code TestMesh} from mesh-testkit, which adds fault
 * injection.
 *
 * <p>The mesh is a cluster of its own, with its state in memory. It ignores the addresses, seed
 * nodes, number of control plane nodes and store in its settings.
 */
public final class LocalMesh implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMesh.class);

  private static final long CLOSE_TIMEOUT_S = 30;
  private static final int MAX_HOSTS_ON_DEMAND = 64;

  /**
   * Settings that make this mesh a separate cluster. They override any settings in application.conf
   * for the application's real cluster.
   */
  private static final Config OWN_CLUSTER =
      ConfigFactory.parseString(
          """
          akka.remote.artery.bind { hostname = "", port = "" }
          mesh.control-plane-nodes = 1
          mesh.store.directory = off
          """);

  /**
   * The nodes of the mesh. The first node runs the control plane, and may run a host. Each other
   * node runs a host.
   */
  private final List<ActorSystem<Void>> nodes = new CopyOnWriteArrayList<>();

  private final Config settings;
  private final MeshSetup setup;
  private final UnaryOperator<NodeConfig> options;
  private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
  private final Mesh mesh;
  private boolean isClosed; // guarded by this

  private LocalMesh(
      boolean isHost,
      int port,
      Config settings,
      MeshSetup setup,
      UnaryOperator<NodeConfig> options) {
    this.settings = settings;
    this.setup = setup;
    this.options = options;
    NodeConfig first = NodeConfig.withRoles(MeshRoles.SYSTEM);
    this.mesh = Mesh.get(addNode(isHost ? first.withRole(MeshRoles.HOST) : first, port, settings));
  }

  /**
   * Starts a mesh with one host.
   *
   * @param types actor types that can be spawned, in addition to those registered on the class path
   */
  public static LocalMesh start(ActorType<?, ?>... types) {
    return start(1, ConfigFactory.defaultApplication(), types);
  }

  /**
   * Starts a mesh with several hosts, so that a world can have as many hosts as in production.
   *
   * @param hosts number of hosts. The first shares the node of the control plane. With 0, the
   *     control plane has its node to itself, and {@link #addHost} adds the hosts.
   * @param settings overrides for the mesh's defaults; used instead of the {@code application.conf}
   *     on the class path
   * @param types actor types that can be spawned, in addition to those registered on the class path
   */
  public static LocalMesh start(int hosts, Config settings, ActorType<?, ?>... types) {
    return start(hosts, 0, settings, MeshSetup.withActorTypes(types));
  }

  /**
   * Starts a mesh that other processes on this machine can find.
   *
   * @param port port of the control plane; 0 selects a free port
   */
  public static LocalMesh start(int hosts, int port, Config settings, MeshSetup setup) {
    return start(hosts, port, settings, setup, node -> node);
  }

  /**
   * Starts a mesh with options that override the settings and the system properties.
   *
   * @param options applied to each node, such as {@code node -> node.withTls(keys)}
   */
  public static LocalMesh start(
      int hosts, int port, Config settings, MeshSetup setup, UnaryOperator<NodeConfig> options) {
    LocalMesh local = new LocalMesh(hosts > 0, port, settings, setup, options);
    local.growTo(hosts);
    return local;
  }

  /** From now on, starts further hosts when a world needs them, up to 64. Call it once. */
  public void addHostsOnDemand() {
    new HostsOnDemand(mesh, hosts -> growTo(Math.min(hosts, MAX_HOSTS_ON_DEMAND))).start();
  }

  private synchronized void growTo(int hosts) {
    while (!isClosed && hosts().size() < hosts) {
      addHost(ConfigFactory.empty());
    }
  }

  /**
   * Starts a host on a new node, and returns its ActorSystem. Does not wait until it has joined.
   *
   * @param overrides override the settings of the mesh on this node
   * @throws IllegalStateException if the mesh is closed
   */
  public synchronized ActorSystem<?> addHost(Config overrides) {
    if (isClosed) {
      throw new IllegalStateException("cannot add a host to a mesh that is closed");
    }
    return addNode(NodeConfig.withRoles(MeshRoles.HOST), 0, overrides.withFallback(settings));
  }

  /** Returns the ActorSystems of the hosts, oldest first, except those that have terminated. */
  public List<ActorSystem<?>> hosts() {
    return List.copyOf(
        nodes.stream()
            .filter(node -> !node.whenTerminated().isCompleted())
            .filter(node -> Cluster.get(node).selfMember().hasRole(MeshRoles.HOST))
            .toList());
  }

  private ActorSystem<?> addNode(NodeConfig roles, int port, Config ofNode) {
    Thread thread = Thread.currentThread();
    ClassLoader ofThread = thread.getContextClassLoader();
    thread.setContextClassLoader(classLoader); // finds the application's settings and actor types
    try {
      NodeConfig own = roles.withAddress("127.0.0.1", port);
      Config config =
          options.apply(own.withSeeds(List.of())).over(OWN_CLUSTER.withFallback(ofNode));
      ActorSystem<Void> node =
          ActorSystem.create(
              Behaviors.empty(),
              NodeConfig.SYSTEM_NAME,
              ActorSystemSetup.create(BootstrapSetup.create(config), setup));
      nodes.add(node);
      Address first = Cluster.get(nodes.get(0)).selfMember().address();
      Cluster.get(node).manager().tell(Join.create(first));
      Mesh.get(node);
      Leases.get(node).shareJvmWith(Leases.get(nodes.get(0)));
      return node;
    } finally {
      thread.setContextClassLoader(ofThread);
    }
  }

  public Mesh mesh() {
    return mesh;
  }

  /** Returns the ActorSystem of the control plane and the client. */
  public ActorSystem<?> system() {
    return nodes.get(0);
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
    if (!mesh.whenTerminated().isDone()) {
      UnfinishedWork.get(system()).warn();
      try {
        // A control plane that is already stopping may not reply.
        CompletableFuture.anyOf(mesh.admin().shutdown(), mesh.whenTerminated()).join();
      } catch (CompletionException e) {
        LOG.warn("the mesh did not stop gracefully: {}", e.getMessage());
      }
    }
    nodes.forEach(ActorSystem::terminate);
    try {
      for (ActorSystem<Void> node : nodes) {
        Background.fromAkka(node.getWhenTerminated()).get(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
      }
      UnfinishedWork.get(system()).awaitHandlers();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("a node of the mesh did not stop: " + e, e);
    }
  }
}
