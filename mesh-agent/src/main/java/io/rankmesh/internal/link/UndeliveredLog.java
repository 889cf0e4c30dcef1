package io.rankmesh.internal.link;

import io.rankmesh.internal.concurrent.Background;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the undelivered messages of a node that nothing else handles. In each interval, the first
 * few are logged, and the others are summarized at its end. Thread-safe.
 */
public final class UndeliveredLog {
  /**
   * Maximum number of messages logged in an interval. It is not a setting, because it affects only
   * the log.
   */
  static final int LINES_PER_INTERVAL = 10;

  private static final long INTERVAL_SECONDS = 5;

  /** A logger that is separate from Akka's, because applications usually hide Akka's warnings. */
  private static final Logger LOG = LoggerFactory.getLogger(UndeliveredLog.class);

  private final Executor afterInterval;
  private long count; // in this interval; this and the following field are guarded by "this"
  private String firstSuppressed = "";

  /**
   * Creates a log that does not use Akka's scheduler, because messages are also returned after that
   * has stopped.
   */
  UndeliveredLog() {
    this(Background.after(Duration.ofSeconds(INTERVAL_SECONDS)));
  }

  UndeliveredLog(Executor afterInterval) {
    this.afterInterval = afterInterval;
  }

  /**
   * Logs or counts a message.
   *
   * @param undelivered its {@code toString} names the message and the reason
   */
  public synchronized void add(Object undelivered) {
    count++;
    if (count == 1) {
      afterInterval.execute(this::endInterval);
    }
    if (count <= LINES_PER_INTERVAL) {
      LOG.warn("{}", undelivered.toString());
    } else if (count == LINES_PER_INTERVAL + 1) {
      firstSuppressed = undelivered.toString();
    }
  }

  /** Logs the number of suppressed messages, if any. */
  synchronized void endInterval() {
    if (count > LINES_PER_INTERVAL) {
      LOG.warn(
          "{} more undelivered messages were not logged, starting with: {}",
          count - LINES_PER_INTERVAL,
          firstSuppressed);
    }
    count = 0;
  }
}
