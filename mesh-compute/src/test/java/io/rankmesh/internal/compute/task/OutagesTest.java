package io.rankmesh.internal.compute.task;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OutagesTest {
  @Test
  void namesTheLossWithoutRespawnEvenIfTheWorkerEndedBeforeItsProc() {
    Outages outages = new Outages(1, false);
    outages.onWorkerLost(0, "its actor has terminated");
    outages.onAbandoned(0, "the world does not restart lost ranks");

    outages.onProcLost(0, "its proc has exited");

    assertThat(outages.isNoRankLeft()).isTrue();
    assertThat(outages.cause(0)).isEqualTo("its proc has exited");
  }
}
