package io.rankmesh.internal.discovery;

import static io.rankmesh.internal.discovery.Outsiders.Seed.JOINING;
import static io.rankmesh.internal.discovery.Outsiders.Seed.OUTSIDE;
import static io.rankmesh.internal.discovery.Outsiders.Seed.SILENT;
import static io.rankmesh.internal.discovery.Outsiders.Seed.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutsidersTest {
  private static final List<String> SEEDS = List.of("a", "b", "c");

  private final Outsiders first = node("a");

  @Test
  void theFirstSeedPostponesAkkasTimeoutForAsLongAsASeedRunsOutside() {
    var others = Map.of("b", OUTSIDE, "c", STOPPED);

    assertThat(first.rejoin(others, second(0))).contains(SEEDS);
    assertThat(first.rejoin(others, second(1))).as("replies need time").isEmpty();
    assertThat(first.rejoin(others, second(2))).contains(SEEDS);
    assertThat(first.rejoin(others, second(86_400))).contains(SEEDS);
    assertThat(node("b").rejoin(Map.of("a", OUTSIDE), second(0))).isEmpty();
  }

  @Test
  void leavesAFirstStartToAkka() {
    assertThat(first.rejoin(Map.of("b", JOINING, "c", SILENT), second(6))).isEmpty();
    assertThat(first.mayBeginMesh(Map.of("b", JOINING, "c", STOPPED), second(0))).isTrue();
  }

  @Test
  void aSeedThatWasSlowToReplyCostsNoSecondTimeout() {
    var others = Map.of("b", JOINING, "c", STOPPED);
    first.rejoin(Map.of("b", OUTSIDE, "c", STOPPED), second(3));

    assertThat(first.rejoin(others, second(4))).isEmpty();
    assertThat(first.rejoin(others, second(5))).contains(List.of("a", "b"));
    assertThat(first.rejoin(others, second(6))).isEmpty();
  }

  @Test
  void waitsBrieflyForASilentSeedAndWithoutLimitForOneThatRuns() {
    assertThat(first.mayBeginMesh(Map.of("b", SILENT), second(1))).isFalse();
    assertThat(first.mayBeginMesh(Map.of("b", SILENT), second(2))).isTrue();
    assertThat(first.mayBeginMesh(Map.of("b", OUTSIDE), second(86_400))).isFalse();
  }

  @Test
  void namesTheSeedsAndTheRemedyOfALongWait() {
    var others = Map.of("b", OUTSIDE, "c", STOPPED);

    assertThat(first.reason(others, /* isMember= */ true, second(4))).isEmpty();
    assertThat(first.reason(others, /* isMember= */ true, second(5)).orElseThrow())
        .contains("starts no rank", "[b]", "akka.cluster.seed-nodes");
    assertThat(first.reason(others, /* isMember= */ false, second(5)).orElseThrow())
        .contains("waiting to join", "[b]", "akka.cluster.seed-nodes");
    assertThat(node("c").reason(others, /* isMember= */ false, second(5))).isEmpty();
  }

  private static Outsiders node(String self) {
    return new Outsiders(self, SEEDS, /* timeout= */ Duration.ofSeconds(5), /* startNs= */ 0);
  }

  private static long second(int second) {
    return Duration.ofSeconds(second).toNanos();
  }
}
