package io.rankmesh.internal.messaging;

import akka.Done;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.actor.FailureCause.SenderTerminated;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.SerialExecutor;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Running;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the casts and asks of a node, and acts on the {@link Location} of each receiver: a message
 * waits for a member that will come back, and is returned if it won't. Thread-safe.
 *
 * <p>The sender's own thread passes a message on to the {@link Router}, unless it has to wait. Each
 * member that may come back has a {@link RankQueue}, which keeps its messages until their outcome,
 * within the node's {@code SendMemory}. A timer looks after the queues that are not empty.
 *
 * <p>The outbox is not an actor, because it must still return messages while the ActorSystem
 * terminates.
 */
public final class Outbox {
  /** The interval between attempts to reach a member for which messages wait. */
  private static final Duration TICK = Duration.ofMillis(50);

  private static final int TICKS_PER_REFRESH = 10;
  private static final Receipt RETURNED = action -> {};

  private final Router router;
  private final Map<Key, Member> members = new ConcurrentHashMap<>();

  /** The members that the next tick visits. */
  private final Set<Member> busy = ConcurrentHashMap.newKeySet();

  /** Hands undeliverable messages back to their senders, in order and without holding a lock. */
  private final Executor returns = new SerialExecutor(Background.EXECUTOR);

  private final AtomicBoolean isTickScheduled = new AtomicBoolean();
  private final AtomicLong ticks = new AtomicLong();
  private volatile boolean isClosed;

  /**
   * Identifies the queue of a member. It includes the directory, so that a later world of the same
   * name gets queues of its own.
   */
  private record Key(Directory directory, ActorId member) {}

  /** Adapts a message to the node of its receiver. May run code of the application. */
  interface Bodies {
    /** Returns the body for the receiver at a position; empty to send the original one. */
    Optional<MessageBody> on(int position, String node);
  }

  Outbox(Router router) {
    this.router = router;
  }

  /**
   * Sends, holds or returns one message for each of some receivers. Those for one node travel
   * together.
   *
   * @param locations those of all receivers, by position
   * @param positions the receiver of each message
   * @param atOnce the bodies of the messages that are sent during this call
   * @param later the bodies of those that have waited
   * @return the receipt of each message
   */
  List<Receipt> post(
      Receivers receivers,
      List<Location> locations,
      int[] positions,
      List<Outgoing> messages,
      Bodies atOnce,
      Bodies later) {
    long now = AwakeClock.nanos();
    Batch batch = new Batch();

    List<Receipt> receipts = new ArrayList<>(messages.size());
    for (int position : positions) {
      Outgoing message = messages.get(receipts.size());
      Location location = unlessClosed(locations.get(position));
      Member member = queueOf(receivers, position, location);
      Receipt receipt = RETURNED;
      if (location instanceof Location.Gone gone) {
        batch.refuse(message, gone.why());
      } else if (member == null) {
        Running proc = (Running) location;
        batch.add(message, position, proc, atOnce);
        receipt = action -> action.accept(proc.incarnation());
      } else if (batch.admit(message)) {
        Kept kept = new Kept(member, message, position, later, now);
        member
            .post(kept, location)
            .ifPresent(it -> batch.add(it, kept.position, kept.to(), atOnce));
        batch.afterwards.addFirst(() -> member.queue.onPosted(kept));
        receipt = kept;
      }
      receipts.add(receipt);
    }
    batch.send();
    return receipts;
  }

  /**
   * Returns the queue for messages to a member, or null if it has none. A queue is created only for
   * a member that may be restarted, but an existing queue is always used, so that messages keep
   * their order.
   */
  private @Nullable Member queueOf(Receivers receivers, int position, Location location) {
    if (!location.mayComeBack() && members.isEmpty()) {
      return null;
    }
    Key key = new Key(receivers.directory(), receivers.member(position));
    return location.mayComeBack() ? members.computeIfAbsent(key, Member::new) : members.get(key);
  }

  private Location unlessClosed(Location location) {
    return isClosed && location.mayComeBack()
        ? new Location.Gone(new SenderTerminated())
        : location;
  }

