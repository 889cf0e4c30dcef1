package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Given.spec;
import static io.rankmesh.internal.controlplane.core.Given.with;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Restarts and moves of ranks on request (SA-26). */
class RequestedRestartTest {
  private static final ProcId LAST = TRAIN.proc(3);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHostsWithoutRecovery() {
    scene.poolHosts("p", "q");
    scene.create(spec(TRAIN, 4, 2));
    scene.join(TRAIN, 4);
    scene.forgetEffects();
  }

  private void endsAndJoins(ProcId proc) {
    scene.exits(proc, 0);
    scene.join(proc, scene.incarnationOf(proc));
  }

  @Test
  @DisplayName("SA-26: a rank starts again only when its host has reported the end of the old one")
  void theOldOneEndsFirst() {
    scene.restart(TRAIN, 3);

    assertThat(scene.ended()).containsExactly("q: train[3]");
    assertThat(scene.spawned()).isEmpty();

    scene.exits(LAST, 0);

    assertThat(scene.spawned()).containsExactly("q: train[3]");
  }

  @Test
  @DisplayName("SA-26: a proc that has left the cluster may still run, so its rank waits")
  void leavingTheClusterIsNoEnd() {
    scene.restart(TRAIN, 3);
    scene.removed(Given.ownNode(LAST));

    assertThat(scene.spawned()).isEmpty();

    scene.exits(LAST, 0);

    assertThat(scene.spawned()).containsExactly("q: train[3]");
  }

