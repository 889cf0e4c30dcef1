package io.rankmesh.internal.ask;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import io.rankmesh.admin.ProcHealth;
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
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.messaging.Cast;
import io.rankmesh.internal.messaging.Receipt;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to the receivers that a {@link Fanout} selects. Ends when each has replied,
 * been lost or timed out. Nodes report their members that will not reply; the {@link WorldWatch}
 * reports lost procs.
 *
 * <p>A gather is not an actor, because starting, watching and stopping one takes more messages than
 * a small request does. It handles one event at a time, on the executor that it is given. The
 * thread that has read the last reply also completes the result.
 */
public final class Gather<R, T> implements WorldWatch.Listener {
  private static final int MAX_DEFERRED_REPLIES = 64;
  private static final int MAX_DEFERRED_BYTES = 4096;

  private final WorldClient world;
  private final CachedWorld worldAtStart;
  private final ActorSystem<?> system;
  private final Timing timing;
  private final Receivers receivers;
  private final Fanout fanout;
  private final ReplySink<R, T> sink;
  private final Optional<AskTelemetry> telemetry;
  private final GatherState<R> state;
  private final SerialExecutor events;
  private final Queue<Cancellable> timers = new ConcurrentLinkedQueue<>();
  private final Result<T> result = new Result<>();
  private final String id;

  /**
   * Completes when no reply is outstanding, or fails on any thread, as when the ActorSystem
   * terminates.
   */
  private final CompletableFuture<Done> ended;

  private final Queue<MessageEnvelope> unread = new ConcurrentLinkedQueue<>();

  /**
   * How many more replies may be queued unprocessed. They are later processed as one batch, which
   * avoids waking a thread for each.
   */
  private final AtomicInteger deferrable = new AtomicInteger();

  /** By position; null for a receiver to which nothing was sent. */
  private final AtomicReferenceArray<Receipt> receipts;

  private @Nullable Deadlines deadlines; // set before the first event is handled
  private boolean isAwaitingCauses;
  private boolean hasTimedOut;
  private boolean hasResult;

  /**
   * A request and its receivers.
   *
   * @param timeout maximum time for a reply
   * @param idleTimeout maximum time between two replies
   * @param waited how much of the timeouts has passed in an earlier attempt
   * @param caller the actor that asks; empty if the caller is not an actor on a proc
   * @param telemetry empty if the request is neither traced nor observed
   */
  public record Request<R, T>(
      Receivers receivers,
      AskMessages<?, R> messages,
      AskTimeout timeout,
      AskTimeout idleTimeout,
      Duration waited,
      Optional<ActorId> caller,
      Fanout fanout,
      ReplySink<R, T> sink,
      Optional<AskTelemetry> telemetry) {}

  /**
   * How a gather measures time.
   *
   * @param clock monotonic time in nanoseconds, which advances at most as fast as the scheduler
   * @param lateReports how long replies and causes may arrive after a loss is known
   */
  record Timing(LongSupplier clock, Duration lateReports) {}

  private Gather(WorldClient world, Executor threads, Timing timing, Request<R, T> request) {
    this.world = world;
    this.worldAtStart = world.watch().state();
    this.system = world.controlPlaneClient().system();
    this.id = world.router().replies().newName();
    this.timing = timing;
    this.receivers = request.receivers();
    this.receipts = new AtomicReferenceArray<>(receivers.size());
    this.fanout = request.fanout();
    this.telemetry = request.telemetry();
    this.sink = telemetry.map(it -> it.ofRanks(request.sink())).orElse(request.sink());
    this.state =
        new GatherState<>(receivers, request.messages().replies(), world.router().codec(), sink);
    this.events = new SerialExecutor(threads);
    this.ended = world.controlPlaneClient().pending();
    if (sink.onlyCollects() && request.idleTimeout().equals(request.timeout())) {
      deferrable.set(Math.min(receivers.size() - 1, MAX_DEFERRED_REPLIES));
    }
  }

