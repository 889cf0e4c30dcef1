package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a restart, move or drain waits for, and when it gives up. */
class ChangeProgressTest {
  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHosts() {
    scene.poolHosts("p", "q");
    scene.create(respawning(TRAIN, 4, 2));
    scene.join(TRAIN, 4);
    scene.forgetEffects();
  }

  private List<Deadline> startedDeadlines() {
    return scene.all(Effect.StartDeadline.class).stream()
        .map(Effect.StartDeadline::deadline)
        .toList();
  }

  private void createJointWorld(int size, int procsPerHost) {
    var jointly = new Recovery.Respawn(1, Duration.ofMinutes(1), true);
    scene.create(Given.with(Given.spec(EVAL, size, procsPerHost), jointly));
  }

  @Test
  @DisplayName("SA-26: a restart lists its ranks until each has joined again")
  void listsTheRemainingRanks() {
    ChangeReply restart = scene.restart(TRAIN, 1, 3);
    assertThat(scene.remaining(restart))
        .containsExactly("train[1]: is being stopped", "train[3]: is being stopped");

    scene.endAndJoin(TRAIN, 1);
    assertThat(scene.remaining(restart)).containsExactly("train[3]: is being stopped");
    scene.forgetEffects();
    scene.end(TRAIN, 3);
    assertThat(scene.all(Effect.CancelDeadline.class)).isEmpty();

    scene.join(TRAIN.proc(3), scene.incarnationOf(TRAIN.proc(3)));
    assertThat(scene.progress(restart)).isEqualTo(Scene.reached(1, 3));
    assertThat(scene.effects()).contains(new Effect.CancelDeadline(new Deadline.Stalled(TRAIN)));
  }

  @Test
  @DisplayName("SA-26: the list of a large restart is cut, and begins with the number of ranks")
  void cutsALongList() {
    scene.create(EVAL, 48, 48);

    assertThat(scene.remaining(scene.restart(EVAL))).hasSize(48).startsWith("48 ranks remain");
  }

  @Test
  @DisplayName(
      "SA-26: a joint restart says how many hosts it lacks, and then which ranks wait for the others")
  void explainsAJointRestart() {
    createJointWorld(7, 2);
    scene.join(EVAL, 4);
    ChangeReply restart = scene.restart(EVAL, 0);
    assertThat(scene.remaining(restart))
        .startsWith("2 more hosts are needed", "eval[0]: waiting to stop")
        .last()
        .asString()
        .contains("eval[4", "waiting for a host");

    scene.poolHosts("r");
    assertThat(scene.remaining(restart)).startsWith("1 more host is needed");

    scene.poolHosts("s");
    scene.end(EVAL, 0);
    assertThat(scene.remaining(restart))
        .startsWith("eval[0]: waiting for other procs to stop", "eval[1]: is being stopped");
  }

  @Test
  @DisplayName("SA-26: only the progress of its own ranks extends the deadline of a change")
  void progressExtendsTheDeadline() {
    scene.restart(TRAIN, 3);
    scene.forgetEffects();

    scene.exits(TRAIN.proc(0), 1);
    assertThat(startedDeadlines()).doesNotContain(new Deadline.Stalled(TRAIN));
    scene.end(TRAIN, 3);
    assertThat(startedDeadlines()).contains(new Deadline.Stalled(TRAIN));
  }

  @Test
  @DisplayName("SA-26: a restart without progress fails, but its rank still restarts when it can")
  void aStalledRestartFails() {
    scene.unreachable("q");
    ChangeReply restart = scene.restart(TRAIN, 3);
    scene.stalls(TRAIN);
    assertThat(scene.failure(restart))
        .contains("mesh.system.change-timeout", "1 more host is needed", "train[3]");

    scene.reachable("q");
    scene.forgetEffects();
    scene.end(TRAIN, 3);
    assertThat(scene.spawned()).containsExactly("q: train[3]");
  }

