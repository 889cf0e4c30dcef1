package io.rankmesh.internal.link;

import akka.Done;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The futures of the messages whose senders wait for the outcome. Thread-safe. */
@SuppressWarnings("UndefinedEquals") // futures are compared by identity
public final class PendingOutcomes {

  private final Set<CompletableFuture<Done>> pending = ConcurrentHashMap.newKeySet();
  private volatile boolean isTerminated;

  PendingOutcomes() {}

  /** Returns the future for a new message. It fails when the ActorSystem terminates. */
  public CompletableFuture<Done> add() {
    CompletableFuture<Done> outcome = new CompletableFuture<>();
    pending.add(outcome);
    if (isTerminated) {
      abandon(outcome);
    }
    return outcome;
  }

  /**
   * Completes a future of {@link #add}.
   *
   * @param returned one entry for each recipient that did not get the message
   */
  public void complete(CompletableFuture<Done> outcome, List<Undeliverable> returned) {
    if (isTerminated) {
      return;
    }
    pending.remove(outcome);
    if (returned.isEmpty()) {
      outcome.complete(Done.getInstance());
    } else {
      outcome.completeExceptionally(new UndeliverableException(returned));
    }
  }

  /** Fails all futures. */
  void terminate() {
    isTerminated = true;
    pending.forEach(this::abandon);
  }

  private void abandon(CompletableFuture<Done> outcome) {
    pending.remove(outcome);
    outcome.completeExceptionally(
        new IllegalStateException(
            "the ActorSystem was terminated before the outcome of the message was known"));
  }
}
