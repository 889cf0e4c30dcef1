package io.rankmesh.internal.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.topology.WorldId;
import org.junit.jupiter.api.Test;

class EffectRunnerTest {
  private static final WorldId TRAIN = new WorldId("train");

  @Test
  void logsOnlyTheCompletionsOfTheFirstRanksAtInfo() {
    assertThat(EffectRunner.isOneOfMany(new WorldEvent.ProcCompleted(TRAIN.proc(99)))).isFalse();
    assertThat(EffectRunner.isOneOfMany(new WorldEvent.ProcCompleted(TRAIN.proc(100)))).isTrue();
  }
}
