package io.rankmesh.internal.compute.job;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The decisions of a {@link Job}. Members are identified by their index. Not thread-safe.
 *
 * <pre>
 * STARTING -- all members are ready --------------------> RUNNING, with the next attempt
 * RUNNING --- all have returned ------------------------> SUCCEEDED
 *    | first fault
 * ABORTING -- the cause is known -----------------------> FAILED
 *    | the same, if the cause is a loss, and the job recovers and is not stuck
 * STARTING
 * </pre>
 *
 * <p>When a rank is lost, a library with its own sockets may throw on the other ranks before the
 * mesh notices the loss. So an exception is the cause only after every member has answered the
 * abort, which proves that it has outlived the exception.
 */
public final class JobState {
  /**
   * A job gives up after this many consecutive attempts without a new checkpoint. The world's
   * restart limit is not enough, because it misses failed connections and infrequent crashes.
   */
  public static final int MAX_ATTEMPTS_WITHOUT_CHECKPOINT = 10;

  private static final int MAX_ATTACHED = 8;

  enum Phase {
    STARTING,
    RUNNING,
    ABORTING,
    SUCCEEDED,
    FAILED
  }

  /**
   * Why an attempt has failed, in order of precedence. An earlier kind can cause the later ones.
   */
  private enum Kind {
    /** The job has exceeded its checkpoint timeout. */
    HUNG,
    /** The control plane reports that a rank has crashed, or has been declared lost. */
    LOST,
    /** A rank was restarted, moved or drained. */
    PLANNED,
    /** A connection or a request has failed, or a rank was replaced for an unknown reason. */
    SUSPECTED,
    /**
     * A rank was unreachable at some time after the last checkpoint. An exception of the job may
     * then be just a socket timeout in a third-party library.
     */
    SILENT,
    /**
     * The job's function has thrown an exception, or the ranks' communication calls don't match
     * each other.
     */
    PROGRAM
  }

  private final List<ProcId> procs;
  private final Map<Integer, Integer> indices = new HashMap<>(); // by rank in the world
  private final boolean recovers;
  private Phase phase = Phase.STARTING;
  private int attempt;
  private int attemptsWithoutCheckpoint; // consecutive ones, excluding the latest attempt
  private Optional<Long> checkpoint = Optional.empty();
  private boolean isWorldEnding;

  // The state of the latest attempt, which is kept until the next one begins.
  private final long[] incarnations;
  private final byte[][] results;
  private final BitSet returned = new BitSet();
  private final BitSet aborted = new BitSet();
  private final Map<Kind, Fault> causes = new EnumMap<>(Kind.class); // the first of each kind
  private final Map<Integer, Fault> exceptions = new LinkedHashMap<>(); // by rank in the world
  private boolean hasFault;
  private boolean hasProgressed;
  private boolean isLostToSilence;
  private boolean hasDiagnosisTimedOut;

  /**
   * Creates the state of a job before its first attempt.
   *
   * @param recovers whether the function may run again
   */
  JobState(List<ProcId> procs, boolean recovers) {
    this.procs = procs;
    this.recovers = recovers;
    this.incarnations = new long[procs.size()];
    this.results = new byte[procs.size()][];
    procs.forEach(proc -> indices.put(proc.rank().value(), indices.size()));
  }

  Phase phase() {
    return phase;
  }

  /** Returns the number of the latest attempt, or 0 before the first. */
  int attempt() {
    return attempt;
  }

  /**
   * Returns the number of the last known checkpoint; empty until the checkpoint directory has been
   * read.
   */
  Optional<Long> checkpoint() {
    return checkpoint;
  }

  List<byte[]> results() {
    return Arrays.asList(results);
  }

  /** Returns the root cause, if the latest attempt has failed. */
  Optional<Fault> cause() {
    return causes.values().stream().findFirst().filter(first -> hasFault);
  }

  /** Returns the first few exceptions that ranks have thrown, except the {@link #cause}. */
  List<Fault> otherExceptions() {
    return exceptions.values().stream()
        .filter(fault -> !cause().map(Fault::text).equals(Optional.of(fault.text())))
        .limit(MAX_ATTACHED)
        .toList();
  }

