package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_2;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_3;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.FindPortReply;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ProcessGroup.Rendezvous;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Worlds whose ranks run programs that end, on two hosts with two ranks each. */
class ProgramWorldsTest {
  private static final String HOST_A = "akka://mesh@10.0.0.1:25520";
  private static final String HOST_B = "akka://mesh@10.0.0.2:25520";
  private static final String HOST_C = "akka://mesh@10.0.0.3:25520";
  private static final long PID_OF_RANK_3 = 4711;
  private static final Recovery TWO_JOINT_RESTARTS =
      new Recovery.Respawn(/* maxRestarts= */ 2, Duration.ofMinutes(1), /* isJoint= */ true);

  private final Scene scene = new Scene();

  private void createFourPrograms(Recovery recovery) {
    scene.hostsArrive(HOST_A, HOST_B);
    Environment program = new Environment.Exec("train.py", List.of());
    scene.createWorld(world(TRAIN).ranks(4).perHost(2).running(program).recovery(recovery));
    scene.hostFindsPort(29_500);
  }

  /** The agents of programs run in the JVMs of the hosts. */
  private void programsJoin(ProcId... procs) {
    for (ProcId proc : procs) {
      scene.procJoinsFrom(proc, proc.rank().value() < 2 ? HOST_A : HOST_B);
    }
  }

  private void allProgramsJoin() {
    programsJoin(scene.allProcsOf(TRAIN));
  }

  private void hostReportsStartOfRank3() {
    scene.worlds.procs().started(TRAIN_3, scene.incarnationOf(TRAIN_3), HOST_B, PID_OF_RANK_3);
  }

  @Test
  @DisplayName("programs start when the host of rank 0 has found a port for them")
  void programsWaitForAPort() {
    createFourPrograms(new Recovery.Evict());

    assertThat(scene.effects(Effect.FindPort.class))
        .allMatch(find -> find.host().node().equals(HOST_A));
    assertThat(scene.startRequests())
        .containsExactlyInAnyOrder(HOST_A + ": train[0] train[1]", HOST_B + ": train[2] train[3]");
    assertThat(scene.effects(Effect.SpawnProcs.class))
        .extracting(spawn -> spawn.group().orElseThrow().rendezvous())
        .containsOnly(new Rendezvous("10.0.0.1", /* port= */ 29_500, /* procsPerHost= */ 2));
  }

  @Test
  @DisplayName("the programs of a world fail if the host of rank 0 has no free port")
  void programsFailWithoutAPort() {
    scene.hostsArrive(HOST_A, HOST_B);
    Environment program = new Environment.Exec("train.py", List.of());
    scene.createWorld(world(TRAIN).ranks(4).perHost(2).running(program));

    scene.hostAnswersPortRequest(
        new FindPortReply.Refused(new Refusal("host", "no port", "widen it")));

    assertThat(scene.startRequests()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Failed());
    assertThat(scene.events()).last().asString().contains("no port; widen it");
  }

  @Test
  @DisplayName("SA-18: the state has the exits of programs from before and during an outage")
  void exitsOutlastTheControlPlane() {
    createFourPrograms(new Recovery.Evict());
    allProgramsJoin();
    scene.procExits(TRAIN_0, exitCode(0));
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.procExits(TRAIN_3, exitCode(3));

    Map<ProcId, ProcHealth> ends = new HashMap<>();
    for (PendingRanks run : scene.snapshot(TRAIN).pending()) {
      IntStream.range(0, run.count())
          .forEach(i ->
              run.end()
                  .ifPresent(end -> ends.put(TRAIN.proc(run.first().rank().value() + i), end)));
    }
    assertThat(ends)
        .isEqualTo(
            Map.of(
                TRAIN_0, new ProcHealth.Completed(), TRAIN_3, new ProcHealth.Exited(exitCode(3))));
  }

