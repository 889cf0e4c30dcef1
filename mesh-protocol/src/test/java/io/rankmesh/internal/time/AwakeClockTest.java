package io.rankmesh.internal.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class AwakeClockTest {
  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration PAUSE = Duration.ofHours(3);

  private final AtomicLong real = new AtomicLong(1_000);
  private final AwakeClock clock = new AwakeClock(real::get);
  private final long start = clock.read();

  @Test
  void keepsUpWithRealTimeWhileItTicks() {
    run(1000);
    real.addAndGet(7);

    assertThat(elapsed()).isEqualTo(TICK.multipliedBy(1000).plusNanos(7));
    assertThat(clock.paused()).isZero();
  }

  @Test
  @DisplayName("TM-1: a pause is left out, even before the next tick")
  void leavesOutAPause() {
    real.addAndGet(PAUSE.toNanos());
    assertThat(elapsed()).isEqualTo(AwakeClock.LONGEST_STEP);
    assertThat(clock.paused()).isEqualTo(PAUSE.minus(AwakeClock.LONGEST_STEP).toNanos());

    clock.tick();
    run(10);
    assertThat(elapsed()).isEqualTo(AwakeClock.LONGEST_STEP.plusSeconds(1));
    assertThat(clock.paused()).isEqualTo(PAUSE.minus(AwakeClock.LONGEST_STEP).toNanos());
  }

  @Test
  @DisplayName("TM-1: after a pause, the clock follows real time without waiting for a tick")
  void continuesWithoutATick() {
    real.addAndGet(PAUSE.toNanos());
    Duration resumed = elapsed();

    real.addAndGet(TICK.toNanos());
    assertThat(elapsed()).isEqualTo(resumed.plus(TICK));
    clock.tick();
    assertThat(elapsed()).isEqualTo(resumed.plus(TICK));
  }

  private void run(int ticks) {
    for (int tick = 0; tick < ticks; tick++) {
      real.addAndGet(TICK.toNanos());
      clock.tick();
    }
  }

  private Duration elapsed() {
    return Duration.ofNanos(clock.read() - start);
  }
}
