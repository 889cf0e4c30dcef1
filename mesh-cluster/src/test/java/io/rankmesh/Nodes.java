package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;

import akka.actor.AddressFromURIString;
import akka.actor.BootstrapSetup;
import akka.actor.CoordinatedShutdown;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.HostId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Nodes of a mesh, each with its own ActorSystem in this JVM. A terminated node is lost to the
 * others; {@link #leave} ends a node normally.
 */
final class Nodes implements AutoCloseable {
  /** Settings with which a crashed node is unreachable, but stays a member. */
  static final String NO_DOWNING = "akka.cluster.downing-provider-class = \"\"\n";

  /** Settings with which a client soon repeats a request that was lost with a node. */
  static final String QUICK_RETRY = "mesh.client.advanced.retry-interval = 200ms\n";

  private final List<ActorSystem<Void>> all = new ArrayList<>();
  private final Config settings;

  Nodes() {
    this("");
  }

  /** Creates nodes with these settings. */
  Nodes(String settings) {
    this.settings =
        ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultApplication());
  }

  ActorSystem<Void> control() {
    return node(MeshRoles.SYSTEM);
  }

  /** Starts one of three control plane nodes. */
  ActorSystem<Void> voter(Path stores) {
    Config own =
        ConfigFactory.parseMap(
            Map.of(
                "mesh.control-plane-nodes",
                3,
                "mesh.store.directory",
                stores.resolve("store-" + all.size()).toString()));
    return node(ReservedPorts.next(), own.withFallback(settings), MeshRoles.SYSTEM);
  }

  ActorSystem<Void> host(String id) {
    return node(MeshRoles.HOST, MeshRoles.dedicated(HostId.parse(id)));
  }

  /** Starts a node that joins the first one as a client, with these settings. */
  ActorSystem<Void> client(String... settings) {
    Config own = ConfigFactory.parseString(String.join("\n", settings));
    ActorSystem<Void> client = node(0, own.withFallback(this.settings), MeshRoles.CLIENT);
    joinTo(address(all.get(0)), client);
    return client;
  }

  ActorSystem<Void> node(String... roles) {
    return node(ReservedPorts.next(), roles);
  }

  ActorSystem<Void> node(int port, String... roles) {
    return node(port, settings, roles);
  }

  private ActorSystem<Void> node(int port, Config settings, String... roles) {
    ActorSystem<Void> node = withoutMesh(port, settings, roles);
    Mesh.get(node);
    return node;
  }

  /** Starts a node that has not called {@link Mesh#get} yet. */
  ActorSystem<Void> withoutMesh(int port, String... roles) {
    return withoutMesh(port, settings, roles);
  }

  private ActorSystem<Void> withoutMesh(int port, Config settings, String... roles) {
    Config config = NodeConfig.withRoles(roles).withAddress("127.0.0.1", port).over(settings);
    ActorSystem<Void> node =
        ActorSystem.create(
            Behaviors.empty(),
            Addresses.SYSTEM_NAME,
            ActorSystemSetup.create(
                BootstrapSetup.create(config), MeshSetup.withActorTypes(Ring.TYPE)));
    all.add(node);
    return node;
  }

  /** Joins the nodes to a cluster that the first one starts. Returns when all nodes are up. */
  @SafeVarargs
  static void join(ActorSystem<Void> first, ActorSystem<Void>... others) {
    joinTo(address(first), first);
    joinTo(address(first), others);
    awaitUp(first);
    for (ActorSystem<Void> other : others) {
      awaitUp(other);
    }
  }

  private static void awaitUp(ActorSystem<Void> node) {
    Waiting.until(
        address(node) + " up", () -> Cluster.get(node).selfMember().status() == MemberStatus.up());
  }

  /** Makes the node leave the cluster and end. */
  static void leave(ActorSystem<Void> node) {
    CoordinatedShutdown.get(node).runAll(CoordinatedShutdown.clusterLeavingReason());
    get(node.getWhenTerminated());
  }

  @SafeVarargs
  static void joinTo(String address, ActorSystem<Void>... nodes) {
    for (ActorSystem<Void> node : nodes) {
      Cluster.get(node).manager().tell(Join.create(AddressFromURIString.parse(address)));
    }
  }

  static String address(ActorSystem<Void> node) {
    return Cluster.get(node).selfMember().address().toString();
  }

  @Override
  public void close() {
    all.forEach(ActorSystem::terminate);
    all.forEach(node -> get(node.getWhenTerminated()));
  }
}
