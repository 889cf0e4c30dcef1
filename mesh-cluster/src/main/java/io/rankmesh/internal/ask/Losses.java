package io.rankmesh.internal.ask;

import akka.Done;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Fails the receivers of an ask whose procs or world have ended. It also holds back a reported
 * failure while such an end may yet explain it better. Its methods run as events of the ask.
 */
final class Losses {
  private final WorldWatch watch;
  private final CachedWorld worldAtStart;
  private final Receivers receivers;
  private final GatherState<?> state;
  private final SentRequests sent;
  private final Events events;
  private final long lateReports;
  private final List<AskFailure> heldBack = new ArrayList<>();
  private boolean isAwaitingCauses;

  /** The ask. */
  interface Events {
    /** Runs an action as an event of the ask. May be called on any thread. */
    void enqueue(Runnable action);

    /** Like {@link #enqueue}, after a delay in nanoseconds. */
    void after(long delay, Runnable action);
  }

  /**
   * @param lateReports how long replies and causes may arrive after a loss is known
   */
  Losses(
      WorldWatch watch,
      Receivers receivers,
      GatherState<?> state,
      SentRequests sent,
      Events events,
      Duration lateReports) {
    this.watch = watch;
    this.worldAtStart = watch.state();
    this.receivers = receivers;
    this.state = state;
    this.sent = sent;
    this.events = events;
    this.lateReports = lateReports.toNanos();
  }

  /** Records a reported failure, or holds it back if the loss of a proc may yet explain it. */
  void onFailure(AskFailure failure) {
    // A request to an agent does not wait for a proc, so a later proc can't explain its failure.
    boolean hadNoProc = state.isToAgents() && worldAtStart.rank(failure.rank()).live().isEmpty();
    CachedWorld world = hadNoProc ? worldAtStart : watch.state();
    boolean isLoss =
        failure.cause() instanceof FailureCause.ProcLost lost
            && (state.isToAgents() || !lost.isPlanned());
    if (!isLoss && !failure.mayHideLoss()) {
      state.fail(failure);
    } else if (world.end().isPresent() || world.rank(failure.rank()).live().isEmpty()) {
      explain(failure, world);
    } else {
      heldBack.add(failure);
      awaitCauses();
    }
  }

  /**
   * Gives the control plane time to report the loss of a proc. If no such report is expected, waits
   * only until this client's copy of the world is up to date.
   */
  private void awaitCauses() {
    if (!isAwaitingCauses) {
      isAwaitingCauses = true;
      CompletableFuture<Done> overdue = new CompletableFuture<>();
      events.after(2 * lateReports, () -> overdue.complete(Done.getInstance()));
      CompletableFuture<?> wait =
          expectsLoss() ? overdue : CompletableFuture.anyOf(overdue, watch.sync());
      Futures.always(wait, () -> events.enqueue(this::release));
    }
  }

  /** Returns whether a held-back failure shows that a whole proc is ending. */
  private boolean expectsLoss() {
    return state.isToAgents()
        || heldBack.stream()
            .anyMatch(failure ->
                failure.cause() instanceof FailureCause.NoSuchName missing
                    && missing.name().actor().isEmpty());
  }

  /** Stops waiting for the causes of the held-back failures. */
  void release() {
    isAwaitingCauses = false;
    heldBack.forEach(failure -> explain(failure, watch.state()));
    heldBack.clear();
  }

  /** Records a failure with the end of its proc or world as the cause, if there is one. */
  private void explain(AskFailure failure, CachedWorld world) {
    int position = receivers.position(failure.rank());
    Optional<ProcHealth> loss = world.rank(failure.rank()).loss();
    if (loss.isPresent()) {
      state.onLost(position, loss.get());
    } else if (world.end().isPresent()) {
      state.onTerminated(position, world.end().get());
    } else {
      state.fail(failure);
    }
  }

  /** The end of a world fails the receivers only after a delay, for the replies in transit. */
  void onChange(WorldDiff change) {
    heldBack.stream()
        .filter(failure -> change.after().rank(failure.rank()).loss().isPresent())
        .forEach(failure -> explain(failure, change.after()));
    change.ends().forEach(end -> check(end.proc()));
    change
        .after()
        .end()
        .ifPresent(cause -> {
          release();
          events.after(lateReports, () -> state.failOutstanding(cause));
        });
  }

  /**
   * Fails the receiver on a proc that has ended, unless the request can still be delivered to the
   * rank's next incarnation.
   */
  void check(ProcId proc) {
    int position = receivers.position(proc.rank().value());
    if (state.awaits(position)) {
      CachedRank rank = watch.state().rank(proc.rank().value());
      sent.receipt(position)
          .whenBound(
              incarnation -> rank.endOf(incarnation).ifPresent(end -> onLost(position, end)));
    }
  }

  /**
   * The failure of an actor is delayed if its proc was asked to stop or was replaced. The reply may
   * still be in transit, or the request may be returned, which proves that it was not handled.
   */
  private void onLost(int position, ProcHealth end) {
    boolean wasStopped = end.isStoppedOnRequest() || end instanceof ProcHealth.Superseded;
    if (wasStopped && !state.isToAgents()) {
      events.after(lateReports, () -> state.onLost(position, end));
    } else {
      events.enqueue(() -> state.onLost(position, end));
    }
  }
}
