package io.rankmesh.internal.host.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.host.service.StartFailures.Cause;
import io.rankmesh.internal.protocol.service.ServiceReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StartFailuresTest {
  private final StartFailures failures = new StartFailures();

  private static Instant at(long seconds) {
    return Instant.EPOCH.plusSeconds(seconds);
  }

  @Test
  void theBackoffDoublesWithEachTrialAndNotWithEachRank() {
    failures.failed(0, "disk full", Cause.MEMBER, at(0));
    failures.failed(1, "disk full", Cause.MEMBER, at(1));
    assertThat(failures.isBackingOff(1, at(59))).isTrue();
    assertThat(failures.isBackingOff(2, at(59))).isFalse();
    assertThat(failures.isBackingOff(1, at(60))).isFalse();

    failures.started(rank -> rank == 0);
    failures.failed(0, "disk full", Cause.MEMBER, at(60));

    assertThat(failures.report(at(179)).isBackingOff()).isTrue();
    assertThat(failures.report(at(180)).isBackingOff()).isFalse();
  }

  @Test
  void aRecoveryClearsAllRanksButAStartOnlyItsOwn() {
    failures.failed(0, "no database", Cause.LOAD, at(0));
    failures.failed(1, "no database", Cause.LOAD, at(0));

    failures.started(rank -> rank == 0);
    assertThat(failures.report(at(1)).ranks()).containsExactly(1);
    failures.recovered();
    assertThat(failures.report(at(1))).isEqualTo(ServiceReport.FailedStarts.NONE);
  }

  @Test
  @DisplayName("SA-41: a failed preparation is repeated after a second, and at least once a minute")
  void aFailedPreparationIsSoonRepeated() {
    Instant now = at(0);
    List<Long> seconds = new ArrayList<>();
    while (seconds.size() < 8) {
      failures.failed(0, "connection reset", Cause.LOAD, now);
      Duration left = failures.backoffLeft(now).orElseThrow();
      seconds.add(left.toSeconds());
      now = now.plus(left);
    }
    assertThat(seconds).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L);

    failures.started(rank -> rank == 0);
    failures.failed(0, "connection reset", Cause.LOAD, now);
    assertThat(failures.backoffLeft(now)).contains(Duration.ofSeconds(1));
  }

  @Test
  void anOutageLengthensTheBackoffOfAPreparation() {
    failures.failed(0, "connection reset", Cause.LOAD, at(0));
    failures.failed(1, "no such column", Cause.MEMBER, at(0));

    assertThat(failures.isBackingOff(1, at(59))).isTrue();
  }

  @Test
  @DisplayName("HA-44: free space ends the wait after a failed load, and the next one is longer")
  void freeSpaceEndsOnlyThePresentWait() {
    failures.failed(/* rank= */ 0, "disk full", Cause.LOAD, at(0));

    failures.spaceFreed();
    assertThat(failures.report(at(0)).isBackingOff()).isFalse();
    failures.failed(/* rank= */ 0, "disk full", Cause.LOAD, at(1));

    assertThat(failures.backoffLeft(at(1))).contains(Duration.ofSeconds(2));
  }
}