  /**
   * Sends a request on the calling thread, so that it keeps its order relative to that thread's
   * casts. The timeouts start when it has been serialized.
   *
   * @param threads deserialize the replies, and call the sink
   */
  public static <R, T> CompletableFuture<T> ask(
      WorldClient world, Executor threads, Request<R, T> request) {
    Timing timing = new Timing(AwakeClock::nanos, world.settings().lateReportTimeout());
    return ask(world, threads, timing, request);
  }

  static <R, T> CompletableFuture<T> ask(
      WorldClient world, Executor threads, Timing timing, Request<R, T> request) {
    Gather<R, T> gather = new Gather<>(world, threads, timing, request);
    gather.events.runFirst(() -> gather.start(request));
    return gather.result;
  }

  private void start(Request<R, T> request) {
    ReplyRefs refs = world.router().replies();
    Consumer<Object> handler = this::onMessage;
    refs.open(id, handler);
    result.onCancel = this::cancel;
    world.watch().add(this);
    apply(() -> fanout.start(prepare(request, refs)));
    Executor callbacks = ended.isDone() ? Runnable::run : Trace.current().wrap(Callbacks.threads());
    ended.whenComplete((done, error) -> {
      world.watch().remove(this);
      refs.close(id, handler);
      result.onCancel = null;
      timers.forEach(Cancellable::cancel);
      if (error != null) {
        telemetry.ifPresent(it -> it.onAbort(error));
        IntStream.range(0, receipts.length()).mapToObj(this::receipt).forEach(Receipt::withdraw);
        callbacks.execute(() -> result.completeExceptionally(new CompletionException(error)));
      }
    });
  }

  private Fanout.Outlet prepare(Request<R, T> request, ReplyRefs refs) {
    Router router = world.router();
    AskMessages.Prepared messages =
        request.messages().prepare(new AskMessages.Caller(router, refs, receivers, id));
    long bytes = messages.cast().transferBytes();
    Duration timeout = request.timeout().forSize(bytes);
    long waited = request.waited().toNanos();
    long sentAt = AwakeClock.nanos() - waited;
    long now = timing.clock().getAsLong();
    deadlines = new Deadlines(timeout, request.idleTimeout().forSize(bytes), now - waited);
    checkDeadlinesAfter(Math.max(0, deadlines.remaining(now)));
    ReplyAddress replyTo =
        new ReplyAddress(
            router.links().self(),
            id,
            messages.slot(),
            messages.expectsStatus(),
            sentAt,
            timeout,
            request.timeout().isLongRunning());
    ActorId caller = request.caller().orElse(Router.CLIENT);
    Cast cast = messages.cast();
    Labels trace = telemetry.map(it -> it.onPrepared(cast.type())).orElse(Labels.none());
    return new Requests(positions ->
        cast.send(positions, caller, trace, Optional.of(replyTo), onReturned(refs, id)));
  }

  private Receipt receipt(int position) {
    return requireNonNullElse(receipts.get(position), action -> {});
  }

  /** Keeps a request from being handled, if it still waits here or in its receiver's mailbox. */
  private void withdraw(int position) {
    if (!receipt(position).withdraw() && !receipt(position).hasBegun()) {
      world.router().requests().cancel(receivers, position, id, /* isOvertaken= */ false);
    }
  }

  /** Withdraws the requests on the calling thread, so that this precedes its next ones. */
  private void cancel() {
    IntStream.range(0, receipts.length())
        .filter(position -> receipts.get(position) != null)
        .forEach(this::withdraw);
    enqueue(() -> {}); // any event now ends the gather
  }

  /**
   * Returns a listener that fails each returned request. The method is static and finds the ask by
   * id, because a request may wait in a mailbox long after the ask has ended. A reference from the
   * request to the gather would keep all replies in memory.
   */
  private static Outgoing.Listener onReturned(ReplyRefs refs, String id) {
    return request -> {
      int rank = request.destination().owner().owner().rank().value();
      refs.ref(id).tell(AskFailure.undeliverable(rank, request.cause()));
    };
  }

