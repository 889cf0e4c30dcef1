package io.rankmesh.internal.compute.job;

import static io.rankmesh.internal.compute.job.JobState.Phase.ABORTING;
import static io.rankmesh.internal.compute.job.JobState.Phase.FAILED;
import static io.rankmesh.internal.compute.job.JobState.Phase.RECOVERING;
import static io.rankmesh.internal.compute.job.JobState.Phase.RUNNING;
import static io.rankmesh.internal.compute.job.JobState.Phase.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.topology.ProcId;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A job with two members. */
class JobStateTest {
  private static final ProcId SECOND = ProcId.parse("w[1]");
  private static final Fault KILLED = Fault.lost(SECOND, "killed");
  private static final Fault LINK_FAILED = Fault.lost(SECOND, "the link failed");
  private static final Fault THREW = Fault.of(ProcId.parse("w[0]"), "threw");

  private JobState job = new JobState(2, true);

  private JobState.Phase phase() {
    return job.advance() ? phase() : job.phase();
  }

  private void returns(int index, int result) {
    job.onOutcome(job.attempt(), index, new JobMember.Returned(new byte[] {(byte) result}));
  }

  private void fails(int index, Fault fault) {
    job.onOutcome(job.attempt(), index, new JobMember.Failed(fault));
  }

  private void resume() {
    assertThat(phase()).isEqualTo(RECOVERING);
    job.onMemberRestarted(1);
    job.onProcsRunning();
    assertThat(phase()).isEqualTo(RUNNING);
  }

  private void loseAMember() {
    job.onMemberLost(1, KILLED);
    fails(0, LINK_FAILED);
  }

  private void failByALink() {
    fails(0, LINK_FAILED);
    fails(1, LINK_FAILED);
    assertThat(phase()).isEqualTo(ABORTING);
    job.onGraceExpired(job.attempt());
  }

  @Test
  void succeedsWhenAllHaveReturned() {
    returns(1, 11);
    assertThat(phase()).isEqualTo(RUNNING);
    returns(0, 10);

    assertThat(phase()).isEqualTo(SUCCEEDED);
    assertThat(job.results()).containsExactly(new byte[] {10}, new byte[] {11});
  }

  @Test
  void succeedsIfAMemberIsLostAfterItHasReturned() {
    job = new JobState(2, false);
    returns(1, 11);
    job.onMemberLost(1, KILLED);
    assertThat(phase()).isEqualTo(RUNNING);
    returns(0, 10);

    assertThat(phase()).isEqualTo(SUCCEEDED);
  }

  @Test
  void doesNotRecoverFromAnExceptionEvenIfALossFollows() {
    fails(0, THREW);
    assertThat(phase()).isEqualTo(ABORTING);
    job.onMemberLost(1, KILLED);

    assertThat(phase()).isEqualTo(FAILED);
    assertThat(job.fault()).isEqualTo(THREW);
  }

  @Test
  void doesNotWaitLongerThanTheGracePeriodForAMember() {
    fails(0, THREW);
    assertThat(phase()).isEqualTo(ABORTING);
    job.onGraceExpired(1);

    assertThat(phase()).isEqualTo(FAILED);
  }

  @Test
  void waitsForTheRealCauseOfALoss() {
    job = new JobState(2, false);
    fails(0, LINK_FAILED);
    fails(1, LINK_FAILED);
    assertThat(phase()).isEqualTo(ABORTING);
    job.onMemberLost(1, KILLED);
    job.onMemberLost(0, Fault.lost(ProcId.parse("w[0]"), "stopped with the other"));

    assertThat(phase()).isEqualTo(FAILED);
    assertThat(job.fault()).isEqualTo(KILLED);
  }

