package io.rankmesh.internal.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.Activity.Actor;
import io.rankmesh.internal.diagnostics.Activity.State;
import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.stacks.StackAnalysis.SlowestRank;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StackAnalysisTest {
  private static final WorldId TRAIN = new WorldId("train");

  private static Actor actor(State state, String frame, boolean blocksOthers) {
    return actor(state, frame, Optional.empty(), blocksOthers);
  }

  private static Actor actor(
      State state, String frame, Optional<ActorId> lockedBy, boolean blocksOthers) {
    return new Actor(
        "trainer",
        state,
        "Step",
        List.of(frame),
        lockedBy.map(holder -> "java.lang.Object held by " + holder),
        lockedBy,
        blocksOthers,
        Optional.empty(),
        Optional.empty());
  }

  private static RankActivity on(int from, int to, Activity activity, int seconds) {
    Duration time = Duration.ofSeconds(seconds);
    return new RankActivity(RankSet.range(from, to), activity, time, time, 0, 0);
  }

  private static WorldStacks stacks(RankActivity... activities) {
    return new WorldStacks(TRAIN, List.of(activities), List.of());
  }

  private static AskProgress answered(int number, int slowest, int slowestMs, int medianMs) {
    return new AskProgress(
        "q" + number,
        "trainer",
        "Step",
        4,
        RankSet.none(),
        false,
        Duration.ofSeconds(100 - number),
        slowest,
        Duration.ofMillis(slowestMs),
        Duration.ofMillis(medianMs),
        Optional.empty());
  }

  /** A request from one rank to another that has no answer. */
  private static AskProgress request(int from, int to) {
    return new AskProgress(
        from + " " + to,
        "trainer",
        "Fetch",
        1,
        RankSet.range(to, to + 1),
        true,
        Duration.ofSeconds(9),
        -1,
        Duration.ZERO,
        Duration.ZERO,
        Optional.of(trainer(from)));
  }

  @Test
  @DisplayName("ranks on several hosts that do the same are one entry")
  void mergesEqualActivities() {
    Actor idle = actor(State.IDLE, "", false);

    WorldStacks merged =
        StackAnalysis.merge(TRAIN, List.of(stacks(on(0, 4, idle, 7)), stacks(on(4, 8, idle, 3))));

    assertThat(merged.activities())
        .containsExactly(
            new RankActivity(
                RankSet.range(0, 8), idle, Duration.ofSeconds(3), Duration.ofSeconds(7), 0, 0));
  }

  @Test
  @DisplayName("who blocks others comes first, then who is busy, and last what most ranks do")
  void putsTheMostSuspiciousFirst() {
    Actor crowd = actor(State.BUSY, "crowd", false);
    Actor blocked = actor(State.BLOCKED, "blocked", false);
    Actor busy = actor(State.BUSY, "busy", false);
    Actor holder = actor(State.WAITING, "holder", true);

    WorldStacks merged =
        StackAnalysis.merge(
            TRAIN,
            List.of(
                stacks(
                    on(0, 90, crowd, 9),
                    on(90, 97, blocked, 9),
                    on(97, 99, busy, 9),
                    on(99, 100, holder, 9))));

    assertThat(merged.activities())
        .extracting(RankActivity::activity)
        .containsExactly(holder, busy, blocked, crowd);
  }

  @Test
  @DisplayName("the rank that is last to answer most questions is named, with its time")
  void findsTheSlowestRank() {
    List<AskProgress> questions =
        IntStream.range(0, 10).mapToObj(i -> answered(i, i < 8 ? 3 : i - 8, 900, 100)).toList();

    assertThat(StackAnalysis.slowest(new WorldStacks(TRAIN, List.of(), questions)))
        .contains(
            new SlowestRank(3, "trainer", 8, 10, Duration.ofMillis(900), Duration.ofMillis(100)));
  }

  @Test
  @DisplayName("no rank is called slow if another one is last each time")
  void findsNoSlowestRankAmongEquals() {
    List<AskProgress> questions =
        IntStream.range(0, 12).mapToObj(i -> answered(i, i % 4, 900, 100)).toList();

    assertThat(StackAnalysis.slowest(new WorldStacks(TRAIN, List.of(), questions))).isEmpty();
  }

  @Test
  @DisplayName("the answers that several nodes have collected are one question")
  void mergesQuestions() {
    AskProgress here = answered(1, 3, 900, 100);
    AskProgress there =
        new AskProgress(
            "q1",
            "trainer",
            "Step",
            4,
            RankSet.range(6, 7),
            true,
            Duration.ofSeconds(98),
            -1,
            Duration.ZERO,
            Duration.ZERO,
            Optional.empty());

    WorldStacks merged =
        StackAnalysis.merge(
            TRAIN,
            List.of(
                new WorldStacks(TRAIN, List.of(), List.of(here)),
                new WorldStacks(TRAIN, List.of(), List.of(there))));

    assertThat(merged.asks())
        .containsExactly(
            new AskProgress(
                "q1",
                "trainer",
                "Step",
                8,
                RankSet.range(6, 7),
                true,
                Duration.ofSeconds(99),
                3,
                Duration.ofMillis(900),
                Duration.ofMillis(100),
                Optional.empty()));
  }

  @Test
  @DisplayName("ranks that wait for an answer come after the one that owes it")
  void putsTheEndOfAChainFirst() {
    RankActivity first = on(3, 4, actor(State.WAITING, "step", false), 9);
    RankActivity second = on(7, 8, actor(State.WAITING, "ask", false), 9);
    RankActivity last = on(12, 13, actor(State.WAITING, "load", false), 9);
    RankActivity others = on(20, 99, actor(State.IDLE, "", false), 9);

    WorldStacks merged =
        StackAnalysis.merge(
            TRAIN,
            List.of(
                new WorldStacks(
                    TRAIN,
                    List.of(first, second, last, others),
                    List.of(request(3, 7), request(7, 12)))));

    assertThat(merged.activities()).startsWith(last).endsWith(others);
    ActorWaits waits = ActorWaits.of(merged);
    assertThat(waits.heldUpBy(last)).containsExactly(trainer(3), trainer(7));
    assertThat(waits.awaitedBy(first)).containsExactly(trainer(7));
    assertThat(waits.awaitedBy(others)).isEmpty();
    assertThat(waits.deadlock()).isEmpty();
  }

  @Test
  @DisplayName("a rank that waits for another one is not merged with it")
  void separatesRanksThatWait() {
    Actor owesAReply =
        new Actor(
            "trainer",
            State.IDLE,
            "Fetch",
            List.of(),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.of("Fetch"),
            Optional.empty());
    RankActivity both = on(3, 5, owesAReply, 9);

    WorldStacks merged =
        StackAnalysis.merge(
            TRAIN, List.of(new WorldStacks(TRAIN, List.of(both), List.of(request(3, 4)))));

    assertThat(merged.activities())
        .extracting(RankActivity::ranks)
        .containsExactly(RankSet.range(4, 5), RankSet.range(3, 4));
  }

  @Test
  @DisplayName("ranks that wait for each other are a deadlock, and come first")
  void findsADeadlock() {
    RankActivity one = on(3, 4, actor(State.WAITING, "a", false), 9);
    RankActivity other = on(7, 8, actor(State.WAITING, "b", false), 9);
    RankActivity holder = on(12, 13, actor(State.BUSY, "c", true), 9);

    WorldStacks merged =
        StackAnalysis.merge(
            TRAIN,
            List.of(
                new WorldStacks(
                    TRAIN,
                    List.of(holder, one, other),
                    List.of(request(1, 3), request(3, 7), request(7, 3), request(7, 12)))));

    assertThat(ActorWaits.of(merged).deadlock()).containsExactly(trainer(3), trainer(7));
    assertThat(merged.activities()).endsWith(holder);
  }

  @Test
  @DisplayName("a deadlock can consist of a lock and a question")
  void findsADeadlockWithALock() {
    RankActivity asks = on(3, 4, actor(State.WAITING, "a", Optional.empty(), true), 9);
    RankActivity isBlocked = on(7, 8, actor(State.BLOCKED, "b", Optional.of(trainer(3)), false), 9);

    WorldStacks merged =
        StackAnalysis.merge(
            TRAIN,
            List.of(new WorldStacks(TRAIN, List.of(asks, isBlocked), List.of(request(3, 7)))));

    assertThat(ActorWaits.of(merged).deadlock()).containsExactly(trainer(3), trainer(7));
    assertThat(ActorWaits.of(merged).heldUpBy(asks)).containsExactly(trainer(7));
  }

  @Test
  @DisplayName("a rank that computes waits for no answer, though its own question is open")
  void aBusyRankIsNoDeadlock() {
    RankActivity busy = on(3, 4, actor(State.BUSY, "loop", false), 9);
    RankActivity other = on(7, 8, actor(State.IDLE, "", false), 9);

    WorldStacks merged =
        StackAnalysis.merge(
            TRAIN,
            List.of(
                new WorldStacks(
                    TRAIN,
                    List.of(busy, other),
                    List.of(request(3, 3), request(3, 7), request(7, 3), request(7, 7)))));

    assertThat(ActorWaits.of(merged).deadlock()).isEmpty();
    assertThat(ActorWaits.of(merged).heldUpBy(busy)).containsExactly(trainer(7));
    assertThat(merged.activities()).startsWith(busy);
  }

  private static ActorId trainer(int rank) {
    return TRAIN.proc(rank).actor("trainer", 0);
  }
}
