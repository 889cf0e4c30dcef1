package io.rankmesh.internal.store;

import akka.actor.Address;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.cluster.typed.Leave;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.Network;
import io.rankmesh.NodeConfig;
import io.rankmesh.internal.membership.ControlPlaneMembers;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;

/**
 * Control-plane nodes, each with its own ActorSystem in this JVM, whose network can be cut. Lost
 * nodes stay members of the cluster.
 */
public final class StoreNodes implements AutoCloseable {
  private static final Config SETTINGS =
      ConfigFactory.parseString(
              """
          akka.cluster.downing-provider-class = ""
          akka.cluster.roles = []
          akka.remote.artery.advanced.test-mode = on
          mesh.store.advanced.reply-timeout = 500ms
          mesh.store.advanced.host-copies = 0
          akka.cluster.role.mesh-system.min-nr-of-members = 1
          """)
          .withFallback(ConfigFactory.defaultApplication());

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final List<Replicas> replicas = new ArrayList<>();

  private final IntFunction<Map<String, ?>> settings;

  /** Starts this number of nodes. Returns when they have joined. */
  StoreNodes(int count) {
    this(count, node -> Map.of());
  }

  /** Starts nodes with additional settings for each number. */
  StoreNodes(int count, IntFunction<Map<String, ?>> settings) {
    this.settings = settings;
    for (int i = 0; i < count; i++) {
      add();
    }
  }

  /** Starts another node. Returns its number when it has joined. */
  int add() {
    Config own = ConfigFactory.parseMap(settings.apply(systems.size())).withFallback(SETTINGS);
    NodeConfig roles = NodeConfig.withRoles(MeshRoles.SYSTEM);
    for (String role : own.getStringList("akka.cluster.roles")) {
      roles = roles.withRole(role);
    }
    Config config = roles.withAddress("127.0.0.1", 0).over(own);
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), NodeConfig.SYSTEM_NAME, config);
    systems.add(system);
    replicas.add(
        new Replicas(
            system, StoreSettings.from(config), new ControlPlaneMembers(system, Duration.ZERO)));
    Cluster.get(system).manager().tell(Join.create(address(0)));
    Waiting.untilAsserted(
        () -> {
          for (ActorSystem<Void> node : systems) {
            if (new ControlPlaneMembers(node, Duration.ofDays(1)).upNodes() != systems.size()) {
              throw new AssertionError("not up yet: " + Cluster.get(node).state());
            }
          }
        });
    return systems.size() - 1;
  }

  /** Returns the store of a node, with this clock. */
  DistributedWorldStore store(int node, InstantSource clock) {
    ActorSystem<Void> system = systems.get(node);
    StoreSettings settings = StoreSettings.from(system.settings().config());
    return new DistributedWorldStore(
        replicas.get(node),
        system.systemActorOf(
            RecordCopier.create(settings), "copier-" + UUID.randomUUID(), Props.empty()),
        settings,
        clock);
  }

  DistributedWorldStore store(int node) {
    return store(node, InstantSource.system());
  }

  Replicas replicas(int node) {
    return replicas.get(node);
  }

  /** Returns whether the replica of any control plane node has a leadership term. */
  public static boolean hasTerm(ActorSystem<?> system) {
    var term = new CompletableFuture<Optional<StoredData>>();
    ActorRefResolver.get(system)
        .resolveActorRef("akka://mesh/system/" + Replica.NAME)
        .tell(
            new Replica.Operation(
                LeadershipTerm.NAME.id(), Optional.empty(), Replica.Quorum.NONE, term));
    return Waiting.get(term).isPresent();
  }

  /** Makes a node remove all others from its cluster. */
  void removeOthers(int node) {
    Cluster cluster = Cluster.get(systems.get(node));
    for (int other = 0; other < systems.size(); other++) {
      if (other != node) {
        cluster.manager().tell(new Leave(address(other)));
      }
    }
    Waiting.until("the removal", () -> cluster.state().members().size() == 1);
  }

  /** Cuts the connections between this node and the others. */
  void cut(int node) {
    onEachLink(node, Network::disconnect);
  }

  /** Restores all connections. */
  void heal(int node) {
    onEachLink(node, Network::reconnect);
  }

  private void onEachLink(int node, BiConsumer<ActorSystem<?>, Address> change) {
    for (int other = 0; other < systems.size(); other++) {
      if (other != node) {
        change.accept(systems.get(node), address(other));
        change.accept(systems.get(other), address(node));
      }
    }
  }

  private Address address(int node) {
    return Cluster.get(systems.get(node)).selfMember().address();
  }

  @Override
  public void close() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> Waiting.get(system.getWhenTerminated()));
  }
}
