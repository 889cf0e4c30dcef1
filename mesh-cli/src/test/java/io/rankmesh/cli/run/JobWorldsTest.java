package io.rankmesh.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobWorldsTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  @DisplayName("a stop also accounts for a world that is killed after the grace period")
  void allowsForTheKill(int graceSeconds) {
    JobWorlds worlds = JobWorlds.withNewId(Duration.ofSeconds(graceSeconds));
    Instant stopped = Instant.EPOCH;
    Instant killed = stopped.plus(worlds.gracePeriod()).plusMillis(500);

    assertThat(worlds.stoppedTogether(stopped, killed)).isTrue();
    assertThat(worlds.stoppedTogether(stopped.minusSeconds(10), killed)).isFalse();
  }
}
