package io.rankmesh.testkit;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import io.rankmesh.topology.ProcAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The injected faults of one rank in this JVM. Thread-safe. */
final class RankFaults {
  private static final Map<ProcAddress, RankFaults> ALL = new ConcurrentHashMap<>();

  private final AtomicInteger failures = new AtomicInteger();
  private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

  private RankFaults() {}

  static RankFaults of(ProcAddress rank) {
    return ALL.computeIfAbsent(rank, address -> new RankFaults());
  }

  /** Returns the faults of the rank to which an actor belongs. Its parent is the rank's agent. */
  static RankFaults around(ActorRef actor, ActorSystem system) {
    return of(
        new ProcAddress(
            actor
                .path()
                .parent()
                .toSerializationFormatWithAddress(
                    ((ExtendedActorSystem) system).provider().getDefaultAddress())));
  }

  synchronized void pause() {
    if (resumed.isDone()) {
      resumed = new CompletableFuture<>();
    }
  }

  synchronized void resume() {
    resumed.complete(null);
  }

  /** Blocks while the rank is paused. */
  void awaitResumed() {
    resumed.join();
  }

  void failNext() {
    failures.incrementAndGet();
  }

  /** Returns true once for each call of {@link #failNext}. */
  boolean takeFailure() {
    return failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
  }
}
