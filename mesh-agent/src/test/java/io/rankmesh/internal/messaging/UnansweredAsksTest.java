package io.rankmesh.internal.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.messaging.UnansweredAsks.Silence;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class UnansweredAsksTest {
  private final UnansweredAsks asks = new UnansweredAsks(/* now= */ 0);

  private void timeOut(long arrivedAt) {
    asks.onTimeout(String.class, arrivedAt);
  }

  @Test
  @DisplayName("PA-34: a silence counts from the first unanswered ask, and not from an idle time")
  void countsFromTheFirstAsk() {
    timeOut(/* arrivedAt= */ 105);
    timeOut(/* arrivedAt= */ 100);

    assertThat(asks.silence(/* now= */ 110))
        .contains(new Silence(Duration.ofNanos(10), /* asks= */ 2, String.class));
  }

  @Test
  @DisplayName("PA-34: one forgotten reply is no silence")
  void oneAskIsNoEvidence() {
    timeOut(/* arrivedAt= */ 1);

    assertThat(asks.silence(/* now= */ Long.MAX_VALUE)).isEmpty();
  }

  @Test
  @DisplayName("PA-34: asks that a later reply has overtaken are no silence")
  void asksBeforeAReplyAreNoEvidence() {
    asks.onReply(/* now= */ 5);
    timeOut(/* arrivedAt= */ 6);
    timeOut(/* arrivedAt= */ 1);
    timeOut(/* arrivedAt= */ 2);
    assertThat(asks.silence(/* now= */ 100)).isEmpty();

    timeOut(/* arrivedAt= */ 7);
    assertThat(asks.silence(/* now= */ 100).orElseThrow().asks()).isEqualTo(2);
  }

  @Test
  void aReplyEndsASilenceAndTheNextOneNeedsItsOwnEvidence() {
    timeOut(/* arrivedAt= */ 1);
    timeOut(/* arrivedAt= */ 2);

    asks.onReply(/* now= */ 50);
    assertThat(asks.silence(/* now= */ 60)).isEmpty();
    timeOut(/* arrivedAt= */ 61);
    assertThat(asks.silence(/* now= */ 70)).isEmpty();
    timeOut(/* arrivedAt= */ 62);

    assertThat(asks.silence(/* now= */ 71).orElseThrow().duration()).hasNanos(10);
  }

  @Test
  @DisplayName("PA-34: one read that another replica has answered begins a silence, until a reply")
  void oneOvertakenReadIsEvidence() {
    asks.onOvertaken(String.class, /* now= */ 100);
    assertThat(asks.silence(/* now= */ 110)).map(Silence::duration).contains(Duration.ofNanos(10));

    asks.onReply(/* now= */ 111);
    timeOut(/* arrivedAt= */ 112);
    assertThat(asks.silence(/* now= */ 200)).isEmpty();
  }
}
