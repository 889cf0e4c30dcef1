package io.rankmesh.internal.compute.job;

import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The decisions of a {@link Job}. Members are identified by their index. Not thread-safe.
 *
 * <pre>
 * RUNNING -- all have returned --------------------------------> SUCCEEDED
 *    | first fault
 * ABORTING -- all have ended, or the grace period has passed --> FAILED
 *    | the same, if the fault is a loss, and the job recovers and is not stuck
 * RECOVERING -- all procs and members are running -------------> RUNNING, with the next attempt
 * </pre>
 */
public final class JobState {
  /** A world's restart limit misses failed connections, and crashes that are far apart. */
  public static final int MAX_ATTEMPTS_WITHOUT_CHECKPOINT = 10;

  enum Phase {
    RUNNING,
    ABORTING,
    RECOVERING,
    SUCCEEDED,
    FAILED
  }

  private final int size;
  private final boolean recovers;
  private final byte[][] results;
  private final BitSet ended = new BitSet();
  private final BitSet down = new BitSet();
  private Phase phase = Phase.RUNNING;
  private int attempt = 1;
  private Optional<Fault> fault = Optional.empty();
  private Optional<Long> checkpoint = Optional.empty();
  private boolean hasLostMember; // in this attempt
  private boolean hasStoppedMember; // on request, in this attempt
  private boolean hasSilentMember; // that the mesh has given up, in this attempt
  private boolean isGraceOver;
  private boolean canResume;
  private int attemptsWithoutCheckpoint = 1; // in a row, always including this one

  /**
   * Creates the state of a job whose first attempt is running.
   *
   * @param recovers whether lost members are restarted, and the function may run again
   */
  JobState(int size, boolean recovers) {
    this.size = size;
    this.recovers = recovers;
    this.results = new byte[size][];
  }

  Phase phase() {
    return phase;
  }

  int attempt() {
    return attempt;
  }

  /** Returns the number of the last known checkpoint; empty until the directory has been read. */
  Optional<Long> checkpoint() {
    return checkpoint;
  }

  /** Returns the root cause, once the attempt has one. */
  Fault fault() {
    return fault.orElseThrow();
  }

  List<byte[]> results() {
    return Arrays.asList(results);
  }

  boolean hasFault() {
    return fault.isPresent();
  }

  /** Returns whether the job would recover from its fault, if it had made progress. */
  boolean isStuck() {
    return isRecoverable()
        && isCounted()
        && attemptsWithoutCheckpoint >= MAX_ATTEMPTS_WITHOUT_CHECKPOINT;
  }

  private boolean isCounted() {
    return !isPlanned() && !hasSilentMember;
  }

  /**
   * Returns whether a planned change has ended this attempt, which then counts against no limit.
   */
  boolean isPlanned() {
    return hasStoppedMember && !hasLostMember;
  }

  /**
   * Returns whether the job is recovering, and has the cause or will resume without it. Peers may
   * notice a planned change long before it is reported, and can't tell it from a loss.
   */
  boolean isRecoveryExplained() {
    return phase == Phase.RECOVERING && (hasLostMember || hasStoppedMember || canResume);
  }

  /** Returns whether the fault is a missing rank that the supervisor has not reported as lost. */
  boolean isLossUnconfirmed() {
    return fault.filter(Fault::isLoss).isPresent() && !hasLostMember;
  }

  private boolean isRecoverable() {
    return recovers && fault().isLoss();
  }

  /** Returns whether no member is waiting to be restarted. */
  boolean hasAllMembers() {
    return down.isEmpty();
  }

  /** Returns whether the outcome of a member in the given attempt is still of interest. */
  boolean awaits(int ofAttempt, int index) {
    return ofAttempt == attempt
        && !ended.get(index)
        && (phase == Phase.RUNNING || phase == Phase.ABORTING);
  }

  void onOutcome(int ofAttempt, int index, Outcome outcome) {
    if (!awaits(ofAttempt, index)) {
      return;
    }
    ended.set(index);
    if (outcome instanceof JobMember.Returned returned) {
      results[index] = returned.result();
    } else if (outcome instanceof JobMember.Failed failed) {
      fault = fault.or(() -> Optional.of(failed.fault()));
    }
  }

  /**
   * The supervisor's report of a loss has the best cause, so it replaces those of the peers. The
   * attempt no longer needs a member that has returned.
   */
  void onMemberLost(int index, Fault loss) {
    down.set(index);
    if (results[index] == null) {
      ended.set(index);
      fault = fault.filter(first -> hasLostMember || !first.isLoss()).or(() -> Optional.of(loss));
      hasLostMember = true;
    }
  }

  /** Records a member that the mesh has given up for its silence. The attempt does not count. */
  void onMemberSilent(int index, Fault loss) {
    onMemberLost(index, loss);
    hasSilentMember = true;
  }

  /** Records a member that was replaced without a cause of its own, as in a joint restart. */
  void onMemberSuperseded(int index, Fault loss) {
    down.set(index);
    if (results[index] == null) {
      ended.set(index);
      fault = fault.or(() -> Optional.of(loss));
    }
  }

  /**
   * Records a restart, move or drain of a member's rank, which explains what its peers have seen.
   * The next attempt waits for the new member, because a proc that is stopping counts as running.
   */
  void onStoppedOnRequest(int index, Fault stop) {
    down.set(index);
    if (results[index] == null) {
      ended.set(index);
      fault =
          fault
              .filter(first -> hasLostMember || hasStoppedMember || !first.isLoss())
              .or(() -> Optional.of(stop));
      hasStoppedMember = true;
    }
  }

  /** Records the checkpoint that the attempt has found or committed. */
  void onCheckpoint(long number) {
    if (number > checkpoint.orElse(number)) {
      attemptsWithoutCheckpoint = 0;
    }
    checkpoint = Optional.of(number);
  }

  void onMemberRestarted(int index) {
    down.clear(index);
  }

  /**
   * Records that the control plane considers all procs to be running. Peers may notice a lost host
   * long before its members are reported, and another attempt would then fail in the same way.
   */
  void onProcsRunning() {
    canResume = phase == Phase.RECOVERING && hasAllMembers();
  }

  void onGraceExpired(int ofAttempt) {
    isGraceOver |= ofAttempt == attempt;
  }

  /** Enters the next phase, if it is due. Returns whether it was. */
  boolean advance() {
    Phase next = next();
    if (next == phase) {
      return false;
    }
    phase = next;
    if (next == Phase.RUNNING) {
      attemptsWithoutCheckpoint += isCounted() || attemptsWithoutCheckpoint == 0 ? 1 : 0;
      attempt++;
      fault = Optional.empty();
      hasLostMember = false;
      hasStoppedMember = false;
      hasSilentMember = false;
      isGraceOver = false;
      canResume = false;
      ended.clear();
      Arrays.fill(results, null);
    }
    return true;
  }

  private Phase next() {
    boolean haveAllEnded = ended.cardinality() == size;
    return switch (phase) {
      case RUNNING -> fault.isPresent() ? Phase.ABORTING : haveAllEnded ? Phase.SUCCEEDED : phase;
      case ABORTING -> {
        boolean isCauseKnown = hasLostMember || hasStoppedMember || !fault().isLoss();
        yield isGraceOver || (haveAllEnded && isCauseKnown) ? afterAbort() : phase;
      }
      case RECOVERING -> canResume ? Phase.RUNNING : phase;
      case SUCCEEDED, FAILED -> phase;
    };
  }

  private Phase afterAbort() {
    return isRecoverable() && !isStuck() ? Phase.RECOVERING : Phase.FAILED;
  }
}
