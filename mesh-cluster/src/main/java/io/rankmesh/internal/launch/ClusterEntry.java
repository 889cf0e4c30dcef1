package io.rankmesh.internal.launch;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.ClusterFinder;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.discovery.FounderElection;
import io.rankmesh.internal.membership.SeedDiagnosis;
import io.rankmesh.internal.store.StoreDirectory;
import io.rankmesh.internal.store.StoreSettings;
import io.rankmesh.internal.store.StoredData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a node enters a cluster. Akka's first seed creates a cluster if the others are silent, also
 * during a partition. So the control plane nodes of a standalone mesh use the {@link
 * ClusterFinder}, as do all nodes with discovery. Other nodes join their seeds.
 */
public final class ClusterEntry {
  private static final String FORCE = "mesh.force-new-cluster";
  private static final Logger LOG = LoggerFactory.getLogger(ClusterEntry.class);

  private final Config config;
  private final DiscoverySettings settings;
  private final boolean isForced;
  private final Optional<Path> store;
  private final Optional<LastMembers> file;
  private final FormerCluster former;
  private final boolean isNew;
  private final boolean joinsOthers;
  private final boolean usesFinder;
  private final CompletableFuture<Done> restart = new CompletableFuture<>();

  /**
   * Prepares the entry of a node with this configuration.
   *
   * @throws IllegalArgumentException if a setting is invalid; names its path
   * @throws io.rankmesh.MeshException if the stored members can't be read
   */
  public ClusterEntry(Config config) {
    boolean isControlPlane = config.getStringList("akka.cluster.roles").contains(MeshRoles.SYSTEM);
    this.config = config;
    this.settings = DiscoverySettings.from(config);
    this.isForced = isControlPlane && config.getBoolean(FORCE);
    this.store = StoreSettings.from(config).directory().filter(its -> isControlPlane);
    this.file = store.map(LastMembers::in);
    this.former = file.filter(its -> !isForced).map(LastMembers::read).orElse(FormerCluster.NONE);
    this.isNew = store.filter(StoreDirectory::exists).isEmpty();
    this.joinsOthers = !settings.seeds().isEmpty() && DiscoverySettings.seedIndex(config) < 0;
    boolean isVoter =
        isControlPlane
            && DiscoverySettings.isStandalone(config)
            && (settings.nodes() > 1 || !isNew || !former.members().isEmpty());
    this.usesFinder = !isForced && (isVoter || settings.source().isPresent());
  }

  /** Returns the configuration for a restart in this JVM, which must not force another cluster. */
  public static Config forRestart(Config config) {
    return config.withValue(FORCE, ConfigValueFactory.fromAnyRef(false));
  }

  /** Returns the configuration to start the node with. */
  public Config config() {
    return config.withValue(
        DiscoverySettings.SEEDS,
        ConfigValueFactory.fromIterable(usesFinder && !joinsOthers ? List.of() : seeds()));
  }

  /** Returns the nodes that this node tries to join: its seeds, and the members that it knew. */
  public List<String> seeds() {
    return isForced
        ? List.of()
        : Stream.concat(settings.seeds().stream(), former.members().stream()).distinct().toList();
  }

  /** Returns whether the {@link ClusterFinder} enters the cluster, and reports why it waits. */
  public boolean usesFinder() {
    return usesFinder;
  }

  /**
   * Completes when the node must be started again, to join hosts that wait for a control plane. A
   * member of one cluster can't join another.
   */
  public CompletableFuture<Done> whenRestart() {
    return restart;
  }

  /**
   * Deletes the state of the system that this node has just created, so that the node can continue
   * the system of the hosts that wait for it. Call this method after the node has ended.
   *
   * @throws IllegalStateException if a file can't be deleted
   */
  public void forget() {
    if (isNew && store.isPresent()) {
      try {
        StoreDirectory.clear(store.get(), StoredData.names());
      } catch (IOException e) {
        throw new IllegalStateException(
            "store " + store.get() + ": can't be emptied: " + StoreDirectory.reason(e), e);
      }
    }
  }

  /**
   * Forgets the other members, because the mesh was stopped. Hosts that run again at their
   * addresses wait for this node, so it must not wait for them. Call this method after the node has
   * ended.
   */
  public void forgetMembers() {
    try {
      if (file.isPresent()) {
        Files.deleteIfExists(file.get().file());
      }
    } catch (IOException e) {
      LOG.warn(
          "store {}: can't be deleted: {}; the next start may wait for the members in it",
          file.get().file(),
          StoreDirectory.reason(e));
    }
  }

  /**
   * Enters a cluster, unless Akka does that, and stores its members from then on. Blocks until the
   * store has been read.
   *
   * @param name name of the node in its log, such as {@code host}
   */
  public void start(ActorSystem<?> system, String name) {
    file.ifPresent(its -> MemberRecorder.start(system, its, former, restart));
    if (usesFinder) {
      ClusterFinder.start(
          system,
          name,
          settings,
          voters(),
          leaseHolders(system),
          nodes -> SeedDiagnosis.of(system, nodes),
          restart);
      return;
    }
    ClusterFinder.answer(system);
    if (isForced) {
      LOG.warn(
          "{}: creates a new cluster, which works when {} of {} control plane nodes have joined it"
              + " (--nodes). Remove --force-new-cluster before the next start",
          name,
          FounderElection.majority(settings.nodes()),
          settings.nodes());
    }
    if (seeds().isEmpty()) {
      Cluster cluster = Cluster.get(system);
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
    }
  }

  /** A node that was told to join others never creates a cluster alone. */
  private FormerCluster voters() {
    return joinsOthers && isSole() ? new FormerCluster(settings.seeds(), former.others()) : former;
  }

  private boolean isSole() {
    return settings.nodes() == 1 && former.controlPlane().isEmpty();
  }

  /**
   * Hosts keep their leases while they wait for a sole control plane. They are read from the
   * worlds, which are stored before a rank starts, unlike the members.
   */
  private List<String> leaseHolders(ActorSystem<?> system) {
    MeshNode self = MeshNode.get(system);
    return self.controlPlaneNode().filter(node -> isSole()).stream()
        .flatMap(node -> node.store().leaseHolders().toCompletableFuture().join().stream())
        .filter(host -> !host.equals(self.address()))
        .distinct()
        .toList();
  }
}
