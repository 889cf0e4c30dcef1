package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.error.Throwables;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Passes a snapshot of the matching worlds to a consumer, and then each of their events at most
 * once.
 *
 * @param terminated completes or fails when the stream ends: when it is closed, when the first
 *     state does not arrive, when the consumer throws, or when the control plane is gone
 */
public record EventStream(
    SnapshotFilter filter, Consumer<WorldEvent> consumer, CompletableFuture<Done> terminated)
    implements WorldSubscription.Listener {

  /** Subscribes to the control plane's world events. Returns the action that closes the stream. */
  public Runnable start(ControlPlaneClient client) {
    ActorRef<WorldSubscription.Command> actor =
        client.start(WorldSubscription.create(client, filter, this), "events");
    if (actor.equals(client.system().deadLetters())) {
      onClosed();
    }
    Runnable close = () -> actor.tell(new WorldSubscription.Close());
    Futures.always(terminated, close);
    return close;
  }

  @Override
  public void onUpdate(WorldCache.Applied update) {
    if (!terminated.isDone()) {
      try {
        update.events().forEach(event -> consumer.accept(withMatchingProcs(event)));
      } catch (Throwable e) {
        terminated.completeExceptionally(Throwables.readable(e));
      }
    }
  }

  private WorldEvent withMatchingProcs(WorldEvent event) {
    if (!(event instanceof WorldEvent.Current current) || filter.procLabels().isEmpty()) {
      return event;
    }
    SystemSnapshot all = current.snapshot();
    List<WorldSnapshot> worlds = all.worlds().stream().map(filter::selectProcs).toList();
    return new WorldEvent.Current(
        new SystemSnapshot(worlds, List.of(), all.executionId(), all.epoch()));
  }

  @Override
  public void onEnded(Optional<MeshException> outage) {
    outage.ifPresentOrElse(terminated::completeExceptionally, this::onClosed);
  }

  @Override
  public void onStateOverdue(MeshException error) {
    terminated.completeExceptionally(error);
  }

  @Override
  public void onClosed() {
    terminated.complete(Done.getInstance());
  }
}
