package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.client.Verdict.Reached;
import io.rankmesh.internal.client.WorldWaiter.Wait;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.system.SystemMessage.UpsertWorldReply;
import io.rankmesh.protocol.system.SystemMessage.UpsertWorldReply.NameTaken;
import io.rankmesh.protocol.system.SystemMessage.WorldComparison;
import io.rankmesh.topology.WorldId.WorldRef;
import io.rankmesh.topology.WorldId.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Creates worlds. The code of each specification must have been uploaded. */
public record WorldCreator(ControlPlaneClient client) {
  /** The goal of a caller that does not wait for the ranks. */
  private record Acceptance(WaitLimits limits) implements Goal<Done, Done> {
    @Override
    public Verdict<Done> onChange(WorldEvent.Change change, Instant now) {
      return new Reached<>(Done.getInstance());
    }

    @Override
    public Verdict<Done> onState(Done state, Instant now) {
      return new Reached<>(state);
    }
  }

  /**
   * Returns the world once it is LIVE. A world that does not become LIVE is stopped. If the name
   * belongs to the world of a creator that has fallen silent, waits until that world is gone.
   */
  public CompletableFuture<WorldSnapshot> create(WorldSpec spec) {
    CompletableFuture<WorldSnapshot> result = client.pending();
    create(spec, AwakeClock.nanos(), Optional.empty(), result);
    return result;
  }

  private void create(
      WorldSpec spec,
      long sinceNanos,
      Optional<NameTaken> before,
      CompletableFuture<WorldSnapshot> result) {
    CompletableFuture<WorldSnapshot> attempt = client.pending();
    AtomicReference<NameTaken> taken = new AtomicReference<>();
    result.whenComplete((world, failure) -> attempt.cancel(false));
    client.start(creation(spec, attempt, taken::set), "create");
    attempt.whenComplete(
        (world, failure) -> {
          Optional<NameTaken> now = Optional.ofNullable(taken.get());
          Duration limit = WaitLimits.ofCreation(spec, client.settings()).total().orElseThrow();
          if (failure == null) {
            result.complete(world);
          } else if (now.isEmpty()
              || before.filter(earlier -> hasRenewed(earlier, now.get())).isPresent()
              || AwakeClock.since(sinceNanos).compareTo(limit) > 0) {
            result.completeExceptionally(failure);
          } else if (!result.isDone()) {
            if (before.isEmpty()) {
              CodeUpload.PROGRESS.info(
                  "world {} belongs to another run; waiting in case that has died", spec.id());
            }
            AwakeClock.after(client.settings().retryInterval())
                .thenRun(() -> create(spec, sinceNanos, now, result));
          }
        });
  }

  private static boolean hasRenewed(NameTaken before, NameTaken now) {
    return before.silence().isPresent()
        && now.silence().filter(its -> its.compareTo(before.silence().get()) < 0).isPresent();
  }

  /** Returns the behavior that completes the result of {@link #create}. */
  Behavior<?> creation(
      WorldSpec spec, CompletableFuture<WorldSnapshot> result, Consumer<NameTaken> onTaken) {
    WorldRef ref = new WorldRef(spec.id(), WorldUid.random());
    WorldCreation goal = new WorldCreation(spec, client.settings());
    Wait<Optional<WorldSnapshot>, WorldSnapshot> wait =
        new Wait<>(client, goal, () -> client.snapshot(ref), new CompletableFuture<>());
    CompletableFuture<Done> accepted = new CompletableFuture<>();
    wait.result()
        .whenComplete(
            (world, failure) -> {
              if (failure == null) {
                result.complete(world);
                return;
              }
              CompletableFuture<?> stopped = stopIfAccepted(ref, accepted);
              if (accepted.isDone() && !goal.hasTimedOutInSilence()) {
                stopped.whenComplete((report, notStopped) -> result.completeExceptionally(failure));
              } else {
                result.completeExceptionally(failure); // the stop may never get a reply
              }
            });
    return WorldWaiter.ofNewWorld(
        spec, ref.uid(), owner -> upsert(spec, ref.uid(), owner, accepted, onTaken), wait);
  }

  /** Completes when the control plane has accepted the world. */
  public CompletableFuture<Done> request(WorldSpec spec) {
    WorldRef ref = new WorldRef(spec.id(), WorldUid.random());
    Acceptance goal = new Acceptance(WaitLimits.ofCreation(spec, client.settings()));
    Wait<Done, Done> wait = new Wait<>(client, goal, client::ping);
    CompletableFuture<Done> accepted = new CompletableFuture<>();
    wait.result().exceptionallyCompose(failure -> stopIfAccepted(ref, accepted));
    client.start(
        WorldWaiter.ofNewWorld(
            spec, ref.uid(), owner -> upsert(spec, ref.uid(), owner, accepted, taken -> {}), wait),
        "create");
    return wait.result().copy();
  }

  /** Completes {@code accepted} only if the world is accepted, and before the returned future. */
  private CompletableFuture<?> upsert(
      WorldSpec spec,
      WorldUid uid,
      Optional<ActorRef<WorldEvent>> owner,
      CompletableFuture<Done> accepted,
      Consumer<NameTaken> onTaken) {
    return client
        .upsert(spec, uid, owner)
        .thenAccept(
            reply -> {
              if (reply instanceof UpsertWorldReply.Refused refused) {
                throw new MeshException(refused.refusal().toString());
              } else if (reply instanceof NameTaken taken) {
                onTaken.accept(taken);
                throw new MeshException(taken.refusal().toString());
              }
              accepted.complete(Done.getInstance());
            });
  }

  /** The control plane may accept a world after its creation has failed. */
  private CompletableFuture<Done> stopIfAccepted(WorldRef world, CompletableFuture<Done> accepted) {
    return accepted.thenCompose(done -> client.stop(world).thenApply(report -> done));
  }

  /**
   * Returns the existing world once all its ranks run, or creates it. This never stops a world that
   * another application has created.
   */
  public CompletableFuture<WorldSnapshot> getOrCreate(WorldSpec spec) {
    WorldAcquisition goal = new WorldAcquisition(spec, client.settings());
    return WorldWaiter.follow(
            SnapshotFilter.world(spec.id()), new Wait<>(client, goal, () -> existing(spec)))
        .thenCompose(
            found ->
                found.map(CompletableFuture::completedFuture).orElseGet(() -> createShared(spec)));
  }

  private CompletableFuture<WorldAcquisition.State> existing(WorldSpec spec) {
    return client
        .compare(spec)
        .thenCompose(
            comparison ->
                comparison instanceof WorldComparison.Exists
                    ? client
                        .snapshot(spec.id())
                        .thenApply(world -> new WorldAcquisition.State(comparison, world))
                    : CompletableFuture.completedFuture(
                        new WorldAcquisition.State(comparison, Optional.empty())));
  }

  /** A creation also fails if another application was faster. */
  private CompletableFuture<WorldSnapshot> createShared(WorldSpec spec) {
    return create(spec)
        .exceptionallyCompose(
            failure ->
                client
                    .compare(spec)
                    .handle((now, silence) -> now instanceof WorldComparison.Exists)
                    .thenCompose(
                        exists ->
                            exists ? getOrCreate(spec) : CompletableFuture.failedFuture(failure)));
  }
}
