package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Hosts whose nodes shut down in order. */
class HostLeaveTest {
  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOnOneHost() {
    scene.poolHosts("a");
    scene.create(Given.respawning(TRAIN, 2, 2));
    scene.join(TRAIN, 2);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("SA-28: any number of leaves counts toward no limit")
  void leavesAreNoFailures() {
    scene.poolHosts("b", "c", "d", "e");
    for (String host : List.of("a", "b", "c", "d")) {
      assertThat(scene.leaves(host)).isFalse();
      scene.endAndJoin(TRAIN, 0, 1);
      assertThat(scene.leaves(host)).isTrue();
      scene.removed(host);
    }

    assertThat(scene.spawned()).hasSize(8).endsWith("e: train[0]", "e: train[1]");
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.recordOf(TRAIN).deaths()).isEmpty();
    assertThat(scene.wasThreatened()).isFalse();
  }

  @Test
  void ranksGoToTheNewestHostThatIsNotLeaving() {
    scene.hasVersion("c", "2.0.0");
    scene.hasVersion("d", "3.0.0");
    scene.leaves("d");
    scene.poolHosts("b", "c", "d");

    scene.leaves("a");
    assertThat(scene.spawned()).isEmpty();
    scene.end(TRAIN, 0, 1);

    assertThat(scene.spawned()).containsExactly("c: train[0]", "c: train[1]");
  }

  @Test
  void theRanksOfALostHostGoToTheNewestSpare() {
    scene.hasVersion("c", "2.0.0");
    scene.poolHosts("b", "c");

    scene.removed("a");

    assertThat(scene.spawned()).containsExactly("c: train[0] train[1]");
  }

  @Test
  void ranksWithoutAnotherHostWaitForOneWithADeadline() {
    scene.leaves("a");
    scene.end(TRAIN, 0, 1);
    assertThat(scene.leaves("a")).isTrue();
    scene.removed("a");

    assertThat(scene.deadlines()).containsExactly(new Effect.Deadline.Eviction(TRAIN));
    assertThat(scene.events()).hasAtLeastOneElementOfType(WorldEvent.ProcWarning.class);

    scene.arrives(Given.anotherLife(Given.poolHost("a")));

    assertThat(scene.spawned()).containsExactly("a: train[0] train[1]");
    scene.join(TRAIN, 2);
    assertThat(scene.deadlines()).isEmpty();
    assertThat(scene.recordOf(TRAIN).deaths()).isEmpty();
  }

  @Test
  void ranksThatCannotRestartAreLeftToTheirHost() {
    scene.create(EVAL, 1, 1);
    scene.join(EVAL, 1);

    scene.leaves("a");

    assertThat(scene.ended()).containsExactly("a: train[0] train[1]");
  }
}
