package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.Activity.State;
import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.stacks.StackAnalysis;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StacksViewTest {
  private static final Duration MINUTE = Duration.ofSeconds(61);

  private static final WorldStacks STACKS =
      new WorldStacks(
          new WorldId("train"),
          List.of(
              new RankActivity(
                  RankSet.range(2, 3),
                  new Activity.Actor(
                      "trainer",
                      State.BUSY,
                      "Step",
                      List.of("java.io.In.read(In.java:1)", "a.B.c(B.java:2)", "a.B.d(B.java:3)"),
                      Optional.empty(),
                      Optional.empty(),
                      true,
                      Optional.of("Step"),
                      Optional.empty()),
                  MINUTE,
                  MINUTE,
                  1200,
                  1200),
              new RankActivity(RankSet.range(3, 4), new Activity.Other("is starting", true)),
              new RankActivity(
                  RankSet.range(0, 2),
                  new Activity.Actor(
                      "trainer",
                      State.IDLE,
                      "Step",
                      List.of(),
                      Optional.empty(),
                      Optional.empty(),
                      false,
                      Optional.empty(),
                      Optional.empty()),
                  Duration.ofSeconds(58),
                  MINUTE,
                  0,
                  0)),
          List.of(
              new AskProgress(
                  "1",
                  "trainer",
                  "Step",
                  3,
                  RankSet.range(2, 3),
                  true,
                  MINUTE,
                  1,
                  Duration.ofMillis(5),
                  Duration.ofMillis(4),
                  Optional.empty())));

  private static RankActivity waiting(int rank) {
    return new RankActivity(
        RankSet.range(rank, rank + 1),
        new Activity.Actor(
            "trainer",
            State.WAITING,
            "Step",
            List.of("a.B.c(B.java:" + rank + ")"),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty()),
        MINUTE,
        MINUTE,
        0,
        0);
  }

  private static AskProgress request(int from, int to) {
    return new AskProgress(
        from + " " + to,
        "trainer",
        "Fetch",
        1,
        RankSet.range(to, to + 1),
        true,
        MINUTE,
        -1,
        Duration.ZERO,
        Duration.ZERO,
        Optional.of(new WorldId("train").proc(from).actor("trainer", 0)));
  }

  private static String text(List<RankActivity> activities, AskProgress... asks) {
    WorldId world = new WorldId("train");
    return Rendered.stacks(
            StackAnalysis.merge(world, List.of(new WorldStacks(world, activities, List.of(asks)))),
            false)
        .text();
  }

  @Test
  @DisplayName("the rank at the end of a chain comes first, with those that it holds up")
  void printsAChain() {
    assertThat(text(List.of(waiting(3), waiting(7), waiting(12)), request(3, 7), request(7, 12)))
        .startsWith(
            """
            1 rank   train[12].trainer: waiting for 61 s with Step
                holds up train[3, 7].trainer
                at a.B.c(B.java:12)
            1 rank   train[3].trainer: waiting for 61 s with Step
                waits for a reply from train[7].trainer
            """)
        .endsWith(
            "Fetch to trainer, asked 61 s ago by train[7].trainer: 0 of 1 replied, missing"
                + " train[12]");
  }

  @Test
  @DisplayName("actors that wait for each other are named first")
  void printsADeadlock() {
    assertThat(text(List.of(waiting(3), waiting(7)), request(3, 7), request(7, 3)))
        .startsWith(
            "deadlock: train[3].trainer waits for train[7].trainer, which waits for"
                + " train[3].trainer\n\n1 rank   train[3].trainer: waiting");
  }

  @Test
  @DisplayName("each entry has its ranks, what they do, since when, and where")
  void printsEachActivity() {
    assertThat(Rendered.stacks(STACKS, false).text())
        .isEqualTo(
            """
            1 rank   train[2].trainer: busy for 61 s with Step, has not replied to Step, 1200 messages \
            in its mailbox, holds a lock that others wait for
                at java.io.In.read(In.java:1)
                at a.B.c(B.java:2)
                at a.B.d(B.java:3)
            1 rank   train[3]: is starting
            2 ranks  train[0-1].trainer: idle, last message Step 58 s to 61 s ago

            Step to trainer, asked 61 s ago: 2 of 3 replied, missing train[2]\
            """);
  }

  private static RankActivity python(int from, int to, State state, String... frames) {
    Activity.Stack stack = new Activity.Stack(state, List.of(frames), frames[0]);
    return new RankActivity(
        RankSet.range(from, to),
        new Activity.Program("python", "waits", false, "", Optional.of(stack), Optional.empty()));
  }

  private static List<String> outliers(RankActivity... activities) {
    WorldId world = new WorldId("train");
    WorldStacks read = new WorldStacks(world, List.of(activities), List.of());
    return Outlier.of(StackAnalysis.merge(world, List.of(read))).stream()
        .map(outlier -> outlier.ranks() + ": " + outlier.text())
        .toList();
  }

  @Test
  @DisplayName("only a Python rank that most others wait for is an outlier")
  void findsThePythonRankThatOthersWaitFor() {
    RankActivity root = python(0, 1, State.WAITING, "barrier(t.py:2)", "main(t.py:9)");
    RankActivity most = python(1, 7, State.WAITING, "barrier(t.py:3)", "main(t.py:9)");
    String[] elsewhere = {"load(t.py:5)", "main(t.py:8)"};
    String named = "7: python waits at load(t.py:5), while train[1-6] wait at barrier(t.py:3)";

    assertThat(outliers(root, most, python(7, 8, State.BUSY, elsewhere))).containsExactly(named);
    assertThat(outliers(root, most, python(7, 8, State.WAITING, elsewhere))).containsExactly(named);
    assertThat(outliers(root, most, python(7, 8, State.WORKING, elsewhere))).isEmpty();
    assertThat(outliers(python(0, 7, State.BUSY, "f(t.py:1)"), python(7, 8, State.BUSY, elsewhere)))
        .isEmpty();
  }

  @Test
  @DisplayName("equal Python stacks are one entry in any state, unless others wait for it")
  void mergesEqualPythonStacks() {
    RankActivity waiting = python(0, 3, State.WAITING, "f(t.py:1)");
    RankActivity working = python(3, 4, State.WORKING, "f(t.py:1)");
    RankActivity busy = python(4, 5, State.BUSY, "f(t.py:1)");

    Rendered report =
        Rendered.stacks(
            new WorldStacks(STACKS.world(), List.of(busy, waiting, working), List.of()), true);

    assertThat(report.text().lines().filter(line -> !line.startsWith(" ")))
        .containsExactly(
            "1 rank   train[4]: python waits at f(t.py:1), while train[0-2] wait at f(t.py:1)",
            "4 ranks  train[0-3]: python waits");
    assertThat(report.jsonLine()).contains("\"ranks\":\"0-3\"");
  }

  private static RankActivity worker(
      int rank, State state, String frame, int messages, Optional<Activity.Task> task) {
    Activity actor =
        new Activity.Actor(
            "w",
            state,
            "",
            List.of(frame),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            task);
    return new RankActivity(
        RankSet.range(rank, rank + 1), actor, MINUTE, MINUTE, messages, messages);
  }

  @Test
  @DisplayName("workers on different items are one entry, which names the first items")
  void mergesTasksWithDifferentItems() {
    List<RankActivity> workers =
        IntStream.range(0, 6)
            .mapToObj(rank ->
                worker(
                    rank,
                    State.BUSY,
                    "a.B.c(B.java:1)",
                    0,
                    Optional.of(new Activity.Task("its task", false, List.of("item " + rank)))))
            .toList();

    assertThat(text(workers))
        .startsWith(
            "6 ranks  train[0-5].w: busy for 61 s with its task (item 0, item 1, item 2, item 3, ...)");
  }

  @Test
  @DisplayName("actors that are behind are one entry, with their most frequent frames")
  void mergesFloodedActors() {
    List<RankActivity> workers =
        IntStream.range(0, 3)
            .mapToObj(rank ->
                worker(rank, State.WORKING, rank == 0 ? "rare" : "frequent", 500, Optional.empty()))
            .toList();

    assertThat(text(workers))
        .isEqualTo("3 ranks  train[0-2].w: working, 500 messages in its mailbox\n    at frequent");
  }

  @Test
  @DisplayName("the JSON has the ranks and frames of each activity")
  void writesJson() {
    assertThat(Rendered.stacks(STACKS, false).jsonLine())
        .startsWith("{\"world\":\"train\",\"activities\":[{\"ranks\":\"2\",\"count\":1,")
        .contains(
            "\"kind\":\"ACTOR\"", "\"kind\":\"OTHER\"", "a.B.c(B.java:2)", "\"slowest\":null");
  }
}
