package io.rankmesh;

import akka.Done;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Lifetime;
import java.util.concurrent.CompletableFuture;

/** A subscription to world events or to the output of ranks, active until closed. Thread-safe. */
public final class EventSubscription implements AutoCloseable {
  private final Runnable close;
  private final CompletableFuture<Done> terminated;

  private EventSubscription(Runnable close, CompletableFuture<Done> terminated) {
    this.close = close;
    this.terminated = terminated;
  }

  /**
   * Returns the subscription once it is established. Closes it if the result is cancelled or times
   * out.
   */
  static CompletableFuture<EventSubscription> whenEstablished(
      Lifetime lifetime,
      CompletableFuture<Done> established,
      CompletableFuture<Done> terminated,
      Runnable close) {
    CompletableFuture<EventSubscription> result =
        lifetime.forCaller(
            () -> established.thenApply(done -> new EventSubscription(close, terminated)));
    result.whenComplete((subscription, failure) -> {
      if (failure != null) {
        close.run();
      }
    });
    return result;
  }

  /**
   * Completes when the subscription is closed or has delivered everything, when the mesh was shut
   * down, or when the ActorSystem terminates.
   *
   * @return fails with {@link MeshException} if the control plane does not respond for {@code
   *     mesh.tolerated-outage}, and with any exception that the consumer throws
   */
  public CompletableFuture<Done> whenTerminated() {
    return Callbacks.forCaller(terminated.copy());
  }

  /**
   * Cancels the subscription without blocking. The consumer may still receive an event that is
   * being delivered.
   */
  @Override
  public void close() {
    close.run();
  }
}
