package io.rankmesh.internal.cast;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastReturned;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Notifies the sender of one cast of the members that cannot receive it. The sender takes every
 * other member for delivered once the cast is acknowledged, so that must wait until all reports
 * have arrived. Thread-safe.
 */
final class CastReports {
  private final Casts casts;
  private final CastEnvelope cast;
  private final Runnable onAllArrived;
  private final AtomicInteger pending = new AtomicInteger();
  private final Queue<Report> returned = new ConcurrentLinkedQueue<>();

  CastReports(Casts casts, CastEnvelope cast, Runnable onAllArrived) {
    this.casts = casts;
    this.cast = cast;
    this.onAllArrived = onAllArrived;
  }

  void send(CastReturned failures) {
    if (cast.origin().equals(casts.self())) {
      casts.onReturned(failures);
    } else {
      pending.incrementAndGet();
      new Report(failures).post();
    }
  }

  /** Sends the reports that were returned again. */
  void resend() {
    for (int left = returned.size(); left > 0; left--) {
      returned.remove().post();
    }
  }

  /** Logs the reports that were returned, because the cast will not be acknowledged any more. */
  void abandon() {
    for (Report report : returned) {
      casts.links.lost(
          "%s.%s: a cast was not delivered to ranks %s, and its sender on %s is unreachable"
              .formatted(cast.world(), cast.actor(), report.failures.reasons(), cast.origin()));
    }
  }

  boolean wereReturned() {
    return !returned.isEmpty();
  }

  boolean haveAllArrived() {
    return pending.get() == 0;
  }

  private final class Report implements Outgoing.Listener {
    private final CastReturned failures;

    Report(CastReturned failures) {
      this.failures = failures;
    }

    void post() {
      casts.post(cast.origin(), Casts.NOTICES_TARGET, failures, this);
    }

    @Override
    public boolean isAwaited() {
      return cast.awaited();
    }

    @Override
    public void onBegun() {
      if (pending.decrementAndGet() == 0) {
        onAllArrived.run();
      }
    }

    @Override
    public void onReturned(Outgoing message, UndeliverableReason why) {
      returned.add(this);
    }
  }
}
