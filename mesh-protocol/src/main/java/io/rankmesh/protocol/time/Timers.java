package io.rankmesh.protocol.time;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The timers of an actor, as in Akka's {@link TimerScheduler}, except that a single timer runs on
 * the {@link AwakeClock}. Akka fires all overdue timers as soon as a paused JVM resumes, before the
 * messages that they wait for can arrive. A periodic timer fires only once after a pause.
 *
 * @param <T> messages of the actor
 */
public final class Timers<T> {
  private final TimerScheduler<Object> akka;
  private final LongSupplier realNanos;
  private final LongSupplier pausedNanos;

  /** Akka's timer has fired. The times are those at which it was started. */
  private record Fired(
      Object key, Object message, Duration delay, long realNanos, long pausedNanos) {}

  private Timers(TimerScheduler<Object> akka, LongSupplier realNanos, LongSupplier pausedNanos) {
    this.akka = akka;
    this.realNanos = realNanos;
    this.pausedNanos = pausedNanos;
  }

  /** Creates a behavior with timers, like {@link Behaviors#withTimers}. */
  public static <T> Behavior<T> withTimers(Function<Timers<T>, Behavior<T>> factory) {
    return withTimers(System::nanoTime, AwakeClock::pausedNanos, factory);
  }

  static <T> Behavior<T> withTimers(
      LongSupplier realNanos, LongSupplier pausedNanos, Function<Timers<T>, Behavior<T>> factory) {
    return Behaviors.withTimers(
            akka -> {
              Timers<T> timers = new Timers<>(akka, realNanos, pausedNanos);
              return Behaviors.intercept(() -> timers.new Postponer(), factory.apply(timers));
            })
        .narrow();
  }

  /** Sends the message once, after this JVM has run for the delay. Replaces a timer of this key. */
  public void startSingleTimer(Object key, T message, Duration delay) {
    start(key, message, delay);
  }

  /** Starts a single timer whose key is its message. */
  public void startSingleTimer(T message, Duration delay) {
    start(message, message, delay);
  }

  public void startTimerWithFixedDelay(Object key, T message, Duration first, Duration delay) {
    akka.startTimerWithFixedDelay(key, message, first, delay);
  }

  public void startTimerWithFixedDelay(Object key, T message, Duration delay) {
    akka.startTimerWithFixedDelay(key, message, delay, delay);
  }

  /** Starts a periodic timer whose key is its message. */
  public void startTimerWithFixedDelay(T message, Duration delay) {
    akka.startTimerWithFixedDelay(message, message, delay, delay);
  }

  public boolean isTimerActive(Object key) {
    return akka.isTimerActive(key);
  }

  public void cancel(Object key) {
    akka.cancel(key);
  }

  public void cancelAll() {
    akka.cancelAll();
  }

  private void start(Object key, Object message, Duration delay) {
    Fired timer = new Fired(key, message, delay, realNanos.getAsLong(), pausedNanos.getAsLong());
    akka.startSingleTimer(key, timer, delay);
  }

  /** Returns how long a timer must still run because of pauses; not positive if it is due. */
  private Duration remaining(Fired timer) {
    Duration paused = Duration.ofNanos(pausedNanos.getAsLong() - timer.pausedNanos());
    Duration early = timer.delay().minusNanos(realNanos.getAsLong() - timer.realNanos());
    // Pauses do not advance a scheduler with a time of its own, such as that of the test kit.
    boolean followsRealTime = early.compareTo(AwakeClock.LONGEST_STEP) <= 0;
    return followsRealTime && !paused.isZero() ? early.plus(paused) : Duration.ZERO;
  }

  private final class Postponer extends BehaviorInterceptor<Object, T> {
    Postponer() {
      super(Object.class);
    }

    @Override
    @SuppressWarnings("unchecked") // all other messages, and those of timers, are of type T
    public Behavior<T> aroundReceive(
        TypedActorContext<Object> context, Object message, ReceiveTarget<T> actor) {
      if (!(message instanceof Fired timer)) {
        return actor.apply(context, (T) message);
      }
      Duration remaining = remaining(timer);
      if (remaining.compareTo(Duration.ZERO) <= 0) {
        return actor.apply(context, (T) timer.message());
      }
      start(timer.key(), timer.message(), remaining);
      return Behaviors.same();
    }
  }
}
