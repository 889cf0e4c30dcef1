package io.rankmesh.internal.store;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.cluster.typed.Leave;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.membership.ControlPlaneQuorum;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Control-plane nodes, each with its own ActorSystem in this JVM, but without a control plane. */
final class StoreNodes implements AutoCloseable, DistributedWorldStore.Listener {
  private static final Config SETTINGS =
      ConfigFactory.parseString(
              """
              mesh.store.advanced.retry-interval = 125ms
              akka.cluster.role.mesh-system.min-nr-of-members = 1
              """)
          .withFallback(ConfigFactory.defaultApplication());

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final List<DistributedWorldStore> stores = new ArrayList<>();

  /** Why a node must exit. */
  final CompletableFuture<String> refusal = new CompletableFuture<>();

  private final IntFunction<Map<String, ?>> settings;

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
    Config config = NodeConfig.withRoles(MeshRoles.SYSTEM).withAddress("127.0.0.1", 0).over(own);
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), Addresses.SYSTEM_NAME, config);
    systems.add(system);
    ControlPlaneQuorum members = new ControlPlaneQuorum(system, Duration.ZERO);
    StoreSettings store = StoreSettings.from(config);
    stores.add(new DistributedWorldStore(system, store, members, this));
    Cluster.get(system).manager().tell(Join.create(address(0)));
    Waiting.untilAsserted(() -> {
      for (ActorSystem<Void> node : systems) {
        if (new ControlPlaneQuorum(node, Duration.ofDays(1)).admitted().size() != systems.size()) {
          throw new AssertionError("not up yet: " + Cluster.get(node).state());
        }
      }
    });
    return systems.size() - 1;
  }

  DistributedWorldStore store(int node) {
    return stores.get(node);
  }

  ActorSystem<?> system(int node) {
    return systems.get(node);
  }

  @Override
  public void onBucket(StoredData.Bucket bucket) {}

  @Override
  public void onMeshStopped() {}

  @Override
  public void onRefused(String reason) {
    refusal.complete(reason);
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

  private Address address(int node) {
    return Cluster.get(systems.get(node)).selfMember().address();
  }

  @Override
  public void close() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> Waiting.get(system.getWhenTerminated()));
  }
}
