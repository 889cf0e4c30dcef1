package io.rankmesh.internal.proc.lifecycle;

import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.topology.ActorId;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The supplier that an actor has registered with {@link
 * io.rankmesh.actor.ActorRuntime#reportProgress}. Thread-safe.
 */
final class ProgressReport {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedRuntime.class);

  private final ActorId actor;
  private final Supplier<PeerProgress> supplier;
  private final AtomicLong takenNanos = new AtomicLong();
  private volatile boolean hasFailed;

  ProgressReport(ActorId actor, Supplier<PeerProgress> supplier) {
    this.actor = actor;
    this.supplier = Objects.requireNonNull(supplier, "progress");
  }

  /** Calls the supplier. Returns empty if it throws, which is logged once. */
  Optional<PeerProgress> read() {
    try {
      return Optional.of(Objects.requireNonNull(supplier.get(), "progress"));
    } catch (RuntimeException | Error e) {
      if (!hasFailed) {
        hasFailed = true;
        LOG.warn("{}: can't report its progress", actor, e);
      }
      return Optional.empty();
    }
  }

  /** Returns the increase of the reported waiting time since the previous call. */
  Optional<Long> takeWaitedNanos() {
    return read()
        .flatMap(PeerProgress::waited)
        .map(TimeUnit.NANOSECONDS::convert)
        .map(total -> Math.max(0, total - takenNanos.getAndAccumulate(total, Math::max)));
  }
}
