package io.rankmesh.cli.run;

import akka.Done;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.Signal;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.view.StacksView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The worlds of one job. They carry its id as a label, keep their output for it, share its grace
 * period, and stop with their creator.
 *
 * @param id unique among the jobs of a mesh; a PID is not, because jobs start on many machines
 */
record JobWorlds(String id, Duration gracePeriod) {
  private static final String LABEL = "job";

  /** The time after the grace period in which a world is killed and its exits are reported. */
  private static final Duration KILL_TIME = Duration.ofSeconds(2);

  static JobWorlds withNewId(Duration gracePeriod) {
    return new JobWorlds(UUID.randomUUID().toString().substring(0, 8), gracePeriod);
  }

  /** Makes a world part of the job. */
  WorldSpec include(WorldSpec world) {
    return world
        .withLabel(LABEL, id)
        .withOutputReader(id)
        .withGracePeriod(gracePeriod)
        .withStopOnCreatorExit();
  }

  /** Returns the settings that have the effect of {@link #include} on all worlds of a driver. */
  Config driverSettings() {
    return ConfigFactory.parseMap(
            Map.of(
                "labels." + LABEL,
                id,
                "output-reader",
                id,
                "grace-period",
                gracePeriod.toMillis() + "ms",
                "stop-with-creator",
                true))
        .atPath("mesh.client");
  }

  CompletableFuture<?> stop(Mesh mesh) {
    return mesh.admin().stop(filter());
  }

  /**
   * After the driver has failed, marks the job's last world as failed, and those that stopped
   * together with it. They often stop before the driver's exit code is known.
   */
  CompletableFuture<Void> markFailed(Mesh mesh, String cause) {
    return mesh.admin()
        .finishedWorlds()
        .thenAccept(all -> {
          List<FinishedWorld> own =
              all.stream().filter(one -> filter().matches(one.last())).toList();
          own.stream()
              .filter(one -> stoppedTogether(one.finishedAt(), own.get(0).finishedAt()))
              .forEach(one -> mesh.admin().markFailed(one, cause));
        });
  }

  /**
   * Returns whether two worlds finished so close together that the same stop may have ended both.
   */
  boolean stoppedTogether(Instant earlier, Instant later) {
    return !earlier.plus(gracePeriod).plus(KILL_TIME).isBefore(later);
  }

  /** Returns whether the control plane has a world of this job that is not stopping. */
  CompletableFuture<Boolean> isRunning(Mesh mesh) {
    return mesh.snapshot(filter())
        .thenApply(all -> !all.worlds().stream().allMatch(WorldSnapshot::isStopping));
  }

  CompletableFuture<Done> signal(Mesh mesh, Signal signal) {
    return mesh.admin().signal(filter(), signal);
  }

  /** Passes the output of {@code mesh stacks} for each of the job's worlds to {@code texts}. */
  CompletableFuture<Done> stacks(Mesh mesh, Consumer<String> texts) {
    return forEach(
        mesh,
        world ->
            mesh.admin()
                .stacks(SliceName.all(world))
                .thenAccept(
                    stacks -> texts.accept(TextRenderer.stacks(StacksView.of(stacks), false))));
  }

  /**
   * Passes each distinct warning of the job's ranks to {@code lines}, once, with the first rank
   * that causes it.
   */
  CompletableFuture<EventSubscription> warnings(Mesh mesh, Consumer<String> lines) {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    return mesh.events(
        filter(),
        event -> {
          if (event instanceof WorldEvent.ProcWarning warning && seen.add(warning.warning())) {
            lines.accept(warning.proc() + " " + warning.warning());
          }
        });
  }

  private SnapshotFilter filter() {
    return new SnapshotFilter(List.of(), Labels.of(LABEL, id), Labels.none());
  }

  private CompletableFuture<Done> forEach(
      Mesh mesh, Function<WorldId, CompletableFuture<?>> action) {
    return mesh.snapshot(filter())
        .thenCompose(snapshot ->
            CompletableFuture.allOf(
                snapshot.worlds().stream()
                    .map(WorldSnapshot::world)
                    .map(action)
                    .toArray(CompletableFuture[]::new)))
        .thenApply(all -> Done.getInstance());
  }
}
