package io.rankmesh.internal.ask;

import static java.util.Objects.requireNonNull;

import io.rankmesh.MeshException;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.client.OpenAsks;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.SerialExecutor;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.messaging.Cast;
import io.rankmesh.internal.messaging.Receipt;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.messaging.SessionHeader;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to the receivers that a {@link Fanout} selects, and passes their replies to a
 * {@link ReplySink}. Ends when each has replied, failed or timed out.
 *
 * <p>A gather is not an actor, because starting, watching and stopping one takes more messages than
 * a small request does. It handles one event at a time, on the executor that it is given. The
 * thread that has read the last reply also completes the result.
 */
public final class Gather<R, T> implements OpenAsks.Ask, Losses.Events, Consumer<Object> {
  private static final Duration MIN_READING_TIME = Duration.ofSeconds(10);

  private final WorldClient world;
  private final LongSupplier clock;
  private final String id;
  private final Receivers receivers;
  private final Fanout fanout;
  private final ReplySink<R, T> sink;
  private final Optional<AskTelemetry> telemetry;
  private final GatherState<R> state;
  private final ReplyReader<R> reader;
  private final SentRequests sent;
  private final Losses losses;
  private final AskMemory memory;
  private final AskTimers timers;
  private final SerialExecutor events;
  private final Result<T> result = new Result<>();
  private final AtomicBoolean hasEnded = new AtomicBoolean();

  /** Fails the result if the ActorSystem terminates, which may have stopped the other threads. */
  private final Executor callbacks = Trace.current().wrap(Callbacks.threads());

  private @Nullable Deadlines deadlines; // set before the first event is handled
  private Optional<AbandonedAsk> abandoned = Optional.empty();
  private boolean hasLasted;
  private boolean hasTimedOut;
  private boolean hasResult;

  /**
   * A request and its receivers.
   *
   * @param timeout maximum time for a reply
   * @param idleTimeout maximum time between two replies
   * @param waited how much of the timeouts has passed in an earlier attempt
   * @param session empty unless the request is part of one
   * @param caller the actor that asks; empty if the caller is not an actor on a proc
   * @param telemetry empty if the request is neither traced nor observed
   */
  public record Request<R, T>(
      Receivers receivers,
      AskMessages<?, R> messages,
      AskTimeout timeout,
      AskTimeout idleTimeout,
      Duration waited,
      Optional<SessionHeader> session,
      Optional<ActorId> caller,
      Fanout fanout,
      ReplySink<R, T> sink,
      Optional<AskTelemetry> telemetry) {}

  /**
   * How a gather measures time.
   *
   * @param clock as {@link Router#nanos}
   * @param lateReports how long replies and causes may arrive after a loss is known
   */
  record Timing(LongSupplier clock, Duration lateReports) {}

  private Gather(WorldClient world, Executor threads, Timing timing, Request<R, T> request) {
    this.world = world;
    this.clock = timing.clock();
    this.id = world.router().refs().newName();
    this.receivers = request.receivers();
    this.sent = new SentRequests(world.router(), receivers, id);
    this.memory = new AskMemory(world.router().links().sendMemory(), receivers);
    this.fanout = request.fanout();
    this.telemetry = request.telemetry();
    this.sink = telemetry.isEmpty() ? request.sink() : telemetry.get().ofRanks(request.sink());
    this.state = new GatherState<>(receivers, sink);
    boolean mayDefer = sink.onlyCollects() && request.idleTimeout().equals(request.timeout());
    this.reader =
        new ReplyReader<>(
            request.messages().replies(),
            world.router().codec(),
            mayDefer ? receivers.size() - 1 : 0);
    this.losses = new Losses(world.watch(), receivers, state, sent, this, timing.lateReports());
    this.timers = new AskTimers(world.controlPlaneClient(), clock);
    this.events = new SerialExecutor(threads);
  }

  /**
   * Sends a request on the calling thread, so that it keeps its order relative to that thread's
   * casts. The timeouts start when it has been serialized.
   *
   * @param threads deserialize the replies, and call the sink
   */
  public static <R, T> CompletableFuture<T> ask(
      WorldClient world, Executor threads, Request<R, T> request) {
    Timing timing = new Timing(world.router()::nanos, world.settings().lateReportTimeout());
    return ask(world, threads, timing, request);
  }

  static <R, T> CompletableFuture<T> ask(
      WorldClient world, Executor threads, Timing timing, Request<R, T> request) {
    Gather<R, T> gather = new Gather<>(world, threads, timing, request);
    gather.events.runFirst(() -> gather.apply(() -> gather.start(request)));
    return gather.result;
  }

  private void start(Request<R, T> request) {
    world.router().refs().open(id, this);
    result.ask = this;
    world.watch().asks().add(this);
    fanout.start(prepare(request));
  }