  /** Counts the messages to a restartable member that are waiting or in flight. */
  public int unsettled(Directory directory, ActorId id) {
    Member member = members.get(new Key(directory, id));
    if (member == null) {
      return 0;
    }
    synchronized (member) {
      return member.queue.unsettled();
    }
  }

  /** Returns the messages that wait for a member, because its owner no longer restarts it. */
  public void abandon(Directory directory, ActorId id, FailureCause why) {
    Member member = members.get(new Key(directory, id));
    if (member != null) {
      FailureCause cause = directory.locate(id) instanceof Location.Gone gone ? gone.why() : why;
      member.update(() -> member.queue.abandon(cause));
      member.tick();
    }
  }

  /**
   * Completes when each message that was posted so far has its outcome, or no host to go to. It
   * does not wait for a replica that its shard can do without.
   */
  public CompletableFuture<Done> flush(Duration timeout) {
    return flush(
        busy.stream()
            .filter(member ->
                !member.key.directory().isDispensable(member.key.member().owner().rank().value())),
        timeout);
  }

  /** Like {@link #flush(Duration)}, but only for the receivers that have unsent messages. */
  public CompletableFuture<Done> flush(Receivers receivers, Duration timeout) {
    return flush(
        receivers.inboxes().stream()
            .map(inbox -> members.get(new Key(receivers.directory(), inbox.port().owner())))
            .filter(member ->
                member != null && (member.is(RankQueue::isBehind) || member.isCatchingUp)),
        timeout);
  }

