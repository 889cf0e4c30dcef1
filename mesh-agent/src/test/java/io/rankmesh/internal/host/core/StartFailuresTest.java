package io.rankmesh.internal.host.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.protocol.ServiceReport;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class StartFailuresTest {
  private final StartFailures failures = new StartFailures();

  private static Instant at(long seconds) {
    return Instant.EPOCH.plusSeconds(seconds);
  }

  @Test
  void theBackoffDoublesWithEachTrialAndNotWithEachRank() {
    failures.failed(0, "disk full", false, at(0));
    failures.failed(1, "disk full", false, at(1));
    assertThat(failures.isBackingOff(1, at(59))).isTrue();
    assertThat(failures.isBackingOff(2, at(59))).isFalse();
    assertThat(failures.isBackingOff(1, at(60))).isFalse();

    failures.started(0);
    failures.failed(0, "disk full", false, at(60));

    assertThat(failures.report(at(179)).isBackingOff()).isTrue();
    assertThat(failures.report(at(180)).isBackingOff()).isFalse();
  }

  @Test
  void aRecoveryClearsAllRanksButAStartOnlyItsOwn() {
    failures.failed(0, "no database", false, at(0));
    failures.failed(1, "no database", false, at(0));

    failures.started(0);
    assertThat(failures.report(at(1)).ranks()).containsExactly(1);
    failures.recovered();
    assertThat(failures.report(at(1))).isEqualTo(ServiceReport.FailedStarts.NONE);
  }
}
