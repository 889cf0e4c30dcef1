package io.rankmesh.internal.link;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.actor.UndeliverableReason.SenderTerminated;
import io.rankmesh.admin.LinkStats;
import io.rankmesh.internal.link.LinkMessage.AckMessage;
import io.rankmesh.internal.link.LinkMessage.FrameMessage;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Sender;
import io.rankmesh.protocol.time.AwakeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;
import org.jctools.queues.atomic.MpscChunkedAtomicArrayQueue;

/**
 * The outgoing link to another node. Thread-safe. Messages from one thread are sent in the order in
 * which the thread posts them.
 */
public final class Link {
  private static final int CHUNK = 128;

  private final Links links;
  private final String peer;
  private final int limit;
  private final Queue<Outgoing> posted;
  private final Queue<ObjLongConsumer<Sender>> nodeEvents = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean awake = new AtomicBoolean();
  private final Map<String, AtomicLong> refused = new ConcurrentHashMap<>(); // since the last stats
  private final LongAdder received = new LongAdder();
  private final LongAdder duplicates = new LongAdder();
  private ActorRef<LinkSender.Command> sender;
  private volatile boolean isTerminated;

  // Guarded by the map of all links.
  boolean isPinned;
  long usedAt;

  Link(Links links, String peer) {
    this.links = links;
    this.peer = peer;
    this.limit = Math.max(2 * CHUNK, links.settings().queued());
    this.posted = new MpscChunkedAtomicArrayQueue<>(CHUNK, limit);
  }

  /** Sets the sending actor. Must be called before the first message is posted. */
  void start(ActorRef<LinkSender.Command> newSender) {
    sender = newSender;
  }

  /** Returns the address of the other node. */
  public String peer() {
    return peer;
  }

  /** Sends the message, or returns it to its sender, immediately or later. Never blocks. */
  public void post(Outgoing message) {
    if (!posted.offer(message)) {
      refuse(
          message,
          new Overflow(limit + " messages are queued, the limit of mesh.link.advanced.queue"));
    } else if (isTerminated) {
      returnPosted();
    } else if (!awake.get()) {
      wake();
    }
  }

  /** Returns the messages that the sending actor has not dequeued, after it has stopped. */
  private void returnPosted() {
    List<Outgoing> left = new ArrayList<>();
    synchronized (posted) { // the queue allows one consumer
      for (Outgoing message = posted.poll(); message != null; message = posted.poll()) {
        left.add(message);
      }
    }
    left.forEach(message -> refuse(message, new SenderTerminated()));
  }

  private void refuse(Outgoing message, UndeliverableReason why) {
    refused
        .computeIfAbsent(why.getClass().getSimpleName(), name -> new AtomicLong())
        .incrementAndGet();
    message.returned(why);
  }

  void wake() {
    if (awake.compareAndSet(false, true)) {
      sender.tell(new LinkSender.Posted());
    }
  }

  /**
   * Reports an event about the other node. {@code event} receives the link's sender and the time.
   * The sending actor handles the event before each message that this thread posts afterwards.
   */
  void report(ObjLongConsumer<Sender> event) {
    nodeEvents.add(event);
    sender.tell(new LinkSender.Posted());
  }

  /** Counts messages that were received from the other node, and the duplicates among them. */
  void countReceived(long messages, long again) {
    received.add(messages);
    duplicates.add(again);
  }

  /** Returns the statistics of both directions. */
  CompletableFuture<LinkStats> stats() {
    CompletableFuture<LinkStats> stats = new CompletableFuture<>();
    sender.tell(new LinkSender.GetStats(stats));
    return stats;
  }