  @Test
  @DisplayName("SA-18: a program that exits during a takeover is not said to have never joined")
  void anExitDuringATakeoverIsAnOrdinaryLoss() {
    createFourPrograms(new Recovery.Evict());
    allProgramsJoin();
    scene.procExits(TRAIN_0, exitCode(1));
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.procExits(TRAIN_3, exitCode(1));

    List<PendingRanks> pending = scene.snapshot(TRAIN).pending();
    assertThat(pending.getLast().activity()).isEqualTo(pending.get(0).activity());
  }

  @Test
  @DisplayName("all ranks count joint restarts, across a takeover and a change of host")
  void jointRestartsAreCounted() {
    createFourPrograms(TWO_JOINT_RESTARTS);
    assertThat(restartCounts()).isEqualTo(forEachRank(0));
    allProgramsJoin();
    scene.procExits(TRAIN_3, exitCode(1));
    scene.procsExitCleanly(TRAIN_0, TRAIN_1, TRAIN_2);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.hostFindsPort(29_501);
    assertThat(restartCounts()).isEqualTo(forEachRank(1));
    allProgramsJoin();

    scene.nodeIsRemoved(HOST_B);
    scene.hostsArrive(HOST_C);
    scene.procsExitCleanly(TRAIN_0, TRAIN_1);
    scene.waitForProgramsOfLostHostEnds(TRAIN);
    scene.hostFindsPort(29_502);

    assertThat(restartCounts()).isEqualTo(forEachRank(2));
  }

  @Test
  @DisplayName("a rank that restarts alone has its own count, which a takeover keeps")
  void singleRestartsAreCounted() {
    createFourPrograms(
        new Recovery.Respawn(/* maxRestarts= */ 2, Duration.ofMinutes(1), /* isJoint= */ false));
    allProgramsJoin();
    scene.procExits(TRAIN_3, exitCode(1));
    programsJoin(TRAIN_3);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    allProgramsJoin();
    scene.forgetEffects();

    scene.nodeIsRemoved(HOST_B);
    scene.hostsArrive(HOST_C);
    scene.waitForProgramsOfLostHostEnds(TRAIN);

    assertThat(restartCounts()).isEqualTo(Map.of(TRAIN_2, 1, TRAIN_3, 2));
  }

  private static Map<ProcId, Integer> forEachRank(int count) {
    return Map.of(TRAIN_0, count, TRAIN_1, count, TRAIN_2, count, TRAIN_3, count);
  }

  /** Returns the count with which each rank was last started. */
  private Map<ProcId, Integer> restartCounts() {
    Map<ProcId, Integer> counts = new HashMap<>();
    for (Effect.SpawnProcs spawn : scene.effects(Effect.SpawnProcs.class)) {
      spawn.procs().ranks().stream()
          .forEach(rank ->
              counts.put(TRAIN.proc(rank), spawn.group().orElseThrow().restarts().of(rank)));
    }
    return counts;
  }

  @Test
  @DisplayName("a warning is published, unless it is about an earlier incarnation")
  void aWarningIsPublished() {
    createFourPrograms(new Recovery.Evict());

    scene.worlds.procs().warning(TRAIN_3, scene.incarnationOf(TRAIN_3), "left a process behind");
    scene.worlds.procs().warning(TRAIN_3, scene.incarnationOf(TRAIN_3) - 1, "is stale");
    programsJoin(TRAIN_0);

    assertThat(scene.events())
        .filteredOn(WorldEvent.ProcWarning.class::isInstance)
        .containsExactly(new WorldEvent.ProcWarning(TRAIN_3, "left a process behind"));
  }

  @Test
  @DisplayName("RT-3: the exit of a program does not end the node of its host")
  void theNodeOfAProgramStays() {
    createFourPrograms(new Recovery.Evict());
    allProgramsJoin();
    scene.procAsksForAddressOf(TRAIN_0, TRAIN_3);

    scene.procExits(TRAIN_3, exitCode(1));

    assertThat(scene.effects(Effect.NotifyProcs.class))
        .extracting(Effect.NotifyProcs::message)
        .filteredOn(Unbind.class::isInstance)
        .singleElement()
        .satisfies(unbind -> assertThat(((Unbind) unbind).ended()).isEmpty());
  }

