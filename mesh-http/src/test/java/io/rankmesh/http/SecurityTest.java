package io.rankmesh.http;

import static akka.http.javadsl.model.ContentTypes.APPLICATION_OCTET_STREAM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import akka.http.javadsl.Http;
import akka.http.javadsl.ServerBinding;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.ResponseEntity;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Attacks on the HTTP server. */
class SecurityTest extends HttpTest {
  SecurityTest(TestMesh mesh) {
    super(mesh);
  }

  private String status(String... request) throws IOException {
    List<String> lines = new ArrayList<>(List.of(request));
    lines.add("Connection: close");
    String response = raw(lines.toArray(String[]::new));
    return response.isEmpty() ? "closed" : response.split(" ")[1];
  }

  @ParameterizedTest
  @DisplayName("only names of this server are accepted, which prevents DNS rebinding")
  @CsvSource({
    "localhost:80, 200",
    "LOCALHOST, 200",
    "127.0.0.1:8080, 200",
    "127.1.2.3, 200",
    "[::1]:8080, 200",
    "evil.example, 421",
    "evil.example:8080, 421",
    "127.0.0.1.evil.example, 421",
    "localhost.evil.example, 421",
    "evil-localhost, 421",
    "10.0.0.1, 421",
    "localhost@evil.example, 400",
    "'', 400"
  })
  void acceptsOnlyItsOwnNames(String host, String status) throws IOException {
    assertThat(status("GET /api/v1/worlds HTTP/1.1", "Host: " + host, authorization()))
        .isEqualTo(status);
    assertThat(status("GET / HTTP/1.1", "Host: " + host)).isEqualTo(status);
  }

  @Test
  @DisplayName("a request needs one host")
  void needsOneHost() throws IOException {
    assertThat(status("GET /alive HTTP/1.1")).isEqualTo("400");
    assertThat(status("GET /alive HTTP/1.1", "Host: localhost", "Host: evil")).isEqualTo("400");
  }

  @ParameterizedTest
  @DisplayName("a path has one spelling, and only files of the page are served")
  @ValueSource(
      strings = {
        "//api/v1/worlds",
        "/api//v1/worlds",
        "/api/v1/worlds/",
        "/api/v1/../v1/worlds",
        "/api/v1/%2e%2e/v1/worlds",
        "/%61pi/v1/worlds",
        "/API/v1/worlds",
        "/../pom.xml",
        "/%2e%2e/reference.conf",
        "/MeshHttp.class",
        "/openapi.json",
        "/page/index.html",
        "/index.html%00.js",
        "/./index.html"
      })
  void aPathHasOneSpelling(String path) throws IOException {
    assertThat(status("GET " + path + " HTTP/1.1", "Host: localhost", authorization()))
        .isEqualTo("404");
    assertThat(status("GET " + path + " HTTP/1.1", "Host: localhost")).isIn("401", "404");
  }

  @Test
  @DisplayName("names in a path are checked")
  void checksNames() throws IOException {
    assertThat(status("GET /api/v1/worlds/..%2fhosts HTTP/1.1", "Host: localhost", authorization()))
        .isEqualTo("400");
    assertThat(status("GET /api/v1/worlds/%2e%2e HTTP/1.1", "Host: localhost", authorization()))
        .isEqualTo("404");
  }

  @Test
  @DisplayName("large headers are refused")
  void refusesLargeRequests() throws IOException {
    assertThat(status("GET /alive HTTP/1.1", "Host: localhost", "X: " + "x".repeat(8_000)))
        .isEqualTo("200");
    assertThat(status("GET /alive HTTP/1.1", "Host: localhost", "X: " + "x".repeat(9_000)))
        .isEqualTo("431");
    assertThat(status("GET /alive HTTP/1.1", "Host: localhost" + "\r\nX: x".repeat(40)))
        .isEqualTo("400");
    try {
      assertThat(status("GET /alive HTTP/1.1", "Host: localhost", "X: " + "x".repeat(1_000_000)))
          .isIn("431", "closed");
    } catch (IOException reset) {
      // The server closes the connection before it has read everything.
    }
  }

  @Test
  @DisplayName("a connection serves one request, so that it cannot be held open")
  void closesAConnectionAfterOneRequest() throws IOException {
    assertThat(raw("GET /alive HTTP/1.1", "Host: localhost")).contains("Connection: close");
  }

  @ParameterizedTest
  @DisplayName("errors have the security headers too")
  @ValueSource(strings = {"/", "/alive", "/nothing", "/api/v1/worlds", "/./page.js"})
  void sendsSecurityHeaders(String path) throws IOException {
    assertThat(raw("GET " + path + " HTTP/1.1", "Host: localhost"))
        .contains(
            "Cache-Control: no-store",
            "X-Content-Type-Options: nosniff",
            "Referrer-Policy: no-referrer",
            "Cross-Origin-Resource-Policy: same-origin",
            "default-src 'none'; script-src 'self';",
            "frame-ancestors 'none'")
        .doesNotContain("Access-Control-Allow");
  }

