package io.rankmesh.internal.feed;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A subscription to the events of all worlds for a server, which outlives the mesh: it starts
 * another subscription when one has ended. Each subscription starts with {@link
 * WorldEvent.Current}, so that event also signals a gap. Thread-safe.
 */
public final class EventFeed implements AutoCloseable {
  private static final Executor AFTER_BACKOFF = Background.after(Duration.ofSeconds(1));

  private final Mesh mesh;
  private final Consumer<WorldEvent> consumer;
  private final CompletableFuture<Void> subscribed = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /**
   * Subscribes.
   *
   * @param consumer called with one event at a time; must not block
   */
  public EventFeed(Mesh mesh, Consumer<WorldEvent> consumer) {
    this.mesh = mesh;
    this.consumer = consumer;
    subscribe();
  }

  private void subscribe() {
    if (closed.isDone()) {
      return;
    }
    Futures.always(
        mesh.events(SnapshotFilter.all(), this::onEvent)
            .thenCompose(subscription -> {
              closed.thenRun(subscription::close);
              return subscription.whenTerminated();
            }),
        this::subscribe,
        AFTER_BACKOFF);
  }

  private void onEvent(WorldEvent event) {
    consumer.accept(event);
    if (event instanceof WorldEvent.Current) {
      subscribed.complete(null);
    }
  }

  /** Completes when the consumer has received the initial state. Never fails. */
  public CompletableFuture<Void> whenSubscribed() {
    return subscribed.copy();
  }

  @Override
  public void close() {
    closed.complete(null);
  }
}
