package io.rankmesh.internal.client;

import akka.actor.typed.ActorSystem;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.system.WorldComparison;
import io.rankmesh.protocol.time.AwakeClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Gets or creates one world. Polls the control plane until the world runs or its name is free. It
 * never stops a world that another application has created. Only one step runs at a time.
 */
public final class WorldAcquisition {
  private final ControlPlaneClient client;
  private final WorldSpec spec;
  private final CompletableFuture<WorldSnapshot> result;
  private long waitingSinceNanos = AwakeClock.nanos();
  private List<String> awaited = List.of();

  private WorldAcquisition(ControlPlaneClient client, WorldSpec spec) {
    this.client = client;
    this.spec = spec;
    this.result = client.pending();
  }

  /**
   * Returns the world once all its ranks run.
   *
   * @param spec its code has been uploaded
   */
  public static CompletableFuture<WorldSnapshot> start(ControlPlaneClient client, WorldSpec spec) {
    WorldAcquisition acquisition = new WorldAcquisition(client, spec);
    acquisition.check();
    return acquisition.result;
  }

  private void check() {
    then(client.compare(spec), this::onCompared);
  }

  private void onCompared(WorldComparison comparison) {
    if (comparison instanceof WorldComparison.Absent) {
      create();
    } else if (!(comparison instanceof WorldComparison.Exists exists)) {
      await(List.of("the previous world of this name is being stopped"));
    } else if (exists.differences().isEmpty()) {
      then(client.snapshot(SnapshotFilter.world(spec.id())), now -> onSnapshot(now.worlds()));
    } else {
      fail(
          "it exists, but differs from the specification; stop it first, or use it as it is with Mesh.world",
          exists.differences());
    }
  }

  /** A creation also fails if another application was faster. */
  private void create() {
    CompletableFuture<WorldSnapshot> created = client.pending();
    client.start(WorldCreation.create(client, spec, created), "create");
    created.whenComplete(
        (world, failure) -> {
          if (failure == null) {
            result.complete(world);
          } else {
            client.compare(spec).whenComplete((now, silence) -> onNotCreated(now, failure));
          }
        });
  }

  private void onNotCreated(WorldComparison now, Throwable failure) {
    if (now instanceof WorldComparison.Exists) {
      onCompared(now);
    } else {
      result.completeExceptionally(failure);
    }
  }

  private void onSnapshot(List<WorldSnapshot> found) {
    if (found.isEmpty()) {
      check();
      return;
    }
    List<String> missing = Ranks.ALL.missing(found.get(0));
    Optional<String> obstacle = RunningRanks.obstacle(found.get(0), Ranks.ALL);
    if (missing.isEmpty()) {
      result.complete(found.get(0));
    } else if (obstacle.isPresent()) {
      fail(obstacle.get(), missing);
    } else {
      await(missing);
    }
  }

  /** Without a timeout in the specification, each change counts as progress. */
  private void await(List<String> what) {
    if (!what.equals(awaited)) {
      awaited = what;
      waitingSinceNanos = spec.timeout().isEmpty() ? AwakeClock.nanos() : waitingSinceNanos;
      CodeUpload.PROGRESS.info(
          "world {} is not live yet:{}", spec.id(), TerminationCause.lines(what));
    }
    Duration timeout = spec.timeout().orElse(client.settings().createWorldTimeout());
    ActorSystem<?> system = client.system();
    if (AwakeClock.nanos() - waitingSinceNanos > timeout.toNanos()) {
      fail("not live after a wait of " + timeout.toMillis() + " ms; try again, or stop it", what);
    } else {
      system
          .scheduler()
          .scheduleOnce(client.settings().retryInterval(), this::check, system.executionContext());
    }
  }

  private <T> void then(CompletableFuture<T> reply, Consumer<T> step) {
    reply
        .thenAccept(step)
        .exceptionally(
            failure -> {
              result.completeExceptionally(failure);
              return null;
            });
  }

  private void fail(String why, List<String> details) {
    String text = "world " + spec.id() + ": " + why + TerminationCause.lines(details);
    result.completeExceptionally(new MeshException(text));
  }
}
