package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldSnapshot;
import java.util.List;

/**
 * Asks for snapshots while the disks are full, and checks that they arrive and show stored state.
 */
final class QueryChecker {
  private static final long INTERVAL = 1_000;

  /** Only the queries that arrive before a write is overdue may wait for it. */
  private static final long SILENCE_MOST = Times.SLOW_WRITE + 3 * INTERVAL;

  private final Mesh mesh;
  private long silentSince;

  QueryChecker(Mesh mesh) {
    this.mesh = mesh;
    this.silentSince = mesh.clock.now();
  }

  void ask() {
    if (!mesh.store.isFull()) {
      return;
    }
    long now = mesh.clock.now();
    if (mesh.singleton
        .current()
        .filter(plane -> plane.node.isRunning() && plane.hasStoredState())
        .isEmpty()) {
      silentSince = now;
    }
    mesh.checker.check(
        now - silentSince <= SILENCE_MOST, "no query was answered for %s ms", now - silentSince);
    mesh.request(plane -> plane.onSnapshot(worlds -> answered(plane, worlds)));
    mesh.clock.in(INTERVAL, this::ask);
  }

  private void answered(Plane plane, List<WorldSnapshot> worlds) {
    silentSince = mesh.clock.now();
    if (!plane.isNewest()) {
      return;
    }
    for (WorldSnapshot world : worlds) {
      WorldHistory history = mesh.checker.worlds.of(world.labels());
      mesh.checker.check(
          history == null || history.kept.isPresent(),
          "a query shows %s, which is not stored",
          history);
    }
  }
}
