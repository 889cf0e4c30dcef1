package io.rankmesh.internal.ask;

import static java.util.Objects.requireNonNull;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import io.rankmesh.Reply;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent.ProcLost;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.SerialExecutor;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.messaging.Outbox;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.messaging.SentRequests;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.AskFailure;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to many recipients. Completes when each recipient has replied, been lost or
 * timed out. Nodes report their members that will not reply; the {@link WorldWatch} reports lost
 * procs.
 *
 * <p>A gather is not an actor, because starting, watching and stopping one takes more messages than
 * a small request does. Events are handled one at a time and in order, on a dispatcher that adds
 * threads if the caller's sink or a large reply takes long.
 */
public final class Gather<R> implements WorldWatch.Listener {

  private final ActorSystem<?> system;
  private final Timing timing;
  private final GatherState<R> state;
  private final Recipients recipients;
  private final CompletableFuture<SortedMap<Integer, Reply.Failure<R>>> settled;
  private final Queue<Cancellable> timers = new ConcurrentLinkedQueue<>();
  private final SerialExecutor events;

  /** Where the requests to a service wait. Such a request survives the loss of its rank's proc. */
  private final Optional<Outbox> outbox;

  private final SentRequests sent = new SentRequests();

  /** The incarnation that has begun to handle the request, for each such rank of a service. */
  private final Map<Integer, Long> delivered = new HashMap<>();

  private final String id;
  private @Nullable WorldWatch watch; // set before the first event is handled

  private @Nullable Deadlines deadlines; // set before the first event is handled
  private boolean isAwaitingCauses;

  /**
   * A request and its recipients.
   *
   * @param timeout maximum time for a reply
   * @param idleTimeout maximum time between two replies
   * @param caller the actor that asks; empty if the caller is not an actor on a proc
   */
  public record Request<R, T>(
      Recipients recipients,
      AskMessages<?, R> messages,
      AskTimeout timeout,
      AskTimeout idleTimeout,
      Optional<ActorId> caller,
      ReplySink<R, T> sink) {}

  /**
   * How a gather measures time.
   *
   * @param clock monotonic time in nanoseconds, which advances at most as fast as the scheduler
   * @param lateReports how long replies and causes may arrive after a loss is known
   */
  record Timing(LongSupplier clock, Duration lateReports) {}

  /** Creates a gather that completes {@code settled} with the failures whose cause is unknown. */
  Gather(
      ActorSystem<?> system,
      Timing timing,
      Request<R, ?> request,
      CompletableFuture<SortedMap<Integer, Reply.Failure<R>>> settled) {
    this.system = system;
    this.events =
        new SerialExecutor(
            request.sink().callsApplication() ? Callbacks.threads() : MeshProps.executor(system));
    this.timing = timing;
    this.settled = settled;
    this.state = new GatherState<>(request, new PayloadCodec(system));
    this.recipients = request.recipients();
    this.outbox = recipients.group().outbox();
    this.id = ReplyRefs.get(system).newName();
  }

  /** Sends a request to actors of a world, and diagnoses failures. */
  public static <R, T> CompletableFuture<T> ask(WorldClient world, Request<R, T> request) {
    if (world.service().isPresent()) {
      return askOnly(
          world, request); // the outbox names the cause, and a diagnosis would outlast the timeout
    }
    FailureDiagnosis diagnosis = new FailureDiagnosis(world, request.recipients());
    Executor threads = request.sink().callsApplication() ? Callbacks.threads() : Runnable::run;
    return send(world, request)
        .thenCompose(diagnosis::of)
        .thenApplyAsync(request.sink()::result, threads);
  }

  /** Sends a request like {@link #ask}, without diagnosing failures. */
  static <R, T> CompletableFuture<T> askOnly(WorldClient world, Request<R, T> request) {
    ReplySink<R, T> sink = request.sink();
    return send(world, request).thenApply(settled -> sink.result(Map.of()));
  }

  private static <R> CompletableFuture<SortedMap<Integer, Reply.Failure<R>>> send(
      WorldClient world, Request<R, ?> request) {
    Timing timing = new Timing(AwakeClock::nanos, world.settings().lateReportTimeout());
    ActorSystem<?> system = world.controlPlaneClient().system();
    Gather<R> gather = new Gather<>(system, timing, request, world.controlPlaneClient().pending());
    if (!gather.settled.isDone()) { // already done if the ActorSystem has terminated
      gather.start(request, world.watch());
    }
    return gather.settled;
  }