  @Test
  @DisplayName("the request for a port is repeated until the host answers")
  void theRequestForAPortIsRepeated() {
    scene.hostsArrive(HOST_A, HOST_B);
    Environment program = new Environment.Exec("train.py", List.of());
    scene.createWorld(world(TRAIN).ranks(4).perHost(2).running(program));
    Effect.FindPort first = scene.effects(Effect.FindPort.class).get(0);

    assertThat(scene.effectsOfTimeout(first)).containsExactly(first);
    scene.hostFindsPort(29_500);
    assertThat(scene.effectsOfTimeout(first)).isEmpty();
  }

  @Test
  @DisplayName("a world is COMPLETED when all programs have exited with code 0")
  void aWorldCompletes() {
    createFourPrograms(new Recovery.Evict());
    allProgramsJoin();
    for (int rank = 0; rank < 3; rank++) {
      scene.procExits(TRAIN.proc(rank), exitCode(0));
      assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    }
    scene.procExits(TRAIN_3, exitCode(0));

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Completed());
    assertThat(scene.snapshot(TRAIN).procs())
        .extracting(ProcInfo::health)
        .containsOnly(new ProcHealth.Completed());
    assertThat(scene.events())
        .endsWith(new WorldEvent.ProcCompleted(TRAIN_3), new WorldEvent.Completed(TRAIN));
  }

  @Test
  @DisplayName("a program can complete before its agent has joined")
  void aShortProgramCompletes() {
    createFourPrograms(new Recovery.Evict());
    programsJoin(TRAIN_0, TRAIN_1, TRAIN_2);
    hostReportsStartOfRank3();

    scene.procExits(TRAIN_3, exitCode(0));

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.snapshot(TRAIN).procs())
        .last()
        .extracting(ProcInfo::pid)
        .isEqualTo(PID_OF_RANK_3);
  }

  @Test
  @DisplayName("a world is FAILED when all programs have ended and one has failed")
  void aWorldFails() {
    createFourPrograms(new Recovery.Evict());
    allProgramsJoin();
    scene.procExits(TRAIN_3, exitCode(3));
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.runningDeadlines()).as("the others continue").isEmpty();
    scene.procsExitCleanly(TRAIN_0, TRAIN_1, TRAIN_2);

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Failed());
    assertThat(scene.events())
        .last()
        .hasToString("world train: FAILED\n  proc train[3] exited with code 3");
  }

  @Test
  @DisplayName("a world whose programs have ended is removed after the retention time")
  void anEndedWorldIsRemovedLater() {
    createFourPrograms(new Recovery.Evict());
    allProgramsJoin();
    List.of(0, 1, 2, 3).forEach(rank -> scene.procExits(TRAIN.proc(rank), exitCode(1)));
    assertThat(scene.storedRecordOf(TRAIN).evictionAt())
        .contains(scene.now.plus(Scene.LIMITS.worldRetention()));
    assertThat(scene.runningDeadlines()).containsExactly(new Deadline.Eviction(TRAIN));

    scene.evictionDeadlineExpires(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.hostConfirmsStopOf(HOST_B, TRAIN);

    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.events()).last().isInstanceOf(WorldEvent.Stopped.class);
  }

  @Test
  @DisplayName("the next control plane knows which programs have completed")
  void completionSurvivesAMove() {
    createFourPrograms(new Recovery.Evict());
    allProgramsJoin();
    scene.procExits(TRAIN_0, exitCode(0));
    scene.procExits(TRAIN_1, exitCode(0));

    scene.newControlPlaneTakesOver();
    programsJoin(TRAIN_2, TRAIN_3);

    assertThat(scene.worlds.hasTakenOver()).isFalse(); // the hosts have not reported
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.snapshot(TRAIN).pending())
        .extracting(Object::toString)
        .containsExactly("train[0] to train[1]: has completed");
    scene.procExits(TRAIN_2, exitCode(0));
    scene.procExits(TRAIN_3, exitCode(0));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Completed());
  }

  @Test
  @DisplayName("SA-14: a failed program is restarted alone, and a completed one is not")
  void onlyTheFailedProgramIsRestarted() {
    createFourPrograms(
        new Recovery.Respawn(/* maxRestarts= */ 2, Duration.ofMinutes(1), /* isJoint= */ false));
    allProgramsJoin();
    scene.forgetEffects();

    scene.procExits(TRAIN_2, exitCode(0));
    scene.procExits(TRAIN_3, exitCode(1));

    assertThat(scene.startRequests()).containsExactly(HOST_B + ": train[3]");
    scene.procExits(TRAIN_3, exitCode(0));
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("rank 0 has no input after a restart, because the input can't be repeated")
  void aRestartedRankHasNoInput() {
    scene.hostsArrive(HOST_A, HOST_B);
    Environment program = new Environment.Exec("train.py", List.of()).withInput(true);
    scene.createWorld(
        world(TRAIN).ranks(4).perHost(2).running(program).recovery(TWO_JOINT_RESTARTS));
    scene.hostFindsPort(29_500);
    assertThat(scene.effects(Effect.SpawnProcs.class))
        .extracting(Effect.SpawnProcs::environment)
        .containsOnly(program);
    allProgramsJoin();
    scene.forgetEffects();

    scene.procExits(TRAIN_3, exitCode(1));
    scene.procsExitCleanly(TRAIN_0, TRAIN_1, TRAIN_2);
    scene.hostFindsPort(29_501);

    assertThat(scene.effects(Effect.SpawnProcs.class))
        .extracting(Effect.SpawnProcs::environment)
        .containsOnly(new Environment.Exec("train.py", List.of()));
  }

  @Test
  @DisplayName("SA-24: with a joint restart, the loss of one rank restarts all, with another port")
  void allRanksAreRestarted() {
    createFourPrograms(TWO_JOINT_RESTARTS);
    allProgramsJoin();
    scene.procExits(TRAIN_0, exitCode(0));
    scene.forgetEffects();

    scene.procExits(TRAIN_3, exitCode(1));
    assertThat(scene.terminateRequests())
        .containsExactly(HOST_A + ": train[1]", HOST_B + ": train[2]");
    scene.procsExitCleanly(TRAIN_1);
    assertThat(scene.effects(Effect.FindPort.class)).isEmpty();
    scene.procsExitCleanly(TRAIN_2);
    assertThat(scene.startRequests()).isEmpty();
    scene.hostFindsPort(29_501);

    assertThat(scene.startRequests())
        .containsExactly(HOST_A + ": train[0] train[1]", HOST_B + ": train[2] train[3]");
    assertThat(scene.effects(Effect.SpawnProcs.class))
        .extracting(spawn -> spawn.group().orElseThrow().rendezvous().port())
        .containsOnly(29_501);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    allProgramsJoin();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.runningDeadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-24: the limit of joint restarts applies to the world, whichever rank is lost")
  void jointRestartsAreLimitedTogether() {
    createFourPrograms(TWO_JOINT_RESTARTS);
    for (int rank = 0; rank < 3; rank++) {
      allProgramsJoin();
      scene.forgetEffects();
      scene.timePasses(Duration.ofSeconds(1));
      scene.procExits(TRAIN.proc(rank), exitCode(1));
      if (rank < 2) {
        scene.procsExitCleanly(
            TRAIN.proc((rank + 1) % 4), TRAIN.proc((rank + 2) % 4), TRAIN.proc((rank + 3) % 4));
        scene.hostFindsPort(29_501 + rank);
        assertThat(scene.startRequests()).hasSize(2);
      }
    }

    assertThat(scene.effects(Effect.FindPort.class)).isEmpty();
    assertThat(scene.effects(Effect.StopWorldOnHost.class)).as("the others end").hasSize(2);
  }

  @Test
  @DisplayName("SA-24: ranks that fail because of another do not use up the joint restarts")
  void oneFailureCountsOnce() {
    createFourPrograms(TWO_JOINT_RESTARTS);
    for (int restart = 0; restart < 2; restart++) {
      allProgramsJoin();
      scene.forgetEffects();
      for (int rank : List.of(3, 0, 2, 1)) {
        scene.timePasses(Duration.ofMillis(10));
        scene.procExits(TRAIN.proc(rank), exitCode(1));
      }
      scene.hostFindsPort(29_501 + restart);
      assertThat(scene.startRequests()).hasSize(2);
    }
  }

  @Test
  @DisplayName("SA-24: the loss of a host restarts all ranks once, when a spare host is there")
  void aLostHostCausesOneJointRestart() {
    createFourPrograms(TWO_JOINT_RESTARTS);
    allProgramsJoin();
    scene.forgetEffects();

    scene.nodeIsRemoved(HOST_B);
    assertThat(scene.effects(Effect.FindPort.class)).isEmpty();
    scene.hostsArrive(HOST_C);
    scene.procsExitCleanly(TRAIN_0, TRAIN_1);
    scene.waitForProgramsOfLostHostEnds(TRAIN);
    scene.hostFindsPort(29_501);

    assertThat(scene.startRequests())
        .containsExactly(HOST_A + ": train[0] train[1]", HOST_C + ": train[2] train[3]");
    assertThat(scene.storedRecordOf(TRAIN).deaths()).hasSize(1);
  }

  @Test
  @DisplayName("SA-14: the programs of a lost host start elsewhere when the old ones have ended")
  void programsMoveWhenTheOldOnesHaveEnded() {
    createFourPrograms(
        new Recovery.Respawn(/* maxRestarts= */ 2, Duration.ofMinutes(1), /* isJoint= */ false));
    allProgramsJoin();
    scene.hostsArrive(HOST_C);
    scene.forgetEffects();

    scene.nodeIsRemoved(HOST_B);
    assertThat(scene.startRequests()).isEmpty();

    scene.waitForProgramsOfLostHostEnds(TRAIN);
    assertThat(scene.startRequests()).containsExactly(HOST_C + ": train[2] train[3]");
  }

  @Test
  @DisplayName(
      "SA-14, SA-26: after a takeover, a manual restart waits for the programs of a lost host")
  void theWaitIsStored() {
    createFourPrograms(
        new Recovery.Respawn(/* maxRestarts= */ 1, Duration.ofMinutes(1), /* isJoint= */ false));
    allProgramsJoin();
    scene.procsExitCleanly(TRAIN_2);
    scene.procExits(TRAIN_3, exitCode(1));
    programsJoin(TRAIN_3);
    scene.nodeIsRemoved(HOST_B); // exceeds the limit, so no rank waits to start

    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_C);
    scene.takeoverTimesOut();
    scene.requestRestart(TRAIN_3);

    assertThat(scene.startRequests()).isEmpty();
    scene.waitForProgramsOfLostHostEnds(TRAIN);
    assertThat(scene.startRequests()).containsExactly(HOST_C + ": train[3]");
  }

  @Test
  @DisplayName("SA-14: a take-over does not cut short the wait for the programs of a lost host")
  void theWaitSurvivesATakeOver() {
    createFourPrograms(
        new Recovery.Respawn(/* maxRestarts= */ 2, Duration.ofMinutes(1), /* isJoint= */ false));
    allProgramsJoin();
    scene.nodeIsRemoved(HOST_B);

    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_C);
    scene.takeoverTimesOut();
    assertThat(scene.startRequests()).isEmpty();

    scene.waitForProgramsOfLostHostEnds(TRAIN);
    assertThat(scene.startRequests()).containsExactly(HOST_C + ": train[2] train[3]");
  }

  @Test
  @DisplayName("SA-26: the restart of a program is complete even if it exits at once")
  void aProgramThatHasExitedAgainCountsAsRestarted() {
    createFourPrograms(new Recovery.Evict());
    allProgramsJoin();
    ChangeReply restart = scene.requestRestart(TRAIN_3);
    scene.procExits(TRAIN_3, exitCode(0));

    hostReportsStartOfRank3();
    scene.procExits(TRAIN_3, exitCode(1));

    assertThat(scene.progressOf(restart)).isEqualTo(Scene.reachedFor(TRAIN_3));
  }
}
