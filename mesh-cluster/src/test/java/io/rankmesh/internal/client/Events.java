package io.rankmesh.internal.client;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sample events and snapshots of the world train. */
public final class Events {
  public static final WorldId TRAIN = new WorldId("train");
  public static final ProcHealth ALIVE = new ProcHealth.Alive();
  public static final ProcHealth KILLED =
      new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Signaled(9), List.of()));
  public static final ProcHealth UNREACHABLE = new ProcHealth.Unreachable();
  public static final ProcHealth REMOVED = new ProcHealth.Expired();

  private static final ProcAddress AGENT =
      new ProcAddress("akka://mesh@127.0.0.1:1/system/mesh-proc");

  private Events() {}

  public static ProcId rank(int rank) {
    return TRAIN.proc(rank);
  }

  public static WorldEvent.Change lost(int rank, ProcHealth health) {
    return new WorldEvent.ProcLost(rank(rank), health);
  }

  public static WorldEvent.Change joined(int rank) {
    return joined(rank, 2);
  }

  /** The rank has joined in the incarnation with this incarnation number. */
  public static WorldEvent.Change joined(int rank, long incarnation) {
    return new WorldEvent.ProcJoined(
        rank(rank), new Incarnation(incarnation, incarnation), "n", 100, AGENT, Optional.empty());
  }

  public static WorldEvent.Change stopped() {
    return new WorldEvent.Stopped(TRAIN);
  }

  /** An actor on this rank has failed at this second. */
  public static FailedActor failure(int rank, String name, String cause, long second) {
    return new FailedActor(rank(rank).actor(name, 0), cause, Instant.ofEpochSecond(second));
  }

  public static WorldEvent.Change failed(FailedActor failed) {
    return new WorldEvent.ActorFailed(failed);
  }

  /** A proc in the incarnation with this number. */
  public static ProcInfo proc(int rank, long life, ProcHealth health, FailedActor... failed) {
    return proc(rank, life, health, List.of(failed));
  }

  private static ProcInfo proc(int rank, long life, ProcHealth health, List<FailedActor> failed) {
    return new ProcInfo(
        rank(rank),
        new Incarnation(life, life),
        "n",
        100,
        AGENT,
        Labels.none(),
        health,
        Optional.empty(),
        failed);
  }

  /** The world with ranks from 0 on, in these states of health. */
  public static WorldSnapshot world(ProcHealth... healths) {
    return world(
        IntStream.range(0, healths.length).mapToObj(rank -> proc(rank, 1, healths[rank])).toList());
  }

  /** The eviction of the world for this cause. */
  public static WorldEvent.Change evicted(String cause) {
    return new WorldEvent.Evicted(TRAIN, causes(cause));
  }

  public static WorldSnapshot world(List<ProcInfo> procs) {
    return new WorldSnapshot(
        TRAIN, Shape.of(8), new WorldStatus.Live(), Labels.none(), List.of(), procs, List.of());
  }

  /** Returns the causes of a world in which one rank has ended. */
  public static WorldProblems causes(int rank, ProcHealth health) {
    return WorldProblems.of(RankFailure.ofProc(TRAIN.proc(rank), health, Instant.EPOCH, "", 0));
  }

  /** Returns causes with these texts. */
  public static WorldProblems causes(String... texts) {
    return WorldProblems.none()
        .with(Stream.of(texts).<WorldCause>map(WorldCause.JobFailed::new).toList());
  }
}
