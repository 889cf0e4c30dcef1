package io.rankmesh.internal.link.core;

import static io.rankmesh.internal.link.core.Outgoing.OVERHEAD;
import static io.rankmesh.internal.link.core.TestLink.FRAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Frames stay within their size of 1000 bytes, because Artery would drop a larger one. */
class FrameSizeTest {
  private static final Target ONE = TestLink.target(1);

  private final TestLink link = new TestLink(TestLink.limits(1000, 1_000_000));

  @BeforeEach
  void open() {
    link.open();
  }

  private void post(Headers headers, int size) {
    link.post(
        new MessageEnvelope(
            TestLink.FROM, ONE.port(), TestLink.body(TestLink.payload(1, size)), headers),
        List.of(ONE));
  }

  /** Returns headers of every kind, which count as this many bytes. */
  private static Headers headers(int bytes) {
    Slice cast = Slice.parse("slot=2");
    int label = OVERHEAD + 3 * "keyvalue".length();
    int replyTo = 3 * OVERHEAD + "nodeask".length() + 3 * "to".length();
    return new Headers(
        Labels.of("key", "value"),
        Optional.of(cast),
        Optional.of(
            new ReplyAddress(
                "node", "ask", Optional.of("to"), false, 0, Duration.ofSeconds(1), false)),
        Optional.of("x".repeat(bytes - label - replyTo - cast.text().length())));
  }

  private <C extends Chunk> List<C> sent(Class<C> type) {
    return link.frames().stream()
        .flatMap(frame -> frame.chunks().stream())
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }

  @Test
  @DisplayName("a message is returned if its headers alone exceed a frame")
  void boundsTheHeaders() {
    post(headers(FRAME), 1);
    post(headers(FRAME + 1), 1);
    link.exchange();

    assertThat(link.box(ONE).envelopes)
        .last()
        .extracting(MessageEnvelope::headers)
        .isEqualTo(headers(FRAME));
    assertThat(link.returned).singleElement().asString().contains("its headers exceed 1000 bytes");
  }

  @Test
  @DisplayName("a message is fragmented if it exceeds a frame together with its headers")
  void headersCountTowardsTheSize() {
    post(headers(500), 500 - OVERHEAD);
    assertThat(sent(Chunk.Whole.class)).hasSize(1);

    post(headers(500), 501 - OVERHEAD);
    assertThat(sent(Chunk.Announcement.class)).hasSize(1);
  }

  @Test
  @DisplayName("fragments fill their frames")
  void fragmentsFillTheirFrames() {
    link.post(ONE, new Payload(1, "text", new byte[984], List.of(new byte[500], new byte[1500])));
    link.roundTrip();

    assertThat(sent(Chunk.Fragment.class))
        .map(fragment -> fragment.bytes().remaining())
        .containsExactly(984, 500, 484, 992, 24);
  }

  @Test
  @DisplayName("the receivers of a cast take at most half of a frame")
  void splitsAWideCast() {
    List<Target> receivers = IntStream.range(0, 250).mapToObj(TestLink::target).toList();
    link.cast(1, receivers, 1);
    assertThat(sent(Chunk.Whole.class))
        .map(whole -> whole.head().destinations().size())
        .containsExactly(100, 100, 50);

    link.cast(2, receivers, 1);
    assertThat(link.frames())
        .map(frame -> Chunk.envelopes(frame.chunks()))
        .containsExactly(100, 150);
  }

  @Test
  @DisplayName("the names of new lanes, types and senders count towards the size of a frame")
  void namesCountTowardsTheSize() {
    link.post(1, new Target(ONE.port(), 1, "x".repeat(500)), 480);
    assertThat(link.frames()).hasSize(2);

    link.post(ONE, new Payload(1, "x".repeat(500), new byte[1]));
    link.post(1, ONE, 480);
    assertThat(link.frames()).hasSize(2);

    link.post(1, ONE, 980);
    link.post(
        MessageEnvelope.of(
            ActorId.parse("w[0].other[0]"), ONE.port(), TestLink.body(TestLink.payload(1, 1))),
        List.of(ONE));
    assertThat(link.frames()).hasSize(2);
  }

  @Test
  @DisplayName("lanes take turns when each message needs a frame of its own")
  void lanesTakeTurns() {
    link.cast(0, List.of(TestLink.inOwnLane(1), TestLink.inOwnLane(2)), 1);
    link.frames(); // with the names
    for (int lane : List.of(1, 1, 1, 2, 2, 2)) {
      link.post(lane, TestLink.inOwnLane(lane), 600);
    }

    assertThat(sent(Chunk.Whole.class))
        .map(whole -> (int) whole.bytes()[0])
        .containsExactly(1, 2, 1, 2, 1, 2);
  }
}