  private CompletableFuture<Done> flush(Stream<Member> awaited, Duration timeout) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    pollFlush(awaited.toList(), AwakeClock.nanos(), done);
    return Background.completeOnTimeout(done, Done.getInstance(), timeout);
  }

  private void pollFlush(List<Member> awaited, long since, CompletableFuture<Done> done) {
    if (awaited.stream().noneMatch(member -> member.is(queue -> queue.expectsOutcomeFrom(since)))) {
      done.complete(Done.getInstance());
    } else if (!done.isDone()) {
      Background.after(TICK).execute(() -> pollFlush(awaited, since, done));
    }
  }

  /** Returns all waiting messages, and lets no further one wait, because this node terminates. */
  public CompletableFuture<Done> close() {
    isClosed = true;
    busy.forEach(Member::tick);
    return CompletableFuture.supplyAsync(Done::getInstance, returns);
  }

  private void scheduleTick() {
    if (!busy.isEmpty() && !isClosed && isTickScheduled.compareAndSet(false, true)) {
      Background.after(TICK).execute(this::tick);
    }
  }

  private void tick() {
    isTickScheduled.set(false);
    busy.forEach(Member::tick);
    if (ticks.incrementAndGet() % TICKS_PER_REFRESH == 0) {
      busy.stream()
          .filter(member -> member.is(RankQueue::isStalled))
          .map(member -> member.key.directory())
          .distinct()
          .forEach(Directory::refresh);
    }
    scheduleTick();
  }

  /** The queue of one member, and its lock. */
  private final class Member {
    private final Key key;
    private final RankQueue<Kept> queue;
    private boolean isBusy;

    /** Whether a task is sending the waiting messages, which no new message may overtake. */
    private volatile boolean isCatchingUp;

    Member(Key key) {
      LinkSettings link = router.links.settings();
      this.key = key;
      this.queue = new RankQueue<>(link.delivery(), link.fence(), returns, AwakeClock.nanos());
    }

    /** Returns the attempt that the caller must send now; empty if the message has to wait. */
    synchronized Optional<Outgoing> post(Kept message, Location location) {
      if (!isBusy) {
        isBusy = true;
        members.putIfAbsent(key, this); // a tick may just have removed it
        busy.add(this);
        scheduleTick();
      }
      queue.setLocation(location, message.postedAt);
      if (queue.add(message, /* maySend= */ !isCatchingUp)) {
        return Optional.of(message.attempt());
      }
      if (isClosed) {
        tick(); // close() may have missed this message, and no timer runs any more
      }
      advance();
      return Optional.empty();
    }

    synchronized void tick() {
      long now = AwakeClock.nanos();
      Location location = unlessClosed(key.directory().locate(key.member()));
      queue.setLocation(location, now);
      queue.tick(this::expire, now);
      advance();
      if (queue.isEmpty()) {
        isBusy = false;
        busy.remove(this);
        if (!location.mayComeBack()) {
          members.remove(key, this);
        }
      }
    }

    private FailureCause expire() {
      router.onExpired(key.member());
      return new MemberUnavailable(key.directory().whyUnavailable(key.member()));
    }

    private void advance() {
      if (!isCatchingUp && queue.hasNext()) {
        isCatchingUp = true;
        Background.EXECUTOR.execute(this::catchUp);
      }
    }

    /**
     * Sends waiting messages. Each member has its own task for that, because it may run
     * serializers.
     */
    private void catchUp() {
      Map<Kept, Outgoing> attempts = new LinkedHashMap<>();
      synchronized (this) {
        while (queue.hasNext()) {
          Kept next = queue.next();
          attempts.put(next, next.attempt());
        }
      }
      Batch batch = new Batch();
      attempts.forEach(
          (kept, attempt) -> batch.add(attempt, kept.position, kept.to(), kept.bodies));
      batch.send();
      update(() -> isCatchingUp = false);
    }

    synchronized void update(Runnable change) {
      change.run();
      advance();
    }

    synchronized boolean is(Predicate<RankQueue<Kept>> condition) {
      return condition.test(queue);
    }
  }

  /** A message in a queue. It passes the outcome of each attempt to that queue. */
  private static final class Kept extends RankQueue.Entry implements Outgoing.Listener, Receipt {
    private final Member member;
    private final int position;
    private final Bodies bodies;
    private boolean isAwaited;

    Kept(Member member, Outgoing message, int position, Bodies bodies, long now) {
      super(message, now);
      this.member = member;
      this.position = position;
      this.bodies = bodies;
    }

    Outgoing attempt() {
      isAwaited = member.queue.isProbing() || message().isAwaited();
      return message().attempt(this);
    }

    @Override
    public boolean isAwaited() {
      return isAwaited;
    }

    @Override
    public void onBegun() {
      member.update(() -> member.queue.onBegun(this));
    }

    @Override
    public void onReturned(ReturnedMessage returned) {
      member.update(() -> member.queue.onReturned(this, returned.cause(), AwakeClock.nanos()));
    }

    @Override
    public void whenBound(LongConsumer action) {
      bound.thenAccept(to -> action.accept(to.incarnation()));
    }

    @Override
    public void whenRefused(Runnable action) {
      synchronized (member) {
        watchRefusal(action);
      }
    }

    @Override
    public boolean hasBegun() {
      synchronized (member) {
        return state == RankQueue.State.TAKEN;
      }
    }

    @Override
    public boolean withdraw() {
      synchronized (member) {
        return member.queue.withdraw(this, new MemberUnavailable("its ask has ended"));
      }
    }
  }

  /** The envelopes that one thread is about to send, by node. */
  private final class Batch {
    private final Map<String, List<Outgoing>> byNode = new HashMap<>();

    /** Runs when the envelopes are on their way, because a return handler may block or send. */
    private final Deque<Runnable> afterwards = new ArrayDeque<>();

    void refuse(Outgoing message, FailureCause why) {
      afterwards.add(() -> message.returned(why));
    }

    boolean admit(Outgoing message) {
      var overflow = router.links.sendMemory().admit(message, message.target().port());
      overflow.ifPresent(why -> refuse(message, why));
      return overflow.isEmpty();
    }

    void add(Outgoing message, int position, Running to, Bodies bodies) {
      try {
        Outgoing ready = bodies.on(position, to.node()).map(message::withBody).orElse(message);
        MessageBody body = ready.envelope().body();
        if (body.payload().isEmpty() && !to.node().equals(router.links.self())) {
          ready = ready.withBody(router.serialize(body.message()));
        }
        ready.bind(to.incarnation());
        byNode.computeIfAbsent(to.node(), first -> new ArrayList<>()).add(ready);
      } catch (Throwable e) { // from the application's function that creates the request
        String why = "its rank has moved, and it could not be created again: ";
        refuse(message, new MemberUnavailable(why + Throwables.readable(e)));
      }
    }

    void send() {
      byNode.forEach(router::send);
      afterwards.forEach(Runnable::run);
    }
  }
}
