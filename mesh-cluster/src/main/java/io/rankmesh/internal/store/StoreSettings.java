package io.rankmesh.internal.store;

import com.typesafe.config.Config;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.settings.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The section {@code mesh.store}: settings for the replicated data of the control plane's nodes.
 *
 * @param directory where this node stores its data on the disk; empty if only in memory
 * @param retryInterval interval at which unanswered requests to other nodes are repeated
 * @param warningInterval time before the warning that there is no majority
 * @param endedKept how long the record of a stopped world is kept
 * @param nodes the number of control plane nodes
 * @param admitsStandbys whether the cluster may have more than {@code nodes} control plane nodes,
 *     as an application's cluster has during a rolling update
 */
public record StoreSettings(
    Optional<Path> directory,
    Duration retryInterval,
    Duration warningInterval,
    Duration endedKept,
    int nodes,
    boolean admitsStandbys) {

  private static final String OFF = "off";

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
    String directory = in.text("directory");
    return new StoreSettings(
        directory.equals(OFF) ? Optional.empty() : Optional.of(Path.of(directory)),
        in.positiveDuration("advanced.retry-interval"),
        in.positiveDuration("advanced.warning-interval"),
        in.positiveDuration("advanced.tombstone-retention"),
        DiscoverySettings.nodes(root),
        !DiscoverySettings.hasOwnDowning(root));
  }
}
