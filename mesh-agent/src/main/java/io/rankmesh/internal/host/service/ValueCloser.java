package io.rankmesh.internal.host.service;

import akka.Done;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.messaging.OngoingWork;
import io.rankmesh.internal.time.AwakeClock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes prepared values. A value is closed only when its {@link OngoingWork} has ended or has
 * timed out, because a query that reads a closed file mapping can crash the JVM. Thread-safe.
 */
final class ValueCloser {
  private static final Logger LOG = LoggerFactory.getLogger(ValueCloser.class);

  /** After this time without a reply, an ask has probably been forgotten, and delays no close. */
  private static final Duration LONGEST_WORK = Duration.ofMinutes(5);

  private final Duration workTimeout;
  private final Alarms alarms;

  /** Not those of the loads, so that no load waits behind the closes of a whole service. */
  private final Executor threads;

  ValueCloser(Duration workTimeout, ClassLoader loader, Alarms alarms) {
    this.workTimeout = workTimeout;
    this.alarms = alarms;
    this.threads = new CallThreads("mesh-close", loader, alarms);
  }

  /** Returns the counter for the work that will use a new value. */
  OngoingWork newWork() {
    return new OngoingWork(Collections.max(List.of(LONGEST_WORK, workTimeout)));
  }

  /**
   * Closes a value when no work uses it any more.
   *
   * @param name what the log calls the value's rank
   * @param watchdog called when the close begins, if the value has one
   * @param onClosed called on any thread, which may be this one
   */
  void close(
      String name,
      Optional<?> value,
      OngoingWork work,
      Supplier<Watchdog> watchdog,
      Runnable onClosed) {
    CompletableFuture<Done> ended = work.whenEnded(AwakeClock.nanos());
    if (!ended.isDone()) {
      LOG.info(
          "{}: its prepared value stays open for up to {} s, because an ask has no reply yet, or a blocking task is running",
          name,
          workTimeout.toSeconds());
      alarms.unless(ended, workTimeout, () -> giveUp(name, work));
    }
    if (value.orElse(null) instanceof AutoCloseable resource) {
      Futures.always(ended, () -> closeNow(name, resource, watchdog.get(), onClosed), threads);
    } else if (ended.isDone()) {
      onClosed.run();
    } else { // not on the thread that ends the work, which may hold the lock of that work
      Futures.always(ended, onClosed, threads);
    }
  }

  private void giveUp(String name, OngoingWork work) {
    LOG.warn(
        "{}: closing its prepared value, although an ask has no reply after {} s, or a blocking task is running; reply to every ask, or raise mesh.proc.ongoing-work-timeout if the work takes longer",
        name,
        workTimeout.toSeconds());
    work.giveUp();
  }

  private static void closeNow(
      String name, AutoCloseable resource, Watchdog watchdog, Runnable onClosed) {
    watchdog.limit(Watchdog.SHORT_CALL);
    try {
      watchdog.run(() -> {
        resource.close();
        return Done.getInstance();
      });
    } catch (Throwable e) {
      LOG.error("{}: closing its prepared value has failed", name, Throwables.readable(e));
    } finally {
      onClosed.run();
    }
  }
}
