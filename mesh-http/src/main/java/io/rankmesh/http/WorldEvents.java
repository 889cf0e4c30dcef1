package io.rankmesh.http;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.report.EventReport;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The events of all worlds, from one subscription that all readers share. Thread-safe. */
final class WorldEvents implements AutoCloseable {
  private static final Executor LATER = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  /** The state of the worlds, which includes all events up to a position. */
  record State(long position, SystemSnapshot snapshot) {}

  private final Mesh mesh;
  private final EventBuffer buffer;
  private final Consumer<WorldEvent> listener;
  private final CompletableFuture<Void> subscribed = new CompletableFuture<>();
  private final SharedRequest<State> state;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /**
   * @param listener receives each event before its readers do; must not block
   */
  WorldEvents(Mesh mesh, EventBuffer buffer, Consumer<WorldEvent> listener) {
    this.mesh = mesh;
    this.buffer = buffer;
    this.listener = listener;
    this.state = new SharedRequest<>(this::request, System::nanoTime);
    subscribe();
  }

  private void subscribe() {
    if (closed.isDone()) {
      return;
    }
    mesh.events(SnapshotFilter.all(), this::onEvent)
        .thenCompose(
            events -> {
              closed.thenRun(events::close);
              return events.whenTerminated();
            })
        .exceptionallyAsync(silence -> resubscribe(), LATER);
  }

  private akka.Done resubscribe() {
    subscribe();
    return akka.Done.getInstance();
  }

  /** The state arrives at the start, and again when events may have been lost. */
  private void onEvent(WorldEvent event) {
    listener.accept(event);
    if (event instanceof WorldEvent.Change change) {
      buffer.add(change.world().name(), json(event));
    } else if (((WorldEvent.Current) event).snapshot().last() && !subscribed.complete(null)) {
      buffer.clear();
    }
  }

  static String json(WorldEvent event) {
    return EventReport.of(event, Instant.now().atZone(ZoneOffset.UTC)).jsonLine();
  }

  /** Returns the current state, at most a second old. */
  CompletableFuture<State> state() {
    return state.get();
  }

  private CompletableFuture<State> request() {
    return subscribed.thenCompose(
        active -> {
          long position = buffer.last();
          return mesh.snapshot(SnapshotFilter.all())
              .thenApply(snapshot -> new State(position, snapshot));
        });
  }

  @Override
  public void close() {
    closed.complete(null);
  }
}
