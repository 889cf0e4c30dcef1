package io.rankmesh;

import akka.Done;
import java.util.concurrent.CompletableFuture;

/** A subscription to world events or to the output of ranks, active until closed. Thread-safe. */
public final class EventSubscription implements AutoCloseable {
  private final Runnable close;
  private final CompletableFuture<Done> ended;

  private EventSubscription(Runnable close, CompletableFuture<Done> ended) {
    this.close = close;
    this.ended = ended;
  }

  /**
   * Returns the subscription once it is established. Closes it if the caller has cancelled the
   * result or let it time out.
   */
  static CompletableFuture<EventSubscription> whenEstablished(
      CompletableFuture<Done> established, CompletableFuture<Done> ended, Runnable close) {
    CompletableFuture<EventSubscription> result =
        established.thenApply(done -> new EventSubscription(close, ended));
    result.whenComplete(
        (subscription, failure) -> {
          if (failure != null) {
            close.run();
          }
        });
    return result;
  }

  /**
   * Completes when the subscription was closed, has delivered everything, or the ActorSystem has
   * terminated.
   *
   * @return fails with {@link MeshException} if the control plane does not respond for six times
   *     {@code mesh.client.subscription-renewal}, and with any exception that the consumer throws
   */
  public CompletableFuture<Done> whenTerminated() {
    return ended.copy();
  }

  /**
   * Ends the subscription without blocking. The consumer may still receive an event that is being
   * delivered.
   */
  @Override
  public void close() {
    close.run();
  }
}
