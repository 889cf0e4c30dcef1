package io.rankmesh.internal.client;

import akka.Done;
import io.rankmesh.MeshException;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Requests a restart, move or drain ({@link Change}), and waits until the control plane has carried
 * it out, like {@code kubectl rollout status}. The operation continues if this client exits.
 */
public record ChangeRequests(ControlPlaneClient client) {
  /**
   * Looks up a world by name, and restarts or moves the selected ranks. Returns their new procs.
   */
  public CompletableFuture<List<ProcInfo>> restart(
      SliceName where, BiFunction<WorldRef, RankSet, Change> change) {
    return new WorldLookup(client)
        .find(where.world())
        .thenCompose(found -> restart(found, Ranks.of(where, found), change));
  }

  /** Restarts or moves ranks. Returns the new procs of all ranks that were restarted. */
  public CompletableFuture<List<ProcInfo>> restart(
      WorldWatch world, Ranks ranks, BiFunction<WorldRef, RankSet, Change> change) {
    return current(world).thenCompose(state -> restart(state.summary(), ranks, change));
  }

  /** Returns the current state of a world. Fails if the world has terminated. */
  private static CompletableFuture<CachedWorld> current(WorldWatch world) {
    return world
        .sync()
        .thenApply(state -> {
          if (state.end().isPresent()) {
            throw new MeshException("world " + state.id() + ": it " + state.end().get().how());
          }
          return state;
        });
  }

  private CompletableFuture<List<ProcInfo>> restart(
      WorldSnapshot before, Ranks selected, BiFunction<WorldRef, RankSet, Change> change) {
    WorldRef world = before.ref();
    RankSet ranks = RankSet.of(selected.requireAllIn(before).chosen());
    Change edit = change.apply(world, ranks);
    String subject = ranks.isEmpty() ? "world " + world : world + "[" + ranks + "]";
    String noun = edit instanceof Change.Move ? "move" : "restart";
    String watch = client.commands().line("world show", world.name());
    return apply(edit, new ChangeCompleted(subject, noun, watch, idleTimeout(List.of(before))))
        .thenCompose(
            restarted -> current(client.watch(world)).thenApply(state -> procs(state, restarted)));
  }

  private static List<ProcInfo> procs(CachedWorld world, RankSet ranks) {
    return ranks.stream().mapToObj(world::rank).flatMap(rank -> rank.proc().stream()).toList();
  }

  /**
   * Sets the number of replicas, and waits until it is stored.
   *
   * @param shard empty for all
   * @param replicas empty for the declared number
   */
  public CompletableFuture<Done> setReplicas(
      WorldId service, OptionalInt shard, Optional<Integer> replicas) {
    if (shard.orElse(0) < 0 || shard.orElse(0) >= ServiceLayout.MAX_RANKS) {
      return CompletableFuture.failedFuture(
          new MeshException(
              "service %s: there is no shard %s".formatted(service, shard.getAsInt())));
    }
    RankSet selected = RankSet.of(shard.stream());
    ChangeCompleted goal =
        new ChangeCompleted(
            "service " + service,
            "change of replicas",
            client.commands().line("world show", service),
            idleTimeout(List.of()));
    return new WorldLookup(client)
        .find(service)
        .thenCompose(found ->
            whenUnderstood(found)
                .thenCompose(
                    _ -> apply(new Change.SetReplicas(found.ref(), selected, replicas), goal)))
        .thenApply(_ -> Done.getInstance());
  }

  /**
   * A control plane that publishes the replicas of a service can set them. No other node has to
   * understand that, so a node that has just crashed holds up nobody who is on call.
   */
  private CompletableFuture<Void> whenUnderstood(WorldSnapshot service) {
    return service.replicas().isPresent()
        ? CompletableFuture.completedFuture(null)
        : new FeatureGate(
                client,
                "setting the replicas of service " + service.world(),
                Change.SetReplicas.REVISION)
            .await(client.settings().controlPlaneTimeout());
  }

  /** Drains a host, and waits until it has shut down. */
  public CompletableFuture<Done> drain(Change.Drain drain) {
    return client
        .snapshot(SnapshotFilter.all())
        .thenCompose(all -> apply(drain, ofHost(drain.node(), "drain", all.worlds())))
        .thenApply(none -> Done.getInstance());
  }

  /** Cancels the drain of a host. */
  public CompletableFuture<Done> cancelDrain(String node) {
    return apply(new Change.CancelDrain(node), ofHost(node, "cancellation of the drain", List.of()))
        .thenApply(none -> Done.getInstance());
  }

  /**
   * Returns how long the client waits for a restart, move or drain that makes no progress. By
   * default, the control plane times out first, and gives a more precise error.
   */
  Duration idleTimeout(List<WorldSnapshot> worlds) {
    return worlds.stream()
        .map(WorldSnapshot::gracePeriod)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO)
        .plus(client.settings().createWorldTimeout());
  }

  private ChangeCompleted ofHost(String node, String noun, List<WorldSnapshot> worlds) {
    return new ChangeCompleted(
        "host on " + node, noun, client.commands().line("top"), idleTimeout(worlds));
  }

  private CompletableFuture<RankSet> apply(Change change, ChangeCompleted goal) {
    return client
        .apply(change)
        .exceptionally(silence -> {
          throw new MeshException(goal.unanswered(Throwables.message(silence)));
        })
        .thenCompose(reply -> await(reply, goal));
  }

  private CompletableFuture<RankSet> await(ChangeReply reply, ChangeCompleted goal) {
    if (reply instanceof ChangeReply.Refused refused) {
      throw new MeshException(refused.refusal().toString());
    }
    Generation generation = ((ChangeReply.Accepted) reply).generation();
    return WorldWaiter.poll(client, goal, () -> client.progress(generation));
  }
}
