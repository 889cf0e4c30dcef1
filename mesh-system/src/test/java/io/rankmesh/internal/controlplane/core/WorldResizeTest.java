package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Given.spec;
import static io.rankmesh.internal.controlplane.core.Given.with;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.reached;
import static io.rankmesh.internal.controlplane.core.Scene.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.system.ChangeReply;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Worlds that change their size (SA-28). */
class WorldResizeTest {

  private static final ProcId LAST = TRAIN.proc(3);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHosts() {
    scene.poolHosts("p", "q");
    scene.create(spec(TRAIN, 4, 2));
    scene.join(TRAIN, 4);
    scene.forgetEffects();
  }

  private void join(int... ranks) {
    for (int rank : ranks) {
      ProcId proc = TRAIN.proc(rank);
      assertThat(scene.join(proc, scene.startOf(proc))).isInstanceOf(JoinReply.Joined.class);
    }
  }

  private void end(int... ranks) {
    Arrays.stream(ranks).forEach(rank -> scene.exits(TRAIN.proc(rank), 0));
  }

  private List<String> idleHosts() {
    return scene.worlds.idleHosts(SnapshotFilter.all());
  }

  private List<String> eventNames() {
    return scene.events().stream().map(event -> event.getClass().getSimpleName()).toList();
  }

  private List<String> remaining(ChangeReply reply) {
    return scene.remaining(reply);
  }

  // Growing

  @Test
  @DisplayName("SA-28: new ranks start on new hosts, and the others are left alone")
  void grows() {
    scene.poolHosts("r");

    ChangeReply resize = scene.resize(TRAIN, 6);

    assertThat(scene.spawned()).containsExactly("r: train[4] train[5]");
    assertThat(scene.all(Effect.SpawnProcs.class).get(0).shape()).isEqualTo(Shape.of(6));
    assertThat(scene.ended()).isEmpty();
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Updating.class);

    join(4, 5);

