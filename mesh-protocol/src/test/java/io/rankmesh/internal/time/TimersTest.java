package io.rankmesh.internal.time;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.AllDeadLetters;
import akka.actor.SuppressedDeadLetter;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.values.Application;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TimersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final AtomicLong real = new AtomicLong();
  private final AtomicLong paused = new AtomicLong();
  private final List<String> received = new ArrayList<>();

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT =
      TestKits.create(
          ConfigFactory.parseString(
                  "akka.actor.default-dispatcher.type = akka.testkit.CallingThreadDispatcherConfigurator")
              .withFallback(ManualScheduler.config()));

  private final ActorRef<String> actor =
      KIT.spawn(
          Timers.<String>withTimers(
              real::get,
              paused::get,
              timers -> {
                timers.startSingleTimer("timeout", TIMEOUT);
                return Behaviors.receiveMessage(message -> onMessage(timers, message));
              }));

  private Behavior<String> onMessage(Timers<String> timers, String message) {
    received.add(message);
    switch (message) {
      case "repeat" -> timers.startTimerWithFixedDelay("tick", TIMEOUT.dividedBy(3));
      case "cancel late" -> {
        fire(TIMEOUT);
        timers.cancel("timeout");
      }
      case "stop late" -> fire(TIMEOUT);
      default -> {}
    }
    return message.startsWith("stop") ? Behaviors.stopped() : Behaviors.same();
  }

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
    actor.tell("reply");

    run(Duration.ofSeconds(5));
    fire(Duration.ofMillis(4999));
    assertThat(received).containsExactly("reply");
    fire(Duration.ofMillis(1));
    assertThat(received).containsExactly("reply", "timeout");
  }

  @Test
  void followsManualTimeEvenIfTheTestWasPaused() {
    Duration delay = Duration.ofMillis(100);
    KIT.spawn(
        Timers.<String>withTimers(
            real::get,
            Timers.pausesOf(KIT.system(), paused::get),
            timers -> {
              timers.startSingleTimer("short", delay);
              return Behaviors.receiveMessage(message -> onMessage(timers, message));
            }));
    pause(Duration.ofSeconds(2));
    fire(delay);

    assertThat(received).containsExactly("short");
  }

  @Test
  void aCancelledTimerHasNoEffectEvenIfItHasFired() {
    actor.tell("cancel late");

    assertThat(received).containsExactly("cancel late");
  }

  @Test
  void aPeriodicTimerRepeatsUntilItsActorStops() {
    actor.tell("repeat");
    fire(Duration.ofSeconds(20));
    actor.tell("stop");
    TestProbe<AllDeadLetters> dead = subscribe(AllDeadLetters.class);
    fire(TIMEOUT);

    assertThat(received).containsExactly("repeat", "tick", "tick", "stop");
    dead.expectNoMessage(Duration.ZERO);
  }

  @Test
  void aTimerThatFiresWhileItsActorStopsIsNotLogged() {
    TestProbe<AllDeadLetters> dead = subscribe(AllDeadLetters.class);

    actor.tell("stop late");

    dead.expectMessageClass(SuppressedDeadLetter.class);
  }

  @Test
  @DisplayName("TM-1: timers on Akka's real scheduler learn of the pauses of the JVM")
  void seesPausesOnTheRealScheduler() {
    pause(TIMEOUT);

    assertThat(Timers.pausesOf(Application.SYSTEM, paused::get).getAsLong())
        .isEqualTo(TIMEOUT.toNanos());
  }

  private static <T> TestProbe<T> subscribe(Class<T> events) {
    TestProbe<T> probe = KIT.createTestProbe();
    KIT.system().classicSystem().eventStream().subscribe(Adapter.toClassic(probe.ref()), events);
    return probe;
  }

  private void run(Duration time) {
    real.addAndGet(time.toNanos());
  }

  private void pause(Duration time) {
    real.addAndGet(time.toNanos());
    paused.addAndGet(time.toNanos());
  }

  /** Advances the scheduler, which knows nothing of pauses. */
  private static void fire(Duration delay) {
    ManualTime.get(KIT.system()).timePasses(delay);
  }
}
