package io.rankmesh.internal.launch;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.MeshException;
import io.rankmesh.MeshRoles;
import io.rankmesh.TlsKeys;
import io.rankmesh.internal.discovery.AddressSource;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.os.PortRange;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.ConfigFiles;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.ToleratedSilence;
import io.rankmesh.internal.settings.UnsupportedSettings;
import io.rankmesh.internal.settings.Values;
import io.rankmesh.internal.store.core.Voters;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Configuration of a program whose only purpose is to be a node of a mesh: the mesh's own programs,
 * and procs with their own JVM. Immutable: each {@code with} method returns a copy.
 *
 * <p>System properties and the application's own configuration take precedence, followed by the
 * timeouts that derive from {@code mesh.tolerated-silence}, {@code mesh-program.conf} and the
 * libraries' defaults. An application that embeds a mesh keeps its own configuration and does not
 * need this class. With {@code mesh.debug.enabled}, the timeouts of {@code mesh-debug.conf}
 * override all of these.
 *
 * <p>By default, the node uses mutual TLS with {@linkplain TlsKeys#ofUser the user's keys}.
 */
public final class NodeConfig {
  public static final String DISCOVERY = "mesh.discovery.source";
  static final String OFF = "off";

  private static final int DISCOVERED_NODES = 3;

  private static final Duration LONGEST_HEARTBEAT_PAUSE = Duration.ofSeconds(3);
  private static final Duration SHORTEST_HANDSHAKE_TIMEOUT = Duration.ofSeconds(150);

  /**
   * Settings for the first seed node. That node forms a new cluster if no other seed node replies
   * within this time. If the time is too short, a node that restarts under load stays outside its
   * old cluster permanently.
   */
  private static final Config FIRST_SEED =
      ConfigFactory.parseString("akka.cluster.seed-node-timeout = 5s");

  /**
   * A longer gossip interval for nodes that use discovery. Dozens of nodes may look for each other
   * at the same time, even on one machine. With the interval of {@code mesh-program.conf}, their
   * gossip would need more CPU time than a small machine has.
   */
  private static final Config DISCOVERED =
      ConfigFactory.parseString("akka.cluster.gossip-interval = 1s");

  /**
   * Longer quarantine timeouts for nodes without roles. Akka counts pauses towards these timeouts,
   * so the default of six hours would end a job that is suspended overnight. Other nodes keep the
   * default, because the timeouts also free the memory that a node holds for each client that has
   * ever contacted it.
   */
  private static final Config LONG_PAUSES =
      ConfigFactory.parseString(
          """
          akka.remote.artery.advanced.quarantine-idle-outbound-after = 365d
          akka.remote.artery.advanced.give-up-system-message-after = 365d
          """);

  private static final String TLS = "mesh.tls";

  private static final String TRANSPORT = "akka.remote.artery.transport";

  /**
   * Selects Akka's own failure detector, for the Aeron UDP transport. The failure detector of the
   * mesh needs TCP ports.
   */
  private static final Config WITHOUT_PORTS =
      ConfigFactory.parseString(
          """
          akka.cluster.failure-detector.implementation-class = "akka.remote.PhiAccrualFailureDetector"
          akka.remote.watch-failure-detector.implementation-class = "akka.remote.PhiAccrualFailureDetector"
          """);

  private final List<String> roles;
  private final Map<String, Object> values;

  private NodeConfig(List<String> roles, Map<String, Object> values) {
    this.roles = List.copyOf(roles);
    this.values = Map.copyOf(values);
  }

  private NodeConfig with(String path, Object value) {
    Map<String, Object> all = new HashMap<>(values);
    all.put(path, value);
    return new NodeConfig(roles, all);
  }

  /** Returns the configuration of a node with these cluster roles. */
  public static NodeConfig withRoles(String... roles) {
    return new NodeConfig(List.of(roles), Map.of());
  }

  /**
   * Returns the configuration of an application that only attaches to a mesh. The application does
   * not join the cluster, so it starts faster.
   */
  public static NodeConfig detached() {
    return withRoles()
        .with("akka.actor.provider", "remote")
        .with("akka.remote.warn-about-direct-use", false);
  }

  /**
   * Starts the ActorSystem of a {@linkplain #detached detached} application. Unless its
   * configuration has a port, it listens at one in {@code mesh.port-range}.
   *
   * @throws MeshException if no port in that range is free
   */
  public static ActorSystem<Void> startClient(String name, Config config) {
    return NodePort.start(
        config,
        PortRange.from(config),
        bound -> ActorSystem.create(Behaviors.empty(), name, bound));
  }

  /** Adds a cluster role. */
  public NodeConfig withRole(String role) {
    return new NodeConfig(Stream.concat(roles.stream(), Stream.of(role)).toList(), values);
  }

  /**
   * Sets the host name or address at which other nodes reach this one, and its port; 0 selects a
   * free port.
   */
  public NodeConfig withAddress(String hostname, int port) {
    return with("akka.remote.artery.canonical.hostname", hostname)
        .with("akka.remote.artery.canonical.port", port);
  }

  /**
   * Sets the addresses of nodes to join, such as {@code akka://mesh@127.0.0.1:25520}, instead of
   * {@linkplain #withDiscovery discovering} them. Seeds with a different system name belong to an
   * application. The node then uses Akka's split brain resolver and cluster settings ({@code
   * mesh-embedded.conf}).
   */
  public NodeConfig withSeeds(List<String> seeds) {
    return with(DiscoverySettings.SEEDS, List.copyOf(seeds)).with(DISCOVERY, OFF);
  }

  /**
   * Makes the node find the mesh without seeds. The source lists the addresses of the control plane
   * nodes. {@link MeshProgram} then runs Akka's Cluster Bootstrap, which needs {@code
   * mesh-bootstrap} on the class path.
   *
   * <p>With TLS, Akka HTTP's default client context uses the mesh's keys until shortly after the
   * node is up. Pass a context of your own to any HTTPS request that you make in this node's
   * ActorSystem.
   *
   * @param source {@code dns:NAME} for the addresses of a DNS name, {@code config:NAME} for a
   *     service under {@code akka.discovery.config.services}, or {@code kubernetes:SELECTOR} for
   *     the pods that match a label selector, which needs {@code akka-discovery-kubernetes-api} on
   *     the class path. Append {@code :PORT} if the source lists no ports and the port is not
   *     25520.
   * @throws IllegalArgumentException if the source is malformed
   */
  public NodeConfig withDiscovery(String source) {
    AddressSource.parse(source);
    return withSeeds(List.of()).with(DISCOVERY, source);
  }

  /** Selects the keys for mutual TLS. No setting overrides them. */
  public NodeConfig withTls(TlsKeys keys) {
    return with(TLS, keys.directory().toString());
  }

  /**
   * Leaves the transport to Akka's settings, whose default is plain TCP. Anyone who can connect to
   * the node can then control the mesh.
   */
  public NodeConfig withoutTls() {
    return with(TLS, OFF);
  }

  /**
   * Returns the complete configuration, on top of {@code application}. Creates the user's keys if
   * the node needs them and they do not exist.
   *
   * @throws IllegalArgumentException if a value is invalid or the keys cannot be used
   */
  public Config over(Config application) {
    Config own = ConfigFactory.parseMap(Map.of("akka.cluster.roles", roles));
    for (Map.Entry<String, Object> value : values.entrySet()) {
      own = own.withValue(value.getKey(), ConfigValueFactory.fromAnyRef(value.getValue()));
    }
    Config chosen = own.withFallback(ConfigFactory.defaultOverrides()).withFallback(application);
    Config known = chosen.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
    Config addresses = canonicalAddresses(known);
    chosen = addresses.withFallback(chosen);
    known = addresses.withFallback(known);
    if (DiscoverySettings.seedIndex(known) == 0) {
      chosen = chosen.withFallback(FIRST_SEED);
    }
    if (known.hasPath(TRANSPORT) && known.getString(TRANSPORT).equals("aeron-udp")) {
      chosen = chosen.withFallback(WITHOUT_PORTS);
    }
    if (roles.isEmpty()) {
      chosen = chosen.withFallback(LONG_PAUSES);
    }
    chosen =
        chosen.withFallback(ConfigFactory.parseMap(Map.of(DiscoverySettings.NODES, nodes(known))));
    if (discovers(known)) {
      chosen =
          chosen
              .withFallback(DISCOVERED)
              .withFallback(ConfigFactory.parseResources("mesh-bootstrap.conf"));
    }
    Config defaults = program(known).withFallback(ConfigFactory.defaultReference());
    Config all = chosen.withFallback(timeouts(known, defaults)).withFallback(defaults).resolve();
    UnsupportedSettings.check(all);
    return transport(all)
        .withFallback(debugging(all))
        .withFallback(all)
        .withFallback(admission(all));
  }

  private static boolean discovers(Config known) {
    return known.hasPath(DISCOVERY) && !Values.isOff(known.getString(DISCOVERY));
  }

  private Config canonicalAddresses(Config known) {
    Map<String, Object> addresses = new HashMap<>();
    String host = "";
    if (known.hasPath(DiscoverySettings.HOSTNAME)) {
      host = Addresses.host(known.getString(DiscoverySettings.HOSTNAME));
      addresses.put(DiscoverySettings.HOSTNAME, host);
    }
    String path = DiscoverySettings.SEEDS;
    if (!known.hasPath(path)) {
      return ConfigFactory.parseMap(addresses);
    }
    List<String> seeds = seeds(known);
    // The control plane nodes count their seeds and find themselves among them, so they can't try
    // two spellings, as other nodes do.
    if (roles.contains(MeshRoles.SYSTEM)
        && !Addresses.isLocalhost(host)
        && DiscoverySettings.isStandalone(
            known.withValue(path, ConfigValueFactory.fromIterable(seeds)))) {
      seeds = seeds.stream().map(Addresses::withoutLocalhost).toList();
    }
    if (known.getValue(path) instanceof ConfigObject numbered) {
      // Keep the seeds as numbered keys, the form that a list has in system properties. Akka
      // refuses a change of that type.
      List<String> keys =
          numbered.keySet().stream().sorted(Comparator.comparing(Integer::valueOf)).toList();
      for (int i = 0; i < seeds.size(); i++) {
        int beyond = i - keys.size() + 1; // a value may list several seeds
        String key =
            beyond > 0 ? String.valueOf(Integer.parseInt(keys.getLast()) + beyond) : keys.get(i);
        addresses.put(path + "." + key, seeds.get(i));
      }
    } else {
      addresses.put(path, seeds);
    }
    return ConfigFactory.parseMap(addresses);
  }

  /**
   * Returns the full addresses of the configured seeds, which may have the forms of {@code --seed}.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  public static List<String> seeds(Config config) {
    String path = DiscoverySettings.SEEDS;
    Config properties = ConfigFactory.parseProperties(System.getProperties());
    if (properties.hasPath(path) && !(properties.getValue(path) instanceof ConfigObject)) {
      throw new IllegalArgumentException(
          "-D%s: Akka takes a list only with an index; write -D%1$s.0=%s for an application, and use --seed for a command"
              .formatted(path, properties.getString(path)));
    }
    List<String> seeds = Settings.at(config, "akka.cluster").names("seed-nodes");
    try {
      return seeds.stream().map(Addresses::seed).toList();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
    }
  }

  private static Config debugging(Config all) {
    return Settings.at(all, "mesh.debug").flag("enabled")
        ? ConfigFactory.parseResources("mesh-debug.conf")
        : ConfigFactory.empty();
  }

  /** Returns the settings of the transport, and one spelling of a keyword in {@code mesh.tls}. */
  private static Config transport(Config all) {
    String tls = all.getString(TLS);
    if (Values.isOff(tls)) {
      return ConfigFactory.parseMap(Map.of(TLS, OFF));
    }
    return Values.isAuto(tls) || Values.isOn(tls)
        ? defaultTransport(all).withValue(TLS, ConfigValueFactory.fromAnyRef("auto"))
        : TlsKeys.in(Settings.at(all, "mesh").path("tls")).settings();
  }

  /**
   * Returns the transport settings for {@code mesh.tls = auto}, which always use mutual TLS. The
   * setting {@code transport = tcp} does not turn TLS off, because many applications set it out of
   * habit.
   */
  private static Config defaultTransport(Config all) {
    String configured = all.getString(TRANSPORT);
    return switch (configured) {
      case "tcp" -> TlsKeys.ofUser().settings();
      case "tls-tcp" -> {
        checkKeyStore(all.getConfig("akka.remote.artery.ssl"));
        yield ConfigFactory.parseString(
            "akka.remote.artery.ssl.config-ssl-engine.require-mutual-authentication = on");
      }
      default ->
          throw new IllegalArgumentException(
              "%s: %s has no TLS; remove the setting, or use --insecure or %s = off"
                  .formatted(TRANSPORT, configured, TLS));
    };
  }

  /**
   * Returns the setting that makes a new cluster wait for a majority of the control plane nodes.
   * Two clusters that form independently therefore cannot be active at the same time.
   */
  private Config admission(Config all) {
    int nodes = DiscoverySettings.nodes(all);
    return nodes == 1 || !roles.contains(MeshRoles.SYSTEM)
        ? ConfigFactory.empty()
        : ConfigFactory.parseMap(
            Map.of(
                "akka.cluster.role." + MeshRoles.SYSTEM + ".min-nr-of-members",
                Voters.majority(nodes)));
  }

  private static Config program(Config known) {
    Config program = ConfigFactory.parseResources("mesh-program.conf");
    return DiscoverySettings.isStandalone(known)
        ? program
        : ConfigFactory.parseResources("mesh-embedded.conf")
            .withFallback(program.withoutPath("akka.cluster"));
  }

  /** Returns the timeouts of Akka that derive from {@code mesh.tolerated-silence}. */
  private static Config timeouts(Config known, Config defaults) {
    Config cluster =
        DiscoverySettings.isStandalone(known)
            ? downing(
                Settings.at(known.withFallback(defaults), "mesh")
                    .positiveDuration("tolerated-silence"))
            : ConfigFactory.empty();
    Duration silence = ToleratedSilence.from(known.withFallback(cluster).withFallback(defaults));
    return cluster.withFallback(
        ConfigFactory.parseMap(
            Map.of(
                // Wait twice as long, so that a host kills a silent proc before DeathWatch reports
                // its actors as terminated.
                "akka.remote.watch-failure-detector.acceptable-heartbeat-pause",
                silence.multipliedBy(2),
                // Allow slow handshakes. Akka quarantines a busy node that replies just as this
                // timeout expires.
                "akka.remote.artery.advanced.handshake-timeout",
                Collections.max(List.of(silence.multipliedBy(3), SHORTEST_HANDSHAKE_TIMEOUT)))));
  }

  /**
   * Returns the cluster settings that mark a silent node as unreachable within seconds, and remove
   * it after {@code silence}.
   */
  private static Config downing(Duration silence) {
    Duration pause = Collections.min(List.of(silence.dividedBy(3), LONGEST_HEARTBEAT_PAUSE));
    return ConfigFactory.parseMap(
            Map.of(
                "failure-detector.heartbeat-interval", pause.dividedBy(3),
                "failure-detector.acceptable-heartbeat-pause", pause,
                "split-brain-resolver.stable-after", silence.minus(pause)))
        .atPath("akka.cluster");
  }

  /** Returns the default number of control plane nodes. */
  private int nodes(Config known) {
    if (discovers(known)) {
      return DISCOVERED_NODES;
    }
    return roles.contains(MeshRoles.SYSTEM)
            && DiscoverySettings.seedIndex(known) >= 0
            && DiscoverySettings.isStandalone(known)
        ? (int) known.getStringList(DiscoverySettings.SEEDS).stream().distinct().count()
        : 1;
  }

  /**
   * Returns the complete configuration, on top of the application.conf on the class path, if any.
   */
  public Config load() {
    return over(ConfigFiles.application());
  }

  /**
   * Checks that the certificates in a user-supplied key store are currently valid. Peers reject an
   * expired certificate by closing the connection, without giving a reason.
   */
  private static void checkKeyStore(Config ssl) {
    if (!ssl.getString("ssl-engine-provider").endsWith(".ConfigSSLEngineProvider")) {
      return;
    }
    Path file = Path.of(ssl.getString("config-ssl-engine.key-store"));
    char[] password = ssl.getString("config-ssl-engine.key-store-password").toCharArray();
    try {
      KeyStore store = KeyStore.getInstance(file.toRealPath().toFile(), password);
      for (String alias : Collections.list(store.aliases())) {
        if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate own) {
          own.checkValidity();
        }
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "keys %s: can't be used: %s; renew them, or correct akka.remote.artery.ssl"
              .formatted(file, e),
          e);
    }
  }
}