  @Test
  @DisplayName("a rank that was only restarted with the others is not the cause")
  void doesNotBlameASupersededMember() {
    job = new JobState(2, false);
    job.onMemberSuperseded(0, Fault.lost(ProcId.parse("w[0]"), "replaced"));
    fails(1, LINK_FAILED);
    assertThat(phase()).isEqualTo(ABORTING);
    job.onMemberLost(1, KILLED);

    assertThat(phase()).isEqualTo(FAILED);
    assertThat(job.fault()).isEqualTo(KILLED);
  }

  @Test
  void resumesOnlyWhenAllMembersAndThenAllProcsAreRunning() {
    job.onMemberLost(1, KILLED);
    fails(0, LINK_FAILED);
    job.onProcsRunning();
    assertThat(phase()).isEqualTo(RECOVERING);
    job.onMemberLost(0, KILLED);
    job.onMemberRestarted(1);
    job.onProcsRunning();
    assertThat(phase()).isEqualTo(RECOVERING);
    job.onMemberRestarted(0);
    assertThat(phase()).isEqualTo(RECOVERING);
    job.onProcsRunning();

    assertThat(phase()).isEqualTo(RUNNING);
    assertThat(job.attempt()).isEqualTo(2);
  }

  @Test
  void ignoresEverythingFromAnEarlierAttempt() {
    returns(0, 10);
    job.onMemberLost(1, KILLED);
    resume();

    job.onOutcome(1, 1, new JobMember.Failed(THREW));
    returns(1, 21);
    assertThat(phase()).isEqualTo(RUNNING);
    fails(0, LINK_FAILED);
    job.onGraceExpired(1);
    assertThat(phase()).isEqualTo(ABORTING);
  }

  @Test
  @DisplayName("an attempt that a planned change ends is not counted, even as the tenth")
  void countsNoPlannedStop() {
    Fault stopped = Fault.stoppedOnRequest(SECOND);
    for (int i = 0; i < 9; i++) {
      failByALink();
      resume();
      fails(0, LINK_FAILED);
      job.onStoppedOnRequest(1, stopped);
      assertThat(phase()).isEqualTo(RECOVERING);
      assertThat(job.fault()).isEqualTo(stopped);
      job.onProcsRunning();
      assertThat(phase()).as("without the new member").isEqualTo(RECOVERING);
      resume();
    }

    loseAMember();

    assertThat(phase()).isEqualTo(FAILED);
  }

  @Test
  @DisplayName("an attempt is not counted if the mesh has given up a silent member")
  void countsNoSilence() {
    for (int i = 0; i < 9; i++) {
      failByALink();
      resume();
      fails(0, LINK_FAILED);
      job.onMemberSilent(1, KILLED);
      resume();
    }

    loseAMember();

    assertThat(phase()).isEqualTo(FAILED);
  }

  @Test
  @DisplayName("a stop of the world explains a planned change, but not a reported loss")
  void aStopExplainsNoReportedLoss() {
    job.onStoppedOnRequest(1, Fault.stoppedOnRequest(SECOND));
    assertThat(job.isLossUnconfirmed()).isTrue();

    job.onMemberLost(0, KILLED);
    assertThat(job.isLossUnconfirmed()).isFalse();
  }

  @Test
  @DisplayName("a planned change that is reported late is not taken for a loss")
  void waitsForTheCauseOfARecovery() {
    failByALink();
    assertThat(phase()).isEqualTo(RECOVERING);
    assertThat(job.isRecoveryExplained()).isFalse();
    job.onStoppedOnRequest(1, Fault.stoppedOnRequest(SECOND));
    assertThat(job.isRecoveryExplained()).isTrue();
    assertThat(job.fault().text()).isEqualTo("w[1] was stopped on request");
    resume();

    failByALink();
    assertThat(phase()).isEqualTo(RECOVERING);
    job.onProcsRunning();
    assertThat(job.isRecoveryExplained()).isTrue();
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
      loseAMember();
      resume();
      job.onCheckpoint(4);
    }
    loseAMember();

    assertThat(phase()).isEqualTo(FAILED);
    assertThat(job.isStuck()).isTrue();
  }
}