  @Test
  @DisplayName("connections beyond the limit are closed, and the others continue")
  void limitsConnections() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i <= settings("address = 0").maxConnections(); i++) {
        idle.add(connect());
      }
      assertThat(idle.getLast().getInputStream().read()).isEqualTo(-1);
      Socket first = idle.get(0);
      first
          .getOutputStream()
          .write("GET /alive HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      assertThat(new String(first.getInputStream().readNBytes(12), StandardCharsets.UTF_8))
          .isEqualTo("HTTP/1.1 200");
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  @Tag("faults")
  @DisplayName("a client that does not read a streamed response is disconnected")
  void disconnectsClientsThatDoNotReadAStream() throws IOException {
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    Source<ByteString, ?> endless =
        Source.repeat(ByteString.fromArray(new byte[1 << 16]))
            .watchTermination(
                (none, done) -> done.whenComplete((ok, e) -> cancelled.complete(null)));

    withoutReading(
        HttpEntities.createChunked(APPLICATION_OCTET_STREAM, endless),
        client -> Waiting.get(cancelled));
  }

  @Test
  @Tag("faults")
  @DisplayName("a client that does not read a large response is disconnected")
  void disconnectsClientsThatDoNotRead() throws IOException {
    withoutReading(
        HttpEntities.create(APPLICATION_OCTET_STREAM, new byte[32 << 20]),
        client -> Waiting.until("a closed connection", () -> isClosed(client, new byte[] {'x'})));
  }

  /** Requests an entity from a server with short timeouts, and reads nothing. */
  private void withoutReading(ResponseEntity entity, Consumer<Socket> test) throws IOException {
    ConnectionLimits limits =
        new ConnectionLimits(settings("response-timeout = 500ms, heartbeat = 500ms"));
    ServerBinding server =
        Waiting.get(
            Http.get(mesh.system())
                .newServerAt("127.0.0.1", 0)
                .withSettings(limits.serverSettings(mesh.system().settings().config()))
                .bindFlow(
                    limits.around(
                        Flow.fromFunction(request -> HttpResponse.create().withEntity(entity))))
                .toCompletableFuture());
    try (Socket client = new Socket("127.0.0.1", server.localAddress().getPort())) {
      client
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      test.accept(client);
    } finally {
      server.unbind();
    }
  }

  /** Writes some bytes, which fails soon after the server has closed the connection. */
  private static boolean isClosed(Socket socket, byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
      return false;
    } catch (IOException closed) {
      return true;
    }
  }

  @Test
  @DisplayName("SY-9: every route but the health checks needs the token, on loopback too")
  void needsTheToken() throws IOException {
    String host = "Host: localhost";
    List<String> open = new ArrayList<>();
    for (var route : json(get("/api/v1/openapi.json")).get("paths").properties()) {
      String request = "GET " + route.getKey().replaceAll("\\{\\w+}", "0") + " HTTP/1.1";
      if (route.getValue().findValue("security") != null) {
        open.add(route.getKey());
        assertThat(raw(request, host, "Connection: close"))
            .endsWith("{\"status\":\"" + route.getKey().substring(1) + "\"}\n");
      } else {
        assertThat(status(request, host)).as(request).isEqualTo("401");
        assertThat(status(request, host, authorization() + "x")).as(request).isEqualTo("401");
      }
    }
    assertThat(open).containsExactlyInAnyOrder("/ready", "/alive");
    assertThat(status("HEAD /metrics HTTP/1.1", host)).isEqualTo("401");
    assertThat(status("GET /metrics?access_token=" + http.token() + " HTTP/1.1", host))
        .isEqualTo("401");
  }

  @Test
  @DisplayName("SY-9: only the whole token is accepted")
  void refusesAPartOfTheToken() throws IOException {
    String token = http.token();
    String prefix = token.substring(0, token.length() - 1);
    for (String wrong :
        List.of(
            "",
            prefix,
            prefix + "x",
            "x" + token.substring(1),
            "x" + token,
            token.toUpperCase(Locale.ROOT))) {
      assertThat(
              status("GET /metrics HTTP/1.1", "Host: localhost", "Authorization: Bearer " + wrong))
          .as(wrong)
          .isEqualTo("401");
    }
  }

  @Test
  @DisplayName("each server has a token of its own in a private file, until it stops")
  void createsAToken() throws IOException {
    Path file;
    try (MeshHttp other = MeshHttp.start(Mesh.get(mesh.system()))) {
      file = other.tokenFile();
      assertThat(other.token()).hasSize(64).isNotEqualTo(http.token());
      assertThat(file).hasContent(other.token());
      assertThat(Files.getPosixFilePermissions(file)).isEqualTo(permissions("rw-------"));
    }
    assertThat(file).doesNotExist();
  }

  @Test
  @DisplayName("a configured token file is created once and kept")
  void keepsAConfiguredToken(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("token");
    String first = token(file);

    assertThat(token(file)).isEqualTo(first);
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(permissions("rw-------"));
    assertThat(directory.toFile().list()).containsExactly("token");
  }

  @Test
  @DisplayName("a token that is short, or that all users can read, is refused")
  void refusesWeakTokens(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "short");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> token(file))
        .withMessageContaining("must contain at least 16 hex or Base64 characters");

    Files.writeString(file, "0123456789abcdef\n");
    Files.setPosixFilePermissions(file, permissions("rw-r--r--"));
    assertThat(token(file)).as("in a private directory").isEqualTo("0123456789abcdef");

    Path shared = Files.createTempFile(Path.of("/tmp"), "token", null); // all users can enter /tmp
    try {
      Files.writeString(shared, "0123456789abcdef");
      Files.setPosixFilePermissions(shared, permissions("rw-r-----"));
      assertThat(token(shared)).isEqualTo("0123456789abcdef");
      for (String open : List.of("rw----r--", "rw-----w-")) {
        Files.setPosixFilePermissions(shared, permissions(open));
        assertThatIllegalArgumentException()
            .isThrownBy(() -> token(shared))
            .withMessageContaining("chmod o-rw " + shared);
      }
      Path link = Files.createSymbolicLink(directory.resolve("link"), shared);
      assertThatIllegalArgumentException().isThrownBy(() -> token(link));
    } finally {
      Files.delete(shared);
    }
  }

  @Test
  void readsATokenAsNotepadSavesIt(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "\uFEFF0123456789abcdef \r\n");
    assertThat(token(file)).isEqualTo("0123456789abcdef");

    Files.writeString(file, "0123456789abcdef", StandardCharsets.UTF_16);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> token(file))
        .withMessageContainingAll(file.toString(), "save it as UTF-8");
  }

  private static String token(Path file) {
    HttpSettings settings = settings("address = 0, token-file = \"" + file + "\"");
    try (TokenFile opened = TokenFile.open(settings.tokenFile())) {
      return opened.token();
    }
  }

  private static Set<PosixFilePermission> permissions(String text) {
    return PosixFilePermissions.fromString(text);
  }

  @Test
  @DisplayName("SY-9: the server listens on loopback unless a host is given")
  void listensOnLoopback() {
    assertThat(http.address()).hasHost("127.0.0.1");
    assertThat(settings("address = 8080").requireAddress().getAddress().isLoopbackAddress())
        .isTrue();
    assertThat(settings("address = \"[::1]:8080\"").requireAddress().getPort()).isEqualTo(8080);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings("address = off").requireAddress())
        .withMessage("mesh.http.address: must be a port, such as 8080, or HOST:PORT, was off");
  }

  private static HttpSettings settings(String settings) {
    Config config = ConfigFactory.parseString("mesh.http { " + settings + " }");
    return HttpSettings.from(config.withFallback(ConfigFactory.defaultReference()));
  }

  @Test
  @DisplayName("clients that send slowly delay no other")
  void servesOthersBesideSlowClients() throws IOException {
    List<Socket> slow = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      slow.add(startRequest(connect()));
    }

    assertThat(get("/alive").statusCode()).isEqualTo(200);

    for (Socket socket : slow) {
      socket.close();
    }
  }

  private static Socket startRequest(Socket socket) throws IOException {
    socket.getOutputStream().write("GET /alive HTTP/1.1\r\nHos".getBytes(StandardCharsets.UTF_8));
    return socket;
  }

  @Nested
  @MeshTest(settings = {"mesh.http.address = 0", "mesh.http.request-timeout = 100ms"})
  class WithShortTimeout extends HttpTest {
    WithShortTimeout(TestMesh mesh) {
      super(mesh);
    }

    @Test
    @DisplayName("a client that sends slowly is disconnected")
    void disconnectsSlowClients() throws IOException {
      try (Socket slow = startRequest(connect())) {
        assertThat(slow.getInputStream().read()).isEqualTo(-1);
      } catch (SocketException e) { // the timeout expired before the server read anything
        assertThat(e).hasMessageContaining("reset");
      }
    }

    @Test
    @DisplayName("a client cannot extend the timeout by sending one byte at a time")
    void disconnectsClientsThatTrickle() throws IOException {
      try (Socket slow = connect()) {
        byte[] start = "GET /alive HTTP/1.1\r\nX: ".getBytes(StandardCharsets.UTF_8);
        if (!isClosed(slow, start)) {
          Waiting.until("a closed connection", () -> isClosed(slow, new byte[] {'x'}));
        }
      }
    }
  }
}
