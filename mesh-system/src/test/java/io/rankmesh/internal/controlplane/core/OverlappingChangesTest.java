package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Changes that overlap with each other, with failures, or with a takeover. */
class OverlappingChangesTest {
  private static final String P = "akka://mesh@10.0.0.1:25520";
  private static final String Q = "akka://mesh@10.0.0.2:25520";
  private static final String R = "akka://mesh@10.0.0.3:25520";

  private final Scene scene = new Scene();

  private void twoRanksOnTwoHosts() {
    scene.poolHosts(P, Q);
    scene.create(respawning(TRAIN, 2, 1));
    join(0, 1);
    scene.forgetEffects();
  }

  private void twoPrograms(Recovery recovery) {
    Environment program = new Environment.Exec("train.py", List.of());
    scene.create(
        Given.with(Given.worldSpec(TRAIN, Shape.of(2), 1, program, Labels.none()), recovery));
  }

  private void join(int... ranks) {
    for (int rank : ranks) {
      scene.join(TRAIN.proc(rank), scene.incarnationOf(TRAIN.proc(rank)));
    }
  }

  @Test
  @DisplayName("SA-26: the move of a recovering rank begins the eviction deadline again")
  void aMoveRenewsTheEvictionDeadline() {
    twoRanksOnTwoHosts();
    scene.poolHosts(R);
    scene.exits(TRAIN.proc(1), 1);
    Instant before = scene.snapshot(TRAIN).problems().keptUntil().orElseThrow();
    scene.passes(Duration.ofSeconds(20));

    scene.move(TRAIN, 1);

    assertThat(scene.snapshot(TRAIN).problems().keptUntil()).contains(before.plusSeconds(20));
    assertThat(scene.deadlines()).contains(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("SA-26: a program that was lost before its start has not restarted after a takeover")
  void aLostProgramHasNotRestarted() {
    scene.poolHosts(P, Q);
    twoPrograms(new Recovery.Respawn(1, Duration.ofMinutes(1), false));
    scene.portIsFound(29_500);
    join(0, 1);
    ChangeReply restart = scene.restart(TRAIN, 1);
    scene.end(TRAIN, 1);
    scene.removed(Q);

    scene.movesControlPlane();

    assertThat(scene.progress(restart)).isNotInstanceOf(Progress.Reached.class);
  }

  @Test
  @DisplayName("a joint world does not move to the only host that a completed rank could use")
  void aJointMoveLeavesRoomForCompletedRanks() {
    scene.poolHosts(P, Q);
    twoPrograms(new Recovery.Respawn(1, Duration.ofMinutes(1), true));
    scene.portIsFound(29_500);
    join(0, 1);
    scene.exits(TRAIN.proc(1), 0);
    scene.removed(Q);
    scene.poolHosts(R);

    assertThat(Scene.refusal(scene.drain(P))).contains("no other host has room for train[0]");
    assertThat(Scene.refusal(scene.move(TRAIN, 0))).contains("no other host has room for train[0]");
  }

  @Test
  @DisplayName("SA-26: a move fails if the new host is lost before the rank has joined")
  void aMoveFailsWithItsNewHost() {
    twoRanksOnTwoHosts();
    scene.poolHosts(R);
    ChangeReply move = scene.move(TRAIN, 1);
    scene.end(TRAIN, 1);

    scene.removed(R);
    join(1);

    assertThat(scene.spawned()).endsWith(Q + ": train[1]");
    assertThat(scene.failure(move)).contains("the new host of train[1] was lost");
  }

  @Test
  @DisplayName(
      "SA-26: a rank that crashes while its restart lacks a host starts the eviction deadline")
  void aCrashDuringAStalledRestartStartsTheDeadline() {
    scene.poolHosts(P, Q);
    twoPrograms(new Recovery.Respawn(1, Duration.ofMinutes(1), true));
    scene.portIsFound(29_500);
    join(0, 1);
    scene.exits(TRAIN.proc(1), 0);
    scene.unreachable(Q);
    scene.restart(TRAIN, 0);
    assertThat(scene.ended()).as("rank 1 lacks a host").isEmpty();
    scene.removed(Q);

    scene.exits(TRAIN.proc(0), 1);

    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.deadlines()).contains(new Deadline.Eviction(TRAIN));
    scene.evictionIsDue(TRAIN);
    assertThat(scene.recordOf(TRAIN).ending().orElseThrow().evictedFor().orElseThrow().lines())
        .anyMatch(cause -> cause.contains("exited with code 1"));
  }

  @Test
  @DisplayName("SA-19: a record that names a replaced host does not mistake its successor for it")
  void recordsNameTwoIncarnationsOfAHost() {
    twoRanksOnTwoHosts();
    WorldRecord before = scene.recordOf(TRAIN);
    long lostIncarnation = scene.incarnationOf(TRAIN.proc(1));
    HostNode successor = Given.anotherLife(Given.poolHost(Q));
    scene.arrives(successor);
    scene.create(respawning(new WorldId("other"), 2, 1));
    scene.losesWritesAfter(before);

    scene.movesControlPlane();
    scene.arrives(successor);

    assertThat(scene.incarnationOf(TRAIN.proc(1))).isGreaterThan(lostIncarnation);
    assertThat(scene.recordOf(TRAIN).hosts())
        .extracting(WorldRecord.Host::host)
        .contains(successor);
  }

  @Test
  @DisplayName("programs use neither the port of a lost host, nor a second port")
  void programsUseOnePortOfALiveHost() {
    scene.poolHosts(P, Q);
    twoPrograms(new Recovery.Respawn(1, Duration.ofMinutes(1), false));
    scene.removed(P);
    scene.portIsFound(29_500);
    assertThat(scene.all(Effect.FindPort.class)).allMatch(find -> find.host().node().equals(P));

    scene.poolHosts(R);
    scene.programsHaveEnded(TRAIN);
    scene.portIsFound(29_501);
    scene.portIsFound(29_502);

    assertThat(scene.all(Effect.SpawnProcs.class))
        .map(spawn -> spawn.group().orElseThrow().rendezvous().port())
        .containsOnly(29_501);
  }

  @Test
  @DisplayName("SA-26: a world whose programs have all exited can't restart")
  void aCompletedWorldStaysCompleted() {
    scene.poolHosts(P, Q);
    twoPrograms(new Recovery.Evict());
    scene.portIsFound(29_500);
    join(0, 1);
    scene.end(TRAIN, 0, 1);

    assertThat(Scene.refusal(scene.restart(TRAIN, 0))).contains("its programs have exited");
  }

  @Test
  @DisplayName("programs get a port from another host if rank 0 is lost for good")
  void programsStartWithoutRankZero() {
    scene.poolHosts(P, Q);
    twoPrograms(new Recovery.Evict());
    scene.removed(P);

    scene.portIsFound(29_500); // the late reply of the lost host
    scene.portIsFound(29_501);

    assertThat(scene.spawned()).containsExactly(Q + ": train[1]");
  }

  @Test
  @DisplayName("SA-19: a stop of everything continues if only one of its records was stored")
  void aPartlyStoredStopContinues() {
    twoRanksOnTwoHosts();
    WorldRecord running = scene.recordOf(TRAIN);
    scene.stopEverything();
    scene.losesWritesAfter(running);

    scene.movesControlPlane();
    scene.poolHosts(P);
    scene.hostAnswers(P, Optional.empty());

    assertThat(scene.all(Effect.TerminateSystem.class)).as("a host is left").isEmpty();

    scene.poolHosts(Q);
    scene.hostAnswers(Q, Optional.empty());

    assertThat(scene.all(Effect.TerminateSystem.class)).hasSize(1);
  }
}
