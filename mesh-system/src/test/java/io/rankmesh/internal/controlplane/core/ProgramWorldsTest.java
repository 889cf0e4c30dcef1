package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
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
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Worlds whose ranks run programs that end, on two hosts with two ranks each. */
class ProgramWorldsTest {
  private static final String P = "akka://mesh@10.0.0.1:25520";
  private static final String Q = "akka://mesh@10.0.0.2:25520";
  private static final ProcId LAST = TRAIN.proc(3);
  private static final Recovery JOINT = new Recovery.Respawn(2, Duration.ofMinutes(1), true);

  private final Scene scene = new Scene();

  private void create(Recovery recovery) {
    scene.poolHosts(P, Q);
    Environment program = new Environment.Exec("train.py", List.of());
    scene.create(
        Given.with(Given.worldSpec(TRAIN, Shape.of(4), 2, program, Labels.none()), recovery));
    scene.portIsFound(29_500);
  }

  /** The agents of programs run in the JVMs of the hosts. */
  private void join(int... ranks) {
    for (int rank : ranks) {
      ProcId proc = TRAIN.proc(rank);
      scene.join(Given.request(proc, scene.incarnationOf(proc), rank < 2 ? P : Q));
    }
  }

  private void startLast() {
    scene.worlds.procs().started(LAST, scene.incarnationOf(LAST), Q, 4711);
  }

  @Test
  @DisplayName("programs start when the host of rank 0 has found a port for them")
  void programsWaitForAPort() {
    create(new Recovery.Evict());

    assertThat(scene.all(Effect.FindPort.class)).allMatch(find -> find.host().node().equals(P));
    assertThat(scene.spawned())
        .containsExactlyInAnyOrder(P + ": train[0] train[1]", Q + ": train[2] train[3]");
    assertThat(scene.all(Effect.SpawnProcs.class))
        .extracting(spawn -> spawn.group().orElseThrow().rendezvous())
        .containsOnly(new Rendezvous("10.0.0.1", 29_500, 2));
  }

