package io.rankmesh.internal.ask;

import io.rankmesh.internal.protocol.Timeouts;
import java.time.Duration;

/**
 * A timeout that may grow with the size of a request.
 *
 * @param base positive, at most {@link Timeouts#LONGEST}
 * @param perMib time that is added for each full MiB
 */
public record AskTimeout(Duration base, Duration perMib) {
  private static final Duration LONG_RUNNING = Duration.ofMinutes(5);

  public AskTimeout {
    Timeouts.checkPositive(base);
  }

  /** Returns a timeout that is the same for every request. */
  public static AskTimeout fixed(Duration timeout) {
    return new AskTimeout(timeout, Duration.ZERO);
  }

  /** Returns whether the reply may take minutes, whatever the size of the request. */
  boolean isLongRunning() {
    return base.compareTo(LONG_RUNNING) > 0;
  }

  /** Returns the timeout for a request, given the total size of its messages to all nodes. */
  Duration forSize(long transferBytes) {
    return Timeouts.limited(base.plus(perMib.multipliedBy(transferBytes >> 20)));
  }
}
