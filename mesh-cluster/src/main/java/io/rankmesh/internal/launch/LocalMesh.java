package io.rankmesh.internal.launch;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.MeshSetup;
import io.rankmesh.actor.ActorType;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.settings.ConfigFiles;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A complete mesh in this JVM. Runs the control plane, a client, and one or more hosts on free
 * ports of the loopback address. Tests use {@code TestMesh} from mesh-testkit, which adds fault
 * injection.
 *
 * <p>The mesh is a cluster of its own, with its state in memory. It ignores the addresses, seed
 * nodes, number of control plane nodes and store in its settings.
 */
public final class LocalMesh implements AutoCloseable {
  private static final int MAX_HOSTS_ON_DEMAND = 64;

  /**
   * The nodes of the mesh. The first node runs the control plane, and may run a host. Each other
   * node runs a host.
   */
  private final LocalNodes nodes;

  private final Mesh mesh;
  private boolean isClosed; // guarded by this

  private LocalMesh(
      boolean isHost,
      int port,
      Config settings,
      MeshSetup setup,
      UnaryOperator<NodeConfig> options) {
    this.nodes = new LocalNodes(settings, setup, options);
    NodeConfig first = NodeConfig.withRoles(MeshRoles.SYSTEM);
    this.mesh =
        Mesh.get(
            nodes.add(
                isHost ? first.withRole(MeshRoles.HOST) : first, port, ConfigFactory.empty()));
  }

  /**
   * Starts a mesh with one host.
   *
   * @param types actor types that can be spawned, in addition to those registered on the class path
   */
  public static LocalMesh start(ActorType<?, ?>... types) {
    return start(1, ConfigFiles.application(), types);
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
    ActorSystem<?> host = nodes.add(NodeConfig.withRoles(MeshRoles.HOST), 0, overrides);
    Leases.get(host).shareJvmWith(Leases.get(system()));
    return host;
  }

  /** Returns the ActorSystems of the hosts, oldest first, except those that have terminated. */
  public List<ActorSystem<?>> hosts() {
    return nodes.withRole(MeshRoles.HOST);
  }

  public Mesh mesh() {
    return mesh;
  }

  /** Returns the ActorSystem of the control plane and the client. */
  public ActorSystem<?> system() {
    return mesh.system();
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
    nodes.close();
  }
}
