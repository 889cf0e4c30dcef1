package io.rankmesh.internal.link;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.ActorIdentity;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.SenderTerminated;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.link.LinkMessage.AckMessage;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Sender;
import io.rankmesh.internal.time.AwakeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outgoing link to another node. Thread-safe. Messages from one thread are sent in the order in
 * which the thread posts them.
 */
public final class Link {
  private static final Logger LOG = LoggerFactory.getLogger(Link.class);

  private final Links links;
  final String peer;

  private final Queue<List<Outgoing>> posted = new ConcurrentLinkedQueue<>();
  private final Queue<ObjLongConsumer<Sender>> nodeEvents = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean awake = new AtomicBoolean();

  /** The number of messages refused since the last statistics, by reason. */
  private final Map<String, AtomicLong> refused = new ConcurrentHashMap<>();

  private final LongAdder received = new LongAdder();
  private final LongAdder duplicates = new LongAdder();
  private @Nullable ActorRef<LinkSender.Command> sender;
  private final CompletableFuture<Done> terminated = new CompletableFuture<>();

  /** The latest result of {@link Sender#isSilent}. */
  volatile boolean isSilent;

  // Guarded by the map of all links.

  long usedAt;

  Link(Links links, String peer) {
    this.links = links;
    this.peer = peer;
  }

  /** Sets the sending actor. Must be called before the first message is posted. */
  void start(ActorRef<LinkSender.Command> newSender) {
    sender = newSender;
  }

  /**
   * Sends messages, or returns them to their sender, immediately or later. Never blocks.
   *
   * @param messages one, or the envelopes of a cast for this node
   */
  public void post(List<Outgoing> messages) {
    List<Outgoing> admitted = new ArrayList<>(messages.size());
    for (Outgoing message : messages) {
      links
          .sendMemory()
          .admit(message, queueOf(message))
          .ifPresentOrElse(why -> refuse(message, why), () -> admitted.add(message));
    }
    if (admitted.isEmpty()) {
      return;
    }
    posted.add(admitted);
    if (terminated.isDone()) {
      returnPosted();
    } else if (!awake.get()) {
      wake();
    }
  }

  /**
   * Returns the key under which a message counts towards the limits per receiver. That is normally
   * its destination port. All replies go to the same port, so they are counted per destination node
   * and sending actor instead.
   */
  private Object queueOf(Outgoing message) {
    return message.target().isForReplies()
        ? List.of(peer, message.envelope().sender())
        : message.target().port();
  }

  /** Ends a link whose sending actor has stopped, or could not be started. */
  void terminate() {
    terminated.complete(Done.getInstance());
    returnPosted();
  }

  /** Returns the queued messages to their senders, after the sending actor has stopped. */
  private void returnPosted() {
    for (List<Outgoing> left = posted.poll(); left != null; left = posted.poll()) {
      left.forEach(message -> refuse(message, new SenderTerminated()));
    }
  }

  private void refuse(Outgoing message, FailureCause why) {
    refused
        .computeIfAbsent(why.getClass().getSimpleName(), name -> new AtomicLong())
        .incrementAndGet();
    message.returned(why);
  }

  private void tell(LinkSender.Command command) {
    requireNonNull(sender).tell(command);
  }

  void wake() {
    if (awake.compareAndSet(false, true)) {
      tell(new LinkSender.Posted());
    }
  }

  /**
   * Reports an event about the other node. {@code event} receives the link's {@link Sender} and the
   * time. The sending actor handles the event before each message that this thread posts
   * afterwards.
   */
  void report(ObjLongConsumer<Sender> event) {
    nodeEvents.add(event);
    tell(new LinkSender.Posted());
  }

  /** Counts messages that were received from the other node, and the duplicates among them. */
  void countReceived(long messages, long again) {
    received.add(messages);
    duplicates.add(again);
  }

  /** Returns the statistics of both directions, or empty if the link was discarded. */
  CompletableFuture<Optional<LinkStats>> stats() {
    CompletableFuture<LinkStats> stats = new CompletableFuture<>();
    tell(new LinkSender.GetStats(stats));
    return CompletableFuture.anyOf(stats, terminated)
        .thenApply(first -> Optional.ofNullable(stats.getNow(null)));
  }

  /** Completes when the link has no messages left, or none has made progress for the given time. */
  CompletableFuture<?> drain(long patienceNanos) {
    CompletableFuture<Done> drained = new CompletableFuture<>();
    tell(new LinkSender.Drain(patienceNanos, drained));
    return CompletableFuture.anyOf(drained, terminated);
  }

  /**
   * The actor on the sending side of a link. Dequeues posted messages, sends frames and processes
   * acks.
   */
  static final class LinkSender {
    private static final Duration TICK = Duration.ofMillis(50);

    /** Maximum number of posted messages that are dequeued before acks are processed again. */
    private static final int MAX_BATCH = 1000;

    private final TimerScheduler<Command> timers;
    private final Links links;
    private final Link link;
    private final Sender sender;
    private final RemoteEndpoint endpoint;
    private final List<Drain> drains = new ArrayList<>();
    private final AckMessage.Joiner acks = new AckMessage.Joiner();
    private long pausedNanos = AwakeClock.pausedNanos();

    sealed interface Command extends DeadLetterSuppression
        permits AckMessage, Identified, Posted, Tick, GetStats, Drain, Forget {}

    /** Messages have been posted, or node events reported, since the last notification. */
    record Posted() implements Command {}

    private record Identified(ActorIdentity identity) implements Command {}

