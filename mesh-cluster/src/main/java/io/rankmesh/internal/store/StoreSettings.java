package io.rankmesh.internal.store;

import com.typesafe.config.Config;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.settings.DowningProviders;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.Values;
import io.rankmesh.internal.store.core.Voters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The section {@code mesh.store}: settings for the replicated data of the control plane's nodes.
 *
 * @param directory where this node stores its data on the disk; empty if only in memory
 * @param retryInterval interval at which unanswered requests to other nodes are repeated
 * @param warningInterval time before the warning that a change is waiting
 * @param endedKept how long the record of a stopped world is kept
 * @param voters the number of control plane nodes of a standalone mesh; {@link Voters#NONE} in an
 *     application's cluster
 */
public record StoreSettings(
    Optional<Path> directory,
    Duration retryInterval,
    Duration warningInterval,
    Duration endedKept,
    int voters) {

  private static final String DIRECTORY = "mesh.store.directory";

  /** Returns the subdirectory of a store in which the worlds' jars are kept. */
  public static Path code(Path directory) {
    return directory.resolve("code");
  }

  /**
   * Reads {@code mesh.store}.
   *
   * @throws IllegalArgumentException if a value is invalid; the message names its path
   */
  public static StoreSettings from(Config root) {
    Settings in = Settings.at(root, "mesh.store");
    boolean hasDirectory = !Values.isOff(in.text("directory"));
    return new StoreSettings(
        hasDirectory ? Optional.of(in.path("directory")) : Optional.empty(),
        in.positiveDuration("advanced.retry-interval"),
        in.positiveDuration("advanced.warning-interval"),
        in.positiveDuration("advanced.tombstone-retention"),
        voters(root, hasDirectory));
  }

  private static int voters(Config root, boolean hasDirectory) {
    if (!DowningProviders.isOfMesh(root)) {
      checkApplication(root, hasDirectory);
      return Voters.NONE;
    }
    int nodes = DiscoverySettings.nodes(root);
    if (nodes > 1
        && !hasDirectory
        && root.getStringList("akka.cluster.roles").contains(MeshRoles.SYSTEM)) {
      throw invalid(
          root,
          DIRECTORY,
          "each of several control plane nodes must keep its vote across a restart; give it a"
              + " directory, with this setting or --store");
    }
    return nodes;
  }

  private static void checkApplication(Config root, boolean hasDirectory) {
    String rule =
        "only for a standalone mesh. In an application's cluster,"
            + " all members with the role mesh-system keep the state in memory. Remove the setting";
    if (hasDirectory) {
      throw invalid(
          root,
          DIRECTORY,
          rule + "; if worlds must outlive all nodes, attach to a standalone mesh");
    }
    if (root.getInt(DiscoverySettings.NODES) != 1) {
      throw invalid(root, DiscoverySettings.NODES, rule);
    }
  }

  private static IllegalArgumentException invalid(Config root, String path, String causeAndRemedy) {
    return new IllegalArgumentException(
        "%s = %s (%s): %s"
            .formatted(
                path,
                root.getAnyRef(path),
                root.getValue(path).origin().description(),
                causeAndRemedy));
  }
}
