package io.rankmesh.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.JsonNode;
import io.rankmesh.World;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Server-Sent Events of a real mesh. */
class EventStreamTest extends HttpTest {
  EventStreamTest(TestMesh mesh) {
    super(mesh);
  }

  /** A reader of a stream; {@code id} is that of the latest event. */
  private final class Reader implements AutoCloseable {
    private final Socket socket = connect();
    private final BufferedReader in =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    private String id = "";

    Reader(String path, String... headers) throws IOException {
      String lines = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n" + authorization() + "\r\n";
      for (String header : headers) {
        lines += header + "\r\n";
      }
      socket.getOutputStream().write((lines + "\r\n").getBytes(US_ASCII));
    }

    JsonNode next() throws IOException {
      String data = "";
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.startsWith("data:")) {
          data = line.substring(5);
        } else if (line.startsWith("id:")) {
          id = line.substring(3);
          return json(data);
        }
      }
      throw new IOException("the stream has completed");
    }

    /** Skips to an event of a world. Events that the first state includes may follow that state. */
    void skipTo(String event, World world) throws IOException {
      JsonNode next = next();
      while (!next.path("event").asText().equals(event)
          || !next.path("world").asText().equals(world.id().name())) {
        next = next();
      }
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  @DisplayName("a stream starts with the state, and continues after the last received event")
  void continuesAfterTheLastReceivedEvent() throws IOException {
    World first = mesh.world("slot=1");
    String seen;
    try (Reader reader = new Reader("/api/v1/events")) {
      JsonNode state = reader.next();
      assertThat(state.get("event").asText()).isEqualTo("current");
      assertThat(state.get("worlds").findValuesAsText("name")).contains(first.id().name());
      World second = mesh.world("slot=1");
      reader.skipTo("created", second);
      reader.skipTo("live", second);
      seen = reader.id;
    }

    World third = mesh.world("slot=1");

    try (Reader reader = new Reader("/api/v1/events", "Last-Event-ID: " + seen)) {
      JsonNode next = reader.next();
      assertThat(next.get("event").asText()).isEqualTo("created");
      assertThat(next.get("world").asText()).isEqualTo(third.id().name());
    }
    try (Reader reader = new Reader("/api/v1/events", "Last-Event-ID: other-1")) {
      assertThat(reader.next().get("event").asText()).isEqualTo("current");
    }
  }

  @Test
  @DisplayName("a stream can be limited to a world")
  void canBeLimitedToAWorld() throws IOException {
    World wanted = mesh.world("slot=1");
    try (Reader reader = new Reader("/api/v1/events?world=" + wanted.id())) {
      assertThat(reader.next().get("worlds")).hasSize(1);
      mesh.world("slot=1");
      Waiting.get(wanted.stop());
      JsonNode event;
      do {
        event = reader.next();
        assertThat(event.get("world").asText()).isEqualTo(wanted.id().name());
      } while (!event.get("event").asText().equals("stopped"));
    }
  }

  @Test
  @DisplayName("an open stream does not keep the server from closing")
  void completesWhenTheServerCloses() throws IOException {
    try (Reader reader = new Reader("/api/v1/events?world=none")) {
      reader.next();

      http.close();

      assertThatIOException()
          .isThrownBy(reader::next)
          .isNotInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  @DisplayName("a reader that misses events is notified")
  void forgetsTheOldestEvents() {
    EventBuffer buffer = new EventBuffer(10);
    buffer.add("a", "1234");
    buffer.add("a", "5678");
    assertThat(buffer.after(0, Duration.ZERO).join().orElseThrow()).hasSize(2);
    buffer.add("b", "90ab");

    assertThat(buffer.after(0, Duration.ZERO).join()).isEmpty();
    assertThat(buffer.after(1, Duration.ZERO).join().orElseThrow())
        .extracting(EventBuffer.Entry::json)
        .containsExactly("5678", "90ab");
    assertThat(buffer.after(3, Duration.ZERO).join()).isEqualTo(Optional.of(List.of()));
    buffer.clear();
    assertThat(buffer.after(3, Duration.ZERO).join()).isEmpty();
  }

  @Nested
  @MeshTest(settings = {"mesh.http.address = 0", "mesh.http.event-buffer = 1B"})
  class WithTinyBuffer extends HttpTest {
    WithTinyBuffer(TestMesh mesh) {
      super(mesh);
    }

    @Test
    @DisplayName("a stream that has lost events reports that and completes")
    void reportsLostEvents() throws IOException {
      InputStream events =
          Waiting.get(
                  client.sendAsync(request("/api/v1/events").build(), BodyHandlers.ofInputStream()))
              .body();

      mesh.world("slot=1");

      assertThat(new String(events.readAllBytes(), StandardCharsets.UTF_8))
          .contains("event:dropped", "mesh.http.event-buffer");
    }
  }

  /** The server detects closed connections soon. */
  @Nested
  @MeshTest(
      settings = {
        "mesh.http.address = 0",
        "mesh.http.heartbeat = 50ms",
        "mesh.http.max-event-streams = 5",
        "mesh.http.max-connections = 20"
      })
  class WithShortHeartbeat extends HttpTest {
    WithShortHeartbeat(TestMesh mesh) {
      super(mesh);
    }

    @Test
    @Tag("faults")
    @DisplayName("streams leave room for other requests, and closed ones for new streams")
    void streamsLeaveRoomForOtherRequests() throws IOException {
      for (int round = 0; round < 5; round++) {
        List<Socket> streams = new ArrayList<>();
        Waiting.until("5 streams", () -> streams.size() == 5 || isStream(streams));

        assertThat(get("/alive").statusCode()).isEqualTo(200);
        assertThat(get("/api/v1/events").body())
            .contains("events: this server already has 5 streams; close others");
        for (Socket stream : streams) {
          stream.close();
        }
      }
    }

    /** Opens a stream. Returns false until there are 5. */
    private boolean isStream(List<Socket> streams) {
      try {
        Socket socket = connect();
        String request = "GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n" + authorization();
        socket.getOutputStream().write((request + "\r\n\r\n").getBytes(US_ASCII));
        String status = new String(socket.getInputStream().readNBytes(12), US_ASCII);
        if (status.equals("HTTP/1.1 200")) {
          streams.add(socket);
        } else {
          socket.close();
        }
        return streams.size() == 5;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
