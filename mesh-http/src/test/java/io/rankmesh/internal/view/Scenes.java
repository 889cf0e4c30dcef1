package io.rankmesh.internal.view;

import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Sample worlds for reports. */
final class Scenes {
  static final WorldId TRAIN = new WorldId("train");
  static final String NODE = "akka://mesh@10.0.0.1:25521";

  /** Rank 1 has exited with code 3, and rank 2 has not joined. */
  static final WorldSnapshot UNHEALTHY =
      new WorldSnapshot(
          TRAIN,
          Shape.parse("host=1,slot=3"),
          new WorldStatus.Unhealthy(Instant.parse("2026-11-21T17:00:00Z")),
          Labels.of("team", "a"),
          List.of(new HostInfo(HostId.of(TRAIN, 0), NODE, RankSet.range(0, 3))),
          List.of(
              proc(0, 4711, new ProcHealth.Alive(), Labels.of("gpu", "h1")),
              proc(
                  1,
                  12,
                  new ProcHealth.Exited(
                      new ProcExit(
                          new ProcExit.Outcome.Exited(3), List.of("no license", "\u001b[31mbye"))),
                  Labels.none())),
          List.of(new PendingRanks(TRAIN.proc(2), 1, "waiting for a host")));

  /** A world that was not created yet. */
  static final WorldSnapshot AWAITING =
      new WorldSnapshot(
          new WorldId("a"),
          Shape.unknown(),
          new WorldStatus.AwaitingCreation(),
          Labels.none(),
          List.of(),
          List.of(),
          List.of());

  private Scenes() {}

  static SystemSnapshot snapshot(WorldSnapshot... worlds) {
    return new SystemSnapshot(List.of(worlds), List.of(), "run-1", 1);
  }

  private static ProcInfo proc(int rank, long pid, ProcHealth health, Labels labels) {
    return new ProcInfo(
        TRAIN.proc(rank),
        new Incarnation(1, 1),
        NODE,
        pid,
        new ProcAddress(NODE + "/system/mesh-proc#1"),
        labels,
        health,
        Optional.empty(),
        List.of());
  }
}
