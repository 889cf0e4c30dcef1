package io.rankmesh.internal.messaging;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.messaging.shedding.LoadShedder;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Request}s that one actor has begun, and has not answered. Thread-safe. */
public final class OpenRequests {
  private static final Logger LOG = LoggerFactory.getLogger(OpenRequests.class);
  private static final long WARNING_INTERVAL = Duration.ofMinutes(1).toNanos();

  /**
   * How long the requests of a terminated actor stay open. Its last reply may still be passing
   * through another actor.
   */
  private static final Duration LAST_REPLY = Duration.ofMillis(100);

  /** How long a port listens for the reply to an ask that has timed out. */
  private static final Duration LATE_REPLY = Duration.ofMinutes(5);

  final Router router;
  final ActorId actor;
  final Replies.Lanes lanes;
  final LoadShedder shedder = new LoadShedder();
  final UnansweredAsks unanswered;
  final OngoingAsks ongoing;
  final Optional<OngoingWork> work;

  /** Limits the listeners for late replies if there is no {@link #work}. Nobody awaits it. */
  final Optional<OngoingWork> lateWork;

  /** The labels of the present actor's replies to sessions. */
  volatile Labels member = SessionHeader.ofNewMember();

  private final LinkedProc proc;
  private final Set<Request> open = ConcurrentHashMap.newKeySet();
  private volatile long sweptAt;
  private volatile long nextWarningAt;
  private volatile boolean hasReplied;

  OpenRequests(
      Router router,
      LinkedProc proc,
      ActorId actor,
      Optional<ServiceSpec<?>> service,
      Optional<OngoingWork> work) {
    this.router = router;
    this.proc = proc;
    this.actor = actor;
    this.lanes = Replies.Lanes.of(actor);
    this.sweptAt = router.nanos();
    this.nextWarningAt = sweptAt;
    this.unanswered = new UnansweredAsks(sweptAt);
    this.ongoing =
        new OngoingAsks(service.map(ServiceSpec::maxOngoingAsks).orElse(OptionalInt.empty()));
    this.work = work;
    // A member of a service may count as hung, which a late reply disproves.
    this.lateWork = service.filter(_ -> work.isEmpty()).map(_ -> new OngoingWork(LATE_REPLY));
  }

  void add(Request request) {
    open.add(request);
  }

  void remove(Request request) {
    open.remove(request);
    ongoing.remove(request);
  }

  void closeOverdue(long now) {
    if (now - sweptAt > Request.LATE) {
      sweptAt = now;
      open.stream().filter(request -> request.isOverdue(now)).forEach(Request::expire);
    }
  }

  /** See {@link Token#mustWait}. */
  boolean isFull(Runnable wake) {
    if (!ongoing.isFull()) {
      return false;
    }
    closeOverdue(router.nanos());
    return ongoing.awaitRoom(wake);
  }

  void onShed(long now) {
    router.onExpired(actor);
    if (now - nextWarningAt >= 0) {
      nextWarningAt = now + WARNING_INTERVAL;
      LOG.warn(
          "{}: skips asks that it can't answer in time; if this warning returns each minute, send fewer or add capacity",
          proc.nameOf(actor));
    }
  }

  void onReplied() {
    if (!hasReplied) { // reading is cheaper than writing
      hasReplied = true;
    }
  }

  /** Returns whether any request has been answered. */
  public boolean hasReplied() {
    return hasReplied;
  }

  /** Returns for how long the actor has let its asks time out, and answered none, if so. */
  public Optional<UnansweredAsks.Silence> silence() {
    long now = router.nanos();
    closeOverdue(now); // no further request may arrive to do that
    return unanswered.silence(now);
  }

  /**
   * Returns true if the actor has begun to handle a request and has not replied. Long-running and
   * timed-out requests do not count.
   */
  public boolean isAnyAwaited() {
    long now = router.nanos();
    return open.stream().anyMatch(request -> request.isAwaited(now));
  }

  /**
   * Keeps the requests that a failed actor had begun open, even if the port closes, apart from one
   * in which it has thrown.
   */
  public OrphanedRequests orphanBegun() {
    List<Request> orphans = open.stream().filter(Request::isOwed).toList();
    orphans.forEach(Request::orphan);
    return new OrphanedRequests(orphans, Duration.ofNanos(shedder.longestDuration()));
  }

  /** Fails all open requests after {@link #LAST_REPLY}, because the port has closed. */
  void failAll(FailureCause cause) {
    lateWork.ifPresent(OngoingWork::giveUp);
    fail(open, cause);
  }

  /** Like {@link #failAll}, but spares the requests that a successor of the actor begins. */
  void failBegun(FailureCause cause) {
    fail(List.copyOf(open), cause);
  }

  private void fail(Collection<Request> requests, FailureCause cause) {
    if (!requests.isEmpty()) {
      requests.forEach(request -> request.blame(cause));
      router
          .replies()
          .sendBeforeExit(
              AwakeClock.after(LAST_REPLY)
                  .thenRun(() -> requests.forEach(request -> request.failUnlessOrphan(cause))));
    }
  }
}
