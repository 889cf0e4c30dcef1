package io.rankmesh.internal.cast;

import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.time.AwakeClock;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The requests and replies that this node is serializing, deserializing or sending. While one of
 * them advances, those who wait for it are notified, so that their timeouts measure a lack of
 * progress. Thread-safe. Times are in nanoseconds, of {@link AwakeClock#nanos}.
 */
final class Transfers {
  /** Number of notices that are sent before a node gives up waiting for a confirmation. */
  private static final int NOTICES = 3;

  private final LinkSettings settings;
  private final Runnable startTicks;
  private final Set<Transfer> open = ConcurrentHashMap.newKeySet();

  Transfers(LinkSettings settings, Runnable startTicks) {
    this.settings = settings;
    this.startTicks = startTicks;
  }

  /**
   * Returns how long a node waits without progress for the confirmation of its replies. It leaves
   * time to send them by another route.
   */
  long confirmWithin(CastAsk ask) {
    long timeout = Math.min(ask.timeout().toNanos(), ask.idleTimeout().toNanos());
    return Math.min(settings.lease(), timeout / 4);
  }

  /**
   * Starts a transfer. It counts as advancing until it {@linkplain Transfer#follow follows} a
   * message, but for at most the delivery timeout, because a serializer or reducer may hang.
   *
   * @param since when the timeout of those who wait has last started
   * @param notice notifies them; must not block
   */
  Transfer start(CastAsk ask, long since, Runnable notice) {
    Transfer transfer = new Transfer(confirmWithin(ask) / NOTICES, since, notice);
    open.add(transfer);
    startTicks.run();
    return transfer;
  }

  /** Sends the notices that are due. Called by one thread at a time. */
  void tick() {
    open.forEach(Transfer::tick);
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** One request or reply on its way. */
  final class Transfer {
    private final long interval;
    private final Runnable notice;
    private volatile LongSupplier movedAt;
    private long noticed; // only used by tick

    private Transfer(long interval, long since, Runnable notice) {
      this.interval = interval;
      this.notice = notice;
      this.noticed = since;
      long start = AwakeClock.nanos();
      this.movedAt = () -> start + Math.min(AwakeClock.nanos() - start, settings.delivery());
    }

    /** From now on, the transfer advances when this message does. */
    void follow(Outgoing message) {
      long posted = AwakeClock.nanos();
      movedAt = () -> Math.max(posted, message.movedAt());
    }

    long movedAt() {
      return movedAt.getAsLong();
    }

    void end() {
      open.remove(this);
    }

    private void tick() {
      long moved = movedAt();
      if (moved - noticed > interval) {
        noticed = moved;
        notice.run();
      }
    }
  }
}