  @Test
  @DisplayName("SA-26: a requested restart is no failure: it starts no eviction deadline")
  void itIsNoFailure() {
    scene.restart(TRAIN, 3);
    scene.exits(LAST, 0);
    assertThat(scene.snapshot(TRAIN).problems().isEmpty()).isTrue();
    scene.join(LAST, scene.incarnationOf(LAST));

    assertThat(scene.wasThreatened()).isFalse();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.events())
        .contains(new WorldEvent.ProcLost(LAST, new ProcHealth.Restarting()))
        .extracting(event -> event.getClass().getSimpleName())
        .containsExactly("ProcLost", "Updating", "ProcJoined", "Live");
  }

  @Test
  @DisplayName("a planned stop is reported to subscribers, to senders and to the next incarnation")
  void reportsAPlannedStop() {
    ProcHealth restarting = new ProcHealth.Restarting();
    scene.asks(TRAIN.proc(0), LAST);
    scene.restart(TRAIN, 3);
    scene.forgetEffects();

    scene.exits(LAST, 0);
    scene.asks(TRAIN.proc(1), LAST);

    assertThat(scene.events()).contains(new WorldEvent.ProcLost(LAST, restarting));
    assertThat(scene.effects())
        .filteredOn(Effect.NotifyProcs.class::isInstance)
        .map(effect -> ((Effect.NotifyProcs) effect).message())
        .map(
            message ->
                message instanceof Unbind unbind ? unbind.loss() : ((NoSuchProc) message).loss())
        .containsExactly(Optional.of(restarting.loss(LAST)), Optional.of(restarting.loss(LAST)));
    assertThat(scene.effects())
        .filteredOn(Effect.SpawnProcs.class::isInstance)
        .map(effect -> ((Effect.SpawnProcs) effect).plannedRestarts())
        .containsExactly(RankSet.range(3, 4));
  }

  @Test
  @DisplayName("SA-26: a new incarnation that fails is a failure")
  void aFailedRestartIsAFailure() {
    ChangeReply restart = scene.restart(TRAIN, 3);
    scene.exits(LAST, 0);
    scene.exits(LAST, 1);

    assertThat(scene.wasThreatened()).isTrue();
    assertThat(scene.failure(restart))
        .isEqualTo("world train: the restart of train[3] failed: it exited with code 1");
  }

  @Test
  @DisplayName("SA-26: requested restarts do not count against the restart limit")
  void theyDoNotCount() {
    scene.stop(TRAIN);
    scene.hostsConfirmStop(TRAIN);
    scene.create(respawning(TRAIN, 4, 2));
    scene.join(TRAIN, 4);
    for (int i = 0; i < 5; i++) {
      scene.restart(TRAIN, 3);
      endsAndJoins(LAST);
    }
    scene.forgetEffects();

    scene.exits(LAST, 1);

    assertThat(scene.spawned()).containsExactly("q: train[3]");
  }

  @Test
  @DisplayName("SA-26: a lost rank of a world without recovery starts again, which saves the world")
  void aLostRankStartsAgain() {
    scene.exits(LAST, 137);
    assertThat(scene.deadlines()).hasSize(1);

    scene.restart(TRAIN, 3);
    assertThat(scene.spawned()).containsExactly("q: train[3]");
    assertThat(scene.deadlines()).isEmpty();

    scene.join(LAST, scene.incarnationOf(LAST));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-26: a repeated request restarts no rank again, even after a takeover")
  void aRepetitionChangesNothing() {
    Change restart = new Change.Restart(scene.ref(TRAIN), RankSet.range(3, 4));
    ChangeReply first = scene.apply("once", restart);
    assertThat(scene.apply("once", restart)).isEqualTo(first);
    endsAndJoins(LAST);
    assertThat(scene.ended()).hasSize(1);

    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    scene.join(TRAIN, 4);

    assertThat(scene.apply("once", restart)).isEqualTo(first);
    assertThat(scene.progress(first)).isEqualTo(Scene.reached(3));
    assertThat(scene.ended()).isEmpty();
  }

  @Test
  @DisplayName("SA-26: all ranks of a world that restarts jointly end before they start again")
  void jointRestart() {
    scene.stop(TRAIN);
    scene.hostsConfirmStop(TRAIN);
    scene.create(with(spec(TRAIN, 4, 2), new Recovery.Respawn(1, Duration.ofMinutes(1), true)));
    scene.join(TRAIN, 4);
    scene.forgetEffects();

    scene.restart(TRAIN, 3);
    assertThat(scene.ended()).containsExactly("p: train[0] train[1]", "q: train[2] train[3]");
    for (int rank = 0; rank < 3; rank++) {
      scene.exits(TRAIN.proc(rank), 0);
    }
    assertThat(scene.spawned()).isEmpty();
    scene.exits(LAST, 0);

    assertThat(scene.spawned()).containsExactly("p: train[0] train[1]", "q: train[2] train[3]");
    assertThat(scene.wasThreatened()).isFalse();
  }

  @Test
  @DisplayName("SA-26: a rank moves to a spare host, and later restarts use that host")
  void aRankMoves() {
    scene.poolHosts("r");
    scene.move(TRAIN, 3);
    endsAndJoins(LAST);

    assertThat(scene.spawned()).containsExactly("r: train[3]");

    scene.movesControlPlane();
    scene.arrives(Given.poolHost("p"));
    scene.arrives(Given.poolHost("q"));
    scene.arrives(Given.poolHost("r"));
    for (int rank = 0; rank < 4; rank++) {
      scene.join(TRAIN.proc(rank), scene.incarnationOf(TRAIN.proc(rank)));
    }
    scene.forgetEffects();
    scene.restart(TRAIN, 3);
    scene.exits(LAST, 0);

    assertThat(scene.ended()).containsExactly("r: train[3]");
    assertThat(scene.spawned()).containsExactly("r: train[3]");
  }

  @Test
  @DisplayName("SA-26: a rank goes to a host that has room, else the move is refused")
  void aHostHasRoomForItsNumberOfProcs() {
    assertThat(Scene.refusal(scene.move(TRAIN, 3)))
        .isEqualTo(
            "world train: no other host has room for train[3]; start another host, which has room for 2");
    assertThat(scene.effects()).isEmpty();

    scene.poolHosts("r");
    scene.move(TRAIN, 3);
    endsAndJoins(LAST);
    scene.forgetEffects();
    scene.move(TRAIN, 0);
    scene.exits(TRAIN.proc(0), 0);

    assertThat(scene.spawned()).containsExactly("q: train[0]");
  }

  @Test
  @DisplayName("SA-26: a host that all ranks have left is spare again")
  void anEmptyHostIsReleased() {
    scene.poolHosts("r");
    scene.move(TRAIN, 2, 3);
    endsAndJoins(TRAIN.proc(2));
    endsAndJoins(LAST);

    assertThat(scene.worlds.idleHosts(SnapshotFilter.all())).containsExactly("q");
  }

  @Test
  @DisplayName("SA-26: a restart continues under the next control plane")
  void itSurvivesAMove() {
    scene.poolHosts("r");
    scene.move(TRAIN, 3);
    scene.movesControlPlane();
    scene.arrives(Given.poolHost("q"));

    assertThat(scene.ended()).containsExactly("q: train[3]");
    scene.exits(LAST, 0);

    assertThat(scene.spawned()).last().isEqualTo("r: train[3]");
  }

  @Test
  @DisplayName("SA-26: a rank that was stopped starts again under the next control plane")
  void aStoppedRankSurvivesAMove() {
    scene.restart(TRAIN, 3);
    scene.unreachable("q");
    scene.exits(LAST, 0);
    assertThat(scene.spawned()).isEmpty();

    scene.movesControlPlane();

    assertThat(scene.spawned()).containsExactly("q: train[3]");
    assertThat(scene.wasThreatened()).isFalse();
  }

  @Test
  @DisplayName("SA-26: a rank without a lease may outlive its lost host, so it is not restarted")
  void theHostIsLost() {
    scene.poolHosts("r");
    scene.restart(TRAIN, 3);

    scene.removed("q");

    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.deadlines()).hasSize(1);
    assertThat(scene.restart(TRAIN, 2)).asString().contains("may still be running");
    scene.movesControlPlane();
    assertThat(scene.restart(TRAIN, 3)).asString().contains("may still be running");
  }

  @Test
  @DisplayName("SA-26: a silent host receives the request again until the proc has ended")
  void theRequestIsRepeated() {
    scene.restart(TRAIN, 3);
    Effect.TerminateProcs end = scene.all(Effect.TerminateProcs.class).get(0);

    assertThat(scene.effectsOf(worlds -> worlds.timedOut(end))).containsExactly(end);
    scene.exits(LAST, 0);
    assertThat(scene.effectsOf(worlds -> worlds.timedOut(end))).isEmpty();
  }
}