  private Fanout.Outlet prepare(Request<R, T> request) {
    Router router = world.router();
    AskMessages.Prepared messages =
        request.messages().prepare(new AskMessages.Caller(router, router.refs(), receivers, id));
    long bytes = messages.cast().transferBytes();
    Duration timeout = request.timeout().forSize(bytes);
    long now = clock.getAsLong();
    long sentAt = now - request.waited().toNanos();
    long age = request.session().isPresent() ? request.session().get().age() : 0;
    deadlines = new Deadlines(timeout, request.idleTimeout().forSize(bytes), sentAt, age);
    hasTimedOut = deadlines.timeoutAt() - now <= 0;
    checkDeadlinesLater(now);
    if (deadlines.remaining(now) < OpenAsks.MOMENT.toNanos()) {
      timers.start();
    }
    ReplyAddress replyTo =
        new ReplyAddress(
            router.links().self(),
            id,
            messages.slot(),
            messages.expectsStatus(),
            sentAt - age,
            timeout,
            request.timeout().isLongRunning());
    Cast cast = messages.cast();
    Labels trace = telemetry.isEmpty() ? Labels.none() : telemetry.get().onPrepared(cast.type());
    Labels labels = request.session().map(it -> it.addTo(trace)).orElse(trace);
    return new Outlet(cast, request.caller().orElse(Router.CLIENT), labels, replyTo);
  }

  /** Receives a reply or a failure, on any thread. */
  @Override
  public void accept(Object message) {
    if (message instanceof MessageEnvelope reply) {
      telemetry.ifPresent(it -> it.onArrived(ReplyReader.rankOf(reply)));
      if (reader.add(reply)) {
        enqueue(() -> {});
      }
    } else if (message instanceof AskFailure failure) {
      enqueue(() -> {
        losses.onFailure(failure);
        deadlines().onReply(clock.getAsLong());
      });
      events.execute(() -> abandoned.ifPresent(rest -> rest.accept(failure)));
    } else {
      world
          .controlPlaneClient()
          .system()
          .log()
          .debug("ignored a reply from an unknown sender: {}", message.getClass());
    }
  }

  @Override
  public void onChange(WorldWatch watch, WorldDiff change) {
    if (watch.equals(world.watch())) {
      enqueue(() -> {
        losses.onChange(change);
        if (change.changesShards()) {
          fanout.onReplicasChanged();
        }
      });
    }
  }

  @Override
  public void onLasting() {
    timers.start();
    events.execute(() -> apply(() -> hasLasted = true));
  }

  private Deadlines deadlines() {
    return requireNonNull(deadlines);
  }

  /** The check uses the time at which it was enqueued, because later replies wait behind it. */
  private void checkDeadlinesLater(long now) {
    timers.at(
        now + deadlines().remaining(now),
        () -> {
          long firedAt = clock.getAsLong();
          AtomicBoolean isChecked = new AtomicBoolean();
          enqueue(() -> {
            isChecked.set(true);
            checkDeadlines(firedAt);
          });
          watchReader(isChecked);
        });
  }

  /** Fails the ask if one reply holds up the check of its deadlines for another timeout. */
  private void watchReader(AtomicBoolean isChecked) {
    if (!isChecked.get()) {
      Optional<MessageEnvelope> before = reader.current();
      timers.after(
          Math.max(deadlines().shorterTimeout(), MIN_READING_TIME.toNanos()),
          () -> {
            before.ifPresent(reply -> reader.abandon(reply, () -> abortReading(reply)));
            watchReader(isChecked);
          });
    }
  }

  private void abortReading(MessageEnvelope reply) {
    fanout.abort();
    abort(
        new MeshException(
            "%s: its reply is still being deserialized long after the timeout; check the constructors and deserializers of %s"
                .formatted(receivers.directory().nameOf(reply.sender()), reader.type().getName())));
  }

  private void checkDeadlines(long now) {
    Optional<String> expired = deadlines().expired(now);
    if (expired.isEmpty()) {
      checkDeadlinesLater(now);
      return;
    }
    String why = hasTimedOut ? "was not asked, because the deadline had passed" : expired.get();
    hasTimedOut = true;
    losses.release();
    abandonOutstanding();
    for (int position : state.outstanding()) {
      if (sent.receipt(position).withdraw()) {
        world.router().onExpired(receivers.member(position));
        state.onUnsent(position);
      } else {
        state.onTimeout(position, why, world.watch().state());
      }
    }
  }

  /** Withdraws the requests on the calling thread, so that this precedes its next ones. */
  private void cancel() {
    sent.positions().forEach(position -> sent.cancel(position, /* isOvertaken= */ false));
    enqueue(() -> {}); // any event now ends the gather
  }

