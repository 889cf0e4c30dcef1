package io.rankmesh.internal.controlplane.core.state;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LimitsTest {
  @ParameterizedTest
  @CsvSource({"0, 8", "1, 8", "2, 8", "3, 9", "60, 66"})
  @DisplayName(
      "SA-16: the grace period is 8 s, or longer if the timeouts of procs and hosts are longer")
  void theLongerCounts(int procTimeoutSeconds, int graceSeconds) {
    Limits limits =
        new Limits(ofSeconds(8), ofSeconds(6), ofSeconds(30), ZERO, ofSeconds(1), 1, ZERO);

    assertThat(limits.grace(ofSeconds(procTimeoutSeconds))).isEqualTo(ofSeconds(graceSeconds));
  }
}