  /** Returns whether the control plane has reported a rank of this attempt as lost. */
  boolean hasLostRank() {
    return causes.containsKey(Kind.LOST);
  }

  /**
   * Returns whether a requested restart, move or drain has ended the attempt, and no rank was lost.
   */
  boolean isPlanned() {
    return causes.containsKey(Kind.PLANNED) && !hasLostRank();
  }

  /** Returns whether the job must give up, because too many attempts had no new checkpoint. */
  boolean isStuck() {
    return isRecoverable() && countWithThisAttempt() >= MAX_ATTEMPTS_WITHOUT_CHECKPOINT;
  }

  /**
   * Returns the number of consecutive attempts without a new checkpoint, including the latest. An
   * attempt does not count if a requested restart, move or drain, or the removal of an unreachable
   * rank, has ended it.
   */
  private int countWithThisAttempt() {

    boolean isCounted = attempt > 0 && !isPlanned() && !isLostToSilence;
    return hasProgressed ? 0 : attemptsWithoutCheckpoint + (isCounted ? 1 : 0);
  }

  private boolean isRecoverable() {
    return recovers && cause().filter(Fault::isLoss).isPresent();
  }

  /**
   * Returns whether the given attempt is still running, and the member has not returned its result.
   */
  boolean awaits(int ofAttempt, int index) {
    return isRunning(ofAttempt) && !returned.get(index);
  }

  boolean isRunning(int ofAttempt) {
    return ofAttempt == attempt && phase == Phase.RUNNING;
  }

  /** Begins the next attempt, and remembers the incarnation that each rank has in {@code world}. */
  void begin(CachedWorld world) {
    attemptsWithoutCheckpoint = countWithThisAttempt();
    attempt++;
    phase = Phase.RUNNING;
    Arrays.setAll(
        incarnations,
        index ->
            world
                .rank(procs.get(index).rank().value())
                .proc()
                .orElseThrow()
                .incarnation()
                .number());
    Arrays.fill(results, null);
    returned.clear();
    aborted.clear();
    causes.clear();
    exceptions.clear();
    hasFault = false;
    hasProgressed = false;
    isLostToSilence = false;
    hasDiagnosisTimedOut = false;
  }

  /**
   * Checks whether a change of the world has ended the latest attempt.
   *
   * @param ranks the ranks that may have changed
   */
  void observe(CachedWorld world, RankSet ranks) {
    isWorldEnding |= world.end().isPresent() || world.summary().isStopping();
    ranks.stream()
        .filter(rank -> attempt > 0 && indices.containsKey(rank))
        .forEach(rank -> observe(indices.getOrDefault(rank, 0), world.rank(rank)));
  }

  /**
   * Records whether a member's proc has ended or is unreachable. Its end fails the attempt only if
   * the member has not returned its result.
   */
  private void observe(int index, CachedRank rank) {
    ProcId proc = rank.id();
    Optional<ProcHealth> end = rank.endOf(incarnations[index]);
    if (end.isEmpty()) {
      rank.proc()
          .filter(live -> recovers && live.health() instanceof ProcHealth.Unreachable)
          .ifPresent(live -> causes.putIfAbsent(Kind.SILENT, Fault.silent(proc)));
      return;
    }
    ProcHealth how = end.get();
    Fault loss = Fault.lost(proc, "proc " + proc + " " + how);
    if (how.isStoppedOnRequest()) {
      causes.putIfAbsent(Kind.PLANNED, Fault.stoppedOnRequest(proc));
    } else if (how instanceof ProcHealth.Superseded) {
      causes.putIfAbsent(Kind.SUSPECTED, loss);
    } else if (causes.putIfAbsent(Kind.LOST, loss) == null) {
      isLostToSilence = how.isLostToSilence();
    }
    aborted.set(index);
    hasFault |= !returned.get(index);
  }

