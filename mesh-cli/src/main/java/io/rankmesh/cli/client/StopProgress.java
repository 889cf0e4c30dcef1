package io.rankmesh.cli.client;

import io.rankmesh.Mesh;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reports the ranks that a slow stop is still waiting for. */
public final class StopProgress {
  private static final Duration FIRST_DELAY = Duration.ofSeconds(3);
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  private final Mesh mesh;
  private final Predicate<WorldId> worlds;
  private final CompletableFuture<?> stop;
  private final Consumer<String> log;

  private StopProgress(
      Mesh mesh, Predicate<WorldId> worlds, CompletableFuture<?> stop, Consumer<String> log) {
    this.mesh = mesh;
    this.worlds = worlds;
    this.stop = stop;
    this.log = log;
  }

  /** Logs the state of these worlds at intervals, until the stop has completed. */
  public static void report(
      Mesh mesh, Predicate<WorldId> worlds, CompletableFuture<?> stop, Consumer<String> log) {
    new StopProgress(mesh, worlds, stop, log).reportAfter(FIRST_DELAY);
  }

  private void reportAfter(Duration delay) {
    Background.after(delay).execute(this::reportNow);
  }

  private void reportNow() {
    if (stop.isDone()) {
      return;
    }
    mesh.snapshot(SnapshotFilter.all())
        .thenAccept(system ->
            system.worlds().stream()
                .filter(world -> worlds.test(world.world()))
                .map(this::text)
                .forEach(log));
    reportAfter(INTERVAL);
  }

  private String text(WorldSnapshot world) {
    RankSet running =
        RankSet.of(
            world.procs().stream()
                .filter(proc -> proc.health() instanceof ProcHealth.Alive)
                .mapToInt(proc -> proc.proc().rank().value()));
    return ("waiting for %s to stop; the grace period is %s s. To kill the ranks now, run"
            + " `%s`")
        .formatted(
            running.isEmpty() ? world.world() : world.world() + "[" + running + "]",
            world.gracePeriod().toSeconds(),
            mesh.admin().commands().line("rank signal", world.world(), "KILL"));
  }
}
