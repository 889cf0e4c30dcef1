package io.rankmesh.chaos.check;

import static io.rankmesh.chaos.check.Facts.A;
import static io.rankmesh.chaos.check.Facts.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.workload.Training;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the checker detects each kind of violation in otherwise correct facts. */
class CheckerTest {
  private static final String SECOND_B = "ring[1]~202.b";
  private static final String CLIENT = "client~300.c";

  private final Facts facts = Facts.clean();

  @Test
  void acceptsACorrectRun() {
    Verdict verdict = facts.verdict();

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.passed()).isTrue();
    assertThat(verdict.counts().sent()).isEqualTo(20);
    assertThat(verdict.counts().delivered()).isEqualTo(20);
    assertThat(verdict.text()).endsWith("PASSED");
  }

  @Test
  void detectsALostMessage() {
    facts.sent(A, B, 11, 30);

    assertThat(broken()).containsExactly(Guarantee.NONE_LOST);
    assertThat(facts.verdict().violations().get(0).where()).isEqualTo("ring[1]");
    assertThat(facts.verdict().text())
        .contains("ring[1]: lost", "message 11 from ring[0]~100.a to ring[1]", "facts.log:")
        .endsWith("FAILED");
  }

  @Test
  void detectsALostCast() {
    facts.life(CLIENT, 0, 0, 100).sent(CLIENT + "/2", B, 1, 30);

    assertThat(broken()).containsExactly(Guarantee.NONE_LOST);
  }

  @Test
  void detectsADamagedMessage() {
    facts.at(21, new Fact.Damaged(Facts.message(A, B, 10)));

    assertThat(broken()).containsExactly(Guarantee.INTACT);
  }

  @Test
  void detectsThatNoLargeMessageArrives() {
    facts.at(30, new Fact.Sent(Facts.message(A, B, 11), Fact.Route.BY_NAME, Facts.LARGE));
    facts.returned(A, B, 11, true, 31);
    assertThat(broken()).containsExactly(Guarantee.LARGE_ARRIVE);

    facts.at(32, new Fact.Sent(Facts.message(A, B, 12), Fact.Route.BY_NAME, Facts.LARGE));
    facts.received(A, B, 12, 33);
    assertThat(broken()).isEmpty();
  }

  @Test
  void detectsThatNoLargeReplyArrives() {
    facts.asked(A, B, 11, 30).received(A, B, 11, 31).replied(A, B, 11, 0, 32);

    assertThat(broken()).containsExactly(Guarantee.LARGE_ARRIVE);
  }

  @Test
  void requiresOneReplyOrFailureForARequest() {
    facts.answered(A, B, 11, 29).asked(A, B, 12, 30).received(A, B, 12, 31);
    assertThat(broken()).containsExactly(Guarantee.NONE_LOST);

    facts.at(50, new Fact.Unanswered(Facts.message(A, B, 12), "timeout"));
    assertThat(broken()).isEmpty();

    facts.replied(A, B, 12, 0, 51);
    assertThat(broken()).containsExactly(Guarantee.ONE_OUTCOME);
  }

  @Test
  void detectsAReplyWithoutADelivery() {
    facts.asked(A, B, 11, 30).replied(A, B, 11, Facts.LARGE, 31);

    assertThat(broken()).containsExactly(Guarantee.REPLY_FOLLOWS_DELIVERY);
  }

  @Test
  void requiresNoOutcomeForAnEndedSender() {
    String killed = "ring[2]~103.k";
    facts.life(killed, 1, 0, 50).sent(killed, B, 1, 30);

    assertThat(broken()).isEmpty();
    assertThat(facts.verdict().counts().senderEnded()).isEqualTo(1);
  }

  @Test
  void ignoresTheTimeOfAPausedSender() {
    String paused = "ring[2]~103.p";
    facts.life(paused, 1, 0, 30).sent(paused, B, 1, 30).beats(paused, 80, 100);

    assertThat(broken()).isEmpty();
  }

  @Test
  void acceptsOneMissingMessageOfAKilledReceiver() {
    String killed = "ring[2]~103.k";
    facts.life(killed, 1, 0, 30).sent(A, killed, 1, 29.9);
    assertThat(broken()).isEmpty();
    assertThat(facts.verdict().counts().takenAlong()).isEqualTo(1);

    facts.sent(A, killed, 2, 29.95);
    assertThat(broken()).containsExactly(Guarantee.NONE_LOST);
  }

  @Test
  void acceptsNoMissingMessageOfAStoppedReceiver() {
    String stopped = "ring[2]~103.k";
    facts.life(stopped, 1, 0, 30).at(30.1, new Fact.Ended(stopped, "stopped"));

    assertThat(broken()).isEmpty();
    facts.sent(A, stopped, 1, 29.9);
    assertThat(broken()).containsExactly(Guarantee.NONE_LOST);
  }

  @Test
  void detectsADuplicateDelivery() {
    facts.received(A, B, 10, 25);

    assertThat(broken()).containsExactly(Guarantee.DELIVERED_ONCE);
  }

  @Test
  void detectsADeliveryToTwoIncarnations() {
    facts.life(SECOND_B, 2, 101, 102).received(A, SECOND_B, 10, 101.5);

    assertThat(broken()).containsExactly(Guarantee.DELIVERED_ONCE);
  }

  @Test
  void detectsTheDeliveryOfAReturnedMessage() {
    facts.delivered(A, B, 11, 30).returned(A, B, 11, true, 31);

    assertThat(broken()).containsExactly(Guarantee.NOT_DELIVERED_MEANS_IT);
  }

  @Test
  void acceptsTheDeliveryOfAnUnknownMessageOnlyBeforeItsReturn() {
    facts.delivered(A, B, 11, 30).returned(A, B, 11, false, 31);
    assertThat(broken()).isEmpty();
    assertThat(facts.verdict().counts().unknownDelivered()).isEqualTo(1);

    facts.sent(A, B, 12, 32).returned(A, B, 12, false, 40).received(A, B, 12, 41);
    assertThat(broken()).containsExactly(Guarantee.NEVER_AFTER_ITS_RETURN);
  }

  @Test
  void detectsADuplicateReturn() {
    facts.sent(A, B, 11, 30).returned(A, B, 11, true, 31).returned(A, B, 11, true, 32);

    assertThat(broken()).containsExactly(Guarantee.ONE_OUTCOME);
  }

  @Test
  void detectsAMessageWithoutSender() {
    facts.received(A, B, 11, 30);

    assertThat(broken()).containsExactly(Guarantee.SENT_BEFORE);
  }

  @Test
  void detectsAWrongOrder() {
    facts.sent(A, B, 11, 30).sent(A, B, 12, 30.1).received(A, B, 12, 30.2).received(A, B, 11, 30.3);

    assertThat(broken()).containsExactly(Guarantee.IN_ORDER);
  }

  @Test
  void detectsAWrongOrderAcrossIncarnations() {
    facts.sent(A, B, 11, 99).delivered(A, B, 12, 99.1);
    facts.life(SECOND_B, 2, 101, 110).received(A, SECOND_B, 11, 102);

    assertThat(broken()).containsExactly(Guarantee.IN_ORDER);
  }

  @Test
  void detectsALossWithoutAFault() {
    steady().reached(Milestone.FAULT, 25).sent(A, B, 11, 26).returned(A, B, 11, false, 27);
    assertThat(broken()).isEmpty();

    facts.reached(Milestone.STEADY, 28).sent(A, B, 12, 29).returned(A, B, 12, true, 30);
    facts.reached(Milestone.FAULT, 31);
    assertThat(broken()).containsExactly(Guarantee.PLANNED_CHANGES_LOSE_NOTHING);
  }

  @Test
  void acceptsOnlyCertainReturnsForAPlannedChange() {
    String planned = "proc ring[1] was stopped on request and is restarting";
    steady().sent(A, B, 11, 26).at(27, new Fact.Returned(Facts.message(A, B, 11), true, planned));
    assertThat(broken()).isEmpty();

    facts.sent(A, B, 12, 28).at(29, new Fact.Returned(Facts.message(A, B, 12), false, planned));
    assertThat(broken()).containsExactly(Guarantee.PLANNED_CHANGES_LOSE_NOTHING);
  }

  @Test
  void detectsAFailureWithoutAFault() {
    steady().at(30, new Fact.Failure("ring[1]", "was restarted"));
    assertThat(broken()).containsExactly(Guarantee.PLANNED_CHANGES_ARE_NO_FAILURES);

    facts.reached(Milestone.FAULT, 29);
    assertThat(broken()).isEmpty();
  }

  private Facts steady() {
    return facts.reached(Milestone.STEADY, 2);
  }

  @Test
  void detectsACommandOfAnOldEpoch() {
    facts.obeyed("h1", 5, 10).obeyed("h1", 6, 11).obeyed("h2", 5, 12);
    assertThat(broken()).isEmpty();

    facts.obeyed("h1", 5, 13);
    assertThat(broken()).containsExactly(Guarantee.NEWEST_EPOCH_ONLY);
  }

  @Test
  void detectsABriefOverlapOfTwoIncarnations() {
    facts.life(SECOND_B, 2, 99.7, 100);

    assertThat(broken()).containsExactly(Guarantee.ONE_LIFE_AT_A_TIME);
  }

  @Test
  void detectsAnOverlapWithAProcessThatHasNoActorYet() {
    facts.at(99, new Fact.ProcessStarted("ring[1]", 2));

    assertThat(broken()).containsExactly(Guarantee.ONE_LIFE_AT_A_TIME);
  }

  @Test
  void detectsASuccessorWithASmallerStartNumber() {
    facts.life("ring[2]~103.p", 2, 0, 20).life("ring[2]~104.q", 1, 30, 100);

    assertThat(broken()).containsExactly(Guarantee.ONE_LIFE_AT_A_TIME);
  }

  @Test
  void acceptsAReplacedIncarnationOnlyForAMomentAfterItsOwnPause() {
    String paused = "ring[2]~103.p";
    facts.life(paused, 1, 0, 20).life("ring[2]~104.q", 2, 30, 100).beats(paused, 60, 61.5);
    facts.at(60, new Fact.Resumed(99, 0));
    assertThat(broken()).as("another process").containsExactly(Guarantee.ONE_LIFE_AT_A_TIME);

    facts.at(60, new Fact.Resumed(103, 0));
    assertThat(broken()).isEmpty();
    assertThat(facts.verdict().counts().longestOverlap()).hasSeconds(1);

    facts.beats(paused, 61.5, 63);
    assertThat(broken()).as("too long").containsExactly(Guarantee.ONE_LIFE_AT_A_TIME);
  }

  @Test
  void acceptsAReplacedIncarnationWhileItsMachineIsBeingResumed() {
    String paused = "ring[2]~103.p";
    facts.life(paused, 1, 0, 20).life("ring[2]~104.q", 2, 30, 100).beats(paused, 63, 64);
    facts.at(66, new Fact.Resumed(103, Duration.ofSeconds(6).toNanos()));
    assertThat(broken()).isEmpty();

    facts.beats(paused, 58, 59);
    assertThat(broken()).as("before the signal").containsExactly(Guarantee.ONE_LIFE_AT_A_TIME);
  }

  @Test
  void detectsAControlPlaneThatActsAfterItsSuccessorUnlessItHasJustResumed() {
    facts
        .decided(11, 1, 10)
        .decided(12, 2, 20)
        .at(30, new Fact.Resumed(11, 0))
        .decided(11, 1, 30.1);
    assertThat(broken()).isEmpty();

    facts.decided(11, 1, 35);
    assertThat(broken()).containsExactly(Guarantee.ONE_CONTROL_PLANE);
  }

  @Test
  void detectsTwoControlPlanesOfOneEpoch() {
    facts.decided(11, 2, 10).decided(12, 2, 20);

    assertThat(broken()).containsExactly(Guarantee.ONE_CONTROL_PLANE);
  }

  @Test
  void detectsADuplicateStart() {
    facts
        .at(1, new Fact.ProcessStarted("ring[3]", 4))
        .at(2, new Fact.ProcessStarted("ring[3]", 5))
        .at(3, new Fact.ProcessStarted("ring[3]", 4));

    assertThat(broken()).containsExactly(Guarantee.STARTED_ONCE);
  }

  @Test
  void detectsAStartOnTwoNodes() {
    facts.at(50, new Fact.Started("grid[3]~1.x", "grid[3]", 4, 11));
    facts.at(70, new Fact.Started("grid[3]~2.y", "grid[3]", 4, 12));

    assertThat(broken()).containsExactly(Guarantee.STARTED_ONCE);
  }

  @Test
  void detectsARunningProcUnknownToTheControlPlane() {
    facts.known(A, 1, true, 90).reached(Milestone.REPORTED, 91);

    assertThat(broken()).containsExactly(Guarantee.KNOWN_OR_ENDED);
  }

  @Test
  void detectsAnEndedProcThatTheControlPlaneConsidersAlive() {
    facts.known(A, 1, true, 90).known(B, 1, true, 90).known("ring[2]", 1, true, 90);
    facts.reached(Milestone.REPORTED, 91);

    assertThat(broken()).containsExactly(Guarantee.ALIVE_ACTS);
  }

  @Test
  void detectsARankWithoutMessagesAfterTheFaults() {
    facts.life(CLIENT, 0, 0, 100).life("loop[0]~400.p", 1, 0, 100).reached(Milestone.SETTLED, 60);
    for (String rank : List.of(A, B)) {
      facts.delivered(CLIENT, rank, 1, 61).answered(CLIENT, rank, 2, 62);
    }
    facts.delivered(A, B, 11, 61);

    assertThat(broken()).containsExactly(Guarantee.FLOWS_AGAIN);
    assertThat(facts.verdict().violations().get(0).where()).isEqualTo("ring[0]");
  }

  @Test
  void detectsAMeshThatDoesNotRecover() {
    facts.reached(Milestone.UNSETTLED, 90);
    assertThat(broken()).containsExactly(Guarantee.SETTLES);
  }

  @Test
  void detectsTheLossOfTheControlPlane() {
    facts.reached(Milestone.CONTROL_PLANE_LOST, 20);
    assertThat(broken()).containsExactly(Guarantee.CONTROL_PLANE_STAYS);
  }

  @Test
  void detectsAProcThatOutlivesItsWorld() {
    facts.life("reused[0]~400.p", 1, 0, 100).known(A, 1, true, 90).known(B, 1, true, 90);
    facts.reached(Milestone.REPORTED, 91);
    assertThat(broken()).containsExactly(Guarantee.KNOWN_OR_ENDED);

    facts.life("reused[0]~401.q", 2, 30, 35);
    assertThat(broken()).containsExactly(Guarantee.ONE_LIFE_AT_A_TIME, Guarantee.KNOWN_OR_ENDED);
  }

  @Test
  void detectsAStaleHandleThatReachesTheSuccessor() {
    facts.at(30, new Fact.StaleUse("train", "stop", false));
    assertThat(broken()).isEmpty();

    facts.at(40, new Fact.StaleUse("train", "cast", true));
    assertThat(broken()).containsExactly(Guarantee.SUCCESSOR_UNTOUCHED);
  }

  @Test
  void detectsAJobThatResumesBelowItsOwnCheckpoint() {
    facts.at(90, new Fact.Computed("second", 70, Training.resultOf(70)));
    facts
        .at(10, new Fact.Checkpointed("first", 2, 40))
        .at(11, new Fact.Checkpointed("first", 1, 20));
    facts.at(20, new Fact.Checkpointed("second", 1, 20));
    assertThat(broken()).as("a late record, and another job").isEmpty();

    facts.at(30, new Fact.Checkpointed("second", 2, 20));
    assertThat(broken()).containsExactly(Guarantee.CHECKPOINTS_ADVANCE);
  }

  @Test
  void detectsAMissingResultAndALostOrRepeatedStep() {
    facts.at(10, new Fact.Checkpointed("job", 1, 20));
    assertThat(broken()).containsExactly(Guarantee.SAME_RESULT);

    facts.at(90, new Fact.Computed("job", 70, Training.resultOf(69)));
    facts.at(91, new Fact.Computed("job", 70, Training.resultOf(71)));
    assertThat(broken()).containsExactly(Guarantee.SAME_RESULT, Guarantee.SAME_RESULT);
  }

  @Test
  void detectsAClientOrRankThatDoesNotOutlastAnOutage() {
    tolerated(30, 90);
    facts.life("reused[0]~400.p", 1, 0, 80).at(95, new Fact.GaveUp("job", "was evicted"));
    assertThat(broken()).isEmpty();

    facts.at(60, new Fact.GaveUp("events", "no reply")).life("loop[0]~401.p", 1, 0, 40);
    assertThat(broken()).containsExactly(Guarantee.WORK_OUTLASTS, Guarantee.WORK_OUTLASTS);
  }

  @Test
  void countsTheToleratedDisturbancesThatItHasJudged() {
    assertThat(facts.verdict().text()).contains("says nothing about availability");

    tolerated(20, 40).reached(Milestone.STORE_FAULT, 41).reached(Milestone.RECOVERED, 50);
    tolerated(51, 70).reached(Milestone.TOLERATED, 80);
    assertThat(facts.verdict().text()).contains("tolerated disturbances judged: 2", "PASSED");
  }

  @Test
  void judgesOnlyTheDisturbancesThatHaveEndedInTime() {
    tolerated(20, 40).reached(Milestone.OVERRUN, 29).at(35, new Fact.Attempted("job", 2));
    assertThat(broken()).isEmpty();
    assertThat(facts.verdict().text()).contains("says nothing about availability");

    tolerated(41, 60).at(55, new Fact.Attempted("job", 3));
    assertThat(broken()).containsExactly(Guarantee.WORK_OUTLASTS);
    assertThat(facts.verdict().text()).contains("tolerated disturbances judged: 1");
  }

  @Test
  void detectsAnAttemptThatAToleratedDisturbanceHasCost() {
    tolerated(30, 60).at(61, new Fact.Attempted("job", 3));
    assertThat(broken()).as("before it, and after the next fault").isEmpty();

    facts.at(55, new Fact.Attempted("job", 2));
    assertThat(broken()).containsExactly(Guarantee.WORK_OUTLASTS);
  }

  @Test
  void detectsANodeThatExitsAfterAToleratedDisturbance() {
    tolerated(30, 60).at(70, new Fact.Exited("h1", "exit code 1"));
    assertThat(broken()).isEmpty();

    facts.at(50, new Fact.Exited("h2", "exit code 1"));
    assertThat(broken()).containsExactly(Guarantee.WORK_OUTLASTS);
  }

  @Test
  void detectsARankThatIsRestartedWithoutActingAfterAToleratedPause() {
    tolerated(30, 60).life("ring[2]~103.p", 1, 0, 29.9).life("ring[2]~104.q", 2, 40, 100);

    assertThat(broken()).containsExactly(Guarantee.WORK_OUTLASTS);
  }

  @Test
  void excusesOnlyTheRankThatTheWorkloadStopsDuringAToleratedDisturbance() {
    tolerated(30, 60).life("reused[0]~400.p", 1, 0, 35).life("reused[0]~401.q", 2, 40, 45);
    assertThat(broken()).isEmpty();

    facts.life("grid[0]~402.r", 1, 0, 42).at(42.1, new Fact.Ended("grid[0]~402.r", "stopped"));
    assertThat(broken()).containsExactly(Guarantee.WORK_OUTLASTS);
  }

  @Test
  void detectsAToleratedDisturbanceWithoutAJob() {
    facts.reached(Milestone.TOLERATED, 30).reached(Milestone.RECOVERED, 60);
    assertThat(broken()).containsExactly(Guarantee.WORK_RUNS);
  }

  @Test
  void detectsAToleratedDisturbanceAfterAllRanksHaveEnded() {
    tolerated(110, 120);
    assertThat(broken()).containsExactly(Guarantee.WORK_RUNS);
  }

  private Facts tolerated(double from, double recovered) {
    facts.at(5, new Fact.Attempted("job", 1));
    return facts.reached(Milestone.TOLERATED, from).reached(Milestone.RECOVERED, recovered);
  }

  @Test
  void detectsQueriesThatWaitForTheStore() {
    facts.reached(Milestone.STORE_FAULT, 30).reached(Milestone.RECOVERED, 80);
    facts.reached(Milestone.ANSWERED, 31).reached(Milestone.ANSWERED, 65);
    assertThat(broken()).containsExactly(Guarantee.QUERIES_ANSWERED);

    facts.reached(Milestone.ANSWERED, 48);
    assertThat(broken()).isEmpty();
  }

  @Test
  void detectsARemainingProcess() {
    facts.at(120, new Fact.Left(4711, "java ProcMain"));

    assertThat(broken()).containsExactly(Guarantee.NO_PROCESS_LEFT);
    assertThat(facts.verdict().text()).contains("process 4711: a process is left over: java");
  }

  @Test
  void countsMessagesWithoutAnOutcome() {
    facts.sent(A, B, 11, 99.9).sent("ring[2]~1.gone", B, 1, 99.9);

    assertThat(new Checker(Facts.BOUNDS).open(facts.entries())).isEqualTo(1);
  }

  private List<Guarantee> broken() {
    return facts.verdict().violations().stream().map(Violation::promise).toList();
  }
}
