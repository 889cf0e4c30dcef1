package io.rankmesh.internal.compute.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.compute.job.JobMember.Status;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class HangTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Status BUSY = new Status(true, RankSet.none(), List.of("read"));

  private static Status waitingFor(Integer... ranks) {
    return new Status(true, RankSet.of(List.of(ranks)), List.of("barrier"));
  }

  private static Optional<Hang> diagnose(Status... statuses) {
    Map<Integer, Status> byRank = new HashMap<>();
    List.of(statuses).forEach(status -> byRank.put(byRank.size(), status));
    return Hang.diagnose(WorldCopy.WORLD, TIMEOUT, byRank);
  }

  private static Hang hangOf(Status... statuses) {
    return diagnose(statuses).orElseThrow();
  }

  @Test
  @DisplayName("CO-17: a rank that does not answer is blamed, beside those that others wait for")
  void blamesASilentRank() {
    assertThat(hangOf(BUSY, Status.SILENT).culprits().stream()).containsExactly(1);
    assertThat(hangOf(waitingFor(2), Status.SILENT, BUSY).culprits().stream())
        .containsExactly(1, 2);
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
    assertThat(diagnose(Status.ENDED, Status.ENDED)).isEmpty();
  }
}