  @Test
  @DisplayName("SA-26: a move fails if a later one takes its rank elsewhere")
  void aLaterMoveWins() {
    scene.poolHosts("r", "s");
    ChangeReply first = scene.moveTo("r", TRAIN.proc(3));
    ChangeReply second = scene.moveTo("s", TRAIN.proc(3));
    scene.endAndJoin(TRAIN, 3);

    assertThat(scene.failure(first)).contains("train[3] runs on s instead");
    assertThat(scene.progress(second)).isEqualTo(Scene.reached(3));
  }

  @Test
  @DisplayName(
      "SA-26: a move in a world that restarts jointly restarts the other ranks where they are")
  void aJointMoveIsReached() {
    createJointWorld(2, 1);
    scene.join(EVAL, 2);
    scene.poolHosts("r");
    ChangeReply move = scene.moveTo("r", EVAL.proc(1));
    scene.endAndJoin(EVAL, 0, 1);

    assertThat(scene.progress(move)).isEqualTo(Scene.reached(0, 1));
  }

  @Test
  @DisplayName(
      "SA-26: a slow drain continues, and lists its ranks until they have joined elsewhere")
  void aSlowDrainContinues() {
    scene.poolHosts("r");
    ChangeReply drain = scene.drain("q");
    scene.end(TRAIN, 2);
    scene.stalls(WorldId.SYSTEM);

    assertThat(startedDeadlines())
        .filteredOn(new Deadline.Stalled(WorldId.SYSTEM)::equals)
        .hasSize(2);
    assertThat(scene.remaining(drain))
        .containsExactly(
            "train[2]: scheduled on r, no process reported yet", "train[3]: is being stopped");

    scene.join(TRAIN.proc(2), scene.incarnationOf(TRAIN.proc(2)));
    scene.endAndJoin(TRAIN, 3);
    assertThat(scene.remaining(drain)).containsExactly("the host is shutting down");
  }

  @Test
  @DisplayName(
      "SA-26: a drain waits for a stopping world, whatever happens to the drains of other hosts")
  void aDrainWaitsForAStoppingWorld() {
    scene.stop(TRAIN);
    ChangeReply drain = scene.drain("q");
    scene.drain("p");
    scene.cancelDrain("p");
    scene.drain("p");
    scene.removed("p");

    assertThat(scene.remaining(drain)).contains("train[2]: its world is being stopped");
    assertThat(scene.all(Effect.StopHost.class)).isEmpty();

    scene.end(TRAIN, 2, 3);
    assertThat(scene.remaining(drain)).containsExactly("the host is shutting down");
    assertThat(scene.all(Effect.StopHost.class)).hasSize(1);
  }

  @Test
  @DisplayName("SA-26: a change whose outcome is forgotten counts as failed")
  void aForgottenChangeHasFailed() {
    ChangeReply forgotten = new ChangeReply.Accepted(new Generation(TRAIN, 1));

    assertThat(scene.failure(forgotten))
        .startsWith("world train: the outcome of the change is no longer stored");
  }

  @Test
  @DisplayName("SA-26: a requested restart gives a rank its whole restart limit again")
  void aRestartRenewsTheLimit() {
    for (int loss = 0; loss < 3; loss++) {
      scene.exits(TRAIN.proc(3), 1);
    }
    scene.restart(TRAIN, 3);
    scene.forgetEffects();

    scene.exits(TRAIN.proc(3), 1);

    assertThat(scene.spawned()).containsExactly("q: train[3]");
  }

  @Test
  @DisplayName("SA-26: a second restart of a stopping rank gets the whole timeout")
  void eachChangeRestartsTheDeadline() {
    scene.restart(TRAIN, 3);
    scene.stalls(TRAIN);
    scene.forgetEffects();

    scene.restart(TRAIN, 3);

    assertThat(startedDeadlines()).contains(new Deadline.Stalled(TRAIN));
  }
}