  @Override
  public void after(long delay, Runnable action) {
    timers.after(delay, () -> enqueue(action));
  }

  @Override
  public void enqueue(Runnable change) {
    reader.stopDeferring();
    events.execute(() -> {
      apply(change);
      abandoned.ifPresent(reader::drainTo);
    });
  }

  /**
   * Applies the unread replies and a change to the state, and completes the result when it is
   * known. If the caller's code throws in the sink or while it creates the request, the gather
   * fails with the same exception.
   */
  private void apply(Runnable change) {
    if (hasEnded.get()) {
      return;
    }
    try {
      if (result.isCancelled()) { // before the replies, in which its members confirm that
        throw new CancellationException("the caller has cancelled the ask");
      }
      if (reader.readInto(state)) {
        deadlines().onReply(clock.getAsLong());
      }
      change.run();
      boolean isDecided = fanout.advance() || state.isComplete();
      if (hasLasted) {
        memory.chargeTo(state.firstOutstanding());
      }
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
      try {
        if (!hasEnded.get()) {
          fanout.abort();
          abandonOutstanding();
        }
      } finally { // the scheduler may have terminated
        fail(Throwables.readable(e), Runnable::run);
      }
    }
  }

  /** Keeps counting the requests that have no reply, unless their timeout has passed. */
  private void abandonOutstanding() {
    if (!state.isComplete()
        && abandoned.isEmpty()
        && deadlines().timeoutAt() - clock.getAsLong() > 0) {
      abandoned = Optional.of(new AbandonedAsk(world, clock, id, receivers));
      abandoned.get().await(state.outstanding(), deadlines().timeoutAt());
    }
  }

  private void endIfComplete() {
    if (state.isComplete() || (hasResult && !fanout.awaitsLateReplies())) {
      end();
    }
  }

  @Override
  public void abort(Throwable error) {
    fail(error, callbacks);
  }

  private void fail(Throwable error, Executor executor) {
    if (end()) {
      telemetry.ifPresent(it -> it.onAbort(error));
      sent.positions().mapToObj(sent::receipt).forEach(Receipt::withdraw);
      executor.execute(() -> result.completeExceptionally(new CompletionException(error)));
    }
  }

  /** Returns false if the ask had already ended. */
  private boolean end() {
    boolean isFirst = hasEnded.compareAndSet(false, true);
    if (isFirst) {
      world.watch().asks().remove(this);
      world.router().refs().close(id, this);
      result.ask = null;
      timers.cancel();
      memory.release();
    }
    return isFirst;
  }

  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  /** The first hash of an identity would take longer. */
  @Override
  public int hashCode() {
    return id.hashCode();
  }

  /** The caller's future. Once the gather has ended, it no longer keeps that in memory. */
  private static final class Result<T> extends Callbacks.CallerFuture<T> {
    volatile @Nullable Gather<?, T> ask;

    @Override
    public boolean cancel(boolean mayInterrupt) {
      boolean isCancelled = super.cancel(mayInterrupt);
      Gather<?, T> open = ask;
      if (isCancelled && open != null) {
        open.cancel();
      }
      return isCancelled;
    }
  }

  /** The prepared request. It stays in memory only if the fanout keeps it to send it later. */
  private final class Outlet implements Fanout.Outlet {
    private final Cast cast;
    private final ActorId caller;
    private final Labels labels;
    private final ReplyAddress replyTo;

    Outlet(Cast cast, ActorId caller, Labels labels, ReplyAddress replyTo) {
      this.cast = cast;
      this.caller = caller;
      this.labels = labels;
      this.replyTo = replyTo;
    }

    @Override
    public int[] positions() {
      return receivers.positions();
    }

    @Override
    public long now() {
      return clock.getAsLong();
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
      if (!hasTimedOut) {
        sent.send(cast, positions, caller, labels, replyTo);
        known.notAlive().forEach(rank -> losses.check(rank.id()));
      }
    }

    @Override
    public void whenRefused(int position, Runnable action) {
      sent.receipt(position).whenRefused(() -> enqueue(action));
    }

    @Override
    public boolean hasBegun(int position) {
      return sent.receipt(position).hasBegun();
    }

    @Override
    public IntFunction<String> members() {
      return state::member;
    }

    @Override
    public void ping(int position, Runnable onAnswer) {
      world.router().replies().ping(receivers, position, onAnswer);
    }

    @Override
    public void withdraw(int position) {
      sent.cancel(position, /* isOvertaken= */ false);
    }

    @Override
    public void withdrawAsOvertaken(int position) {
      sent.cancel(position, /* isOvertaken= */ true);
    }

    @Override
    public void after(long delay, Runnable action) {
      Gather.this.after(delay, action);
    }
  }
}
