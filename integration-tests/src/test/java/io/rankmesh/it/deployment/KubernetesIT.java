package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.ReservedPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes find each other in Kubernetes, whose API server and names are imitated. */
@Tag("ecosystem")
class KubernetesIT {
  private static final String NODE = "127.0.0.47";

  /** What Kubernetes answers for a running pod, without the parts that nobody reads. */
  private static final String PODS =
      """
      {"kind": "PodList", "apiVersion": "v1", "metadata": {}, "items": [{
        "metadata": {"name": "mesh-system-0", "labels": {"app": "mesh-system"}},
        "spec": {"containers": [{"name": "mesh", "ports": [{"name": "mesh", "containerPort": 25520}]}]},
        "status": {"phase": "Running", "podIP": "%s", "containerStatuses": [
          {"name": "mesh", "ready": false, "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}
      }]}
      """
          .formatted(NODE);

  @TempDir private Path directory;
  private final String port = Integer.toString(ReservedPorts.next());
  private final int offset = ReservedPorts.next() - Integer.parseInt(port);

  @Test
  @DisplayName("SY-8: nodes find each other by the labels of their pods")
  void findsThePodsWithTheseLabels() throws Exception {
    HttpsServer kubernetes = apiServer();
    Map<String, String> variables =
        Map.of(
            "KUBERNETES_SERVICE_HOST",
            "127.0.0.1",
            "KUBERNETES_SERVICE_PORT",
            Integer.toString(kubernetes.getAddress().getPort()));
    String settings = "--config=" + serviceAccount();
    String pods = "--discover=kubernetes:app=mesh-system:" + port;
    try (Program system =
            Program.meshWith(
                variables,
                "system",
                "--bind=" + NODE,
                "--port=" + port,
                "--nodes=1",
                "--store=off",
                settings,
                pods);
        Program host = Program.meshWith(variables, "host", settings, pods)) {
      system.stdout().awaitLine("system is up at akka://mesh@" + NODE + ":" + port);
      host.stdout().awaitLine("host is up at ");
      try (Program command = Program.meshWith(variables, "ps", settings, pods)) {
        assertThat(command.awaitExit()).as(command.stderr().text()).isZero();
      }
      String others = "--discover=kubernetes:app=other";
      try (Program command = Program.meshWith(variables, "ps", settings, others)) {
        assertThat(command.awaitExit()).isEqualTo(1);
        assertThat(command.stderr().text())
            .contains("kubernetes:app=other lists no addresses: no running pod");
      }
    } finally {
      kubernetes.stop(0);
    }
  }

  private HttpsServer apiServer() throws Exception {
    String create =
        """
        keytool() { "$JAVA_HOME/bin/keytool" "$@" -keystore api.p12 -storepass secret; }
        keytool -genkeypair -keyalg EC -dname CN=api -ext san=ip:127.0.0.1
        keytool -exportcert -rfc -file api.pem
        """;
    Map<String, String> jdk = Map.of("JAVA_HOME", System.getProperty("java.home"));
    try (Program keytool = Program.start(directory, jdk, List.of("sh", "-ec", create))) {
      assertThat(keytool.awaitExit()).isZero();
    }
    char[] password = "secret".toCharArray();
    KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
    own.init(KeyStore.getInstance(directory.resolve("api.p12").toFile(), password), password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(own.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext("/api/v1/namespaces/shop/pods", KubernetesIT::answer);
    server.start();
    return server;
  }

  private static void answer(HttpExchange exchange) throws IOException {
    boolean isAllowed =
        "Bearer secret".equals(exchange.getRequestHeaders().getFirst("Authorization"));
    boolean isFound = "labelSelector=app=mesh-system".equals(exchange.getRequestURI().getQuery());
    byte[] body = (isFound ? PODS : "{\"items\": []}").getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(isAllowed ? 200 : 403, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  /** Returns settings with the files that Kubernetes gives to a pod. */
  private Path serviceAccount() throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "secret");
    Path namespace = Files.writeString(directory.resolve("namespace"), "shop");
    return Files.writeString(
        directory.resolve("mesh.conf"),
        """
        akka.discovery.kubernetes-api {
          api-ca-path = "%s/api.pem"
          api-token-path = "%s"
          pod-namespace-path = "%s"
        }
        mesh.discovery.management-port-offset = %d
        """
            .formatted(directory, token, namespace, offset));
  }

  @Test
  @DisplayName("SY-8: with the settings of the manifests, the control plane pods form a mesh")
  void thePodsFormAMesh() throws Exception {
    Path names =
        Files.writeString(
            directory.resolve("hosts"),
            "127.0.0.1 localhost\n127.0.0.1 " + InetAddress.getLocalHost().getHostName() + "\n");
    Map<String, String> variables =
        Map.of(
            "JAVA_TOOL_OPTIONS",
            "-Djdk.net.hosts.file=" + names + " -Dsun.net.inetaddr.negative.ttl=0");
    try (Program first = pod(variables, "system", 0, "--store=off");
        Program second = pod(variables, "system", 1, "--store=off");
        Program third = pod(variables, "system", 2, "--store=off")) {
      List<Program> systems = List.of(first, second, third);
      systems.forEach(node -> node.stderr().awaitLine("nodes (3) to create one; config:mesh:"));
      for (int number = 0; number < systems.size(); number++) {
        addName(names, "system", number); // Kubernetes knows the name of a pod only when it runs
      }
      for (int number = 0; number < systems.size(); number++) {
        String node = "akka://mesh@mesh-system-%d.mesh-system:%s".formatted(number, port);
        systems.get(number).stdout().awaitLine("system is up at " + node);
      }
      addName(names, "host", 0);
      try (Program host = pod(variables, "host", 0)) {
        host.stdout().awaitLine("host is up at akka://mesh@mesh-host-0.mesh-host:" + port);
      }
    }
  }

  private Program pod(Map<String, String> variables, String name, int number, String... more)
      throws IOException {
    Path settings =
        Files.writeString(
            directory.resolve(name + number + ".conf"),
            """
            include required(file("%s/deploy/kubernetes/mesh.conf"))
            akka.remote.artery.bind.hostname = "%s"
            mesh.discovery.management-port-offset = %d
            """
                .formatted(
                    Path.of(System.getProperty("mesh.checkout")).toRealPath(),
                    address(name, number),
                    offset));
    List<String> arguments = new ArrayList<>(List.of(name, "--config=" + settings));
    arguments.add("--bind=mesh-%s-%d.mesh-%s".formatted(name, number, name));
    arguments.addAll(List.of("--port=" + port, "--discover=config:mesh:" + port));
    arguments.addAll(List.of(more));
    return Program.meshWith(variables, arguments.toArray(String[]::new));
  }

  private static void addName(Path names, String name, int number) throws IOException {
    Files.writeString(
        names,
        "%s mesh-%s-%d.mesh-%s\n".formatted(address(name, number), name, number, name),
        StandardOpenOption.APPEND);
  }

  private static String address(String name, int number) {
    return name.equals("system") ? "127.0.0.5" + number : "127.0.0.6" + number;
  }
}