    assertThat(scene.progress(resize)).isEqualTo(reached(4, 5));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.wasThreatened()).isFalse();
    assertThat(eventNames())
        .containsExactly("Resized", "Updating", "ProcJoined", "ProcJoined", "Live");
  }

  @Test
  @DisplayName("SA-28: new ranks wait until a host arrives")
  void newRanksWaitForAHost() {
    assertThat(remaining(scene.resize(TRAIN, 6)))
        .containsExactly("1 more host is needed", "train[4] to train[5]: waiting for a host");
    assertThat(scene.spawned()).isEmpty();

    scene.poolHosts("r");

    assertThat(scene.spawned()).containsExactly("r: train[4] train[5]");
  }

  @Test
  @DisplayName("SA-28: a growth in vain can be undone, which touches no running rank")
  void undone() {
    scene.resize(TRAIN, 6);

    assertThat(scene.progress(scene.resize(TRAIN, 4))).isEqualTo(reached());
    assertThat(eventNames()).as("no rank has ended").doesNotContain("ProcLost");
    scene.poolHosts("r");

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.ended()).isEmpty();
  }

  @Test
  @DisplayName("SA-28: a resize is rolled back if a new rank fails, and its outcome has the cause")
  void aNewRankFails() {
    scene.poolHosts("r");
    ChangeReply resize = scene.resize(TRAIN, 6);

    scene.exits(TRAIN.proc(5), 3);

    assertThat(scene.failure(resize))
        .startsWith("world train: the new ranks did not start, and it keeps the shape d0=4;")
        .contains("proc train[5] exited with code 3");
    assertThat(scene.ended()).containsExactly("r: train[4]");
    end(4);
    assertThat(scene.deadlines()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(idleHosts()).containsExactly("r");
  }

  @Test
  @DisplayName("SA-28: new ranks first fill the last host")
  void theLastHostIsFilled() {
    scene.resize(TRAIN, 3);
    end(3);
    scene.forgetEffects();

    scene.resize(TRAIN, 4);

    assertThat(scene.spawned()).containsExactly("q: train[3]");
  }

  @Test
  @DisplayName("SA-28: new ranks get the hosts with room that moved ranks have left")
  void newRanksFillGaps() {
    scene.poolHosts("r");
    scene.move(TRAIN, 1);
    end(1);
    join(1);
    scene.move(TRAIN, 3);
    end(3);
    join(3);
    scene.forgetEffects();

    scene.resize(TRAIN, 6);

    assertThat(scene.spawned()).containsExactlyInAnyOrder("r: train[4]", "q: train[5]");
  }

  @Test
  @DisplayName("SA-28, SA-27: a host that is being drained gets no new ranks")
  void aDrainedHostGetsNoRanks() {
    scene.resize(TRAIN, 3);
    end(3);
    scene.forceDrain("q");
    scene.forgetEffects();

    scene.resize(TRAIN, 4);
    assertThat(scene.spawned()).isEmpty();
    scene.poolHosts("r");

    assertThat(scene.spawned()).containsExactly("r: train[3]");
  }

  // Shrinking

  @Test
  @DisplayName("SA-28: the last ranks end in order, which is no failure, and their host is free")
  void shrinks() {
    ChangeReply resize = scene.resize(TRAIN, 2);

    assertThat(remaining(resize))
        .containsExactly("train[2]: is being stopped", "train[3]: is being stopped");
    assertThat(scene.ended()).containsExactly("q: train[2] train[3]");
    assertThat(scene.snapshot(TRAIN).procs()).extracting(ProcInfo::proc).hasSize(2);
    end(2);
    assertThat(idleHosts()).isEmpty();
    end(3);

    assertThat(scene.progress(resize)).isEqualTo(reached());
    assertThat(idleHosts()).containsExactly("q");
    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.wasThreatened()).isFalse();
    assertThat(scene.snapshot(TRAIN).problems().isEmpty()).isTrue();
    assertThat(scene.events())
        .containsExactly(
            new WorldEvent.Resized(TRAIN, Shape.of(2)),
            new WorldEvent.ProcLost(TRAIN.proc(2), new ProcHealth.Removed()),
            new WorldEvent.ProcLost(TRAIN.proc(3), new ProcHealth.Removed()));
  }

  @Test
  @DisplayName("SA-28: the world stays LIVE when the node of a removed rank leaves the cluster")
  void aNodeLeavesFirst() {
    scene.resize(TRAIN, 3);
    scene.unreachable(Given.ownNode(LAST));
    scene.removed(Given.ownNode(LAST));
    scene.restart(TRAIN, 0); // causes a review

    assertThat(scene.wasThreatened()).isFalse();
    assertThat(eventNames()).containsExactly("Resized");
    end(3);
    assertThat(eventNames()).containsExactly("Resized", "ProcLost");
  }

  @Test
  @DisplayName("SA-28: a removed rank is not restarted, whatever ends it")
  void aRemovedRankIsNotRestarted() {
    scene.stop(TRAIN);
    scene.graceIsOver(TRAIN);
    scene.create(respawning(TRAIN, 4, 2));
    scene.join(TRAIN, 4);
    scene.forgetEffects();

    ChangeReply resize = scene.resize(TRAIN, 2);
    scene.exits(TRAIN.proc(2), 137);
    scene.removed("q");

    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.progress(resize)).isEqualTo(reached());
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-28: ranks that were moved or are being moved can be removed")
  void movedRanksAreRemoved() {
    scene.poolHosts("r", "s");
    scene.move(TRAIN, 3);
    end(3);
    join(3);
    scene.move(TRAIN, 2);
    scene.forgetEffects();

    scene.resize(TRAIN, 2);
    assertThat(scene.ended()).containsExactly("r: train[3]"); // train[2] is already ending
    end(2, 3);

    assertThat(idleHosts()).containsExactly("q", "r", "s");
    assertThat(scene.spawned()).isEmpty();
  }

  @Test
  @DisplayName("SA-28: the removal of a lost rank saves its world")
  void aLostRankIsRemoved() {
    scene.exits(LAST, 137);
    assertThat(scene.deadlines()).hasSize(1);

    scene.resize(TRAIN, 3);

    assertThat(scene.deadlines()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-28: a rank that has not joined yet is removed, and its late join refused")
  void aStartingRankIsRemoved() {
    scene.poolHosts("r");
    scene.resize(TRAIN, 6);
    long start = scene.startOf(TRAIN.proc(5));

    scene.resize(TRAIN, 5);

    assertThat(scene.ended()).containsExactly("r: train[5]");
    assertThat(scene.join(TRAIN.proc(5), start)).isInstanceOf(JoinReply.Refused.class);
    end(5);
    join(4);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  // Take-over

  @Test
  @DisplayName("SA-28, SA-19: the next control plane adds the ranks that wait for a host")
  void growthSurvivesAMove() {
    scene.resize(TRAIN, 6);
    scene.movesControlPlane();
    scene.arrives(Given.poolHost("p"));
    scene.arrives(Given.poolHost("q"));
    scene.join(TRAIN, 4);
    scene.forgetEffects();
    scene.poolHosts("r");

    assertThat(scene.snapshot(TRAIN).shape()).isEqualTo(Shape.of(6));
    assertThat(scene.spawned()).containsExactly("r: train[4] train[5]");
  }

  @Test
  @DisplayName("SA-28, SA-19: the next control plane ends the removed ranks")
  void removalSurvivesAMove() {
    ChangeReply resize = scene.resize(TRAIN, 2);
    scene.movesControlPlane();
    scene.arrives(Given.poolHost("p"));
    scene.arrives(Given.poolHost("q"));
    scene.join(TRAIN, 2);

    assertThat(scene.spawned()).containsExactly("p: train[0] train[1]"); // a repetition
    assertThat(scene.ended()).containsExactly("q: train[2] train[3]");
    end(2, 3);
    assertThat(scene.progress(resize)).isEqualTo(reached());
    assertThat(idleHosts()).containsExactly("q");
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-28, SA-19: a removed rank that had left the cluster ends after a move, too")
  void aRemovedNodeSurvivesAMove() {
    ChangeReply resize = scene.resize(TRAIN, 3);
    scene.removed(Given.ownNode(LAST));
    scene.movesControlPlane();
    scene.arrives(Given.poolHost("q"));
    scene.restoreTimeIsOver();
    end(3);

    assertThat(scene.progress(resize)).isEqualTo(reached());
    assertThat(scene.spawned()).noneMatch(line -> line.contains("train[3]"));
  }

  // Joint restarts

  private void restartsJointly() {
    scene.stop(TRAIN);
    scene.graceIsOver(TRAIN);
    scene.create(with(spec(TRAIN, 4, 2), new Recovery.Respawn(1, Duration.ofMinutes(1), true)));
    scene.join(TRAIN, 4);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("SA-28, SA-24: all ranks of a joint world restart when there is a host for each")
  void aJointWorldGrows() {
    restartsJointly();

    scene.resize(TRAIN, 6);
    assertThat(scene.ended()).isEmpty();
    scene.poolHosts("r");
    assertThat(scene.ended()).containsExactly("p: train[0] train[1]", "q: train[2] train[3]");
    assertThat(scene.spawned()).isEmpty();
    end(0, 1, 2, 3);

    assertThat(scene.spawned())
        .containsExactly("p: train[0] train[1]", "q: train[2] train[3]", "r: train[4] train[5]");
    assertThat(scene.all(Effect.SpawnProcs.class))
        .allMatch(spawn -> spawn.shape().equals(Shape.of(6)));
    assertThat(scene.wasThreatened()).isFalse();
  }

  @Test
  @DisplayName("SA-28, SA-24: all remaining ranks of a joint world restart when it shrinks")
  void aJointWorldShrinks() {
    restartsJointly();

    scene.resize(TRAIN, 2);
    assertThat(scene.ended())
        .containsExactlyInAnyOrder("p: train[0] train[1]", "q: train[2] train[3]");
    end(0, 1, 2);
    assertThat(scene.spawned()).isEmpty();
    end(3);

    assertThat(scene.spawned()).containsExactly("p: train[0] train[1]");
  }

  @Test
  @DisplayName(
      "SA-28, SA-24: a joint world keeps running if its growth is rolled back for want of hosts")
  void aJointWorldIsLeftAlone() {
    restartsJointly();
    scene.resize(TRAIN, 6);

    scene.stalls(TRAIN);

    assertThat(scene.ended()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  // Rollback

  @Test
  @DisplayName(
      "SA-28, SA-19: the next control plane rolls back a resize without progress, with no client")
  void rollbackNeedsNoClient() {
    ChangeReply resize = scene.resize(TRAIN, 6);
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    scene.join(TRAIN, 4);

    scene.stalls(TRAIN);

    assertThat(scene.snapshot(TRAIN).shape()).isEqualTo(Shape.of(4));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.failure(resize))
        .contains("no progress for 55000 ms (mesh.system.change-timeout)\n  1 more host is needed");
  }

  @Test
  @DisplayName(
      "SA-28, SA-13: new ranks that keep failing roll the resize back, and do not evict the world")
  void rollbackInPlaceOfEviction() {
    scene.stop(TRAIN);
    scene.graceIsOver(TRAIN);
    scene.create(respawning(TRAIN, 4, 2));
    scene.join(TRAIN, 4);
    scene.poolHosts("r");
    ChangeReply resize = scene.resize(TRAIN, 5);
    scene.exits(TRAIN.proc(4), 1);

    scene.evictionIsDue(TRAIN);
    end(4);

    assertThat(scene.failure(resize)).contains("it keeps the shape d0=4");
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  // Overlaps and refusals

  @Test
  @DisplayName(
      "SA-28: the newer of two sizes counts, and a rollback returns to the last complete one")
  void superseded() {
    ChangeReply six = scene.resize(TRAIN, 6);
    ChangeReply eight = scene.resize(TRAIN, 8);
    assertThat(scene.failure(six)).startsWith("world train: its shape is now d0=8, not d0=6");
    assertThat(remaining(eight)).first().isEqualTo("2 more hosts are needed");

    scene.stalls(TRAIN);

    assertThat(scene.snapshot(TRAIN).shape()).isEqualTo(Shape.of(4));
  }

  @Test
  @DisplayName("SA-28: a request for the same size waits with the first, and is refused afterwards")
  void theSameSize() {
    ChangeReply first = scene.resize(TRAIN, 3);
    ChangeReply second = scene.resize(TRAIN, 3);

    end(3);

    assertThat(List.of(first, second)).map(scene::progress).containsOnly(reached());
    assertThat(refusal(scene.resize(TRAIN, 3))).contains("it already has the shape d0=3");
  }

  @Test
  @DisplayName("SA-28: while ranks are removed, only a smaller size is possible")
  void growthWaitsForRemovedRanks() {
    scene.resize(TRAIN, 3);

    assertThat(refusal(scene.resize(TRAIN, 4)))
        .isEqualTo(
            "world train: its ranks are still changing (train[3]: is being stopped); try again when this is complete");
    assertThat(remaining(scene.resize(TRAIN, 2))).hasSize(2);
  }

  @Test
  @DisplayName("SA-28, SA-26: a world grows while one of its ranks restarts")
  void growsDuringARestart() {
    scene.poolHosts("r");
    ChangeReply restart = scene.restart(TRAIN, 1);
    ChangeReply resize = scene.resize(TRAIN, 5);

    join(4);
    assertThat(scene.progress(resize)).isEqualTo(reached(4));
    scene.endAndJoin(TRAIN, 1);
    assertThat(scene.progress(restart)).isEqualTo(reached(1));
  }

  @Test
  @DisplayName("SA-28: a removed rank that may still be running is not added again")
  void aStrayRankIsNotAddedAgain() {
    scene.poolHosts("r");
    scene.removed("q");
    scene.resize(TRAIN, 2);
    scene.movesControlPlane();

    assertThat(refusal(scene.resize(TRAIN, 3)))
        .contains("train[2] was lost with its host and may still be running");
  }

  @Test
  @DisplayName("SA-28: an impossible size is refused")
  void impossibleSizes() {
    assertThat(refusal(scene.resize(TRAIN, 0)))
        .isEqualTo(
            "world train: size of dimension d0 must be >= 1, was 0; stop the world to remove all its ranks");
    assertThat(refusal(scene.resize(Scene.EVAL, 2)))
        .isEqualTo("world eval: it does not exist; create it first");
    assertThat(scene.effects()).isEmpty();
  }
}
