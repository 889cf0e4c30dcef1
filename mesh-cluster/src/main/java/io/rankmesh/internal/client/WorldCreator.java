package io.rankmesh.internal.client;

import akka.Done;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.protocol.WorldComparison;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.UpsertWorldReply.NameTaken;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates worlds. The code of each specification must have been uploaded. */
public record WorldCreator(ControlPlaneClient client) {
  /**
   * Creates a world, and returns its {@link WorldWatch} once it is LIVE. Stops the world if it does
   * not become LIVE. If a world whose creator is unresponsive has the name, first waits until that
   * world is gone.
   */
  public CompletableFuture<WorldWatch> create(WorldSpec spec) {
    CompletableFuture<WorldWatch> result = client.pending();
    create(spec, AwakeClock.nanos(), Optional.empty(), result);
    return result;
  }

  private void create(
      WorldSpec spec,
      long sinceNanos,
      Optional<NameTaken> before,
      CompletableFuture<WorldWatch> result) {
    WorldRef ref = new WorldRef(spec.id(), WorldUid.random());
    upsert(spec, ref)
        .thenCompose(reply -> {
          if (reply instanceof NameTaken taken && mayBeFreed(spec, sinceNanos, before, taken)) {
            return AwakeClock.after(client.settings().retryInterval())
                .thenRun(() -> {
                  if (!result.isDone()) {
                    create(spec, sinceNanos, Optional.of(taken), result);
                  }
                });
          }
          requireAccepted(reply);
          return awaitLive(spec, client.watch(ref)).thenAccept(result::complete);
        })
        .exceptionally(failure -> {
          result.completeExceptionally(Throwables.unwrap(failure));
          return null;
        });
  }

  /**
   * Returns whether to keep waiting for a world name that is taken. The wait ends at the creation's
   * time limit, or when the other creator proves to be alive by renewing its subscription.
   */
  private boolean mayBeFreed(
      WorldSpec spec, long sinceNanos, Optional<NameTaken> before, NameTaken now) {
    if (before.isEmpty()) {
      CodeUpload.PROGRESS.info(
          "world {} exists already; waiting in case its creator has died", spec.id());
    }
    Optional<Duration> earlier = before.flatMap(NameTaken::silence);
    boolean hasRenewed =
        earlier.isPresent()
            && now.silence().filter(since -> since.compareTo(earlier.get()) < 0).isPresent();
    Duration limit = WaitLimits.ofCreation(spec, client.settings()).total().orElseThrow();
    return !hasRenewed && AwakeClock.since(sinceNanos).compareTo(limit) <= 0;
  }

  /**
   * Waits until a world is LIVE, and otherwise stops it. The result fails only after that stop has
   * freed the name, unless the control plane is silent.
   */
  private CompletableFuture<WorldWatch> awaitLive(WorldSpec spec, WorldWatch watch) {
    WorldCreation goal = new WorldCreation(spec, client.settings());
    return WorldWaiter.follow(watch, goal)
        .thenApply(live -> watch)
        .exceptionallyCompose(failure -> {
          CompletableFuture<?> stopped = stop(watch.ref(), Optional.of(watch));
          return goal.hasTimedOutInSilence()
              ? CompletableFuture.failedFuture(failure)
              : stopped.thenCompose(any -> CompletableFuture.failedFuture(failure));
        });
  }

  /**
   * Asks the control plane to create a world. Completes when it accepts, without waiting for the
   * ranks to start.
   */
  public CompletableFuture<Done> request(WorldSpec spec) {
    return upsert(spec, new WorldRef(spec.id(), WorldUid.random()))
        .thenApply(WorldCreator::requireAccepted);
  }

  /**
   * Asks the control plane to create a world. If it accepts only after the creation has timed out,
   * stops the world again.
   */
  private CompletableFuture<UpsertWorldReply> upsert(WorldSpec spec, WorldRef ref) {
    Optional<WorldWatch> creator =
        Optional.of(ref).filter(any -> spec.stopsOnCreatorExit()).map(client::watch);
    creator.ifPresent(WorldWatch::own);
    CompletableFuture<UpsertWorldReply> inTime = client.pending();
    WaitLimits limits = WaitLimits.ofCreation(spec, client.settings());
    Duration limit = limits.idle().or(limits::total).orElseThrow();
    String late =
        "world "
            + spec.id()
            + ": "
            + ControlPlaneClient.silence(
                "reply to the request to create it", WallClock.now(), limit);
    AwakeClock.onTimeout(
        inTime, limit, () -> inTime.completeExceptionally(new MeshException(late)));
    client
        .upsert(spec, ref.uid(), creator.map(WorldWatch::subscriber))
        .whenComplete((reply, failure) -> {
          boolean isInTime =
              failure == null ? inTime.complete(reply) : inTime.completeExceptionally(failure);
          if (!(reply instanceof UpsertWorldReply.Accepted)) {
            creator.ifPresent(WorldWatch::abandon);
          } else if (!isInTime) {
            stop(ref, creator);
          }
        });
    return inTime;
  }

  /**
   * Stops a world whose creation has failed. If the stop fails too, closes the world's {@link
   * WorldWatch}. The result never fails.
   */
  private CompletableFuture<?> stop(WorldRef world, Optional<WorldWatch> watch) {
    return client
        .stop(world)
        .exceptionally(silence -> {
          watch.ifPresent(WorldWatch::abandon);
          return null;
        });
  }

  private static Done requireAccepted(UpsertWorldReply reply) {
    if (reply instanceof UpsertWorldReply.Refused refused) {
      throw new MeshException(refused.refusal().toString());
    } else if (reply instanceof NameTaken taken) {
      throw new MeshException(taken.refusal().toString());
    }
    return Done.getInstance();
  }

  /**
   * Returns the {@link WorldWatch} of the existing world once all its ranks run, or creates the
   * world if there is none. This never stops a world that another application has created.
   */
  public CompletableFuture<WorldWatch> getOrCreate(WorldSpec spec) {
    return WorldWaiter.poll(
            client, new WorldAcquisition(spec, client.settings()), () -> existing(spec))
        .thenCompose(found ->
            found.map(new WorldLookup(client)::settled).orElseGet(() -> createShared(spec)));
  }

  private CompletableFuture<WorldAcquisition.State> existing(WorldSpec spec) {
    return client
        .compare(spec)
        .thenCompose(comparison ->
            comparison instanceof WorldComparison.Exists
                ? client
                    .snapshot(spec.id())
                    .thenApply(world -> new WorldAcquisition.State(comparison, world))
                : CompletableFuture.completedFuture(
                    new WorldAcquisition.State(comparison, Optional.empty())));
  }

  /** Creates a world. If another application has created it first, returns that world instead. */
  private CompletableFuture<WorldWatch> createShared(WorldSpec spec) {
    return create(spec)
        .exceptionallyCompose(failure ->
            Futures.attempt(client.compare(spec))
                .thenApply(now -> now.orElse(null) instanceof WorldComparison.Exists)
                .thenCompose(exists ->
                    exists ? getOrCreate(spec) : CompletableFuture.failedFuture(failure)));
  }
}
