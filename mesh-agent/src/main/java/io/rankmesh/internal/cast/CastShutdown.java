package io.rankmesh.internal.cast;

import akka.Done;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.protocol.time.AwakeClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finishes the casts and asks that have reached a node before it exits. A cast that the node does
 * not acknowledge has an unknown outcome for its members here.
 *
 * <p>Members that have not begun are reported by the usual checks.
 */
record CastShutdown(ActorSystem<?> system, Casts casts, long start, CompletableFuture<Done> done) {
  /** Completes when nothing is left, or after {@link LinkSettings#linger}. */
  static CompletionStage<Done> run(ActorSystem<?> system, Casts casts) {
    CastShutdown shutdown =
        new CastShutdown(system, casts, AwakeClock.nanos(), new CompletableFuture<>());
    shutdown.check();
    return shutdown.done;
  }

  private boolean isFinished() {
    return casts.open.isAcknowledged() && casts.asks.isFlushed();
  }

  private void check() {
    LinkSettings limits = casts.links.settings();
    long waited = AwakeClock.nanos() - start;
    if (isFinished() || waited >= limits.linger()) {
      done.complete(Done.getInstance());
      return;
    }

    system
        .scheduler()
        .scheduleOnce(Duration.ofNanos(limits.ackDelay()), this::check, system.executionContext());
  }
}
