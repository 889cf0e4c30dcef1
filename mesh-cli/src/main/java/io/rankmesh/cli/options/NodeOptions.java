package io.rankmesh.cli.options;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.ConfigFiles;
import io.rankmesh.internal.settings.Values;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/**
 * The options that all nodes and clients share. Options override the configuration file, and the
 * file overrides the defaults.
 */
public final class NodeOptions {
  public static final String HOSTNAME = "akka.remote.artery.canonical.hostname";
  public static final String PORT = "akka.remote.artery.canonical.port";
  public static final String DISCOVERY = "mesh.discovery.source";
  public static final String OFF = "off";
  public static final String SEEDS = "akka.cluster.seed-nodes";

  @ArgGroup private Others others = new Others();

  @Option(
      names = "--bind",
      paramLabel = "HOST",
      description = {
        "Host name or address at which other nodes can reach this machine.",
        "Default: $MESH_BIND, or 127.0.0.1."
      })
  private Optional<String> bind = variable("MESH_BIND");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Configuration file (HOCON). Options take precedence over it. Default: $MESH_CONFIG.")
  private Optional<Path> file = variable("MESH_CONFIG").map(Path::of);

  @ArgGroup private TlsOptions tls = new TlsOptions();

  /** The content of the file, kept because it may be a pipe. */
  private Optional<Config> parsed = Optional.empty();

  /** How to find the other nodes. These options are mutually exclusive. */
  private static final class Others {
    @Option(
        names = "--seed",
        paramLabel = "ADDRESS",
        description = {
          "Addresses of nodes, separated by commas: HOST[:PORT] or an Akka address. HOST must match"
              + " the node's --bind (localhost also matches 127.0.0.1), and PORT is 25520 by default. Repeatable.",
          "Default: $MESH_SEED, or 127.0.0.1:25520, except for `mesh system` and `mesh run`."
        },
        converter = Arguments.Seeds.class)
    private List<String> seeds = List.of();

    @Option(
        names = "--discover",
        paramLabel = "SOURCE",
        description = {
          "Find the mesh without --seed, through a list of its control plane nodes: dns:NAME for the"
              + " addresses of a DNS name, config:NAME for a service in the file of --config, or"
              + " kubernetes:SELECTOR for the pods with these labels.",
          "Default: $MESH_DISCOVER."
        },
        converter = Arguments.Source.class)
    private Optional<String> source = Optional.empty();

    /**
     * Returns the seeds of the option. Falls back to {@code MESH_SEED} if no option names seeds or
     * a discovery source.
     */
    List<String> seeds() {
      if (!seeds.isEmpty() || source.isPresent()) {
        return Values.list(String.join(",", seeds));
      }
      try {
        return variable("MESH_SEED").map(Addresses::seeds).orElse(List.of());
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("MESH_SEED: " + e.getMessage(), e);
      }
    }

    Optional<String> source() {
      return source.or(() -> variable("MESH_DISCOVER"));
    }
  }

