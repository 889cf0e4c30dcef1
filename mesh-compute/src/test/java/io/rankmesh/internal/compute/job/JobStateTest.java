package io.rankmesh.internal.compute.job;

import static io.rankmesh.internal.compute.job.JobState.Phase.ABORTING;
import static io.rankmesh.internal.compute.job.JobState.Phase.FAILED;
import static io.rankmesh.internal.compute.job.JobState.Phase.RUNNING;
import static io.rankmesh.internal.compute.job.JobState.Phase.STARTING;
import static io.rankmesh.internal.compute.job.JobState.Phase.SUCCEEDED;
import static io.rankmesh.internal.compute.job.WorldCopy.KILLED;
import static io.rankmesh.internal.compute.job.WorldCopy.PROCS;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.topology.RankSet;
import java.io.EOFException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A job with two members. */
class JobStateTest {
  private static final Fault LINK_FAILED = Fault.lost(PROCS.get(1), "the link failed");
  private static final Fault HUNG = new Fault(1, true, "w[1] hangs", Optional.empty());
  private static final Fault THREW = Fault.threw(PROCS.get(0), new EOFException());
  private static final ProcHealth GIVEN_UP = new ProcHealth.Expired(Optional.empty(), true);

  private final WorldCopy world = new WorldCopy();
  private JobState job = start(true);

  private JobState start(boolean recovers) {
    JobState state = new JobState(PROCS, recovers);
    state.begin(world.state());
    return state;
  }

  private JobState.Phase phase() {
    return job.advance() ? phase() : job.phase();
  }

  private String cause() {
    return job.cause().orElseThrow().text();
  }

  private void shows(int rank, ProcHealth health) {
    WorldDiff diff = world.set(rank, health);
    job.observe(diff.after(), diff.ranks());
  }

  private void returns(int index, int result) {
    job.onOutcome(index, new JobMember.Returned(new byte[] {(byte) result}));
  }

  private void fails(int index, Fault fault) {
    job.onOutcome(index, new JobMember.Failed(fault));
    assertThat(phase()).isEqualTo(ABORTING);
  }

  private void answersAbort(int index, Fault... faults) {
    assertThat(phase()).isEqualTo(ABORTING);
    job.onAborted(job.attempt(), index, new Reply.Value<>(new JobMember.Aborted(List.of(faults))));
  }

  private void resume() {
    assertThat(phase()).isEqualTo(STARTING);
    world.replace(1);
    job.begin(world.state());
  }

  private void endSecondRank(ProcHealth how) {
    shows(1, how);
    answersAbort(0);
  }

  private void failByALink() {
    fails(0, LINK_FAILED);
    answersAbort(0);
    answersAbort(1);
    assertThat(phase()).isEqualTo(ABORTING);
    job.onDiagnosisTimedOut(job.attempt());
  }

  @Test
  @DisplayName("CO-17: a hang is the cause of the loss that follows it")
  void waitsForTheLossOfAHangingRank() {
    job.onHang(HUNG, true);
    assertThat(phase()).isEqualTo(RUNNING);

    endSecondRank(KILLED);

    assertThat(phase()).isEqualTo(STARTING);
    assertThat(cause()).isEqualTo(HUNG.text());
  }

  @Test
  @DisplayName(
      "CO-17: a second hang without a checkpoint ends the attempt, although no rank is lost")
  void abortsIfTheKillHasFailed() {
    job.onHang(HUNG, true);
    job.onCheckpoint(1);
    job.onHang(HUNG, true);
    assertThat(phase()).isEqualTo(RUNNING);

    job.onHang(HUNG, true);

    answersAbort(0);
    answersAbort(1);
    assertThat(phase()).isEqualTo(STARTING);
  }

  @Test
  @DisplayName("CO-17: a job that can't resume fails although its hanging rank does not answer")
  void failsWithoutTheAnswerOfAHangingRank() {
    job.onHang(Fault.of(PROCS.get(1), "hangs"), false);
    answersAbort(0);
    job.onDiagnosisTimedOut(1);

    assertThat(phase()).isEqualTo(FAILED);
  }

