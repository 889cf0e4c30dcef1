package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.actor.ActorRuntime.PeerWait;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.Activity.State;
import io.rankmesh.internal.diagnostics.ActorProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.stacks.StackAnalysis;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The report on ranks that wait in collectives and for messages. */
class PeerWaitsViewTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final Duration MINUTE = Duration.ofSeconds(61);
  private static final String ALL_REDUCE = "allReduce(float[1000], SUM)";
  private static final RankSet FOUR = RankSet.range(0, 4);

  /** One report for each rank, as from JVM procs. */
  private final List<WorldStacks> reports = new ArrayList<>();

  private static Activity actor(String name, State state, String frame) {
    boolean isIdle = state == State.IDLE;
    return new Activity.Actor(
        name,
        state,
        isIdle ? "Run" : "",
        isIdle ? List.of() : List.of(frame),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        isIdle
            ? Optional.empty()
            : Optional.of(new Activity.Task("its function", false, List.of())));
  }

  private void add(int rank, Activity activity, PeerProgress... progress) {
    RankActivity entry =
        new RankActivity(RankSet.range(rank, rank + 1), activity, MINUTE, MINUTE, 0, 0);
    List<ActorProgress> all =
        List.of(progress).stream()
            .map(one -> new ActorProgress(TRAIN.proc(rank).actor("job", 0), one))
            .toList();
    WorldStacks read = new WorldStacks(TRAIN, List.of(entry), List.of(), all);
    reports.add(StackAnalysis.merge(TRAIN, List.of(read)));
  }

  private void busy(int rank, String group, long entered) {
    add(
        rank,
        actor("job", State.BUSY, "a.B.load(B.java:2)"),
        new PeerProgress(Map.of(group, entered), List.of(), Optional.empty()));
  }

  private void waiting(int rank, Map<String, Long> entered, PeerWait wait) {
    add(
        rank,
        actor("job", State.WAITING, "a.B.run(B.java:9)"),
        new PeerProgress(entered, List.of(wait), Optional.empty()));
  }

  private void reducing(int rank, String group, long number, RankSet members) {
    waiting(
        rank,
        Map.of(group, number),
        new PeerWait.Collective(group, number, ALL_REDUCE, members, MINUTE));
  }

  private void receiving(int rank, int source, Duration age) {
    waiting(rank, Map.of(), new PeerWait.Message("receive(source " + source + ")", source, age));
  }

  private WorldStacks stacks() {
    return StackAnalysis.merge(TRAIN, reports);
  }

  private String text() {
    return Rendered.stacks(stacks(), false).text();
  }

  @Test
  @DisplayName("the rank that has not entered a collective comes first, and is the outlier")
  void namesTheRankThatHasNotEntered() {
    IntStream.of(0, 1, 3).forEach(rank -> reducing(rank, "all", 17, FOUR));
    busy(2, "all", 16);

    assertThat(text())
        .isEqualTo(
            """
            1 rank   train[2].job: busy for 61 s with its function, has not entered \
            allReduce(float[1000], SUM), collective 17
                holds up train[0-1, 3].job
                at a.B.load(B.java:2)
            3 ranks  train[0-1, 3].job: waiting for 61 s in allReduce(float[1000], SUM) for rank 2
                at a.B.run(B.java:9)\
            """);
    assertThat(Rendered.stacks(stacks(), false).jsonLine())
        .contains(
            "\"task\":\"its function\"",
            "\"notEntered\":\"" + ALL_REDUCE + ", collective 17\"",
            "\"waitsIn\":\"" + ALL_REDUCE + "\",\"awaitsRanks\":\"2\"");
    assertThat(Outlier.of(stacks()))
        .singleElement()
        .extracting(outlier -> outlier.ranks() + " " + outlier.text())
        .asString()
        .startsWith("2 job: busy for 61 s with its function, has not entered allReduce");
  }

  @Test
  @DisplayName("idle, dead and terminated members have not entered, unlike other ranks")
  void namesMembersWithoutAReport() {
    reducing(0, "all", 1, FOUR);
    add(1, actor("job", State.IDLE, ""));
    add(2, new Activity.Other("was killed", true));
    add(3, actor("other", State.IDLE, ""));
    add(4, actor("job", State.IDLE, ""));
    add(5, new Activity.Other("was killed", true));

    String notEntered = ", has not entered " + ALL_REDUCE + ", collective 1";
    List<String> lines = text().lines().filter(line -> !line.startsWith(" ")).toList();
    assertThat(lines.subList(0, 3))
        .containsExactlyInAnyOrder(
            "1 rank   train[1].job: idle, last message Run 61 s ago" + notEntered,
            "1 rank   train[2]: was killed" + notEntered,
            "1 rank   train[3]: has no actor job" + notEntered);
    assertThat(lines.subList(3, lines.size()))
        .contains("1 rank   train[0].job: waiting for 61 s in " + ALL_REDUCE + " for ranks 1-3")
        .noneMatch(line -> line.contains("has not entered"));
  }

  @Test
  @DisplayName("ranks that have not entered come first even if they are the majority")
  void putsAMajorityOfCulpritsFirst() {
    reducing(0, "all", 2, FOUR);
    IntStream.range(1, 4).forEach(rank -> busy(rank, "all", 1));

    assertThat(text()).startsWith("3 ranks  train[1-3].job: busy");
  }

  @Test
  @DisplayName("a rank outside the inspected slice is not blamed")
  void blamesNoRankOutsideTheSlice() {
    reducing(0, "all", 17, FOUR);

    assertThat(text())
        .startsWith("1 rank   train[0].job: waiting for 61 s in " + ALL_REDUCE + "\n");
  }

  @Test
  @DisplayName("a chain through a collective and a receive ends at the rank that is busy")
  void followsAChain() {
    IntStream.of(0, 1).forEach(rank -> reducing(rank, "three", 1, RankSet.range(0, 3)));
    receiving(2, 3, MINUTE);
    busy(3, "other", 0);

    assertThat(text())
        .startsWith(
            """
            1 rank   train[3].job: busy for 61 s with its function
                holds up train[0-2].job
                at a.B.load(B.java:2)
            1 rank   train[2].job: waiting for 61 s in receive(source 3) for rank 3, has not entered\
            """);
  }

  @Test
  @DisplayName("a rank that two groups wait for is shown with the collective of the smaller")
  void namesTheCollectiveOfTheSmallerGroup() {
    Duration longer = MINUTE.plusSeconds(1);
    busy(0, "row", 6);
    reducing(1, "row", 7, RankSet.range(0, 2));
    waiting(2, Map.of("all", 1L), new PeerWait.Collective("all", 1, "barrier()", FOUR, longer));

    assertThat(text().lines().findFirst().orElseThrow()).endsWith(ALL_REDUCE + ", collective 7");
  }

  @Test
  @DisplayName("ranks that have long been waiting for each other's messages are a deadlock")
  void namesADeadlock() {
    receiving(0, 1, MINUTE);
    receiving(1, 0, MINUTE);

    assertThat(text()).startsWith("deadlock: train[0].job waits for train[1].job, which waits");
  }

  @Test
  @DisplayName("a job with short waits has neither a deadlock nor outliers")
  void aHealthyJobNeedsNoAttention() {
    receiving(0, 1, Duration.ofMillis(3));
    receiving(1, 0, Duration.ofMillis(3));
    IntStream.range(2, 5).forEach(rank -> busy(rank, "all", 0));

    assertThat(text()).doesNotContain("deadlock", "holds up");
    assertThat(Outlier.of(stacks())).isEmpty();
  }

  @Test
  @DisplayName("100 subgroups of 10 ranks, each with its own culprit, are two entries")
  void mergesSubgroups() {
    for (int row = 0; row < 100; row++) {
      RankSet members = RankSet.range(10 * row, 10 * row + 10);
      busy(10 * row, "row " + row, row);
      for (int rank = 10 * row + 1; rank < members.end(); rank++) {
        reducing(rank, "row " + row, row + 1, members);
      }
    }

    assertThat(stacks().activities())
        .extracting(one -> one.ranks().size())
        .containsExactly(100, 900);
    assertThat(text()).contains(", collective 1 to 100\n", ALL_REDUCE + " for 100 ranks\n");
  }

  @Test
  @DisplayName("a pipeline of 1,000 ranks is two entries")
  void mergesAPipeline() {
    busy(0, "all", 0);
    IntStream.range(1, 1000).forEach(rank -> receiving(rank, rank - 1, MINUTE));

    assertThat(text())
        .isEqualTo(
            """
            1 rank   train[0].job: busy for 61 s with its function
                holds up train[1-999].job
                at a.B.load(B.java:2)
            999 ranks  train[1-999].job: waiting for 61 s in receive(source 0) and 998 other calls \
            for ranks 0-998
                at a.B.run(B.java:9)\
            """);
  }
}
