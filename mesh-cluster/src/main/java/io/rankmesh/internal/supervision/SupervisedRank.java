package io.rankmesh.internal.supervision;

import io.rankmesh.MemberFailure;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ActorTerminated;
import io.rankmesh.actor.FailureCause.WorldTerminated;
import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.cache.CachedRank;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The member on one rank of an actor mesh. Methods that record an event return the failures that it
 * reveals.
 *
 * <pre>
 * RUNNING -- actor failed --> DUE --> STARTING --> RUNNING
 *    | proc lost             ^   ^       | start failed
 * WAITING -- proc joined ----+   +-- BACKING_OFF
 * </pre>
 */
final class SupervisedRank {
  private final boolean restarts;
  private final Supplier<Instant> lastFailureAt;
  private volatile MeshMember latest; // senders read this and the stage
  private volatile Stage stage = Stage.RUNNING;
  private long incarnation; // newest known incarnation of the proc
  private Optional<MemberFailure> failure = Optional.empty();
  private Instant actorFailedAt = Instant.MIN; // keeps one failure from counting twice
  private Optional<String> startError = Optional.empty(); // why the last restart has failed

  enum Stage {
    RUNNING,
    /** The proc is lost and may be restarted. */
    WAITING,
    /** The member has terminated and its proc is running, so the member can be restarted. */
    DUE,
    STARTING,
    /** The start has failed and is retried after a backoff. */
    BACKING_OFF
  }

  /**
   * Creates a rank whose member is running.
   *
   * @param restarts whether members are restarted, so that a planned stop is no failure
   * @param lastFailureAt the time of a failure whose own time is unknown
   */
  SupervisedRank(MeshMember first, boolean restarts, Supplier<Instant> lastFailureAt) {
    this.latest = first;
    this.incarnation = first.incarnation();
    this.restarts = restarts;
    this.lastFailureAt = lastFailureAt;
  }

  MeshMember latest() {
    return latest;
  }

  Stage stage() {
    return stage;
  }

  long incarnation() {
    return incarnation;
  }

  /** Returns why the member is down; empty if it runs or was stopped on request. */
  Optional<MemberFailure> failure() {
    return failure;
  }

  /**
   * Returns the member's new failures according to the state of its rank. Does nothing during a
   * restart, whose outcome must be known first.
   */
  List<MemberFailure> observe(CachedRank rank) {
    List<MemberFailure> news = new ArrayList<>();
    if (stage == Stage.STARTING) {
      return news;
    }
    if (rank.proc().filter(proc -> proc.incarnation().number() == incarnation).isPresent()) {
      rank.failures().forEach(failed -> news.addAll(failed(failed)));
    }
    // After a planned stop, the next incarnation may be lost before it has joined.
    rank.lastEnd()
        .filter(end -> end.incarnation() > incarnation && !end.health().isStoppedOnRequest())
        .map(CachedRank.End::health)
        .or(() -> rank.endOf(incarnation))
        .ifPresent(end -> news.addAll(lost(end)));
    if (stage == Stage.WAITING && rank.live().isPresent()) {
      incarnation = rank.live().get().incarnation().number();
      stage = Stage.DUE;
    }
    return news;
  }

  private List<MemberFailure> failed(FailedActor failed) {
    if (stage != Stage.RUNNING
        || !latest.actor().equals(failed.actor())
        || failed.at().isBefore(latest.startedAt())
        || failed.at().equals(actorFailedAt)) {
      return List.of();
    }
    actorFailedAt = failed.at();
    stage = Stage.DUE;
    return fail(new ActorTerminated("failed: " + failed.cause()), Optional.empty(), failed.at());
  }

  private List<MemberFailure> lost(ProcHealth health) {
    boolean isNews = failure.isEmpty() || stage == Stage.BACKING_OFF;
    stage = Stage.WAITING;
    if (!isNews || isPlanned(health)) {
      return List.of();
    }
    Optional<Instant> at =
        health instanceof ProcHealth.Exited exited ? exited.exit().at() : Optional.empty();
    return fail(health.loss(latest.proc()), Optional.of(health), at.orElseGet(lastFailureAt));
  }

  /** Records the termination of the world. */
  List<MemberFailure> worldTerminated(String how) {
    return failure.isPresent()
        ? List.of()
        : fail(new WorldTerminated(how), Optional.empty(), lastFailureAt.get());
  }

  /** Records that the supervisor is restarting this member. */
  void beginStart() {
    stage = Stage.STARTING;
  }

  /** Records that the member is running again after a restart. */
  void restarted(MeshMember successor) {
    latest = successor;
    failure = Optional.empty();
    stage = Stage.RUNNING;
  }

  /**
   * Records that the member's replacement did not start. Whether this is a failure is known only
   * after the backoff, because the proc may have been stopped on request.
   *
   * @param error empty if the proc is stopping, so that its loss will be reported
   */
  void restartFailed(Optional<String> error) {
    startError = error;
    stage = Stage.BACKING_OFF;
  }

  /**
   * Ends the backoff, so that the supervisor retries the restart. Returns the last attempt as a
   * failure, unless the proc is stopping or lost.
   */
  List<MemberFailure> backoffElapsed() {
    if (stage != Stage.BACKING_OFF) {
      return List.of();
    }
    stage = Stage.DUE;
    return startError
        .map(why -> new ActorTerminated("could not be restarted: " + why))
        .map(cause -> fail(cause, Optional.empty(), lastFailureAt.get()))
        .orElse(List.of());
  }

  private boolean isPlanned(ProcHealth health) {
    return restarts && health.isStoppedOnRequest();
  }

  private List<MemberFailure> fail(FailureCause cause, Optional<ProcHealth> proc, Instant at) {
    failure = Optional.of(new MemberFailure(latest.actor(), cause, proc, at));
    return List.of(failure.get());
  }
}
