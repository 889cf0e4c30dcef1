package io.rankmesh.cli.client;

import akka.Done;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshAdmin;
import io.rankmesh.MeshException;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Settings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The ActorSystem of a command. It attaches to the mesh and never joins its cluster. */
public final class Connection implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 1000;

  /** Maximum time to terminate. Akka would wait for connections that are never accepted. */
  private static final long TERMINATE_MS = 1000;

  private static final String HOSTNAME = "akka.remote.artery.canonical.hostname";

  /**
   * Settings that log only problems and turn off coordinated shutdown. The JVM exits after the
   * command anyway, and an interrupted command may still use the connection during that exit.
   */
  private static final Config QUIET =
      ConfigFactory.parseString(
          """
          akka.loglevel = WARNING
          akka.jvm-shutdown-hooks = off
          akka.coordinated-shutdown.run-by-actor-system-terminate = off
          """);

  private final Config config;
  private final String source;
  private final List<String> seeds;
  private final ActorSystem<Void> system;

  /**
   * Starts an ActorSystem that can attach to the mesh of the configured seeds or source.
   *
   * @throws MeshException if no seed accepts connections, or the source lists none
   * @throws IllegalStateException if this program can't listen on its own address
   */
  public Connection(Config config) {
    this.config = config;
    this.source = config.getString(NodeOptions.DISCOVERY);
    if (source.equals(NodeOptions.OFF)) {
      this.seeds = config.getStringList("akka.cluster.seed-nodes");
      requireListening(); // before the ActorSystem, which is slow to start
      this.system = start(config);
    } else {
      this.system = start(config);
      try {
        this.seeds = Await.value(Mesh.discover(system, source));
        requireListening();
      } catch (RuntimeException e) {
        close();
        throw e;
      }
    }
  }

  private void requireListening() {
    if (!isAnySeedListening()) {
      String nodes = String.join(" or ", seeds);
      throw new MeshException(
          source.equals(NodeOptions.OFF)
              ? "no mesh responds at %s; start one with `mesh system`, or give the address of one of its nodes with --seed"
                  .formatted(nodes)
              : "no mesh responds at %s, which %s lists; start one with `%s`"
                  .formatted(
                      nodes, source, MeshCommands.DEFAULTS.line("system", "--discover", source)));
    }
  }

  private static ActorSystem<Void> start(Config config) {
    try {
      return NodeConfig.startClient("mesh-command", QUIET.withFallback(config));
    } catch (MeshException | IllegalArgumentException e) {
      throw e;
    } catch (RuntimeException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IllegalStateException(
          "can't listen at " + config.getString(HOSTNAME) + ": " + cause + "; see --bind", e);
    }
  }

  /**
   * Attaches to the mesh.
   *
   * @throws MeshException if no node replies; the message gives the reason
   */
  public Mesh attach() {
    return Await.value(
        source.equals(NodeOptions.OFF) ? Mesh.attach(system, seeds) : Mesh.attach(system, source));
  }

  /** Downs nodes through a seed, and returns the other unreachable members. */
  public List<String> down(List<String> nodes) {
    return Await.value(MeshAdmin.down(system, seeds, nodes));
  }

  /** Returns the settings of the client, {@code mesh.client}. */
  public Settings settings() {
    return Settings.at(config, "mesh.client");
  }

  /**
   * Returns whether a seed accepts TCP connections; tries all at once. Akka does not report refused
   * connections, so a command without a mesh would otherwise wait for its full timeout.
   */
  private boolean isAnySeedListening() {
    if (config.getString("akka.remote.artery.transport").equals("aeron-udp")) {
      return true;
    }
    List<CompletableFuture<Boolean>> attempts =
        seeds.stream()
            .map(seed ->
                CompletableFuture.supplyAsync(
                    () -> isListening(URI.create(seed)), Background.EXECUTOR))
            .toList();
    return attempts.stream().anyMatch(CompletableFuture::join);
  }

  private static boolean isListening(URI seed) {

    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(seed.getHost(), seed.getPort()), CONNECT_TIMEOUT_MS);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  @Override
  public void close() {
    system.terminate();
    Await.value(
        Background.completeOnTimeout(
            Background.fromAkka(system.getWhenTerminated()),
            Done.getInstance(),
            Duration.ofMillis(TERMINATE_MS)));
  }
}
