package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.discovery.Precedence.Standing;
import io.rankmesh.internal.discovery.Precedence.Verdict;
import io.rankmesh.protocol.host.ClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class PrecedenceTest {
  private static final ClusterNode A = new ClusterNode("akka://shop@a:1", /* uid= */ 1);
  private static final ClusterNode B = new ClusterNode("akka://shop@b:1", /* uid= */ 2);
  private static final Duration YOUNG = Duration.ofMinutes(1);
  private static final Duration OLD = Duration.ofDays(30);

  @Test
  @DisplayName("SY-8: a forgotten process gives way to a larger cluster, whichever of them judges")
  void theSmallerClusterGivesWay() {
    Standing forgotten = cluster(A, /* size= */ 1, OLD);
    Standing healthy = cluster(B, /* size= */ 3, YOUNG);

    assertThat(verdict(forgotten, healthy)).isEqualTo(verdict(healthy, forgotten));
    assertThat(verdict(forgotten, healthy).loser()).isEqualTo(A);
    assertThat(verdict(forgotten, healthy).reason()).contains(B.address(), "3 against 1", "again");
  }

  @Test
  @DisplayName("SY-8: of two clusters of one size, the younger gives way")
  void theYoungerClusterGivesWay() {
    Standing restarted = cluster(A, /* size= */ 1, YOUNG);
    Standing old = cluster(B, /* size= */ 1, OLD);

    assertThat(verdict(restarted, old)).isEqualTo(verdict(old, restarted));
    assertThat(verdict(restarted, old).loser()).isEqualTo(A);
    assertThat(verdict(restarted, old).reason()).contains(B.address(), "older");
  }

  @Test
  void onlyOneSideJudgesAndItStaysInATie() {
    assertThat(Precedence.isJudge(A, B)).isNotEqualTo(Precedence.isJudge(B, A));
    assertThat(verdict(cluster(A, /* size= */ 2, OLD), cluster(B, /* size= */ 2, OLD)).loser())
        .isEqualTo(B);
  }

  @Test
  void aJudgeNeverGivesWayToAClusterThatItHasToldToGiveWay() {
    Precedence judge = new Precedence();
    Standing own = cluster(A, /* size= */ 2, OLD);
    judge.judge(own, cluster(B, /* size= */ 1, OLD));

    assertThat(judge.judge(own, cluster(B, /* size= */ 5, OLD)).map(Verdict::loser)).contains(B);
  }

  @Test
  void twoViewsOfOneClusterAreLeftToItsResolver() {
    long shared = 3;
    var own = new Standing(A, List.of(A.uid(), shared), /* size= */ 2, OLD);
    var other = new Standing(B, List.of(B.uid(), shared), /* size= */ 2, YOUNG);

    assertThat(new Precedence().judge(own, other)).isEmpty();
  }

  @Test
  @DisplayName("SY-8: no cluster gives way to one that its resolver may still down")
  void aVerdictWaitsWhileANodeIsUnreachable() {
    long crashed = 3;
    var undecided = new Standing(B, List.of(B.uid(), crashed), /* size= */ 1, OLD);
    Standing restarted = cluster(A, /* size= */ 1, YOUNG);

    assertThat(new Precedence().judge(restarted, undecided)).isEmpty();
    assertThat(new Precedence().judge(undecided, restarted)).isEmpty();
  }

  private static Verdict verdict(Standing own, Standing other) {
    return new Precedence().judge(own, other).orElseThrow();
  }

  private static Standing cluster(ClusterNode representative, int size, Duration age) {
    List<Long> members =
        LongStream.range(0, size).mapToObj(i -> representative.uid() + 100 * i).toList();
    return new Standing(representative, members, size, age);
  }
}
