package io.rankmesh.internal.view;

import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorChildren;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.HostProcs.HostProc;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Inspections of the world {@link Scenes#UNHEALTHY}. */
final class Inspections {
  static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Instant NOW = Instant.parse("2026-11-21T17:00:07Z");

  /** Neither the host nor any proc has replied. */
  static final Inspection SILENT =
      new Inspection(Scenes.snapshot(Scenes.UNHEALTHY), Map.of(), Map.of(), TIMEOUT);

  /** All possible replies. The host also lists an earlier incarnation of rank 1. */
  static final Inspection FULL =
      new Inspection(
          Scenes.snapshot(Scenes.UNHEALTHY),
          Map.of(
              Scenes.TRAIN.proc(0),
              new ProcSnapshot(
                  Scenes.TRAIN.proc(0),
                  new Incarnation(1, 1),
                  4711,
                  Duration.ofSeconds(123),
                  3,
                  1,
                  List.of(
                      actor(
                          "bad", new Status.Failed("IllegalStateException: boom\n  in step 7"), ""),
                      actor("busy", new Status.Running(), "handling Learn for 12 s, at Net.fit"),
                      new ActorInfo(
                          Scenes.TRAIN.proc(0).actor("fine", 0),
                          "learner",
                          new Status.Running(),
                          Optional.empty(),
                          Optional.of(new ActorChildren(5, List.of("loader", "writer"))),
                          NOW),
                      actor("past", new Status.Stopped(), "")))),
          Map.of(
              Scenes.NODE,
              new HostProcs(
                  Scenes.NODE,
                  4000,
                  List.of(
                      child(0, 1, ChildState.READY, 4711, ""),
                      child(1, 1, ChildState.FAILED, 12, "exited with code 3"),
                      child(1, 0, ChildState.STOPPED, 11, "exited with code 0")))),
          TIMEOUT);

  private Inspections() {}

  static ActorInfo actor(String name, Status status, String activity) {
    return new ActorInfo(
        Scenes.TRAIN.proc(0).actor(name, 0),
        "learner",
        status,
        Optional.of(activity).filter(text -> !text.isEmpty()),
        Optional.empty(),
        NOW);
  }

  private static HostProc child(
      int rank, long incarnation, ChildState state, long pid, String end) {
    return new HostProc(
        new ProcIncarnation(Scenes.TRAIN.proc(rank), incarnation),
        state,
        pid,
        Duration.ofSeconds(125),
        end);
  }
}
