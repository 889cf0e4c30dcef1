package io.rankmesh.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.Mesh;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Base class of tests with a mesh and its HTTP server. */
@MeshTest(hosts = 2, settings = "mesh.http.address = 0, mesh.history.sample-interval = 100ms")
abstract class HttpTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  final TestMesh mesh;
  final HttpClient client = HttpClient.newHttpClient();
  MeshHttp http;

  HttpTest(TestMesh mesh) {
    this.mesh = mesh;
  }

  @BeforeEach
  void start() {
    http = MeshHttp.start(Mesh.get(mesh.system()));
  }

  @AfterEach
  void stop() {
    http.close();
  }

  /** Returns the header line with the token. */
  String authorization() {
    return "Authorization: Bearer " + http.token();
  }

  HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(http.address().resolve(path))
        .header("Authorization", "Bearer " + http.token())
        .timeout(Waiting.LIMIT);
  }

  HttpResponse<String> get(String path) {
    return send(request(path).build());
  }

  HttpResponse<String> send(HttpRequest request) {
    return Waiting.get(client.sendAsync(request, BodyHandlers.ofString()));
  }

  static JsonNode json(HttpResponse<String> response) {
    return json(response.body());
  }

  static JsonNode json(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (IOException e) {
      throw new AssertionError(text, e);
    }
  }

  Socket connect() throws IOException {
    Socket socket = new Socket(http.address().getHost(), http.address().getPort());
    socket.setSoTimeout((int) Waiting.LIMIT.toMillis());
    return socket;
  }

  /** Sends lines as they are, and returns the whole response. */
  String raw(String... lines) throws IOException {
    try (Socket socket = connect()) {
      socket
          .getOutputStream()
          .write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
