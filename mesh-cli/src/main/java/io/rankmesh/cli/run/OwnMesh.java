package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.MeshSetup;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.TlsOptions;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.ConfigFiles;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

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
          akka.daemonic = on
          mesh.client.advanced.own-mesh = on
          """);

  private final Optional<Integer> hosts;
  private final Config settings;
  private final TlsOptions tls;
  private final Consumer<String> messages;
  private final JobWorlds worlds;
  private final AtomicInteger connections = new AtomicInteger();
  private final LoopbackPort port;
  private volatile Optional<LocalMesh> started = Optional.empty();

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
      JobWorlds worlds,
      Consumer<String> messages) {
    this.hosts = hosts;
    this.settings = settings.withFallback(DEFAULTS).withFallback(ConfigFiles.application());
    this.tls = tls;
    this.messages = messages;
    this.port = LoopbackPort.preferring(port);
    this.worlds = worlds;
  }

  private String address() {
    return "akka://" + Addresses.SYSTEM_NAME + "@127.0.0.1:" + port.number();
  }

  @Override
  public Mesh connect(Function<Config, Mesh> attach) {
    Mesh mesh = started.orElseThrow().mesh();
    AtomicBoolean isOpen = new AtomicBoolean(true);
    connections.incrementAndGet();
    return mesh.onClose(() -> {
      // The nodes stay until the JVM exits, because they hold the ranks' last output.
      if (isOpen.getAndSet(false) && connections.decrementAndGet() == 0) {
        CompletableFuture.anyOf(worlds.stop(mesh), mesh.whenTerminated())
            .exceptionally(reportedByRun -> null)
            .join();
      }
    });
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
