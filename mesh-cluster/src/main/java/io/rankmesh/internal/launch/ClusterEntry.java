package io.rankmesh.internal.launch;

import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.Bootstrapper;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.discovery.JoinReporter;
import io.rankmesh.internal.discovery.SeedJoiner;
import io.rankmesh.internal.downing.MeshDowning;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.settings.DowningProviders;
import io.rankmesh.internal.store.StoreDirectory;
import io.rankmesh.internal.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How one of the mesh's own programs enters a cluster (docs/adr/forming-a-cluster.md): with Cluster
 * Bootstrap if it has a discovery source, and otherwise with Akka's seed node process. A control
 * plane node with seeds or a store runs that process through the {@link SeedJoiner}.
 */
public final class ClusterEntry {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterEntry.class);

  private final Config config;
  private final DiscoverySettings settings;

  private final Optional<FormerClusterFile> file;
  private final FormerCluster former;
  private final boolean isNew;
  private final boolean isGuarded;
  private final Optional<Bootstrapper> bootstrapper;

  /**
   * Prepares the entry of a node with this configuration.
   *
   * @throws IllegalArgumentException if a setting is invalid; names its path
   * @throws io.rankmesh.MeshException if the stored nodes can't be read
   */
  public ClusterEntry(Config config) {
    boolean isControlPlane = config.getStringList("akka.cluster.roles").contains(MeshRoles.SYSTEM);
    this.config = config;
    this.settings = DiscoverySettings.from(config);
    if (settings.source().isPresent() && !DowningProviders.isOfMesh(config)) {
      throw new IllegalArgumentException(
          "mesh.discovery.source finds only a standalone mesh; remove akka.cluster.downing-provider-class,"
              + " or join an application's cluster with --seed");
    }

    Optional<Path> store = StoreSettings.from(config).directory().filter(path -> isControlPlane);
    store.ifPresent(it -> StoreDirectory.requireNotNewer(it, MeshVersion.of(config)));
    this.file = store.map(FormerClusterFile::in);
    this.former = file.map(FormerClusterFile::read).orElse(FormerCluster.NONE);
    this.isNew = store.filter(StoreDirectory::exists).isEmpty();
    this.isGuarded = isControlPlane && DiscoverySettings.isStandalone(config);
    this.bootstrapper = settings.source().map(source -> Bootstrapper.load());
  }

  /** Returns the configuration to start the node with. */
  public Config config() {
    List<String> seeds = isGuarded || discovers() ? List.of() : seeds();
    Config node = config.withValue(DiscoverySettings.SEEDS, ConfigValueFactory.fromIterable(seeds));
    if (usesSeedJoiner()) {
      node = SeedJoiner.WITHOUT_TIMEOUT.withFallback(node);
    }
    return discovers() ? bootstrapper.get().configure(node) : node;
  }

  /** Returns the nodes that this node tries to join: its seeds, and the nodes that it knew. */
  public List<String> seeds() {
    List<String> known = former.contacts(DiscoverySettings.hostAndPort(config));
    return Stream.concat(settings.seeds().stream(), known.stream()).distinct().toList();
  }

  /** Returns whether the node uses Cluster Bootstrap instead of seeds. */
  public boolean discovers() {
    return bootstrapper.isPresent();
  }

  /**
   * Deletes the file that lists the other cluster nodes, after the mesh was stopped. Hosts that run
   * again at their addresses wait for this node, so it must not wait for them. Call this method
   * after the node has terminated.
   */
  public void forgetMembers() {
    try {
      if (file.isPresent()) {
        Files.deleteIfExists(file.get().file());
      }
    } catch (IOException e) {
      LOG.warn(
          "store {}: can't be deleted: {}; the next start may wait for the nodes in it",
          file.get().file(),
          StoreDirectory.reason(e));
    }
  }

  /**
   * Starts to join a cluster. Blocks until the management port is bound.
   *
   * @param name name of the node in its log, such as {@code host}
   */
  public void start(ActorSystem<?> system, String name) {

    if (akka.cluster.Cluster.get(system).downingProvider() instanceof MeshDowning downing) {
      downing.discoverWith(() -> settings.listed(system));
    }
    JoinReporter.start(system, name, settings, !isNew);
    if (usesSeedJoiner()) {
      SeedJoiner.start(system, name, settings, !isNew, former);
    } else if (!discovers() && seeds().isEmpty()) {
      Cluster cluster = Cluster.get(system);
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
    }
    bootstrapper.ifPresent(bootstrap -> bootstrap.start(system, !usesSeedJoiner()));
  }

  /**
   * Returns whether the {@link SeedJoiner} joins this node to its cluster. It does so for a
   * standalone control plane node, except for a new one that uses Cluster Bootstrap.
   */
  private boolean usesSeedJoiner() {
    boolean isReturning = !isNew || !former.nodes().isEmpty();
    return isGuarded && (isReturning || !discovers());
  }
}