  @Test
  void succeedsWhenAllHaveReturnedEvenIfOneIsLostAfterwards() {
    returns(1, 11);
    shows(1, KILLED);
    assertThat(phase()).isEqualTo(RUNNING);
    returns(0, 10);

    assertThat(phase()).isEqualTo(SUCCEEDED);
    assertThat(job.results()).containsExactly(new byte[] {10}, new byte[] {11});
  }

  @Test
  @DisplayName("CO-12: an exception fails the job as soon as all ranks have outlived it")
  void failsWithAnExceptionInAHealthyWorld() {
    fails(0, THREW);
    answersAbort(0, THREW);
    answersAbort(1, THREW);

    assertThat(phase()).isEqualTo(FAILED);
    assertThat(job.cause()).hasValue(THREW);
    assertThat(job.otherExceptions()).isEmpty();
  }

  @Test
  @DisplayName("CO-12: a loss is the cause of an earlier exception, however late it is reported")
  void waitsForARankThatDoesNotAnswer() {
    for (boolean recovers : List.of(false, true)) {
      world.replace(1);
      job = start(recovers);
      fails(0, THREW);
      answersAbort(0, THREW);
      job.onDiagnosisTimedOut(1);
      assertThat(phase()).isEqualTo(ABORTING);
      shows(1, GIVEN_UP);

      assertThat(phase()).isEqualTo(recovers ? STARTING : FAILED);
      assertThat(cause()).startsWith("w[1] is lost");
      assertThat(job.otherExceptions()).containsExactly(THREW);
    }
  }

  @Test
  @DisplayName("CO-12: a planned change is the cause of an exception, before the copy shows it")
  void resumesAfterAnExceptionDuringAMove() {
    fails(0, THREW);
    answersAbort(0, THREW);
    var moved = new FailureCause.ProcLost(PROCS.get(1), "is moving", true);
    job.onAborted(1, 1, new Reply.Failure<>(1, moved, "moved"));

    assertThat(phase()).isEqualTo(STARTING);
    assertThat(job.isPlanned()).isTrue();
  }

  @Test
  @DisplayName("CO-12: a silence explains an exception, unless a checkpoint lies between them")
  void resumesAfterAnExceptionThatFollowsASilence() {
    for (boolean hasCheckpoint : List.of(false, true)) {
      job = start(true);
      shows(1, new ProcHealth.Unreachable());
      shows(1, new ProcHealth.Alive());
      assertThat(phase()).isEqualTo(RUNNING);
      if (hasCheckpoint) {
        job.onCheckpoint(1);
      }
      fails(0, THREW);
      answersAbort(0);
      answersAbort(1);

      assertThat(phase()).isEqualTo(hasCheckpoint ? FAILED : STARTING);
    }
  }

  @Test
  void reportsALossWithoutWaitingForSilentSurvivors() {
    job = start(false);
    shows(1, KILLED);
    assertThat(phase()).isEqualTo(ABORTING);
    job.onDiagnosisTimedOut(1);

    assertThat(phase()).isEqualTo(FAILED);
  }

  @Test
  @DisplayName("neither a failed link nor a rank that was restarted with the others is the cause")
  void waitsForTheRealCauseOfALoss() {
    fails(0, LINK_FAILED);
    shows(0, new ProcHealth.Superseded());
    answersAbort(1);
    assertThat(phase()).isEqualTo(ABORTING);
    shows(1, KILLED);

    assertThat(phase()).isEqualTo(STARTING);
    assertThat(cause()).startsWith("w[1] is lost: proc w[1] was killed");
  }

  @Test
  void ignoresEverythingFromAnEarlierAttempt() {
    returns(0, 10);
    endSecondRank(KILLED);
    resume();

    assertThat(job.awaits(1, 0)).isFalse();
    returns(1, 21);
    assertThat(phase()).isEqualTo(RUNNING);
    fails(0, THREW);
    answersAbort(0);
    job.onAborted(1, 1, new Reply.Value<>(new JobMember.Aborted(List.of())));
    assertThat(phase()).isEqualTo(ABORTING);
  }

  @Test
  @DisplayName("planned changes and silence end attempts that are not counted, even as the tenth")
  void countsNoPlannedStopAndNoSilence() {
    for (int i = 0; i < 9; i++) {
      failByALink();
      resume();
      endSecondRank(new ProcHealth.Restarting());
      resume();
      endSecondRank(GIVEN_UP);
      resume();
    }

    endSecondRank(KILLED);

    assertThat(phase()).isEqualTo(FAILED);
  }