  /**
   * Returns the default of an option from the environment, without the blanks or carriage return
   * that a file of variables may leave. An empty variable counts as unset.
   */
  static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name))
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  /**
   * Returns the complete configuration of a node or client.
   *
   * @param options settings that override the file
   * @param defaults settings that the file overrides; must have a port and seeds
   * @throws IllegalArgumentException if the file can't be read or contains an invalid seed, or if
   *     the host name or the keys can't be used
   */
  public Config load(NodeConfig node, Config options, Map<String, Object> defaults) {
    Config settings = options.withFallback(file()).withFallback(ConfigFactory.parseMap(defaults));
    String hostname = bind.orElse(settings.getString(HOSTNAME)).strip();
    if (hostname.isEmpty()) {
      throw new IllegalArgumentException(
          "--bind is empty; give the address of this machine, such as 10.0.0.1");
    }
    if (!Addresses.isHost(hostname)) {
      throw new IllegalArgumentException(
          "host name "
              + hostname
              + ": other nodes can't use it; a name has letters, digits, '-' and '.', but no '_' and no port");
    }
    if (Addresses.resolve(hostname).filter(InetAddress::isAnyLocalAddress).isPresent()) {
      throw new IllegalArgumentException(
          "host name "
              + hostname
              + ": other nodes can't use it; give the address of this machine, and to listen on all"
              + " addresses set akka.remote.artery.bind.hostname with --config");
    }
    tls.warnIfInsecure();
    return tls.applyTo(withOthers(node, settings))
        .withAddress(hostname, settings.getInt(PORT))
        .over(settings.withFallback(ConfigFiles.application()));
  }

  /**
   * Returns the complete configuration of a client, like {@link #load}. It listens on a free port,
   * even if the file configures the port of a node.
   */
  public Config loadClient(Config options, Map<String, Object> defaults) {
    Config anyPort = ConfigFactory.parseMap(Map.of(PORT, 0));
    return load(NodeConfig.detached(), anyPort.withFallback(options), defaults);
  }

  /** Checks a path that may be a variable's, which the converter of its option has not seen. */
  static Path checked(Path path, String variable) {
    try {
      return Values.path(path.toString());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(variable + " " + e.getMessage(), e);
    }
  }

  /** Returns the settings of {@code --config}. */
  public synchronized Config file() {
    return file.map(path -> read(checked(path, "MESH_CONFIG"))).orElseGet(ConfigFactory::empty);
  }

  /** Returns whether the options or the file say how to find a running mesh. */
  public boolean namesMesh() {
    Config settings = file();
    return !others.seeds().isEmpty()
        || !Values.isOff(source(settings))
        || (settings.hasPath(SEEDS) && !NodeConfig.seeds(settings).isEmpty());
  }

  public boolean hasAddress() {
    return bind.isPresent();
  }

  public TlsOptions tls() {
    return tls;
  }

  private String source(Config settings) {
    return others
        .source()
        .orElse(settings.hasPath(DISCOVERY) ? settings.getString(DISCOVERY) : OFF);
  }

  /**
   * Sets how a node finds the others. The option for seeds overrides a discovery source in the
   * file.
   */
  private NodeConfig withOthers(NodeConfig node, Config settings) {
    List<String> seeds = others.seeds();
    String found = source(settings);
    return seeds.isEmpty() && !Values.isOff(found)
        ? node.withDiscovery(found)
        : node.withSeeds(seeds.isEmpty() ? NodeConfig.seeds(settings) : seeds);
  }

  /** Returns the default settings for {@link #load}. */
  public static Map<String, Object> defaults(int port, String... seeds) {
    return Map.of(HOSTNAME, "127.0.0.1", PORT, port, SEEDS, List.of(seeds));
  }

  private Config read(Path file) {
    try {
      parsed = parsed.or(() -> Optional.of(ConfigFiles.parse(file)));
      Config settings = resolve(parsed.orElseThrow());
      ConfigFiles.checkEncoding(settings);
      return settings;
    } catch (ConfigException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Resolves settings over the system properties and the reference.conf files. Unlike {@link
   * ConfigFactory#load}, it does not cache the properties, which an application may still set.
   */
  public static Config overReference(Config settings) {
    return settings
        .withFallback(ConfigFactory.parseProperties(System.getProperties()))
        .withFallback(ConfigFactory.parseResources("reference.conf"))
        .resolve();
  }

  /** Resolves the substitutions of a file, so that {@code +=} appends to the default of a list. */
  private static Config resolve(Config file) {
    Config overDefaults =
        overReference(file.withFallback(ConfigFactory.parseResources("mesh-program.conf")));
    Config resolved = file.resolve();
    for (var setting : resolved.entrySet()) {
      if (setting.getValue() instanceof ConfigList) {
        resolved = resolved.withValue(setting.getKey(), overDefaults.getValue(setting.getKey()));
      }
    }
    return resolved;
  }
}
