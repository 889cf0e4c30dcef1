package io.rankmesh.internal.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.http.javadsl.server.Directives;
import akka.http.javadsl.server.Route;
import akka.management.javadsl.ManagementRouteProvider;
import akka.management.javadsl.ManagementRouteProviderSettings;
import akka.remote.artery.tcp.ConfigSSLEngineProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.TlsKeys;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.launch.MeshProgram;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A control plane node and a host that find each other with Cluster Bootstrap, over TLS. */
class ManagementBootstrapperTest {
  private static final String SEED_NODES = "/bootstrap/seed-nodes";
  private static final TlsKeys KEYS = TlsKeys.temporary();
  private static final int PORT = ReservedPorts.next();
  private static final int MANAGEMENT_PORT = ReservedPorts.next();

  private static ActorSystem<?> controlPlane;

  /** Registered like the routes of Akka Management's Cluster HTTP, which can down members. */
  public static final class LibraryRoutes implements ManagementRouteProvider {
    @Override
    public Route routes(ManagementRouteProviderSettings settings) {
      return Directives.pathPrefix("cluster", () -> Directives.complete("done"));
    }
  }

  @BeforeAll
  static void openThePort() {
    ManagementBootstrapper bootstrapper = new ManagementBootstrapper();
    int port = ReservedPorts.next();
    Config config = bootstrapper.configure(config(MeshRoles.SYSTEM, port, MANAGEMENT_PORT - port));
    controlPlane = ActorSystem.create(Behaviors.empty(), Addresses.SYSTEM_NAME, config);
    bootstrapper.start(controlPlane, false);
  }

  @AfterAll
  static void stop() {
    controlPlane.terminate();
    Waiting.get(controlPlane.getWhenTerminated());
  }

  @Test
  @Tag("ecosystem")
  @DisplayName("SY-8: a host finds the seed nodes at the management port")
  void aHostFindsTheSeedNodes() {
    int offset = ReservedPorts.next() - PORT;
    List<CompletableFuture<Integer>> exits = new ArrayList<>();
    run(config(MeshRoles.HOST, 0, offset), exits);
    ActorSystem<?> seed = run(config(MeshRoles.SYSTEM, PORT, offset), exits);
    Waiting.until(
        "the control plane is up",
        () -> Cluster.get(seed).selfMember().status() == MemberStatus.up());
    Mesh mesh = Mesh.get(seed);
    Waiting.until(
        "the host has joined",
        () -> Waiting.get(mesh.snapshot(SnapshotFilter.all())).idleHosts().size() == 1);

    Waiting.get(mesh.admin().shutdown());
    assertThat(exits).allSatisfy(exit -> assertThat(Waiting.get(exit)).isZero());
  }

  @Test
  @DisplayName("SY-8: the management port lists a node as a seed only after it has joined")
  void listsTheSeedNodes() throws Exception {
    assertThat(request(tls(true), "GET", SEED_NODES)).contains("\"seedNodes\":[]");

    Cluster cluster = Cluster.get(controlPlane);
    cluster.manager().tell(Join.create(controlPlane.address()));
    Waiting.until(
        "the node", () -> cluster.state().members().exists(it -> it.status() == MemberStatus.up()));

    assertThat(request(tls(true), "GET", SEED_NODES))
        .startsWith("HTTP/1.1 200")
        .contains("\"node\":\"" + controlPlane.address() + "\"");
  }

  @Test
  @EnabledOnOs(OS.LINUX) // macOS has only one loopback address
  @DisplayName("SY-9: the management port is open only on the interface of Artery")
  void listensWhereArteryDoes() {
    assertThatIOException().isThrownBy(() -> new Socket("127.0.0.2", MANAGEMENT_PORT).close());
  }

  @ParameterizedTest
  @DisplayName("SY-8: the management port offers no operation that changes the cluster")
  @ValueSource(strings = {"POST", "PUT", "PATCH", "DELETE"})
  void refusesChanges(String method) throws Exception {
    assertThat(request(tls(true), method, SEED_NODES)).startsWith("HTTP/1.1 405");
    assertThat(request(tls(true), method, "/cluster/members/" + PORT)).startsWith("HTTP/1.1 404");
  }