  /**
   * Sends the request on the calling thread, so that it keeps its order relative to that thread's
   * casts. The timeouts start when it has been serialized.
   */
  void start(Request<R, ?> request, WorldWatch world) {
    events.runFirst(() -> watchAndSend(request, world));
  }

  private void watchAndSend(Request<R, ?> request, WorldWatch world) {
    try {
      watch = world;
      CachedWorld known = world.add(this);
      Futures.always(settled, () -> world.remove(this));
      if (outbox.isPresent()) {
        send(request);
      } else if (known.end().isPresent()) {
        enqueue(() -> state.failOutstanding(known.end().get()));
      } else {
        onLost(
            known
                .notAlive()
                .filter(rank -> rank.loss().isPresent())
                .map(rank -> new ProcLost(rank.id(), rank.loss().get()))
                .toList());
        send(request);
      }
    } catch (Throwable e) { // such as an OutOfMemoryError for a large request
      settled.completeExceptionally(Throwables.readable(e));
    }
  }

  private void send(Request<R, ?> request) {
    ReplyRefs refs = ReplyRefs.get(system);
    String ask = id; // a request that referred to this gather would keep its replies in memory
    if (!state.hasAllProcs() || state.isComplete()) {
      enqueue(state::failAbsent);
    }
    Consumer<Object> handler = this::onMessage;
    refs.open(id, handler);
    settled.whenComplete(
        (failures, error) -> {
          refs.close(id, handler);
          if (error != null) {
            sent.close();
            outbox.ifPresent(waiting -> waiting.withdraw(id, recipients.ranks()));
          }
          timers.forEach(Cancellable::cancel);
        });
    Router router = Router.get(system);
    AskMessages.Prepared messages =
        request.messages().prepare(new AskMessages.Caller(router, refs, recipients, id));
    long bytes = messages.cast().transferBytes();
    Duration timeout = request.timeout().forSize(bytes);
    long sentAt = AwakeClock.nanos();
    long now = timing.clock().getAsLong();
    deadlines = new Deadlines(timeout, request.idleTimeout().forSize(bytes), now);
    ReplyAddress replyTo =
        new ReplyAddress(
            router.links().self(),
            id,
            messages.slot(),
            messages.expectsStatus(),
            sentAt,
            timeout,
            request.timeout().isLongRunning());
    messages.cast().recordIn(sent);
    messages
        .cast()
        .send(
            request.caller().orElse(Router.CLIENT),
            Optional.of(replyTo),
            returned -> onReturned(refs, ask, returned));
    checkDeadlinesAfter(deadlines.remaining(now));
  }

  /**
   * Reports a returned request to its ask as a failure. The method is static and finds the ask by
   * id, because a request may wait in a mailbox long after the ask has ended. A reference from the
   * request to the gather would keep all replies in memory.
   */
  private static void onReturned(ReplyRefs refs, String id, ReturnedMessage request) {
    int rank = request.destination().owner().owner().rank().value();
    refs.ref(id).tell(AskFailure.undeliverable(rank, request.cause()));
  }

  private void onMessage(Object message) {
    if (message instanceof MessageEnvelope reply) {
      Payload payload = reply.body().payload().orElseThrow();
      int rank = reply.sender().owner().rank().value();
      enqueue(() -> onResult(() -> state.onReply(rank, payload)));
    } else if (message instanceof Outbox.Delivered request) {
      enqueue(
          () -> {
            delivered.put(request.rank(), request.incarnation());
            failIfLost(request.rank());
          });
    } else if (message instanceof AskFailure failure) {
      enqueue(() -> onResult(() -> state.onFailure(failure)));
    } else {
      system.log().debug("ignored a reply from an unknown sender: {}", message.getClass());
    }
  }

  private void onResult(Runnable record) {
    record.run();
    deadlines().onReply(timing.clock().getAsLong());
    if (state.hasHeldBack() && !isAwaitingCauses) {
      isAwaitingCauses = true;
      // Wait twice as long for the cause of the proc's exit, because it travels via the control
      // plane.
      schedule(timing.lateReports().multipliedBy(2), () -> enqueue(this::onCausesOverdue));
    }
  }

