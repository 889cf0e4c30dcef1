package io.rankmesh.internal.output;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.MeshException;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.protocol.host.OutputSelection;
import io.rankmesh.topology.SliceName;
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
      Function<SystemSnapshot, OutputSelection> select,
      Consumer<RankOutput> consumer) {
    this.established = client.pending();
    this.ended = client.pending();
    this.receiver =
        client
            .snapshot(SnapshotFilter.all())
            .thenApply(
                state -> {
                  OutputScope scope = new OutputScope(select.apply(state));
                  return client.start(
                      OutputReceiver.create(client, scope, state, consumer, established, ended),
                      "output");
                });
    receiver.whenComplete(
        (started, failure) -> {
          if (failure != null) {
            established.completeExceptionally(failure);
            ended.completeExceptionally(failure);
          }
        });
  }

  /** Feeds the output of all worlds with this reader to the consumer. */
  public static OutputFeed ofReader(
      ControlPlaneClient client, String reader, Consumer<RankOutput> consumer) {
    return new OutputFeed(client, state -> new OutputSelection.OfReader(reader), consumer);
  }

  /** Feeds the output of some ranks to the consumer. */
  public static OutputFeed ofRanks(
      ControlPlaneClient client,
      SliceName where,
      int lastLines,
      boolean follow,
      Consumer<RankOutput> consumer) {
    return new OutputFeed(
        client,
        state ->
            new OutputSelection.OfRanks(
                where.world(), ranks(where, state).set(), lastLines, follow),
        consumer);
  }

  /** Hosts keep the output of a terminated world for a while. */
  private static Ranks ranks(SliceName where, SystemSnapshot state) {
    return state.worlds().stream()
        .filter(world -> world.world().equals(where.world()))
        .findFirst()
        .map(world -> Ranks.of(where, world))
        .orElseGet(() -> Ranks.ofTerminated(where));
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
    return ended.thenApply(
        isDrained -> {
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
