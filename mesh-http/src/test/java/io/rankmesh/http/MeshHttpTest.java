package io.rankmesh.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The lifecycle of the dedicated server. */
class MeshHttpTest extends HttpTest {
  MeshHttpTest(TestMesh mesh) {
    super(mesh);
  }

  private void serveFrom(IsolatedNode node) {
    http.close();
    http = MeshHttp.start(Mesh.get(node.system()));
  }

  @Test
  @DisplayName("SY-9: the log names the token file, but does not reveal the token")
  void doesNotLogTheToken() {
    Logger logger = (Logger) LoggerFactory.getLogger(MeshHttp.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try (MeshHttp server = MeshHttp.start(mesh.mesh())) {
      assertThat(log.list)
          .extracting(ILoggingEvent::getFormattedMessage)
          .anyMatch(line -> line.contains(server.tokenFile().toString()))
          .noneMatch(line -> line.contains(server.token()));
    } finally {
      logger.detachAppender(log);
    }
  }

  @Test
  void refusesAnAddressThatIsInUse() {
    try (IsolatedNode node = new IsolatedNode("mesh.http.address = " + http.address().getPort())) {
      assertThatExceptionOfType(MeshException.class)
          .isThrownBy(() -> MeshHttp.start(Mesh.get(node.system())))
          .withMessageContaining("cannot listen on")
          .withMessageContaining("already in use");
    }
  }

  @Test
  @Tag("faults")
  @DisplayName("a request that the mesh does not reply to times out")
  void timesOut() {
    try (IsolatedNode node =
        new IsolatedNode("mesh.http { address = 0, response-timeout = 1s, heartbeat = 1h }")) {
      serveFrom(node);

      HttpResponse<String> response = get("/api/v1/events");

      assertThat(response.statusCode()).isEqualTo(504);
      assertThat(json(response).get("detail").asText()).startsWith("mesh: no reply within 1 s");
    }
  }

  @Test
  @DisplayName("open connections and requests do not delay the termination of a node")
  void terminatesWithOpenRequests() throws IOException {
    String patient =
        """
        mesh.http { address = 0, request-timeout = 1h, response-timeout = 1h }
        akka.coordinated-shutdown.phases.service-unbind.timeout = 1h
        """;
    try (IsolatedNode node = new IsolatedNode(patient)) {
      serveFrom(node);
      try (Socket slow = connect();
          Socket waiting = connect()) {
        String request = "GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n" + authorization();
        slow.getOutputStream().write(request.getBytes(US_ASCII));
        waiting.getOutputStream().write((request + "\r\n\r\n").getBytes(US_ASCII));
        assertThat(get("/alive").statusCode()).isEqualTo(200);

        node.terminate();

        assertThat(http.tokenFile()).doesNotExist();
      }
    }
  }
}
