package io.rankmesh.internal.discovery;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.DowningProviders;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.ToleratedSilence;
import io.rankmesh.internal.settings.Values;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The settings with which a node enters a cluster.
 *
 * @param source lists the control plane nodes; empty if the seeds do
 * @param nodes number of control plane nodes of the complete mesh
 * @param managementPortOffset distance from the Artery port of a node to its management port
 * @param silence how long to wait for a former node that is unreachable
 */
public record DiscoverySettings(
    Optional<AddressSource> source,
    List<String> seeds,
    int nodes,
    int managementPortOffset,
    Duration silence) {
  public static final String SEEDS = "akka.cluster.seed-nodes";
  public static final String NODES = "mesh.control-plane-nodes";

  public static final String HOSTNAME = "akka.remote.artery.canonical.hostname";
  private static final String PORT = "akka.remote.artery.canonical.port";
  private static final int MOST_NODES = 99;
  private static final int LAST_PORT = 65_535;

  /**
   * Reads the settings.
   *
   * @throws IllegalArgumentException if a value is invalid; names its path
   */
  public static DiscoverySettings from(Config config) {
    Settings settings = Settings.at(config, "mesh.discovery");
    return new DiscoverySettings(
        Optional.of(settings.text("source"))
            .filter(source -> !Values.isOff(source))
            .map(AddressSource::parse),
        config.getStringList(SEEDS),
        nodes(config),
        settings.integer("management-port-offset", -LAST_PORT, LAST_PORT),
        ToleratedSilence.from(config));
  }

  /**
   * Returns the number of control plane nodes of the complete mesh.
   *
   * @throws IllegalArgumentException if it is out of range, or even in a standalone mesh
   */
  public static int nodes(Config config) {
    int nodes = Settings.at(config, "mesh").integer("control-plane-nodes", 1, MOST_NODES);
    if (nodes % 2 == 0 && isStandalone(config)) {
      throw new IllegalArgumentException(
          ("%s: %d is even, and tolerates no more faults than %d; use %3$d or %d control plane nodes."
                  + " Their number is --nodes or this setting, and by default that of the seeds")
              .formatted(NODES, nodes, nodes - 1, nodes + 1));
    }
    return nodes;
  }

  /**
   * Completes with the addresses of the control plane nodes: the discovered ones, or else the
   * seeds. Fails like {@link AddressSource#addresses}.
   */
  public CompletableFuture<List<String>> listed(ActorSystem<?> system) {
    return source.map(it -> it.addresses(system)).orElse(CompletableFuture.completedFuture(seeds));
  }

  /**
   * Returns the management port of the control plane node with this Artery port.
   *
   * @throws IllegalArgumentException if the offset yields no other valid port
   */
  public int managementPort(int arteryPort) {
    int port = arteryPort + managementPortOffset;
    if (port < 1 || port > LAST_PORT || port == arteryPort) {
      throw new IllegalArgumentException(
          "mesh.discovery.management-port-offset: %d plus %d must be another port in 1..%d"
              .formatted(arteryPort, managementPortOffset, LAST_PORT));
    }
    return port;
  }

  /** Returns the index of the node in its own seeds, as {@link List#indexOf} does. */
  public static int seedIndex(Config config) {
    if (!config.hasPath(SEEDS) || !config.hasPath(HOSTNAME) || !config.hasPath(PORT)) {
      return -1;
    }
    return config.getStringList(SEEDS).stream()
        .map(Addresses::hostAndPort)
        .toList()
        .indexOf(hostAndPort(config));
  }

  /** Returns the configured address of the node, such as {@code 10.0.0.1:25520}. */
  public static String hostAndPort(Config config) {
    return config.getString(HOSTNAME) + ":" + config.getInt(PORT);
  }

  /**
   * Returns whether the node belongs to a standalone mesh. An application's cluster has another
   * downing provider, or another system name.
   */
  public static boolean isStandalone(Config config) {
    if (config.hasPath(DowningProviders.PATH)
        && !config.getString(DowningProviders.PATH).isEmpty()) {
      return DowningProviders.isOfMesh(config);
    }
    return !config.hasPath(SEEDS)
        || config.getStringList(SEEDS).stream()
            .allMatch(seed -> seed.startsWith("akka://" + Addresses.SYSTEM_NAME + "@"));
  }
}
