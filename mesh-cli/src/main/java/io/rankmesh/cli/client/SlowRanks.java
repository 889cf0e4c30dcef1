package io.rankmesh.cli.client;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.concurrent.Background;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reports the ranks that a slow operation is still waiting for. */
public final class SlowRanks {
  private static final long DELAY_MS = 5_000;

  private SlowRanks() {}

  /** Logs the ranks that have not started after 5 s, unless the operation has completed. */
  public static void report(
      Mesh mesh, SnapshotFilter worlds, CompletableFuture<?> operation, Consumer<String> log) {
    Background.after(Duration.ofMillis(DELAY_MS))
        .execute(() -> {
          if (!operation.isDone()) {
            print(mesh, worlds, log);
          }
        });
  }

  private static void print(Mesh mesh, SnapshotFilter worlds, Consumer<String> log) {
    mesh.snapshot(worlds)
        .thenAccept(snapshot ->
            snapshot.worlds().stream()
                .flatMap(world -> world.pending().stream())
                .forEach(pending -> log.accept(pending.toString())));
  }
}
