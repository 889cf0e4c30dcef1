package io.rankmesh.internal.compute.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A timeout of 60 s. */
class CheckpointTimerTest {
  private final CheckpointTimer timer = new CheckpointTimer(Duration.ofSeconds(60));

  private static Instant second(int number) {
    return Instant.ofEpochSecond(number);
  }

  private void pause(int from, int to) {
    assertThat(timer.setPaused(true, second(from))).isTrue();
    assertThat(timer.setPaused(true, second(from + 1))).isFalse();
    assertThat(timer.deadline()).isEmpty();
    assertThat(timer.setPaused(false, second(to))).isTrue();
  }

  @Test
  @DisplayName("CO-17: no silence counts, and the ranks get the longest one again to reconnect")
  void leavesOutPauses() {
    timer.restart(second(0));

    pause(10, 20);
    pause(30, 60);
    pause(70, 75);

    assertThat(timer.deadline()).contains(second(60 + 10 + 30 + 5 + 30));
  }

  @Test
  @DisplayName("CO-17: the timeout counts from the last checkpoint, and forgets earlier silences")
  void startsAgainAfterACheckpoint() {
    timer.restart(second(0));
    pause(10, 50);
    timer.setPaused(true, second(90));

    timer.restart(second(100));
    timer.setPaused(false, second(105));

    assertThat(timer.deadline()).contains(second(100 + 60 + 5 + 5));
  }
}