  private void onCausesOverdue() {
    isAwaitingCauses = false;
    state.releaseHeldBack();
  }

  @Override
  public void onChange(WorldDiff change) {
    if (outbox.isPresent()) {
      enqueue(() -> change.ranks().stream().forEach(this::failIfLost));
      return;
    }
    onLost(change.ends());
    change.after().end().ifPresent(this::onTerminated);
  }

  /** Fails the member of a service if the proc that has taken its request has ended. */
  private void failIfLost(int rank) {
    CachedRank now = requireNonNull(watch).state().rank(rank);
    Optional.ofNullable(delivered.get(rank))
        .flatMap(now::endOf)
        .ifPresent(end -> onLost(new ProcLost(now.id(), end)));
  }

  private void onLost(List<ProcLost> procs) {
    if (!procs.isEmpty()) {
      enqueue(() -> procs.forEach(this::onLost));
    }
  }

  /**
   * Fails the member on a lost proc. The failure of an actor is delayed if its proc was asked to
   * stop or was replaced. The reply may still be in transit, or the request may be returned, which
   * proves that it was not handled.
   */
  private void onLost(ProcLost lost) {
    Runnable fail = () -> state.onLost(lost.proc(), lost.health());
    boolean wasStopped =
        lost.health().isStoppedOnRequest() || lost.health() instanceof ProcHealth.Superseded;
    if (!wasStopped || recipients.areAgents()) {
      fail.run();
    } else if (state.awaits(lost.proc())) {
      schedule(timing.lateReports(), () -> enqueue(fail));
    }
  }

  /**
   * Fails the outstanding recipients after their world has terminated. Waits briefly first, because
   * replies from their nodes may still be in transit.
   */
  private void onTerminated(TerminationCause cause) {
    enqueue(() -> state.onWorldTerminated(cause));
    schedule(timing.lateReports(), () -> enqueue(() -> state.failOutstanding(cause)));
  }

  private Deadlines deadlines() {
    return requireNonNull(deadlines);
  }

  /**
   * Schedules a check of the deadlines. The check uses the time at which it was enqueued, because
   * replies that arrive later wait behind it in the queue.
   */
  private void checkDeadlinesAfter(long nanos) {
    schedule(
        Duration.ofNanos(nanos),
        () -> {
          long now = timing.clock().getAsLong();
          enqueue(() -> checkDeadlines(now));
        });
  }

  private void checkDeadlines(long now) {
    Optional<String> expired = deadlines().expired(now);
    if (expired.isEmpty()) {
      checkDeadlinesAfter(Math.max(0, deadlines().remaining(timing.clock().getAsLong())));
      return;
    }
    outbox.ifPresent(this::failUnsent);
    for (int position : state.outstanding().toArray()) {
      state.onTimeout(position, expired.get());
    }
  }

  /**
   * Withdraws the requests that still wait for their rank, and fails them as certainly undelivered.
   */
  private void failUnsent(Outbox waiting) {
    sent.close();
    int[] undelivered =
        state
            .outstanding()
            .map(position -> recipients.ranks()[position])
            .filter(rank -> !delivered.containsKey(rank))
            .toArray();
    waiting.withdraw(id, undelivered);
    for (int rank : undelivered) {
      if (!sent.contains(rank)) {
        state.onFailure(AskFailure.undeliverable(rank, waiting.whyUnavailable(rank)));
      }
    }
  }

  private void schedule(Duration delay, Runnable action) {
    timers.add(system.scheduler().scheduleOnce(delay, action, MeshProps.executor(system)));
    if (settled.isDone()) {
      timers.forEach(Cancellable::cancel);
    }
  }

  private void enqueue(Runnable change) {
    events.execute(() -> apply(change));
  }

  /**
   * Applies a change to the state, and completes when no reply is outstanding. The sink runs the
   * caller's code. If that throws, the gather fails with the same exception.
   */
  private void apply(Runnable change) {
    if (settled.isDone()) {
      return;
    }
    try {
      change.run();
      if (state.isComplete()) {
        settled.complete(state.unexplained());
      }
    } catch (Throwable e) { // Kotlin and Scala also throw checked exceptions
      settled.completeExceptionally(Throwables.readable(e));
    }
  }
}
