package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes find each other in Kubernetes, whose API server is imitated. */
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
    int ready = ReservedPorts.next();
    Path file = serviceAccount();
    String settings = "--config=" + file;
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
        Program host =
            Program.meshWith(
                variables, "host", settings, pods, "--ready-port=" + ready, "--log-format=json")) {
      system.stdout().awaitLine("system is up at akka://mesh@" + NODE + ":" + port);
      host.stdout().awaitLine("host is up at ");
      Waiting.until("the host is ready", () -> accepts(ready));
      assertThat(host.stdout().lines()).allMatch(line -> line.startsWith("{\"timestamp\""));
      Map<String, String> ofPod = new HashMap<>(variables);
      ofPod.put("MESH_CONFIG", file.toString());
      ofPod.put("MESH_DISCOVER", "kubernetes:app=mesh-system:" + port);
      try (Program command = Program.meshWith(ofPod, "ps")) {
        assertThat(command.awaitExit()).as(command.stderr().text()).isZero();
      }
      String others = "--discover=kubernetes:app=other";
      try (Program command = Program.meshWith(ofPod, "ps", others)) {
        assertThat(command.awaitExit()).isEqualTo(1);
        assertThat(command.stderr().text())
            .contains("kubernetes:app=other lists no addresses: no running pod");
      }
    } finally {
      kubernetes.stop(0);
    }
  }

  private static boolean accepts(int port) {
    try (Socket probe = new Socket("127.0.0.1", port)) {
      return probe.isConnected();
    } catch (IOException refused) {
      return false;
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
}
