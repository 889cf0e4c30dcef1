package io.rankmesh.internal.messaging;

import akka.Done;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.protocol.ReturnedMessage;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The outcome of the envelopes that a sender has sent with one call. Thread-safe. */
public final class Outcome implements Outgoing.Listener {
  private final Lifetime lifetime;
  private final UnaryOperator<ReturnedMessage> naming;
  private final Consumer<ReturnedMessage> onReturned;
  private final Executor executor;
  private final CompletableFuture<Done> future;
  private final AtomicInteger open;
  private final Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();

  /**
   * Creates the outcome that a sender waits for.
   *
   * @param envelopes at least 1
   * @param naming adds the name of its receiver to a returned message
   * @param onReturned called by the executor, before the future completes
   */
  public Outcome(
      Router router,
      int envelopes,
      UnaryOperator<ReturnedMessage> naming,
      Consumer<ReturnedMessage> onReturned,
      Executor executor) {
    this.naming = naming;
    this.executor = executor;
    this.lifetime = router.links.lifetime();
    this.onReturned = onReturned;
    this.future = lifetime.pending();
    this.open = new AtomicInteger(envelopes);
  }

  /**
   * Returns a future that completes when each envelope has been delivered or returned. It fails if
   * any envelope was returned.
   */
  public CompletableFuture<Done> future() {
    return Callbacks.forCaller(future);
  }

  @Override
  public boolean isAwaited() {
    return true;
  }

  @Override
  public void onBegun() {
    settle();
  }

  @Override
  public void onReturned(ReturnedMessage unnamed) {
    ReturnedMessage message = naming.apply(unnamed);
    returned.add(message);
    executor.execute(() -> {
      onReturned.accept(message);
      settle();
    });
  }

  private void settle() {
    if (open.decrementAndGet() == 0) {
      lifetime.complete(
          future,
          Done.getInstance(),
          returned.isEmpty() ? null : new UndeliverableException(List.copyOf(returned)));
    }
  }
}
