package io.rankmesh.internal.launch;

import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import com.typesafe.config.Config;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.LeaseSettings;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.downing.MeshDowning;
import io.rankmesh.internal.downing.WaitingNode;
import io.rankmesh.internal.launch.OtherMeshes.Stance;
import io.rankmesh.internal.launch.OtherMeshes.Verdict;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.store.StoreSettings;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.host.ClusterNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a control plane node with the wrong store from ending the ranks of a running mesh. Carries
 * out the verdicts of {@link OtherMeshes}. Thread-safe.
 */
final class StoreGuard implements MeshDowning.Callers {
  private static final Logger LOG = LoggerFactory.getLogger(StoreGuard.class);

  private final Cluster cluster;
  private final Leases leases;
  private final OtherMeshes others;
  private final String store;
  private final long outageSeconds;
  private final Consumer<String> exit;
  private final Set<String> ignored = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasGivenWay = new AtomicBoolean();

  private StoreGuard(ActorSystem<?> system, StoreSettings settings, Consumer<String> exit) {
    Config config = system.settings().config();
    this.cluster = Cluster.get(system);
    this.leases = Leases.get(system);
    this.others = new OtherMeshes(stance(config));
    this.store = settings.directory().map(it -> it.toAbsolutePath().toString()).orElse("in memory");
    this.outageSeconds = LeaseSettings.from(config).outage().toSeconds();
    this.exit = exit;
  }

  /**
   * Returns the guard of a node; empty in an application's cluster, whose state is in memory only.
   *
   * @param exit makes the node exit for this reason
   */
  static Optional<StoreGuard> ofStandalone(
      ActorSystem<?> system, StoreSettings settings, Consumer<String> exit) {
    if (!(Cluster.get(system).downingProvider() instanceof MeshDowning downing)) {
      return Optional.empty();
    }
    StoreGuard guard = new StoreGuard(system, settings, exit);
    downing.judgeWith(guard);
    return Optional.of(guard);
  }

  private static Stance stance(Config config) {
    Settings mesh = Settings.at(config, "mesh");
    if (mesh.flag("store.replace-mesh")) {
      return Stance.REPLACES;
    }
    return mesh.flag("client.advanced.own-mesh") ? Stance.GUEST : Stance.DEFAULT;
  }

  void onBucket(Bucket bucket) {
    others.onBucket(bucket);
    leases.setMesh(bucket.mesh());
  }

  @Override
  public void onEarlyCall(WaitingNode caller) {
    others.onEarlyCall(caller, AwakeClock.nanos());
  }

  @Override
  public boolean dismisses(WaitingNode caller, boolean wasRemoved) {
    Verdict verdict = others.judge(caller, wasRemoved);
    if (verdict == Verdict.GIVE_WAY) {
      giveWay(caller.address(), caller.mesh());
    } else if (verdict == Verdict.IGNORE && ignored.add(describe(caller.mesh()))) {
      LOG.warn(
          "{} belongs to {}, and waits for its control plane at this address. Both meshes keep their"
              + " ranks. If that mesh is still wanted, stop this node, and start `mesh system` here"
              + " with that mesh's store. Otherwise stop its hosts, or they exit within {} s",
          caller.address(),
          describe(caller.mesh()),
          outageSeconds);
    }
    return verdict == Verdict.DISMISS;
  }

  /**
   * Exits if the hosts of another mesh are calling, or if this node has joined their cluster, where
   * they would stop their ranks at its first command. Every node does so, because a cluster that
   * some of them keep alive would attract the nodes that restart with the right stores.
   *
   * @param mesh that of this cluster's stores; empty if they have none
   */
  void giveWayToRivals(Optional<String> mesh) {
    List<String> members =
        ClusterState.members(cluster.state()).map(it -> it.address().toString()).toList();
    others
        .earlyRival(mesh, members, AwakeClock.nanos())
        .ifPresent(caller -> giveWay(caller.address(), caller.mesh()));
    olderHosts().stream()
        .filter(host -> leases.meshOf(host).isPresent() && !leases.meshOf(host).equals(mesh))
        .filter(host -> !others.replaces(mesh, leases.meshOf(host)))
        .forEach(host -> giveWay(host.address(), leases.meshOf(host)));
  }

  /**
   * Returns why this node must not lead a mesh yet.
   *
   * @param mesh empty if the node would create one
   */
  Optional<String> objectionToLead(Optional<String> mesh) {
    // Read this first, so that no host can name another mesh unnoticed in between.
    List<ClusterNode> hosts = olderHosts();
    boolean isKnown = hosts.stream().map(leases::meshOf).anyMatch(Optional::isPresent);
    Optional<ClusterNode> unheard = hosts.stream().filter(it -> !leases.hasHeardFrom(it)).findAny();
    giveWayToRivals(mesh);
    if (hasGivenWay.get()) {
      return Optional.of("giving way to another mesh");
    }
    return unheard
        .filter(host -> !isKnown && !others.replacesAll())
        .map(host -> "waiting for %s to say which mesh it belongs to".formatted(host.address()));
  }

  /** Returns the reachable hosts that were up before this node, and so may have a mesh. */
  private List<ClusterNode> olderHosts() {
    return ClusterState.up(cluster.state(), MeshRoles.HOST)
        .filter(host -> host.isOlderThan(cluster.selfMember()))
        .filter(host -> !cluster.state().getUnreachable().contains(host))
        .map(ClusterState::node)
        .toList();
  }

  private void giveWay(String node, Optional<String> mesh) {
    if (hasGivenWay.compareAndSet(false, true)) {
      exit.accept(
          ("its store %s is empty or the wrong one: %s belongs to %s, and waits for its control"
                  + " plane here. Check --store and its volume, and start this node with that mesh's"
                  + " store; the hosts keep their ranks for up to %d s. If that mesh's stores are gone"
                  + " for good, start each control plane node once with --replace-mesh, which ends"
                  + " those ranks, or see `mesh restore --help`")
              .formatted(store, node, describe(mesh), outageSeconds));
    }
  }

  private static String describe(Optional<String> mesh) {
    return mesh.map(id -> "the running mesh " + id).orElse("another running mesh");
  }
}
