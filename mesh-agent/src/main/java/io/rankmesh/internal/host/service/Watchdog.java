package io.rankmesh.internal.host.service;

import akka.Done;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.time.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches one call into the application, which the mesh can't end. When the call outlasts its time,
 * it is <em>overdue</em>: the watchdog tells its owner, and warns with the application's line of
 * code until the call returns. Thread-safe.
 */
final class Watchdog {
  private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

  /**
   * The time for a call that only cleans up or looks. It is short, because a rank may be down
   * meanwhile, and a false alarm costs at most a move.
   */
  static final Duration SHORT_CALL = Duration.ofSeconds(15);

  private final Alarms alarms;
  private final String subject;
  private final Runnable onOverdue;
  private final long beganAt;
  private final CompletableFuture<Done> returned = new CompletableFuture<>();
  private final Backoff reminders = new Backoff(Duration.ofMinutes(1), Duration.ofHours(1));
  private Call call;
  private Optional<Thread> thread = Optional.empty();
  private boolean isOverdue;

  /** The calls, as the log names them, and what follows if they are overdue. */
  enum Call {
    LOAD(
        "its preparation",
        "another node may overtake it; if such loads are normal, raise the leave timeout"),
    CANCELLED_LOAD(
        "its cancelled preparation",
        "this node can't load the shard until it does; let the preparation end when it is interrupted"),
    CLOSE(
        "the close of its prepared value",
        "this node can't load the shard until it does; give the waits in close() a timeout"),
    DELETE("LocalShards.delete", "this node can't load the shard until it does; check the disk"),
    LIST(
        "LocalShards.list",
        "this node knows of no files but those that it has listed or loaded before; check the disk");

    private final String text;
    private final String consequence;

    Call(String text, String consequence) {
      this.text = text;
      this.consequence = consequence;
    }
  }

  /**
   * @param subject what the log calls the service, rank or shard
   * @param onOverdue called at most once, on any thread; the call may have returned by then
   */
  Watchdog(Alarms alarms, String subject, Call call, Runnable onOverdue) {
    this.alarms = alarms;
    this.subject = subject;
    this.call = call;
    this.onOverdue = onOverdue;
    this.beganAt = alarms.nanos();
  }

  /** Lets the call become overdue after this time, unless an earlier limit is reached first. */
  void limit(Duration time) {
    alarms.unless(returned, time, this::expire);
  }

  /** Interrupts a load that is no longer needed, which then has only a short time to return. */
  synchronized void cancelLoad() {
    call = Call.CANCELLED_LOAD;
    thread.ifPresent(Thread::interrupt);
    limit(SHORT_CALL);
  }

  /** Makes the call on this thread. */
  <T> T run(Callable<T> code) throws Exception {
    try {
      enter();
      return code.call();
    } finally {
      leave();
    }
  }

  /** Returns whether the call has outlasted its time, whether or not it has returned since. */
  synchronized boolean isOverdue() {
    return isOverdue;
  }

  Duration elapsed() {
    return Duration.ofNanos(alarms.nanos() - beganAt);
  }

  private synchronized void enter() throws InterruptedException {
    if (call == Call.CANCELLED_LOAD) {
      throw new InterruptedException("cancelled before it began");
    }
    thread = Optional.of(Thread.currentThread());
  }

  private synchronized void leave() {
    thread = Optional.empty();
    Thread.interrupted(); // an interrupt was meant for the call only
    returned.complete(Done.getInstance());
    if (isOverdue) {
      LOG.info("{}: {} has returned after {} s", subject, call.text, elapsed().toSeconds());
    }
  }

  private void expire() {
    synchronized (this) {
      if (isOverdue || returned.isDone()) {
        return;
      }
      isOverdue = true;
      warn();
    }
    onOverdue.run(); // without the lock, because the owner calls this class under its own
  }

  private synchronized void warn() {
    if (!returned.isDone()) {
      LOG.warn(
          "{}: {} has not returned after {} s{}; {}",
          subject,
          call.text,
          elapsed().toSeconds(),
          thread
              .flatMap(it -> location(it.getStackTrace()))
              .map(frame -> ", at " + frame)
              .orElse(""),
          call.consequence);
      alarms.unless(returned, reminders.next(), this::warn);
    }
  }

  /**
   * Falls back to the method that the mesh has called, as for a value that is a pool of the JDK.
   */
  private static Optional<String> location(StackTraceElement[] stack) {
    String mesh = Watchdog.class.getPackageName();
    return StackTrace.userFrame(stack)
        .or(() ->
            Stream.of(stack)
                .takeWhile(frame -> !frame.getClassName().startsWith(mesh))
                .reduce((inner, outer) -> outer)
                .map(StackTrace::format));
  }
}
