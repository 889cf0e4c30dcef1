package io.rankmesh.internal.compute.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class OutagesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @Test
  void givesUpAnUnreachableWorkerOnlyWhenOneOutageHasOutlastedItsPatience() {
    Outages outages = new Outages(1, true, PATIENCE);
    long patience = PATIENCE.toNanos();
    outages.onUnreachable(0, "unreachable", 0);
    outages.onReply(0);

    outages.onUnreachable(0, "unreachable", patience);
    outages.onUnreachable(0, "unreachable", 2 * patience - 1);
    assertThat(outages.isNoRankLeft()).isFalse();

    outages.onUnreachable(0, "unreachable", 2 * patience);
    assertThat(outages.isNoRankLeft()).isTrue();
  }

  @Test
  void namesTheLossWithoutRespawnEvenIfTheWorkerEndedBeforeItsProc() {
    Outages outages = new Outages(1, false, PATIENCE);
    outages.onWorkerLost(0, "its actor has terminated");
    outages.onAbandoned(0, "the world does not restart lost ranks");

    outages.onProcLost(0, "its proc has exited");

    assertThat(outages.isNoRankLeft()).isTrue();
    assertThat(outages.cause(0)).isEqualTo("its proc has exited");
  }
}
