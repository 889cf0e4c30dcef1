package io.rankmesh.internal.lockstep;

import akka.actor.Identify;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.dispatch.Dispatcher;
import akka.dispatch.Dispatchers;
import akka.dispatch.MessageDispatcher;
import akka.dispatch.MessageDispatcherConfigurator;
import akka.pattern.Patterns;
import akka.testkit.ExplicitlyTriggeredScheduler;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.settings.UnsupportedSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import scala.jdk.javaapi.DurationConverters;

/**
 * Keeps actors in step with the manual time of an {@link ActorTestKit}.
 *
 * <p>Akka's {@link ManualTime} does not wait for actors, so it can skip a timer that an actor is
 * about to set. The actors under test therefore share a dispatcher with one thread, and time
 * advances only while that thread is idle.
 */
public final class Lockstep {
  private static final String DISPATCHER = "mesh-testkit-dispatcher";
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final ActorTestKit kit;
  private final ExplicitlyTriggeredScheduler scheduler;
  private final Duration timeout;
  private final SingleThread thread;

  public Lockstep(ActorTestKit kit) {
    if (!(kit.system().classicSystem().scheduler()
        instanceof ExplicitlyTriggeredScheduler manual)) {
      throw new IllegalArgumentException(
          "the ActorTestKit has no manual time; use ActorTestKit.create(ManualTime.config())");
    }
    UnsupportedSettings.check(kit.system().settings().config());
    this.kit = kit;
    this.scheduler = manual;
    this.timeout = Duration.ofNanos(kit.timeout().duration().toNanos());
    Dispatchers dispatchers = kit.system().classicSystem().dispatchers();
    // Only the first registration has an effect, so all fixtures of a kit share the thread.
    dispatchers.registerConfigurator(DISPATCHER, new Configurator(dispatchers));
    this.thread = ((Configurator) dispatchers.lookup(DISPATCHER).configurator()).executor;
  }

  public <T> ActorRef<T> spawn(Behavior<T> behavior) {
    return kit.spawn(behavior, MeshProps.on(DISPATCHER));
  }

  public Instant now() {
    return START.plusMillis(scheduler.currentTimeMs());
  }

  /**
   * Returns a future that completes when the actor has handled all earlier messages, or has
   * terminated.
   */
  public CompletableFuture<?> ping(ActorRef<?> actor) {
    return Background.fromAkka(Patterns.ask(Adapter.toClassic(actor), new Identify(0), timeout));
  }

  /**
   * Makes each send from the calling thread block until the actors have handled the message and all
   * messages that result from it. A later message then cannot overtake an earlier one on a shorter
   * path.
   */
  public void keepOrderOfThisThread() {
    thread.waitsForActors.set(true);
  }

  /** Waits until the actors have handled all messages, including those to each other. */
  public void awaitIdle() {
    thread.awaitIdle();
  }

  /** Fires the timers that become due. The actors handle each before the next one fires. */
  public void timePasses(Duration amount) {
    if (amount.isNegative()) {
      throw new IllegalArgumentException("amount must be >= 0, was " + amount);
    }
    awaitIdle();
    boolean waited = thread.waitsForActors.get();
    thread.waitsForActors.set(true);
    try {
      ManualTime.get(kit.system()).timePasses(amount);
    } finally {
      thread.waitsForActors.set(waited);
    }
    awaitIdle();
  }

  /** Returns the result of a future. Waits in real time, up to the default timeout of the kit. */
  public <T> T await(Future<T> result) {
    try {
      return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new AssertionError(
          "the actor under test did not respond within %d ms; on a slow machine, raise %s"
              .formatted(timeout.toMillis(), "akka.actor.testkit.typed.timefactor"),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for the actor under test", e);
    }
  }

  private final class SingleThread extends ThreadPoolExecutor {
    private final ThreadLocal<Boolean> waitsForActors = ThreadLocal.withInitial(() -> false);

    SingleThread(ThreadFactory threads) {
      super(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    }

    /**
     * Schedules a mailbox, and then waits until the actors are idle if the calling thread has asked
     * for that. Timers fire on the thread that advances the time, so blocking that thread stops the
     * clock.
     */
    @Override
    public void execute(Runnable mailbox) {
      super.execute(mailbox);
      if (waitsForActors.get()) {
        awaitIdle();
      }
    }

    void awaitIdle() {
      Future<Boolean> isIdle;
      do {
        isIdle = CompletableFuture.supplyAsync(getQueue()::isEmpty, super::execute);
      } while (!await(isIdle));
    }

    /**
     * Does nothing, so that the executor stays usable. Akka calls this method whenever the
     * dispatcher has no actors. An idle thread exits by itself.
     */
    @Override
    public void shutdown() {}
  }

  private final class Configurator extends MessageDispatcherConfigurator {
    private final SingleThread executor;
    private final MessageDispatcher dispatcher;

    Configurator(Dispatchers dispatchers) {
      super(dispatchers.defaultDispatcherConfig(), dispatchers.prerequisites());
      executor = new SingleThread(prerequisites().threadFactory());
      dispatcher =
          new Dispatcher(
              this,
              DISPATCHER,
              config().getInt("throughput"),
              DurationConverters.toScala(config().getDuration("throughput-deadline-time")),
              (id, threads) -> () -> executor,
              DurationConverters.toScala(config().getDuration("shutdown-timeout")));
    }

    @Override
    public MessageDispatcher dispatcher() {
      return dispatcher;
    }
  }
}
