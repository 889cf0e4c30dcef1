package io.rankmesh;

import akka.Done;
import akka.annotation.InternalApi;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.outputreader.OutputFeed;
import java.util.concurrent.CompletableFuture;

/**
 * The subscription of an output reader ({@link MeshAdmin#receiveOutput}). Thread-safe.
 *
 * @hidden
 */
@InternalApi
public final class OutputSubscription implements AutoCloseable {
  private final Lifetime lifetime;
  private final OutputFeed feed;

  private OutputSubscription(Lifetime lifetime, OutputFeed feed) {
    this.lifetime = lifetime;
    this.feed = feed;
  }

  /** Returns the subscription once it is established. Closes it if the result is cancelled. */
  static CompletableFuture<OutputSubscription> whenEstablished(Lifetime lifetime, OutputFeed feed) {
    CompletableFuture<OutputSubscription> result =
        feed.whenEstablished().thenApply(done -> new OutputSubscription(lifetime, feed));
    result.whenComplete((subscription, failure) -> {
      if (failure != null) {
        feed.close();
      }
    });
    return result;
  }

  /**
   * Receives the rest of the output, and then ends the subscription. Call it after the worlds have
   * terminated: procs that start later are not included.
   *
   * @return completes when the consumer has received the end of each stream, or its loss. The drain
   *     waits for the consumer and for running procs without a timeout, and for an unresponsive
   *     host for at most {@code mesh.client.control-plane-timeout}. Fails as {@link
   *     #whenTerminated} does, and with {@link MeshException} if the subscription is closed first.
   */
  public CompletableFuture<Done> drain() {
    return lifetime.forCaller(feed::drain);
  }

  /**
   * Completes when the subscription is closed or drained.
   *
   * @return fails with any exception that the consumer throws
   */
  public CompletableFuture<Done> whenTerminated() {
    return Callbacks.forCaller(feed.whenTerminated());
  }

  /**
   * Cancels the subscription without blocking. The consumer may still receive an event that is
   * being delivered. Output that was fetched and not yet delivered is dropped; the hosts keep the
   * rest for the next subscription of this reader.
   */
  @Override
  public void close() {
    feed.close();
  }
}