  private void onMessage(Object message) {
    if (message instanceof MessageEnvelope reply) {
      telemetry.ifPresent(it -> it.onArrived(reply.sender().owner().rank().value()));
      unread.add(reply);
      if (deferrable.decrementAndGet() < 0 || reply.body().size() > MAX_DEFERRED_BYTES) {
        enqueue(this::readReplies);
      }
    } else if (message instanceof AskFailure failure) {
      enqueue(() -> onFailure(failure));
    } else {
      system.log().debug("ignored a reply from an unknown sender: {}", message.getClass());
    }
  }

  private void readReplies() {
    for (MessageEnvelope reply = unread.poll(); reply != null; reply = unread.poll()) {
      state.onReply(reply.sender().owner().rank().value(), reply.body());
      deadlines().onReply(timing.clock().getAsLong());
    }
  }

  private void onFailure(AskFailure failure) {
    // A request to an agent does not wait for a proc, so a later proc can't explain its failure.
    boolean hadNoProc = state.isToAgents() && worldAtStart.rank(failure.rank()).live().isEmpty();
    state.onFailure(failure, hadNoProc ? worldAtStart : world.watch().state());
    deadlines().onReply(timing.clock().getAsLong());
    if (state.hasHeldBack() && !isAwaitingCauses) {
      awaitCauses();
    }
  }

  /**
   * Gives the control plane time to report the loss of a proc, which would explain a failure
   * better. If no such report is expected, waits only until this client's copy of the world is up
   * to date.
   */
  private void awaitCauses() {
    isAwaitingCauses = true;
    CompletableFuture<Done> overdue = new CompletableFuture<>();
    schedule(timing.lateReports().multipliedBy(2), () -> overdue.complete(Done.getInstance()));
    CompletableFuture<?> wait =
        state.expectsLoss() ? overdue : CompletableFuture.anyOf(overdue, world.watch().sync());
    Futures.always(wait, () -> enqueue(this::onCausesOverdue));
  }

  private void onCausesOverdue() {
    isAwaitingCauses = false;
    state.releaseHeldBack(world.watch().state());
  }

  @Override
  public void onChange(WorldDiff change) {
    if (!change.ends().isEmpty()) {
      enqueue(() -> state.explainLosses(change.after()));
    }
    change.ends().forEach(end -> enqueue(() -> checkProc(end.proc())));
    if (change.changesShards()) {
      enqueue(fanout::onReplicasChanged);
    }
    change.after().end().ifPresent(this::onTerminated);
  }

  /**
   * Records a failure for a rank whose proc has ended, unless the request can still be delivered to
   * the rank's next incarnation.
   */
  private void checkProc(ProcId proc) {
    int position = receivers.position(proc.rank().value());
    if (state.awaits(position) && !ended.isDone()) {
      CachedRank rank = world.watch().state().rank(proc.rank().value());
      receipt(position)
          .whenBound(
              incarnation -> rank.endOf(incarnation).ifPresent(end -> onLost(position, end)));
    }
  }

  /**
   * Fails the receiver on a lost proc. The failure of an actor is delayed if its proc was asked to
   * stop or was replaced. The reply may still be in transit, or the request may be returned, which
   * proves that it was not handled.
   */
  private void onLost(int position, ProcHealth end) {
    Runnable fail = () -> enqueue(() -> state.onLost(position, end));
    boolean wasStopped = end.isStoppedOnRequest() || end instanceof ProcHealth.Superseded;
    if (wasStopped && !state.isToAgents()) {
      schedule(timing.lateReports(), fail);
    } else {
      fail.run();
    }
  }

  /**
   * Fails the outstanding receivers after their world has terminated. Waits briefly first, because
   * replies from their nodes may still be in transit.
   */
  private void onTerminated(TerminationCause cause) {
    enqueue(() -> state.releaseHeldBack(world.watch().state()));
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
    hasTimedOut = true;
    CachedWorld known = world.watch().state();
    state.releaseHeldBack(known);
    for (int position : state.outstanding()) {
      if (receipt(position).withdraw()) {
        world.router().onExpired(receivers.member(position));
        state.onUnsent(position);
      } else {
        state.onTimeout(position, expired.get(), known);
      }
    }
  }

