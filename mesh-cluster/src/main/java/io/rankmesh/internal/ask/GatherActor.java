package io.rankmesh.internal.ask;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.Reply;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.TerminationCause;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends one request to many recipients. Completes and stops when each recipient has replied, been
 * lost or timed out. Nodes report the replies and terminations of their own members; the {@link
 * WorldWatch} reports lost procs.
 */
public final class GatherActor<R, T> {
  private final ActorContext<Object> context;
  private final TimerScheduler<Object> timers;
  private final Request<R, T> request;
  private final GatherState<R> state;
  private final CompletableFuture<SortedMap<Integer, Reply.Failure<R>>> settled;
  private final WorldWatch.Handle world;
  private final Duration lateReports;

  /**
   * A request and its recipients.
   *
   * @param timeout maximum time for all replies; at most {@link Timeouts#LONGEST}
   * @param idleTimeout maximum time between two replies
   * @param reducer the serialized reducer, if replies are combined in the cast tree
   * @param caller the actor that asks; empty if the caller is not an actor on a proc
   */
  public record Request<R, T>(
      Recipients recipients,
      AskMessages<?, R> messages,
      Duration timeout,
      Duration idleTimeout,
      Optional<Payload> reducer,
      Optional<ActorId> caller,
      ReplySink<R, T> sink) {
    public Request {
      Timeouts.checkPositive(timeout);
      Timeouts.checkPositive(idleTimeout);
    }
  }

  /** The recipient at this position has replied. */
  record Replied(int position, Object reply) {}

  /** The request cannot be created or sent. */
  private record NotSent(RuntimeException why) {}

  private record WatchTerminated() {}

  private record WorldTerminated(TerminationCause cause) {}

  private record CausesOverdue() {}

  private record TimedOut(String why) {}

  private GatherActor(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      Request<R, T> request,
      WorldWatch.Handle world,
      Duration lateReports,
      CompletableFuture<SortedMap<Integer, Reply.Failure<R>>> settled) {
    this.context = context;
    this.timers = timers;
    this.request = request;
    this.world = world;
    this.lateReports = lateReports;
    this.settled = settled;
    this.state =
        new GatherState<>(
            request.recipients(),
            request.messages().replies(),
            new PayloadCodec(context.getSystem()),
            request.sink());
  }

  /** Sends a request to actors or agents of a world, and diagnoses failures. */
  public static <R, T> CompletableFuture<T> ask(WorldClient world, Request<R, T> request) {
    return send(world, request)
        .thenCompose(
            unexplained -> new FailureDiagnosis(world, request.recipients()).of(unexplained))
        .thenApply(request.sink()::result);
  }

  /** Sends a request like {@link #ask}, without diagnosing failures. */
  static <R, T> CompletableFuture<T> askOnly(WorldClient world, Request<R, T> request) {
    return send(world, request).thenApply(settled -> request.sink().result(Map.of()));
  }

  private static <R> CompletableFuture<SortedMap<Integer, Reply.Failure<R>>> send(
      WorldClient world, Request<R, ?> request) {
    return send(
        world.controlPlaneClient().system(),
        behavior -> world.controlPlaneClient().start(behavior, "ask"),
        request,
        world.watch(),
        world.settings().lateReportTimeout(),
        world.controlPlaneClient().pending());
  }

  /**
   * Sends the request on the calling thread, so that it keeps its order relative to that thread's
   * casts.
   */
  static <R, T> CompletableFuture<SortedMap<Integer, Reply.Failure<R>>> send(
      ActorSystem<?> system,
      Function<Behavior<Object>, ActorRef<Object>> start,
      Request<R, T> request,
      WorldWatch.Handle world,
      Duration lateReports,
      CompletableFuture<SortedMap<Integer, Reply.Failure<R>>> settled) {
    ActorRef<Object> gatherer =
        start.apply(
            Behaviors.setup(
                context ->
                    Behaviors.withTimers(
                        timers ->
                            new GatherActor<>(context, timers, request, world, lateReports, settled)
                                .start())));
    if (!world.termination().isDone()) {
      try {
        request.messages().send(new AskMessages.Sender<>(system, request, gatherer));
      } catch (RuntimeException e) {
        gatherer.tell(new NotSent(e));
      }
    }
    return settled;
  }