  @ParameterizedTest
  @DisplayName("SY-8: the management port serves no route from the reference.conf of a library")
  @ValueSource(strings = {"/alive", "/ready"})
  void servesNoOtherRoute(String path) throws Exception {
    assertThat(request(tls(true), "GET", path)).startsWith("HTTP/1.1 404");
  }

  @Test
  @DisplayName("SY-9: the management port refuses clients without the keys of the mesh")
  void refusesStrangers() throws Exception {
    for (SocketFactory stranger : List.of(tls(false), SocketFactory.getDefault())) {
      assertThatIOException().isThrownBy(() -> request(stranger, "GET", SEED_NODES));
    }
  }

  @Test
  @DisplayName("SY-8: only control plane nodes create a cluster, and only if all of them reply")
  void onlyAllControlPlaneNodesCreateACluster() {
    assertThat(bootstrapSettings(MeshRoles.HOST).getBoolean("new-cluster-enabled")).isFalse();
    Config system = bootstrapSettings(MeshRoles.SYSTEM);
    assertThat(system.getBoolean("new-cluster-enabled")).isTrue();
    assertThat(system.getInt("contact-point-discovery.required-contact-point-nr")).isEqualTo(3);
  }

  @Test
  @Tag("ecosystem")
  void aNodeDoesNotStartIfItsManagementPortIsInUse() throws IOException {
    int port = ReservedPorts.next();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Config config = config(MeshRoles.SYSTEM, port, taken.getLocalPort() - port);

      assertThatIllegalStateException()
          .isThrownBy(() -> MeshProgram.run("system", config))
          .withMessageContainingAll("port " + taken.getLocalPort(), "management-port-offset");
    }
  }

  private static Config bootstrapSettings(String role) {
    Config node =
        NodeConfig.withRoles(role).withAddress("127.0.0.1", 25520).withDiscovery("dns:mesh").load();
    return new ManagementBootstrapper()
        .configure(node)
        .getConfig("akka.management.cluster.bootstrap");
  }

  private static Config config(String role, int port, int offset) {
    Config settings =
        ConfigFactory.parseString(
            """
            mesh.control-plane-nodes = 1
            mesh.discovery.management-port-offset = %d
            akka.discovery.config.services.mesh.endpoints = [{ host = 127.0.0.1, port = %d }]
            akka.management.http.routes.library = "%s"
            akka.coordinated-shutdown.run-by-actor-system-terminate = on
            """
                .formatted(offset, PORT, LibraryRoutes.class.getName()));
    Config timeouts =
        ConfigFactory.defaultApplication().withoutPath("akka.cluster.downing-provider-class");
    return NodeConfig.withRoles(role)
        .withAddress("127.0.0.1", port)
        .withDiscovery("config:mesh")
        .withTls(KEYS)
        .over(settings.withFallback(timeouts));
  }

  private static ActorSystem<?> run(Config config, List<CompletableFuture<Integer>> exits) {
    CompletableFuture<ActorSystem<?>> started = new CompletableFuture<>();
    exits.add(
        CompletableFuture.supplyAsync(
            () -> MeshProgram.run("node", config, started::complete),
            task -> new Thread(task).start()));
    return Waiting.get(started);
  }

  private static SocketFactory tls(boolean hasKey) throws GeneralSecurityException {
    ConfigSSLEngineProvider keys = new ConfigSSLEngineProvider(controlPlane.classicSystem());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(hasKey ? keys.keyManagers() : null, keys.trustManagers(), null);
    return context.getSocketFactory();
  }

  /** Uses a socket, because the certificate of a mesh has no host name for HttpClient to verify. */
  private static String request(SocketFactory sockets, String method, String path)
      throws IOException {
    try (Socket socket = sockets.createSocket("127.0.0.1", MANAGEMENT_PORT)) {
      socket.setSoTimeout(Math.toIntExact(Waiting.LIMIT.toMillis()));
      String request = "%s %s HTTP/1.1\r\nHost: mesh\r\nConnection: close\r\n\r\n";
      socket
          .getOutputStream()
          .write(request.formatted(method, path).getBytes(StandardCharsets.UTF_8));
      BufferedReader response =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      String status = response.readLine();
      if (status == null || !status.startsWith("HTTP")) {
        throw new IOException("the server closed the connection without a response");
      }
      return status + response.lines().collect(Collectors.joining("\n", "\n", ""));
    }
  }
}