  @Test
  @DisplayName("a planned change that is reported late is not taken for a loss")
  void learnsTheCauseUntilTheNextAttempt() {
    failByALink();
    assertThat(phase()).isEqualTo(STARTING);
    shows(1, new ProcHealth.Restarting());

    assertThat(cause()).isEqualTo("w[1] was stopped on request");
  }

  @Test
  @DisplayName("a job fails after ten attempts in a row without a new checkpoint")
  void givesUpWithoutProgress() {
    job.onCheckpoint(3);
    for (int i = 0; i < 9; i++) {
      failByALink();
      resume();
    }
    job.onCheckpoint(4);
    for (int i = 0; i < 10; i++) {
      endSecondRank(KILLED);
      resume();
      job.onCheckpoint(4);
    }
    endSecondRank(KILLED);

    assertThat(phase()).isEqualTo(FAILED);
    assertThat(job.isStuck()).isTrue();
  }

  @Test
  @DisplayName("an attempt awaits one result of each member, until it is aborted")
  void awaitsEachResultOnce() {
    returns(0, 10);
    assertThat(job.awaits(1, 0)).isFalse();
    assertThat(job.awaits(1, 1)).isTrue();

    fails(1, LINK_FAILED);
    assertThat(job.awaits(1, 1)).isFalse();
  }

  @Test
  @DisplayName("the next attempt keeps the checkpoint, but no result, exception or timeout")
  void beginsAfresh() {
    job.onCheckpoint(3);
    returns(0, 10);
    shows(1, KILLED);
    answersAbort(0, THREW);
    job.onDiagnosisTimedOut(1);
    assertThat(job.otherExceptions()).containsExactly(THREW);
    resume();

    assertThat(job.checkpoint()).contains(3L);
    assertThat(job.results()).containsOnlyNulls();
    assertThat(job.otherExceptions()).isEmpty();
    shows(1, KILLED);
    job.onDiagnosisTimedOut(1);
    assertThat(phase()).isEqualTo(ABORTING);
  }

  @Test
  @DisplayName("a job does not resume in a world that has terminated")
  void failsWithItsWorld() {
    fails(0, LINK_FAILED);
    job.observe(world.state().terminated(new TerminationCause.Forgotten(false)), RankSet.none());
    answersAbort(0);
    answersAbort(1);

    assertThat(phase()).isEqualTo(FAILED);
  }

  @Test
  @DisplayName(
      "a request without a reply is a loss, and an unreadable result is a fault of the program")
  void tellsALostReplyFromAnInvalidOne() {
    job.onNoAnswer(1, new Reply.Failure<>(1, new FailureCause.Unknown(), "no reply"));
    assertThat(job.cause()).contains(Fault.lost(PROCS.get(1), "no reply"));

    job = start(true);
    job.onNoAnswer(1, new Reply.Failure<>(1, new FailureCause.InvalidReply("bad"), "bad"));
    assertThat(job.cause()).contains(Fault.of(PROCS.get(1), "has no result: bad"));
  }

  @Test
  @DisplayName("a job ignores losses before its first attempt, and those of ranks outside it")
  void ignoresOtherLosses() {
    job = new JobState(PROCS.subList(0, 1), true);
    shows(0, KILLED);
    assertThat(job.cause()).isEmpty();

    world.replace(0);
    job.begin(world.state());
    shows(1, KILLED);
    assertThat(phase()).isEqualTo(RUNNING);
  }

  @Test
  @DisplayName("a silence is no cause by itself, nor in a job that can't resume")
  void aSilenceAloneIsNoCause() {
    shows(1, new ProcHealth.Unreachable());
    assertThat(job.cause()).isEmpty();

    job = start(false);
    shows(1, new ProcHealth.Unreachable());
    fails(0, THREW);
    assertThat(job.cause()).contains(THREW);
  }

  @Test
  @DisplayName("CO-12: news of a healthy rank does not explain an exception")
  void aHealthyRankIsNoCause() {
    shows(1, new ProcHealth.Alive());
    fails(0, THREW);

    assertThat(job.cause()).contains(THREW);
  }
}