  /** Records the outcome of a member that the attempt {@link #awaits}. */
  void onOutcome(int index, Outcome outcome) {
    if (outcome instanceof JobMember.Failed failed) {
      add(failed.fault());
    } else if (outcome instanceof JobMember.Returned own) {
      returned.set(index);
      results[index] = own.result();
    }
  }

  /** Records how a member has answered the abort of an attempt. */
  void onAborted(int ofAttempt, int index, Reply<JobMember.Aborted> reply) {
    if (ofAttempt != attempt || phase != Phase.ABORTING) {
      return;
    }
    aborted.set(index);
    if (reply instanceof Reply.Failure<?> failure) {
      onNoAnswer(index, failure);
    } else if (reply instanceof Reply.Value<JobMember.Aborted> answer) {
      answer.value().faults().forEach(this::add);
    }
  }

  /** Records that a request to a member of the latest attempt has failed. */
  void onNoAnswer(int index, Reply.Failure<?> failure) {
    ProcId proc = procs.get(index);
    if (failure.cause().isPlanned()) {
      hasFault = true;
      causes.putIfAbsent(Kind.PLANNED, Fault.stoppedOnRequest(proc));
    } else if (failure.cause() instanceof FailureCause.InvalidReply) {
      add(Fault.of(proc, "has no result: " + failure.message()));
    } else {
      add(Fault.lost(proc, failure.message()));
    }
  }

  private void add(Fault fault) {
    hasFault = true;
    causes.putIfAbsent(fault.isLoss() ? Kind.SUSPECTED : Kind.PROGRAM, fault);
    if (fault.thrown().isPresent()) {
      exceptions.putIfAbsent(fault.rank(), fault);
    }
  }

  /**
   * Records that the running attempt hangs.
   *
   * @param awaitsLoss whether a rank is being killed, whose loss will end the attempt. A second
   *     hang ends it in any case, because the kill has then failed.
   */
  void onHang(Fault fault, boolean awaitsLoss) {
    hasFault |= causes.put(Kind.HUNG, fault) != null || !awaitsLoss;
  }

  /**
   * Records the checkpoint that the attempt has found or committed. Unless the attempt has failed,
   * clears {@link Kind#SILENT} and {@link Kind#HUNG}, because a checkpoint proves that all ranks
   * work again.
   */
  void onCheckpoint(long number) {
    hasProgressed |= number > checkpoint.orElse(number);
    checkpoint = Optional.of(number);
    if (!hasFault) {
      causes.remove(Kind.SILENT);
      causes.remove(Kind.HUNG);
    }
  }

  void onDiagnosisTimedOut(int ofAttempt) {
    hasDiagnosisTimedOut |= ofAttempt == attempt;
  }

  /**
   * Moves the job to its next {@link Phase} if an attempt has failed, succeeded or finished
   * aborting. Returns whether the phase has changed.
   */
  boolean advance() {
    Phase before = phase;
    if (phase == Phase.RUNNING && hasFault) {
      phase = Phase.ABORTING;
    } else if (phase == Phase.RUNNING && returned.cardinality() == procs.size()) {
      phase = Phase.SUCCEEDED;
    } else if (phase == Phase.ABORTING && isCauseKnown()) {
      phase = isRecoverable() && !isStuck() && !isWorldEnding ? Phase.STARTING : Phase.FAILED;
    }
    return phase != before;
  }

  /**
   * Returns whether the job knows why it has aborted the attempt. All members must have answered
   * the abort, and the control plane must have confirmed any suspected loss. After {@link
   * #onDiagnosisTimedOut}, all answers, a confirmation or a hang suffice.
   */
  private boolean isCauseKnown() {
    boolean haveAllAnswered = aborted.cardinality() == procs.size();
    boolean isExplained = hasLostRank() || isPlanned() || isWorldEnding;
    return hasDiagnosisTimedOut
        ? haveAllAnswered || isExplained || causes.containsKey(Kind.HUNG)
        : haveAllAnswered && (isExplained || !causes.containsKey(Kind.SUSPECTED));
  }
}
