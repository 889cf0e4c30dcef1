package io.rankmesh.internal.outputreader;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.MeshException;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldUid;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts and controls an {@link OutputReceiver}. Thread-safe. */
public final class OutputFeed {
  private final CompletableFuture<Done> established;
  private final CompletableFuture<Boolean> ended;
  private final CompletableFuture<ActorRef<OutputReceiver.Command>> receiver;

  private OutputFeed(
      ControlPlaneClient client,
      Function<SystemSnapshot, CompletableFuture<OutputScope>> select,
      Consumer<RankOutput> consumer) {
    this.established = client.pending();
    this.ended = new CompletableFuture<>();
    this.receiver =
        client
            .snapshot(SnapshotFilter.all())
            .thenCompose(state ->
                select
                    .apply(state)
                    .thenApply(scope ->
                        client.start(
                            OutputReceiver.create(
                                client, scope, state, consumer, established, ended),
                            "output")));
    receiver.whenComplete((started, failure) -> {
      if (failure != null) {
        established.completeExceptionally(failure);
        ended.completeExceptionally(failure);
      }
    });
  }

  /** Feeds the output of all worlds with this reader to the consumer. */
  public static OutputFeed ofReader(
      ControlPlaneClient client, String reader, Consumer<RankOutput> consumer) {
    OutputScope scope = new OutputScope(new OutputSelection.OfReader(reader), Optional.empty());
    return new OutputFeed(client, state -> CompletableFuture.completedFuture(scope), consumer);
  }

  /** Feeds the output of some ranks to the consumer. */
  public static OutputFeed ofRanks(
      ControlPlaneClient client,
      SliceName where,
      int lastLines,
      boolean follow,
      Consumer<RankOutput> consumer) {
    return new OutputFeed(
        client, state -> scope(client, where, lastLines, follow, state), consumer);
  }

  /**
   * Resolves a slice against the existing or finished world. An unknown world is no error, because
   * hosts may still have its output.
   */
  private static CompletableFuture<OutputScope> scope(
      ControlPlaneClient client,
      SliceName where,
      int lastLines,
      boolean follow,
      SystemSnapshot state) {
    Optional<WorldSnapshot> existing =
        state.worlds().stream().filter(world -> world.world().equals(where.world())).findFirst();
    CompletableFuture<Optional<FinishedWorld>> lookup =
        existing.isPresent()
            ? CompletableFuture.completedFuture(Optional.empty())
            : client.finished(where.world(), Optional.empty());
    return lookup.thenApply(finished -> {
      Optional<WorldSnapshot> known = existing.or(() -> finished.map(FinishedWorld::last));
      Optional<WorldUid> uid =
          known.map(WorldSnapshot::uid).filter(id -> !id.equals(WorldUid.NONE));
      Ranks ranks =
          known.map(world -> Ranks.of(where, world)).orElseGet(() -> Ranks.ofTerminated(where));
      return new OutputScope(
          new OutputSelection.OfRanks(where.world(), uid, ranks.set(), lastLines, follow),
          finished);
    });
  }

  /** Completes when the feed is sure to include all later output of the hosts that reply. */
  public CompletableFuture<Done> whenEstablished() {
    return established.copy();
  }

  public CompletableFuture<Done> whenTerminated() {
    return ended.thenApply(isDrained -> Done.getInstance());
  }

  /** Ends the feed after the last output. Fails if it ends earlier. */
  public CompletableFuture<Done> drain() {
    receiver.thenAccept(actor -> actor.tell(new OutputReceiver.Drain()));
    return ended.thenApply(isDrained -> {
      if (!isDrained) {
        throw new MeshException("output: the subscription was closed before it was drained");
      }
      return Done.getInstance();
    });
  }

  public void close() {
    receiver.thenAccept(actor -> actor.tell(new OutputReceiver.Close()));
  }
}
