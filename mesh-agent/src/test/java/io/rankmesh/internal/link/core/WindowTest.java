package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The window begins with 32 full frames, and aims at a round trip of at most 100 ms. */
class WindowTest {
  private final TestLink link = new TestLink(TestLink.limits(10_000, 10_000_000));

  @BeforeEach
  void open() {
    link.open();
  }

  private void postFrames(int count) {
    Target target = TestLink.target(1);
    for (int i = 0; i < count; i++) {
      link.post(i, target, TestLink.FRAME - Outgoing.OVERHEAD);
    }
  }

  private void acknowledge(List<Frame> frames) {
    frames.forEach(frame -> link.receiver.onFrame(frame, link.now));
    link.receiver.flush();
    link.hear();
  }

  /** Returns the number of frames that were in flight. */
  private int roundTrip(int millis) {
    List<Frame> frames = link.frames();
    link.pass(millis);
    acknowledge(frames);
    return frames.size();
  }

  @ParameterizedTest
  @CsvSource({"49, 64", "50, 32", "100, 32", "200, 8", "400, 4"})
  @DisplayName("RT-9: a full window doubles after a short round trip, and shrinks after a long one")
  void followsTheRoundTripTime(int millis, int frames) {
    postFrames(100);

    assertThat(roundTrip(millis)).isEqualTo(32);
    assertThat(link.frames()).hasSize(frames);
  }

  @Test
  @DisplayName("RT-9: a window that was not full does not grow")
  void growsOnlyWhenFull() {
    postFrames(31);
    roundTrip(1);
    postFrames(100);

    assertThat(link.frames()).hasSize(32);
  }

  @Test
  @DisplayName("RT-9: the window is adjusted once for each round trip, however many acks that has")
  void shrinksOncePerRoundTrip() {
    postFrames(32);
    List<Frame> frames = link.frames();
    link.pass(200);
    frames.forEach(frame -> acknowledge(List.of(frame)));
    postFrames(1);
    roundTrip(200);
    postFrames(10);

    assertThat(link.frames()).hasSize(32 / 4 / 4);
  }

  @Test
  @DisplayName("RT-9: the sender requests an ack after each quarter of the window")
  void requestsFourAcksPerWindow() {
    postFrames(32);
    List<Frame> frames = link.frames();

    assertThat(IntStream.range(0, 32).filter(i -> frames.get(i).ackRequested()))
        .containsExactly(7, 15, 23, 31);
  }

  @Test
  @DisplayName("RT-9: a frame that is lost again is sent again")
  void retransmitsAfterEachLoss() {
    postFrames(2);
    for (int loss = 0; loss < 3; loss++) {
      link.arrive(link.frames().get(1));
    }
    link.transmit();

    assertThat(link.box(1).messages).containsExactly(0, 1);
  }
}