  /** Completes when the link has no messages left, or none has made progress for the given time. */
  CompletableFuture<Done> drain(long patienceNanos) {
    CompletableFuture<Done> drained = new CompletableFuture<>();
    sender.tell(new LinkSender.Drain(patienceNanos, drained));
    return drained;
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
    private final String self;
    private final ActorRef<FrameMessage> endpoint;
    private final List<Drain> drains = new ArrayList<>();
    private long pausedNanos = AwakeClock.pausedNanos();

    sealed interface Command permits AckMessage, Posted, Tick, GetStats, Drain, Forget {}

    /** Messages have been posted, or node events reported, since the last notification. */
    record Posted() implements Command {}

    private record Tick() implements Command {}

    record GetStats(CompletableFuture<LinkStats> stats) implements Command {}

    record Drain(long patienceNanos, CompletableFuture<Done> drained) implements Command {}

    private record Forget() implements Command {}

    private LinkSender(
        ActorContext<Command> context, TimerScheduler<Command> timers, Links links, Link link) {
      this.timers = timers;
      this.links = links;
      ActorRefResolver resolver = ActorRefResolver.get(context.getSystem());
      this.link = link;
      this.self = resolver.toSerializationFormat(context.getSelf());
      this.endpoint = resolver.resolveActorRef(link.peer() + LinkEndpoint.PATH);
      this.sender =
          new Sender(
              link.peer(),
              links.uid(),
              links.settings(),
              links.sendMemory,
              links.firstEpoch(),
              AwakeClock.nanos());
    }

    static Behavior<Command> create(Links links, Link link) {
      return Behaviors.setup(
          context ->
              Behaviors.withTimers(timers -> new LinkSender(context, timers, links, link).start()));
    }

    private Behavior<Command> start() {
      timers.startTimerWithFixedDelay(new Forget(), Links.FORGET_AFTER);
      return Behaviors.receive(Command.class)
          .onMessage(Posted.class, posted -> onPosted())
          .onMessage(AckMessage.class, this::onAck)
          .onMessage(Tick.class, tick -> onTick())
          .onMessage(GetStats.class, this::onGetStats)
          .onMessage(Drain.class, this::onDrain)
          .onMessage(Forget.class, forget -> onForget())
          .onSignal(PostStop.class, stopped -> onStopped())
          .build();
    }

    /** Returns the time, after telling the sender of a pause since the last call. */
    private long now() {
      long paused = AwakeClock.pausedNanos();
      sender.onPaused(paused - pausedNanos);
      pausedNanos = paused;
      return AwakeClock.nanos();
    }

    private Behavior<Command> onPosted() {
      link.awake.set(false); // the next post wakes this actor again
      long now = now();
      for (int taken = 0; taken < MAX_BATCH; taken++) {
        Outgoing message = link.posted.poll();
        for (var event = link.nodeEvents.poll(); event != null; event = link.nodeEvents.poll()) {
          event.accept(sender, now); // reported before the message was posted
        }
        if (message == null) {
          return flush(now);
        }
        sender.post(message, now);
      }
      link.wake();
      return flush(now);
    }

    private Behavior<Command> onAck(AckMessage message) {
      long now = now();
      sender.onAck(message.ack(), now);
      return flush(now);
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
      boolean isUnused = !sender.isBusy(AwakeClock.nanos()) && links.forget(link, sender.epoch());
      return isUnused ? Behaviors.stopped() : Behaviors.same();
    }

    private Behavior<Command> onStopped() {
      sender.terminate(new SenderTerminated(), AwakeClock.nanos());
      link.isTerminated = true;
      link.returnPosted();
      return Behaviors.same();
    }

    private Behavior<Command> flush(long now) {
      long sentBefore = sender.sentBytes();
      for (Frame frame = sender.frame(now); frame != null; frame = sender.frame(now)) {
        boolean mayBeFirst = frame.number() == 1 || frame.parcels().isEmpty();
        endpoint.tell(new FrameMessage(frame, mayBeFirst ? self : ""));
      }
      links.sentBytes.add(sender.sentBytes() - sentBefore);
      if (!drains.isEmpty() && link.posted.isEmpty()) {
        drains.stream()
            .filter(drain -> sender.isDrained(drain.patienceNanos(), now))
            .forEach(drain -> drain.drained().complete(Done.getInstance()));
        drains.removeIf(drain -> drain.drained().isDone());
      }
      if (!sender.isBusy(now)) {
        timers.cancel(Tick.class);
      } else if (!timers.isTimerActive(Tick.class)) {
        timers.startTimerWithFixedDelay(Tick.class, new Tick(), TICK);
      }
      return Behaviors.same();
    }
  }
}
