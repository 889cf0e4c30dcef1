package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.LocalMesh;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.MeshSetup;
import io.rankmesh.NodeConfig;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.cli.options.TlsOptions;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A control plane and hosts in this JVM, which exist for one run. */
final class OwnMesh implements RunMesh {
  /**
   * Settings that keep the nodes running until the job stops them. They must tolerate a job that
   * takes all CPUs, or is suspended overnight.
   */
  private static final Config DEFAULTS =
      ConfigFactory.parseString(
          """
          akka.cluster.failure-detector.acceptable-heartbeat-pause = 15s
          akka.remote.artery.advanced.quarantine-idle-outbound-after = 365d
          akka.remote.artery.advanced.give-up-system-message-after = 365d
          akka.loglevel = WARNING
          akka.jvm-shutdown-hooks = off
          """);

  private final Optional<Integer> hosts;
  private final Config settings;
  private final TlsOptions tls;
  private final Consumer<String> messages;
  private final Config client;
  private final LoopbackPort port;
  private Optional<LocalMesh> started = Optional.empty();

  /**
   * Reserves the address of the mesh, which {@link #open} starts.
   *
   * @param hosts number of hosts; by default, as many as the worlds need
   * @param port port of the control plane; a free one is used if it is 0 or taken
   * @param settings override the application.conf on the class path
   */
  OwnMesh(
      Optional<Integer> hosts,
      int port,
      Config settings,
      TlsOptions tls,
      Consumer<String> messages) {
    tls.applyTo(NodeConfig.detached()); // rejects bad keys before a driver is started
    this.hosts = hosts;
    this.settings =
        settings.withFallback(DEFAULTS).withFallback(ConfigFactory.defaultApplication());
    this.tls = tls;
    this.messages = messages;
    this.port = LoopbackPort.preferring(port);
    this.client =
        tls.applyTo(ConfigFactory.defaultOverrides().withFallback(settings).withFallback(DEFAULTS))
            .withValue(NodeOptions.HOSTNAME, ConfigValueFactory.fromAnyRef("127.0.0.1"))
            .withValue(NodeOptions.DISCOVERY, ConfigValueFactory.fromAnyRef(NodeOptions.OFF))
            .withValue(NodeOptions.SEEDS, ConfigValueFactory.fromIterable(List.of(address())));
  }

  private String address() {
    return "akka://" + NodeConfig.SYSTEM_NAME + "@127.0.0.1:" + port.number();
  }

  @Override
  public Config client() {
    return client;
  }

  @Override
  public Mesh open() {
    if (port.number() != Arguments.DEFAULT_PORT) {
      messages.accept("other commands find this mesh with --seed " + address());
    }
    try {
      started =
          Optional.of(
              LocalMesh.start(
                  hosts.orElse(1),
                  port.number(),
                  settings,
                  MeshSetup.withActorTypes(),
                  tls::applyTo));
    } catch (RuntimeException e) {
      boolean isOwn = e instanceof IllegalArgumentException || e instanceof MeshException;
      Throwable cause = isOwn || e.getCause() == null ? e : e.getCause();
      throw new MeshException("can't start a mesh at " + address() + ": " + cause.getMessage());
    }
    if (hosts.isEmpty()) {
      started.get().addHostsOnDemand();
    }
    return started.get().mesh();
  }

  @Override
  public void close() {
    try (port) {
      started.ifPresent(LocalMesh::close);
    }
  }
}