  /** Besides its own events, accepts replies that nodes relay and replies from unknown senders. */
  private Behavior<Object> start() {
    if (world.termination().isDone()) {
      return failOutstanding(world.termination().join());
    }
    state.failAbsent();
    context.watchWith(world.watch(), new WatchTerminated());
    world
        .watch()
        .tell(new WorldWatch.Listen(context.getSelf().narrow(), WorldEvent.ProcLost.class));
    timers.startSingleTimer(
        "total",
        new TimedOut("did not reply within " + text(request.timeout())),
        request.timeout());
    startIdleTimer();
    return state.isComplete()
        ? finish()
        : Behaviors.receive(Object.class)
            .onMessage(CastReply.class, reply -> onProgress(() -> state.onReply(reply)))
            .onMessage(
                Replied.class,
                one -> onProgress(() -> state.onDirectReply(one.position(), one.reply())))
            .onMessage(WorldWatch.News.class, news -> on(() -> onNews(news)))
            .onMessage(CausesOverdue.class, overdue -> on(state::releaseHeldBack))
            .onMessage(TimedOut.class, timedOut -> on(() -> state.onTimeout(timedOut.why())))
            .onMessage(WatchTerminated.class, terminated -> onWatchTerminated())
            .onMessage(WorldTerminated.class, terminated -> failOutstanding(terminated.cause()))
            .onMessage(NotSent.class, notSent -> fail(notSent.why()))
            .onAnyMessage(this::onUnknown)
            .build();
  }

  /** Restarts the idle timer, unless the total timeout is shorter anyway. */
  private void startIdleTimer() {
    if (request.idleTimeout().compareTo(request.timeout()) < 0) {
      String why = "did not reply; no member has replied for " + text(request.idleTimeout());
      timers.startSingleTimer("idle", new TimedOut(why), request.idleTimeout());
    }
  }

  private static String text(Duration time) {
    return time.toMillis() + " ms";
  }

  private Behavior<Object> onProgress(Runnable change) {
    startIdleTimer();
    return on(change);
  }

  /**
   * Applies a change to the state, and stops when no reply is outstanding. The sink runs the
   * caller's code. If that throws, the gather fails with the same exception.
   */
  private Behavior<Object> on(Runnable change) {
    try {
      change.run();
    } catch (RuntimeException e) {
      return fail(e);
    }
    if (state.hasHeldBack() && !timers.isTimerActive(CausesOverdue.class)) {
      // The watch itself waits one timeout for a lost proc's exit report, so allow for two.
      timers.startSingleTimer(
          CausesOverdue.class, new CausesOverdue(), lateReports.multipliedBy(2));
    }
    return state.isComplete() ? finish() : Behaviors.same();
  }

  private void onNews(WorldWatch.News news) {
    for (WorldEvent.Change change : news.changes()) {
      if (change instanceof WorldEvent.ProcLost lost) {
        state.onLost(lost.proc(), lost.health());
      }
    }
  }

  private Behavior<Object> onUnknown(Object message) {
    context.getLog().debug("ignored a reply from an unknown sender: {}", message);
    return Behaviors.same();
  }

  /**
   * Replies from a terminated world may still be in transit, because they come from other nodes. If
   * the world has not terminated, the watch itself has failed and there is no loss to report.
   */
  private Behavior<Object> onWatchTerminated() {
    if (world.termination().isDone()) {
      timers.startSingleTimer(new WorldTerminated(world.termination().join()), lateReports);
    }
    return Behaviors.same();
  }

  private Behavior<Object> failOutstanding(TerminationCause cause) {
    return on(() -> state.onWorldTerminated(cause));
  }

  private Behavior<Object> fail(RuntimeException why) {
    settled.completeExceptionally(why);
    return Behaviors.stopped();
  }

  private Behavior<Object> finish() {
    settled.complete(state.unexplained());
    return Behaviors.stopped();
  }
}