  @Test
  @DisplayName("the programs of a world fail if the host of rank 0 has no free port")
  void programsFailWithoutAPort() {
    scene.poolHosts(P, Q);
    Environment program = new Environment.Exec("train.py", List.of());
    scene.create(Given.worldSpec(TRAIN, Shape.of(4), 2, program, Labels.none()));

    scene.portReplied(new FindPortReply.Refused(new Refusal("host", "no port", "widen it")));

    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Failed());
    assertThat(scene.events()).last().asString().contains("no port; widen it");
  }

  @Test
  @DisplayName("SA-18: the state has the exits of programs from before and during an outage")
  void exitsOutlastTheControlPlane() {
    create(new Recovery.Evict());
    join(0, 1, 2, 3);
    scene.exits(TRAIN.proc(0), 0);
    scene.movesControlPlane();
    scene.poolHosts(P, Q);
    scene.exits(LAST, 3);

    Map<ProcId, ProcHealth> ends = new HashMap<>();
    for (PendingRanks run : scene.snapshot(TRAIN).pending()) {
      IntStream.range(0, run.count())
          .forEach(
              i ->
                  run.end()
                      .ifPresent(end -> ends.put(TRAIN.proc(run.first().rank().value() + i), end)));
    }
    assertThat(ends)
        .isEqualTo(
            Map.of(
                TRAIN.proc(0),
                new ProcHealth.Completed(),
                LAST,
                new ProcHealth.Exited(Given.exit(3))));
  }

  @Test
  @DisplayName("SA-18: a program that exits during a takeover is not said to have never joined")
  void anExitDuringATakeoverIsAnOrdinaryLoss() {
    create(new Recovery.Evict());
    join(0, 1, 2, 3);
    scene.exits(TRAIN.proc(0), 1);
    scene.movesControlPlane();
    scene.poolHosts(P, Q);
    scene.exits(LAST, 1);

    List<PendingRanks> pending = scene.snapshot(TRAIN).pending();
    assertThat(pending.get(pending.size() - 1).activity()).isEqualTo(pending.get(0).activity());
  }

  @Test
  @DisplayName("all ranks count joint restarts, across a takeover and a change of host")
  void jointRestartsAreCounted() {
    create(JOINT);
    assertThat(restartCounts()).isEqualTo(Map.of(0, 0, 1, 0, 2, 0, 3, 0));
    join(0, 1, 2, 3);
    scene.exits(LAST, 1);
    scene.end(TRAIN, 0, 1, 2);
    scene.movesControlPlane();
    scene.poolHosts(P, Q);
    scene.portIsFound(29_501);
    assertThat(restartCounts()).isEqualTo(Map.of(0, 1, 1, 1, 2, 1, 3, 1));
    join(0, 1, 2, 3);

    scene.removed(Q);
    scene.poolHosts("akka://mesh@10.0.0.3:25520");
    scene.end(TRAIN, 0, 1);
    scene.programsHaveEnded(TRAIN);
    scene.portIsFound(29_502);

    assertThat(restartCounts()).isEqualTo(Map.of(0, 2, 1, 2, 2, 2, 3, 2));
  }

  @Test
  @DisplayName("a rank that restarts alone has its own count, which a takeover keeps")
  void singleRestartsAreCounted() {
    create(new Recovery.Respawn(2, Duration.ofMinutes(1), false));
    join(0, 1, 2, 3);
    scene.exits(LAST, 1);
    join(3);
    scene.movesControlPlane();
    scene.poolHosts(P, Q);
    join(0, 1, 2, 3);
    scene.forgetEffects();

    scene.removed(Q);
    scene.poolHosts("akka://mesh@10.0.0.3:25520");
    scene.programsHaveEnded(TRAIN);

    assertThat(restartCounts()).isEqualTo(Map.of(2, 1, 3, 2));
  }

  /** Returns the count with which each rank was last started. */
  private Map<Integer, Integer> restartCounts() {
    Map<Integer, Integer> counts = new HashMap<>();
    for (Effect.SpawnProcs spawn : scene.all(Effect.SpawnProcs.class)) {
      spawn.procs().ranks().stream()
          .forEach(rank -> counts.put(rank, spawn.group().orElseThrow().restarts().of(rank)));
    }
    return counts;
  }

  @Test
  @DisplayName("a warning is published, unless it is about an earlier incarnation")
  void aWarningIsPublished() {
    create(new Recovery.Evict());

    scene.worlds.procs().warning(LAST, scene.incarnationOf(LAST), "left a process behind");
    scene.worlds.procs().warning(LAST, scene.incarnationOf(LAST) - 1, "is stale");
    join(0);

    assertThat(scene.events())
        .filteredOn(WorldEvent.ProcWarning.class::isInstance)
        .containsExactly(new WorldEvent.ProcWarning(LAST, "left a process behind"));
  }

  @Test
  @DisplayName("RT-3: the exit of a program does not end the node of its host")
  void theNodeOfAProgramStays() {
    create(new Recovery.Evict());
    join(0, 1, 2, 3);
    scene.asks(TRAIN.proc(0), LAST);

    scene.exits(LAST, 1);

    assertThat(scene.all(Effect.NotifyProcs.class))
        .extracting(Effect.NotifyProcs::message)
        .filteredOn(Unbind.class::isInstance)
        .singleElement()
        .satisfies(unbind -> assertThat(((Unbind) unbind).ended()).isEmpty());
  }

  @Test
  @DisplayName("the request for a port is repeated until the host answers")
  void theRequestForAPortIsRepeated() {
    scene.poolHosts(P, Q);
    Environment program = new Environment.Exec("train.py", List.of());
    scene.create(Given.worldSpec(TRAIN, Shape.of(4), 2, program, Labels.none()));
    Effect.FindPort first = scene.all(Effect.FindPort.class).get(0);

    assertThat(scene.effectsOf(worlds -> worlds.timedOut(first))).containsExactly(first);
    scene.portIsFound(29_500);
    assertThat(scene.effectsOf(worlds -> worlds.timedOut(first))).isEmpty();
  }

  @Test
  @DisplayName("a world is COMPLETED when all programs have exited with code 0")
  void aWorldCompletes() {
    create(new Recovery.Evict());
    join(0, 1, 2, 3);
    for (int rank = 0; rank < 3; rank++) {
      scene.exits(TRAIN.proc(rank), 0);
      assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    }
    scene.exits(LAST, 0);

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Completed());
    assertThat(scene.snapshot(TRAIN).procs())
        .extracting(ProcInfo::health)
        .containsOnly(new ProcHealth.Completed());
    assertThat(scene.events())
        .endsWith(new WorldEvent.ProcCompleted(LAST), new WorldEvent.Completed(TRAIN));
  }

  @Test
  @DisplayName("a program can complete before its agent has joined")
  void aShortProgramCompletes() {
    create(new Recovery.Evict());
    join(0, 1, 2);
    startLast();

    scene.exits(LAST, 0);

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.snapshot(TRAIN).procs()).last().extracting(ProcInfo::pid).isEqualTo(4711L);
  }

  @Test
  @DisplayName("a world is FAILED when all programs have ended and one has failed")
  void aWorldFails() {
    create(new Recovery.Evict());
    join(0, 1, 2, 3);
    scene.exits(LAST, 3);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.deadlines()).as("the others continue").isEmpty();
    List.of(0, 1, 2).forEach(rank -> scene.exits(TRAIN.proc(rank), 0));

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Failed());
    assertThat(scene.events())
        .last()
        .hasToString("world train: FAILED\n  proc train[3] exited with code 3");
  }

  @Test
  @DisplayName("a world whose programs have ended is removed after the retention time")
  void anEndedWorldIsRemovedLater() {
    create(new Recovery.Evict());
    join(0, 1, 2, 3);
    List.of(0, 1, 2, 3).forEach(rank -> scene.exits(TRAIN.proc(rank), 1));
    assertThat(scene.recordOf(TRAIN).evictionAt())
        .contains(scene.now.plus(Scene.LIMITS.worldRetention()));
    assertThat(scene.deadlines()).containsExactly(new Deadline.Eviction(TRAIN));

    scene.evictionIsDue(TRAIN);
    scene.hostAnswers(P, Optional.of(TRAIN));
    scene.hostAnswers(Q, Optional.of(TRAIN));

    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.events()).last().isInstanceOf(WorldEvent.Stopped.class);
  }

  @Test
  @DisplayName("the next control plane knows which programs have completed")
  void completionSurvivesAMove() {
    create(new Recovery.Evict());
    join(0, 1, 2, 3);
    scene.exits(TRAIN.proc(0), 0);
    scene.exits(TRAIN.proc(1), 0);

    scene.movesControlPlane();
    join(2, 3);

    assertThat(scene.worlds.hasTakenOver()).isFalse(); // the hosts have not reported
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.snapshot(TRAIN).pending())
        .extracting(Object::toString)
        .containsExactly("train[0] to train[1]: has completed");
    scene.exits(TRAIN.proc(2), 0);
    scene.exits(LAST, 0);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Completed());
  }

  @Test
  @DisplayName("SA-14: a failed program is restarted alone, and a completed one is not")
  void onlyTheFailedProgramIsRestarted() {
    create(new Recovery.Respawn(2, Duration.ofMinutes(1), false));
    join(0, 1, 2, 3);
    scene.forgetEffects();

    scene.exits(TRAIN.proc(2), 0);
    scene.exits(LAST, 1);

    assertThat(scene.spawned()).containsExactly(Q + ": train[3]");
    scene.exits(LAST, 0);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("rank 0 has no input after a restart, because the input can't be repeated")
  void aRestartedRankHasNoInput() {
    scene.poolHosts(P, Q);
    Environment program = new Environment.Exec("train.py", List.of()).withInput(true);
    scene.create(Given.with(Given.worldSpec(TRAIN, Shape.of(4), 2, program, Labels.none()), JOINT));
    scene.portIsFound(29_500);
    assertThat(scene.all(Effect.SpawnProcs.class))
        .extracting(Effect.SpawnProcs::environment)
        .containsOnly(program);
    join(0, 1, 2, 3);
    scene.forgetEffects();

    scene.exits(LAST, 1);
    scene.end(TRAIN, 0, 1, 2);
    scene.portIsFound(29_501);

    assertThat(scene.all(Effect.SpawnProcs.class))
        .extracting(Effect.SpawnProcs::environment)
        .containsOnly(new Environment.Exec("train.py", List.of()));
  }

  @Test
  @DisplayName("SA-24: with a joint restart, the loss of one rank restarts all, with another port")
  void allRanksAreRestarted() {
    create(JOINT);
    join(0, 1, 2, 3);
    scene.exits(TRAIN.proc(0), 0);
    scene.forgetEffects();

    scene.exits(LAST, 1);
    assertThat(scene.ended()).containsExactly(P + ": train[1]", Q + ": train[2]");
    scene.end(TRAIN, 1);
    assertThat(scene.all(Effect.FindPort.class)).isEmpty();
    scene.end(TRAIN, 2);
    assertThat(scene.spawned()).isEmpty();
    scene.portIsFound(29_501);

    assertThat(scene.spawned())
        .containsExactly(P + ": train[0] train[1]", Q + ": train[2] train[3]");
    assertThat(scene.all(Effect.SpawnProcs.class))
        .extracting(spawn -> spawn.group().orElseThrow().rendezvous().port())
        .containsOnly(29_501);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    join(0, 1, 2, 3);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.deadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-24: the limit of joint restarts applies to the world, whichever rank is lost")
  void jointRestartsAreLimitedTogether() {
    create(JOINT);
    for (int rank = 0; rank < 3; rank++) {
      join(0, 1, 2, 3);
      scene.forgetEffects();
      scene.passes(Duration.ofSeconds(1));
      scene.exits(TRAIN.proc(rank), 1);
      if (rank < 2) {
        scene.end(TRAIN, (rank + 1) % 4, (rank + 2) % 4, (rank + 3) % 4);
        scene.portIsFound(29_501 + rank);
        assertThat(scene.spawned()).hasSize(2);
      }
    }

    assertThat(scene.all(Effect.FindPort.class)).isEmpty();
    assertThat(scene.all(Effect.StopWorldOnHost.class)).as("the others end").hasSize(2);
  }

  @Test
  @DisplayName("SA-24: ranks that fail because of another do not use up the joint restarts")
  void oneFailureCountsOnce() {
    create(JOINT);
    for (int restart = 0; restart < 2; restart++) {
      join(0, 1, 2, 3);
      scene.forgetEffects();
      for (int rank : List.of(3, 0, 2, 1)) {
        scene.passes(Duration.ofMillis(10));
        scene.exits(TRAIN.proc(rank), 1);
      }
      scene.portIsFound(29_501 + restart);
      assertThat(scene.spawned()).hasSize(2);
    }
  }

  @Test
  @DisplayName("SA-24: the loss of a host restarts all ranks once, when a spare host is there")
  void aLostHostCausesOneJointRestart() {
    create(JOINT);
    join(0, 1, 2, 3);
    scene.forgetEffects();

    scene.removed(Q);
    assertThat(scene.all(Effect.FindPort.class)).isEmpty();
    scene.poolHosts("akka://mesh@10.0.0.3:25520");
    scene.end(TRAIN, 0, 1);
    scene.programsHaveEnded(TRAIN);
    scene.portIsFound(29_501);

    assertThat(scene.spawned())
        .containsExactly(
            P + ": train[0] train[1]", "akka://mesh@10.0.0.3:25520: train[2] train[3]");
    assertThat(scene.recordOf(TRAIN).deaths()).hasSize(1);
  }

  @Test
  @DisplayName("SA-14: the programs of a lost host start elsewhere when the old ones have ended")
  void programsMoveWhenTheOldOnesHaveEnded() {
    create(new Recovery.Respawn(2, Duration.ofMinutes(1), false));
    join(0, 1, 2, 3);
    scene.poolHosts("akka://mesh@10.0.0.3:25520");
    scene.forgetEffects();

    scene.removed(Q);
    assertThat(scene.spawned()).isEmpty();

    scene.programsHaveEnded(TRAIN);
    assertThat(scene.spawned()).containsExactly("akka://mesh@10.0.0.3:25520: train[2] train[3]");
  }

  @Test
  @DisplayName(
      "SA-14, SA-26: after a takeover, a manual restart waits for the programs of a lost host")
  void theWaitIsStored() {
    create(new Recovery.Respawn(1, Duration.ofMinutes(1), false));
    join(0, 1, 2, 3);
    scene.end(TRAIN, 2);
    scene.exits(LAST, 1);
    join(3);
    scene.removed(Q); // exceeds the limit, so no rank waits to start

    scene.movesControlPlane();
    scene.poolHosts("akka://mesh@10.0.0.3:25520");
    scene.takeoverTimesOut();
    scene.restart(TRAIN, 3);

    assertThat(scene.spawned()).isEmpty();
    scene.programsHaveEnded(TRAIN);
    assertThat(scene.spawned()).containsExactly("akka://mesh@10.0.0.3:25520: train[3]");
  }

  @Test
  @DisplayName("SA-14: a take-over does not cut short the wait for the programs of a lost host")
  void theWaitSurvivesATakeOver() {
    create(new Recovery.Respawn(2, Duration.ofMinutes(1), false));
    join(0, 1, 2, 3);
    scene.removed(Q);

    scene.movesControlPlane();
    scene.poolHosts("akka://mesh@10.0.0.3:25520");
    scene.takeoverTimesOut();
    assertThat(scene.spawned()).isEmpty();

    scene.programsHaveEnded(TRAIN);
    assertThat(scene.spawned()).containsExactly("akka://mesh@10.0.0.3:25520: train[2] train[3]");
  }

  @Test
  @DisplayName("SA-26: the restart of a program is complete even if it exits at once")
  void aProgramThatHasExitedAgainCountsAsRestarted() {
    create(new Recovery.Evict());
    join(0, 1, 2, 3);
    ChangeReply restart = scene.restart(TRAIN, 3);
    scene.exits(LAST, 0);

    startLast();
    scene.exits(LAST, 1);

    assertThat(scene.progress(restart)).isEqualTo(Scene.reached(3));
  }
}