    private record Tick() implements Command {}

    record GetStats(CompletableFuture<LinkStats> stats) implements Command {}

    record Drain(long patienceNanos, CompletableFuture<Done> drained) implements Command {}

    private record Forget() implements Command {}

    private LinkSender(
        ActorContext<Command> context, TimerScheduler<Command> timers, Links links, Link link) {
      this.timers = timers;
      this.links = links;
      this.link = link;
      this.endpoint =
          new RemoteEndpoint(
              context.getSystem(),
              link.peer,
              context.getSelf().narrow(),
              context.messageAdapter(ActorIdentity.class, Identified::new));
      this.sender =
          new Sender(
              link.peer, links.uid(), links.settings(), links.firstEpoch(), AwakeClock.nanos());
    }

    static Behavior<Command> create(Links links, Link link) {
      return Behaviors.setup(context ->
          Behaviors.withTimers(timers -> new LinkSender(context, timers, links, link).start()));
    }

    private Behavior<Command> start() {
      timers.startTimerWithFixedDelay(new Forget(), links.forgetInterval);
      return Behaviors.receive(Command.class)
          .onMessage(Posted.class, posted -> onPosted())
          .onMessage(AckMessage.class, this::onAck)
          .onMessage(Identified.class, this::onIdentified)
          .onMessage(Tick.class, tick -> onTick())
          .onMessage(GetStats.class, this::onGetStats)
          .onMessage(Drain.class, this::onDrain)
          .onMessage(Forget.class, forget -> onForget())
          .onSignal(PostStop.class, stopped -> onStopped())
          .build();
    }

    /**
     * Returns the current time. First tells the {@link Sender} of any pause since the last call.
     */
    private long now() {
      long paused = AwakeClock.pausedNanos();
      sender.onPaused(paused - pausedNanos);
      pausedNanos = paused;
      return AwakeClock.nanos();
    }

    private Behavior<Command> onPosted() {
      link.awake.set(false); // the next post wakes this actor again
      long now = now();
      for (int taken = 0; taken < MAX_BATCH; ) {
        List<Outgoing> messages = link.posted.poll();
        for (var event = link.nodeEvents.poll(); event != null; event = link.nodeEvents.poll()) {
          event.accept(sender, now); // reported before the message was posted
        }
        if (messages == null) {
          return flush(now);
        }
        messages.forEach(message -> sender.post(message, now));
        taken += 1 + messages.size();
      }
      link.wake();
      return flush(now);
    }

    private Behavior<Command> onAck(AckMessage part) {
      long now = now();
      endpoint.onAck(part.ack());
      acks.add(part).ifPresent(ack -> sender.onAck(ack, now));
      return flush(now);
    }

    private Behavior<Command> onIdentified(Identified identified) {
      endpoint.onIdentity(identified.identity());
      return Behaviors.same();
    }

    private Behavior<Command> onTick() {
      long now = now();
      sender.tick(now);
      return flush(now);
    }

    private Behavior<Command> onGetStats(GetStats request) {
      link.refused.forEach((why, count) -> sender.countRefused(why, count.getAndSet(0)));
      request.stats().complete(sender.stats(link.received.sum(), link.duplicates.sum()));
      return Behaviors.same();
    }

    private Behavior<Command> onDrain(Drain drain) {
      drains.add(drain);
      return onPosted();
    }

    private Behavior<Command> onForget() {
      long now = now();
      long unused =
          sender.isToLostProc() ? links.settings().echoTtl() : links.forgetAfter.toNanos();
      return !sender.isBusy(now) && links.forget(link, sender.epoch(), unused)
          ? Behaviors.stopped()
          : flush(now);
    }

    /**
     * Discards the link, and returns its messages to their senders. Messages in transit are
     * returned only when the last echo has expired or this node exits, because the other node may
     * handle them until then.
     */
    private Behavior<Command> onStopped() {
      links.forget(link, sender.epoch(), 0); // after a failure, the next message starts a new link
      links
          .exit()
          .afterEchoesOrExit()
          .thenRun(() -> sender.terminate(new SenderTerminated(), AwakeClock.nanos()))
          .whenComplete((done, defect) -> {
            if (defect != null) {
              LOG.error("the link to {} can't return its messages", link.peer, defect);
            }
          });
      link.terminate();
      return Behaviors.same();
    }

    private Behavior<Command> flush(long now) {
      endpoint.onEpoch(sender.epoch());
      link.isSilent = sender.isSilent(now);
      long sentBefore = sender.sentBytes();
      for (Frame frame = sender.frame(now); frame != null; frame = sender.frame(now)) {
        endpoint.send(frame);
      }
      links.sentBytes.add(sender.sentBytes() - sentBefore);
      if (!drains.isEmpty() && link.posted.isEmpty()) {
        drains.stream()
            .filter(drain -> sender.isDrained(drain.patienceNanos(), now))
            .forEach(drain -> drain.drained().complete(Done.getInstance()));
        drains.removeIf(drain -> drain.drained().isDone());
      }
      if (sender.isBusy(now) && !timers.isTimerActive(Tick.class)) {
        Duration probes = Duration.ofNanos(links.settings().probeAfter());
        timers.startSingleTimer(Tick.class, new Tick(), sender.isOnlyProbing() ? probes : TICK);
      }
      if (sender.isToLostProc() && !timers.isTimerActive(Forget.class)) {
        timers.startSingleTimer(
            Forget.class, new Forget(), Duration.ofNanos(links.settings().echoTtl()));
      }
      return Behaviors.same();
    }
  }
}
