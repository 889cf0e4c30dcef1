package io.rankmesh.internal.time;

import akka.actor.Cancellable;
import akka.actor.DeadLetterSuppression;
import akka.actor.LightArrayRevolverScheduler;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.Scheduler;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import scala.concurrent.ExecutionContext;

/**
 * The timers of an actor, as in Akka's {@link TimerScheduler}, with two differences.
 *
 * <ul>
 *   <li>A single timer runs on the {@link AwakeClock}. Akka fires all overdue timers as soon as a
 *       paused JVM resumes, before the messages that they wait for can arrive. A periodic timer
 *       fires only once after a pause.
 *   <li>A timer that fires while its actor stops is not logged as a dead letter.
 * </ul>
 *
 * @param <T> messages of the actor
 */
public final class Timers<T> {
  private static final ExecutionContext SAME_THREAD = ExecutionContext.fromExecutor(Runnable::run);

  private final ActorRef<Object> self;
  private final Scheduler scheduler;
  private final LongSupplier realNanos;
  private final LongSupplier pausedNanos;
  private final Map<Object, Timer> active = new HashMap<>();

  /** A started timer, which is sent to the actor when it fires. */
  private static final class Timer implements DeadLetterSuppression {
    final Object key;
    final Object message;
    final Optional<Supplier<Duration>> remaining; // empty if the timer is periodic
    Cancellable task = Cancellable.alreadyCancelled();

    Timer(Object key, Object message, Optional<Supplier<Duration>> remaining) {
      this.key = key;
      this.message = message;
      this.remaining = remaining;
    }
  }

  private Timers(ActorContext<Object> context, LongSupplier realNanos, LongSupplier pausedNanos) {
    this.self = context.getSelf();
    this.scheduler = context.getSystem().scheduler();
    this.realNanos = realNanos;
    this.pausedNanos = pausedNanos;
  }

  /** Creates a behavior with timers, like {@link Behaviors#withTimers}. */
  public static <T> Behavior<T> withTimers(Function<Timers<T>, Behavior<T>> factory) {
    return Behaviors.setup(context ->
        withTimers(
            System::nanoTime, pausesOf(context.getSystem(), AwakeClock::pausedNanos), factory));
  }

  /**
   * Returns the source of the pause time by which timers are extended: the pauses of this JVM, or
   * zero if the scheduler keeps its own time, as the test kit's does.
   */
  static LongSupplier pausesOf(ActorSystem<?> system, LongSupplier ofJvm) {
    return system.classicSystem().scheduler() instanceof LightArrayRevolverScheduler
        ? ofJvm
        : () -> 0;
  }

  static <T> Behavior<T> withTimers(
      LongSupplier realNanos, LongSupplier pausedNanos, Function<Timers<T>, Behavior<T>> factory) {
    return Behaviors.setup(
            context -> {
              Timers<T> timers = new Timers<>(context, realNanos, pausedNanos);
              return Behaviors.intercept(
                  () -> timers.new Interceptor(), Behaviors.setup(same -> factory.apply(timers)));
            })
        .narrow();
  }

  /** Sends the message once, after this JVM has run for the delay. Replaces a timer of this key. */
  public void startSingleTimer(Object key, T message, Duration delay) {
    long real = realNanos.getAsLong();
    long paused = pausedNanos.getAsLong();
    start(
        new Timer(key, message, Optional.of(() -> remaining(delay, real, paused))),
        fire -> scheduler.scheduleOnce(delay, fire, SAME_THREAD));
  }

  /** Starts a single timer whose key is its message. */
  public void startSingleTimer(T message, Duration delay) {
    startSingleTimer(message, message, delay);
  }

  public void startTimerWithFixedDelay(Object key, T message, Duration first, Duration delay) {
    start(
        new Timer(key, message, Optional.empty()),
        fire -> scheduler.scheduleWithFixedDelay(first, delay, fire, SAME_THREAD));
  }

  public void startTimerWithFixedDelay(Object key, T message, Duration delay) {
    startTimerWithFixedDelay(key, message, delay, delay);
  }

  /** Starts a periodic timer whose key is its message. */
  public void startTimerWithFixedDelay(T message, Duration delay) {
    startTimerWithFixedDelay(message, message, delay, delay);
  }

  public boolean isTimerActive(Object key) {
    return active.containsKey(key);
  }

  /** Cancels a timer. The actor does not receive its message, even if it has already fired. */
  public void cancel(Object key) {
    Optional.ofNullable(active.remove(key)).ifPresent(timer -> timer.task.cancel());
  }

  public void cancelAll() {
    List.copyOf(active.keySet()).forEach(this::cancel);
  }

  private void start(Timer timer, Function<Runnable, Cancellable> schedule) {
    cancel(timer.key);
    timer.task = schedule.apply(() -> self.tell(timer));
    active.put(timer.key, timer);
  }

  /** Returns how long a timer must still run because of pauses; not positive if it is due. */
  private Duration remaining(Duration delay, long realAtStart, long pausedAtStart) {
    Duration paused = Duration.ofNanos(pausedNanos.getAsLong() - pausedAtStart);
    Duration early = delay.minusNanos(realNanos.getAsLong() - realAtStart);
    return paused.isZero() ? Duration.ZERO : early.plus(paused);
  }

  /** Passes the messages of due timers to the actor, and cancels the timers when it ends. */
  private final class Interceptor extends BehaviorInterceptor<Object, T> {
    Interceptor() {
      super(Object.class);
    }

    @Override
    public Behavior<T> aroundStart(TypedActorContext<Object> context, PreStartTarget<T> actor) {
      Behavior<T> started = Behaviors.stopped();
      try {
        started = actor.start(context);
        return started;
      } finally {
        if (!Behavior.isAlive(started)) {
          cancelAll();
        }
      }
    }

    @Override
    @SuppressWarnings("unchecked") // all other messages, and those of timers, are of type T
    public Behavior<T> aroundReceive(
        TypedActorContext<Object> context, Object message, ReceiveTarget<T> actor) {
      if (!(message instanceof Timer timer)) {
        return actor.apply(context, (T) message);
      }
      if (active.get(timer.key) != timer) {
        return Behaviors.same();
      }
      if (timer.remaining.isPresent()) {
        Duration remaining = timer.remaining.get().get();
        if (remaining.compareTo(Duration.ZERO) > 0) {
          startSingleTimer(timer.key, (T) timer.message, remaining);
          return Behaviors.same();
        }
        active.remove(timer.key);
      }
      return actor.apply(context, (T) timer.message);
    }

    @Override
    public Behavior<T> aroundSignal(
        TypedActorContext<Object> context, Signal signal, SignalTarget<T> actor) {
      if (signal instanceof PostStop || signal instanceof PreRestart) {
        cancelAll();
      }
      return actor.apply(context, signal);
    }
  }
}