  private void schedule(Duration delay, Runnable action) {
    timers.add(
        system.scheduler().scheduleOnce(delay, action, world.controlPlaneClient().executor()));
    if (ended.isDone()) {
      timers.forEach(Cancellable::cancel);
    }
  }

  private void enqueue(Runnable change) {
    deferrable.set(0);
    events.execute(() -> apply(change));
  }

  /**
   * Applies the unread replies and a change to the state, and completes the result when it is
   * known. If the caller's code throws in the sink or while it creates the request, the gather
   * fails with the same exception.
   */
  private void apply(Runnable change) {
    if (ended.isDone()) {
      return;
    }
    try {
      if (result.isCancelled()) { // before the replies, in which its members confirm that
        throw new CancellationException("the caller has cancelled the ask");
      }
      readReplies();
      change.run();
      boolean isDecided = fanout.advance() || state.isComplete();
      if (isDecided && !hasResult) {
        hasResult = true;
        telemetry.ifPresent(AskTelemetry::onResult);
        T value = sink.result();
        endIfComplete();
        result.complete(value);
      } else {
        endIfComplete();
      }
    } catch (Throwable e) { // Kotlin and Scala also throw checked exceptions
      fanout.abort();
      ended.completeExceptionally(Throwables.readable(e));
    }
  }

  private void endIfComplete() {
    if (state.isComplete() || (hasResult && !fanout.awaitsLateReplies())) {
      ended.complete(Done.getInstance());
    }
  }

  /** The caller's future. Once the gather has ended, it no longer keeps that in memory. */
  private static final class Result<T> extends Callbacks.CallerFuture<T> {
    volatile @Nullable Runnable onCancel;

    @Override
    public boolean cancel(boolean mayInterrupt) {
      boolean isCancelled = super.cancel(mayInterrupt);
      Runnable action = onCancel;
      if (isCancelled && action != null) {
        action.run();
      }
      return isCancelled;
    }
  }

  /** The prepared request. It stays in memory only if the fanout keeps it to send it later. */
  private final class Requests implements Fanout.Outlet {
    private final Function<int[], List<Receipt>> post;

    Requests(Function<int[], List<Receipt>> post) {
      this.post = post;
    }

    @Override
    public int[] positions() {
      return receivers.positions();
    }

    @Override
    public long now() {
      return timing.clock().getAsLong();
    }

    @Override
    public long timeout() {
      return deadlines().shorterTimeout();
    }

    @Override
    public boolean isOver() {
      return hasTimedOut || world.watch().state().end().isPresent();
    }

    @Override
    public void send(int... positions) {
      for (int position : positions) {
        state.await(position);
      }
      telemetry.ifPresent(it -> it.onSent(positions));
      CachedWorld known = world.watch().state();
      if (known.end().isPresent()) {
        enqueue(() -> state.failOutstanding(known.end().get()));
        return;
      }
      List<Receipt> sent = post.apply(positions);
      for (int i = 0; i < positions.length; i++) {
        receipts.lazySet(positions[i], sent.get(i));
      }
      known.notAlive().forEach(rank -> checkProc(rank.id()));
    }

    @Override
    public void whenRefused(int position, Runnable action) {
      receipt(position).whenRefused(() -> enqueue(action));
    }

    @Override
    public boolean hasBegun(int position) {
      return receipt(position).hasBegun();
    }

    @Override
    public void withdraw(int position) {
      Gather.this.withdraw(position);
    }

    @Override
    public void withdrawAsOvertaken(int position) {
      if (!receipt(position).withdraw()) {
        world.router().requests().cancel(receivers, position, id, /* isOvertaken= */ true);
      }
    }

    @Override
    public void after(long delay, Runnable action) {
      schedule(Duration.ofNanos(delay), () -> enqueue(action));
    }
  }
}
