package io.rankmesh.protocol.time;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.Effect;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TimersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final AtomicLong real = new AtomicLong();
  private final AtomicLong paused = new AtomicLong();
  private final List<String> received = new ArrayList<>();
  private final BehaviorTestKit<String> actor =
      BehaviorTestKit.create(
          Timers.<String>withTimers(
              real::get,
              paused::get,
              timers -> {
                timers.startSingleTimer("timeout", TIMEOUT);
                return Behaviors.receiveMessage(
                    message -> {
                      received.add(message);
                      return Behaviors.same();
                    });
              }));

  @Test
  void firesAfterItsDelay() {
    run(TIMEOUT);
    fire(TIMEOUT);

    assertThat(received).containsExactly("timeout");
  }

  @Test
  @DisplayName("TM-1: after each pause, a timer runs for the time that it had left")
  void continuesAfterPauses() {
    run(Duration.ofSeconds(10));
    pause(Duration.ofHours(3));
    fire(TIMEOUT);

    run(Duration.ofSeconds(15));
    pause(Duration.ofSeconds(5));
    fire(Duration.ofSeconds(20));
    actor.run("reply");

    run(Duration.ofSeconds(5));
    fire(Duration.ofSeconds(5));
    assertThat(received).containsExactly("reply", "timeout");
  }

  @Test
  void followsManualTimeEvenIfTheTestWasPaused() {
    pause(Duration.ofSeconds(2));
    fire(TIMEOUT);

    assertThat(received).containsExactly("timeout");
  }

  private void run(Duration time) {
    real.addAndGet(time.toNanos());
  }

  private void pause(Duration time) {
    real.addAndGet(time.toNanos());
    paused.addAndGet(time.toNanos());
  }

  /** Fires Akka's timer, which must have been started with this delay. */
  private void fire(Duration delay) {
    Effect.TimerScheduled<?> timer = (Effect.TimerScheduled<?>) actor.getEffect();
    assertThat(timer.duration()).isEqualTo(delay);
    timer.send().apply();
    actor.runOne();
  }
}
