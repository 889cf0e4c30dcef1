package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.protocol.ChangeReply;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Restarts, moves and drains that the control plane refuses. */
class RefusedChangesTest {
  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHosts() {
    scene.poolHosts("p", "q");
    scene.create(respawning(TRAIN, 4, 2));
    scene.join(TRAIN, 4);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("SA-26: a change must name an existing rank and host")
  void unknownNames() {
    assertThat(refusal(scene.restart(TRAIN, 4))).contains("no ranks 4", "from 0 to 3");
    assertThat(refusal(scene.moveTo("x", TRAIN.proc(0)))).contains("no such host");
    assertThat(refusal(scene.drain("x"))).contains("no such host");
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-26: a rank moves neither to its own host nor to a full one, even if another has room")
  void unsuitableHosts() {
    scene.poolHosts("r");

    assertThat(refusal(scene.moveTo("p", TRAIN.proc(0))))
        .contains("train[0] already runs on this host");
    assertThat(refusal(scene.moveTo("q", TRAIN.proc(0))))
        .contains("the host on q has no room for train[0]");
    assertThat(refusal(scene.move(TRAIN, 0, 1, 2))).contains("has room for train[2];");
  }

  @Test
  @DisplayName("SA-26: only a rank that a host has started can restart")
  void ranksWithoutAHost() {
    scene.join(EVAL.proc(0), 5);
    assertThat(refusal(scene.restart(EVAL, 0))).contains("it does not exist");

    scene.create(EVAL, 4, 1);
    assertThat(refusal(scene.restart(EVAL, 0))).contains("eval[0] was not started by a host");
    assertThat(refusal(scene.restart(EVAL, 3))).contains("eval[3] is waiting for a host");
  }

  @Test
  @DisplayName("SA-26: a rank that has failed can't move")
  void aFailedRank() {
    scene.create(EVAL, 1, 1);
    scene.exits(EVAL.proc(0), 1);

    assertThat(refusal(scene.move(EVAL, 0))).contains("can only be restarted");
  }

  @Test
  @DisplayName("SA-26: a mesh that is stopping takes no change")
  void aStoppingMesh() {
    scene.stopEverything();

    assertThat(refusal(scene.restart(TRAIN, 0))).contains("it is being stopped");
    assertThat(refusal(scene.drain("p"))).contains("the whole mesh is being stopped");
  }

  @Test
  @DisplayName("SA-26: a world has at most 256 changes in progress")
  void tooManyChanges() {
    for (int i = 0; i < 256; i++) {
      assertThat(scene.restart(TRAIN, 0)).isInstanceOf(ChangeReply.Accepted.class);
    }

    assertThat(refusal(scene.restart(TRAIN, 0))).contains("256 changes are in progress");
  }

  @Test
  @DisplayName("SA-26: room on its own host does not let a rank move")
  void noOtherHost() {
    scene.removed("q");
    scene.create(EVAL, 1, 2);

    assertThat(refusal(scene.move(EVAL, 0))).contains("no other host has room for eval[0]");
  }
}
