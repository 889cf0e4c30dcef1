package io.rankmesh.internal.compute.job;

import io.rankmesh.MeshException;
import io.rankmesh.WorldSlice;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.compute.RankException;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.error.ErrorText;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.topology.ActorId;
import java.time.Instant;
import java.util.Optional;

/** Puts the state of a {@link Job} into words, for its log, its caller and the world's history. */
record JobErrors(WorldSlice ranks, JobMember.Spec spec, JobState state) {
  static final String STUCK =
      "%d attempts in a row have ended without a new checkpoint; remove the cause, or checkpoint more often"
          .formatted(JobState.MAX_ATTEMPTS_WITHOUT_CHECKPOINT);

  /** Describes why the attempt has ended, and where the next one resumes. */
  String describeRecovery() {
    return "%s\nThe job will resume from its last checkpoint in %s"
        .formatted(describeCause(), spec.checkpoints().orElseThrow().path());
  }

  /**
   * Describes why the attempt has failed. Appends the first exception of a different class that a
   * rank has thrown, because that may be the root cause.
   */
  private String describeCause() {
    Fault cause = state.cause().orElseThrow();
    return cause.text()
        + state.otherExceptions().stream()
            .filter(other -> !other.exceptionClass().equals(cause.exceptionClass()))
            .flatMap(other -> other.text().lines())
            .findFirst()
            .map("\nBesides, "::concat)
            .orElse("");
  }

  /**
   * Returns the exception with which the job's future fails. While the world is stopping, it names
   * a missing rank as the cause only if the control plane has reported a lost rank.
   */
  RuntimeException failure(CachedWorld world, Optional<String> obstacle) {
    Optional<String> end = endOfWorld(world);
    Optional<Fault> cause =
        state.cause().filter(fault -> end.isEmpty() || !fault.isLoss() || state.hasLostRank());
    if (cause.isEmpty()) {
      String why = end.or(() -> obstacle).orElseThrow();
      return new MeshException(ranks + ": the job can't continue: " + why);
    }
    boolean wouldResume = spec.checkpoints().isPresent() && cause.get().isLoss();
    Optional<String> why = obstacle.or(() -> end).filter(any -> wouldResume);
    String text = describeCause() + why.map("\nThe job can't continue: "::concat).orElse("");
    RankException failure = cause.get().toDriverException(text);
    state.otherExceptions().forEach(other -> failure.addSuppressed(other.toException()));
    return failure;
  }

  private Optional<String> endOfWorld(CachedWorld copy) {
    String stopping = "is being stopped" + ErrorText.indented(copy.summary().causes().lines());
    return copy.end()
        .map(TerminationCause::how)
        .or(() -> Optional.of(stopping).filter(is -> copy.summary().isStopping()))
        .map(how -> "world " + ranks.id() + " " + how);
  }

  /**
   * Returns a failure of the job as the world's history records it.
   *
   * @param actor the name of the latest attempt's members
   */
  WorldProblems problems(RuntimeException failure, String actor) {
    if (failure instanceof RankException rank && rank.getCause() != null) {
      ActorId member = ranks.id().proc(rank.rank()).actor(actor, 0);
      StackTrace thrown = StackTrace.of(rank.getCause());
      // The control plane adds the time, the node and the pid.
      return WorldProblems.of(RankFailure.ofActor(member, thrown, Instant.EPOCH, "", 0));
    }
    return WorldProblems.of(new WorldCause.JobFailed(Throwables.message(failure)));
  }
}
