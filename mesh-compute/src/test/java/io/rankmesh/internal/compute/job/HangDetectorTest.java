package io.rankmesh.internal.compute.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.compute.job.HangDetector.Hang;
import io.rankmesh.internal.compute.job.JobMember.Status;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class HangDetectorTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Status BUSY = new Status(true, RankSet.none(), List.of("read"));

  private final HangDetector detector = new HangDetector(WorldCopy.WORLD, TIMEOUT);

  private static Status waitingFor(Integer... ranks) {
    return new Status(true, RankSet.of(List.of(ranks)), List.of("barrier"));
  }

  /** Polls without delay for this long, and returns the first hang. */
  private Optional<Hang> pollFor(Duration time, Status... statuses) {
    Map<Integer, Status> byRank = new HashMap<>();
    List.of(statuses).forEach(status -> byRank.put(byRank.size(), status));
    Optional<Hang> hang = Optional.empty();
    for (long left = time.dividedBy(detector.interval()); left > 0 && hang.isEmpty(); left--) {
      hang = detector.onPolled(Duration.ZERO, byRank);
    }
    return hang;
  }

  private Hang hangOf(Status... statuses) {
    return pollFor(TIMEOUT.multipliedBy(2), statuses).orElseThrow();
  }

  @Test
  @DisplayName("CO-17: a job hangs one poll after its timeout, counted from its last checkpoint")
  void startsAgainAfterACheckpoint() {
    assertThat(pollFor(TIMEOUT, BUSY)).isEmpty();
    detector.reset();
    assertThat(pollFor(TIMEOUT, BUSY)).isEmpty();

    assertThat(detector.isDue()).isTrue();
    assertThat(pollFor(detector.interval(), BUSY)).isPresent();
    assertThat(pollFor(TIMEOUT, BUSY)).isEmpty();
  }

  @Test
  @DisplayName("CO-17: a silence does not count, and the ranks get as long again to reconnect")
  void extendsTheTimeoutByTheLongestSilence() {
    Duration silence = Duration.ofSeconds(30);
    pollFor(TIMEOUT, BUSY);

    for (int repeated = 0; repeated < 3; repeated++) {
      assertThat(detector.onPolled(silence, Map.of(0, BUSY))).isEmpty();
    }

    assertThat(pollFor(silence, BUSY)).isEmpty();
    assertThat(pollFor(detector.interval(), BUSY)).isPresent();
  }

  @Test
  @DisplayName("CO-17: the culprit is at the end of a chain of waits, and its stack comes first")
  void blamesTheRankThatOthersWaitFor() {
    Status computing = new Status(true, RankSet.none(), List.of("compute"));

    Hang hang = hangOf(waitingFor(1), waitingFor(2), BUSY, computing, Status.ENDED);

    assertThat(hang.culprits().stream()).containsExactly(2);
    assertThat(hang.summary()).startsWith("w[2] hangs").contains("60 s", "w[0-1]");
    assertThat(hang.stacks()).containsSubsequence("w[2]", "read", "w[0-1]", "barrier", "w[3]");
  }

  @Test
  void blamesAllThatRunIfNoneWaitsInTheMesh() {
    assertThat(hangOf(BUSY, Status.ENDED, BUSY).culprits().stream()).containsExactly(0, 2);
  }

  @Test
  void blamesNobodyIfAllWaitForEachOther() {
    assertThat(hangOf(waitingFor(1, 2), waitingFor(0), waitingFor(0)).culprits().stream())
        .isEmpty();
  }

  @Test
  void findsNoHangWhileTheResultsAreFetched() {
    assertThat(pollFor(TIMEOUT.multipliedBy(2), Status.ENDED, Status.ENDED)).isEmpty();
  }
}
