package io.rankmesh.internal.messaging;

import akka.Done;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.SenderTerminated;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.SerialExecutor;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Running;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the casts, asks and messages by name of a node, and acts on the {@link Location} of each
 * receiver: a message waits for a member that will come back, and is returned if it won't.
 * Thread-safe.
 *
 * <p>The sender's own thread passes a message to a link or a local port, unless it has to wait.
 * Each member that may come back has a {@link SendQueue}, which keeps its messages until their
 * outcome, within the node's {@code SendMemory}. A timer looks after the queues that are not empty.
 *
 * <p>The outbox is not an actor, because it must still return messages while the ActorSystem
 * terminates.
 */
public final class Outbox {
  /** The interval between attempts to reach a member for which messages wait. */
  private static final Duration TICK = Duration.ofMillis(50);

  private static final int TICKS_PER_REFRESH = 10;
  private static final Receipt RETURNED = _ -> {};

  final Router router;

  /** Hands undeliverable messages back to their senders, in order and without holding a lock. */
  final Executor returns = new SerialExecutor(Background.EXECUTOR);

  private final Map<Key, SendQueue> queues = new ConcurrentHashMap<>();

  /** The queues that the next tick visits. */
  private final Set<SendQueue> busy = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean isTickScheduled = new AtomicBoolean();
  private final AtomicLong ticks = new AtomicLong();
  private volatile boolean isClosed;

  /**
   * Identifies the queue of a member. It includes the directory, so that a later world of the same
   * name gets queues of its own.
   */
  record Key(Directory directory, ActorId member) {}

  /** Adapts a message to the node of its receiver. May run code of the application. */
  interface Bodies {
    Bodies UNCHANGED = (_, _) -> Optional.empty();

    /** Returns the body for the receiver at a position; empty to send the original one. */
    Optional<MessageBody> on(int position, String node);
  }

  Outbox(Router router) {
    this.router = router;
  }

  /** Sends, holds or returns a message by name. One that is not serialized stays on this node. */
  public void post(Directory directory, Location location, Outgoing message) {
    Bodies here =
        (_, node) -> {
          if (!node.equals(router.links.self())) {
            throw new IllegalArgumentException("it was not serialized");
          }
          return Optional.empty();
        };
    Bodies bodies = message.envelope().body().payload().isEmpty() ? here : Bodies.UNCHANGED;
    post(directory, List.of(location), new int[1], List.of(message), bodies, bodies);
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
  Receipt[] post(
      Directory directory,
      List<Location> locations,
      int[] positions,
      List<Outgoing> messages,
      Bodies atOnce,
      Bodies later) {
    SendBatch batch = new SendBatch(router);
    Receipt[] receipts = new Receipt[positions.length];
    long now = 0;
    for (int i = 0; i < positions.length; i++) {
      Outgoing message = messages.get(i);
      Location location = unlessClosed(locations.get(positions[i]));
      SendQueue queue = queueOf(directory, message.target().port().owner(), location);
      receipts[i] = RETURNED;
      if (location instanceof Location.Gone gone) {
        batch.refuse(message, gone.why());
      } else if (queue == null) {
        Running proc = (Running) location;
        batch.add(message, positions[i], proc, atOnce);
        receipts[i] = action -> action.accept(proc.incarnation());
      } else if (batch.admit(message)) {
        now = now == 0 ? router.nanos() : now; // only queues need the time
        SendQueue.Entry entry = queue.post(message, positions[i], location, later, now);
        entry.sendUnlessWaiting(batch, atOnce);
        receipts[i] = entry;
      }
    }
    batch.send();
    for (Receipt receipt : receipts) {
      if (receipt instanceof SendQueue.Entry entry) {
        entry.onPosted();
      }
    }
    batch.returnRefused();
    return receipts;
  }

  /**
   * Returns the queue for messages to a member, or null if it has none. A queue is created only for
   * a member that may be restarted, but an existing queue is always used, so that messages keep
   * their order.
   */
  private @Nullable SendQueue queueOf(Directory directory, ActorId member, Location location) {
    Key key = new Key(directory, member);
    SendQueue known = queues.isEmpty() ? null : queues.get(key);
    return known == null && location.mayComeBack() ? open(key) : known;
  }

  SendQueue open(Key key) {
    return queues.computeIfAbsent(key, _ -> new SendQueue(this, key));
  }

  Location unlessClosed(Location location) {
    return isClosed && location.mayComeBack()
        ? new Location.Gone(new SenderTerminated())
        : location;
  }

  boolean isClosed() {
    return isClosed;
  }

  void onBusy(SendQueue queue) {
    busy.add(queue);
    scheduleTick();
  }

  void onIdle(SendQueue queue, boolean isRetired) {
    busy.remove(queue);
    if (isRetired) {
      queues.remove(queue.key, queue);
    }
  }

  /** Returns the queues of a directory that have messages without an outcome. */
  public List<SendQueue> busyQueues(Directory directory) {
    return busy.stream().filter(queue -> queue.key.directory().equals(directory)).toList();
  }

  /** Counts the messages to a restartable member that are waiting or in flight. */
  public int unsettled(Directory directory, ActorId id) {
    SendQueue queue = queues.get(new Key(directory, id));
    return queue == null ? 0 : queue.read(RankQueue::unsettled);
  }

  /** Returns the messages that wait for a member, because its owner no longer restarts it. */
  public void abandon(Directory directory, ActorId id, FailureCause why) {
    SendQueue queue = queues.get(new Key(directory, id));
    if (queue != null) {
      queue.abandon(directory.locate(id) instanceof Location.Gone gone ? gone.why() : why);
    }
  }

  /**
   * Completes when each message that was posted so far has its outcome, or no host to go to. It
   * does not wait for a replica that its shard can do without.
   */
  public CompletableFuture<Done> flush(Duration timeout) {
    return flush(
        busy.stream()
            .filter(it -> !it.key.directory().isDispensable(it.member().owner().rank().value())),
        timeout);
  }

  /** Like {@link #flush(Duration)}, but only for the receivers that have unsent messages. */
  public CompletableFuture<Done> flush(Receivers receivers, Duration timeout) {
    return flush(
        receivers.inboxes().stream()
            .map(inbox -> queues.get(new Key(receivers.directory(), inbox.port().owner())))
            .filter(queue -> queue != null && queue.isBehind()),
        timeout);
  }

  private CompletableFuture<Done> flush(Stream<SendQueue> awaited, Duration timeout) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    pollFlush(awaited.toList(), router.nanos(), done);
    return Background.completeOnTimeout(done, Done.getInstance(), timeout);
  }

  private void pollFlush(List<SendQueue> awaited, long since, CompletableFuture<Done> done) {
    if (awaited.stream().noneMatch(queue -> queue.read(it -> it.expectsOutcomeFrom(since)))) {
      done.complete(Done.getInstance());
    } else if (!done.isDone()) {
      Background.after(TICK).execute(() -> pollFlush(awaited, since, done));
    }
  }

  /** Returns all waiting messages, and lets no further one wait, because this node terminates. */
  public CompletableFuture<Done> close() {
    isClosed = true;
    busy.forEach(SendQueue::tick);
    return CompletableFuture.supplyAsync(Done::getInstance, returns);
  }

  private void scheduleTick() {
    if (!busy.isEmpty() && !isClosed && isTickScheduled.compareAndSet(false, true)) {
      Background.after(TICK).execute(this::tick);
    }
  }

  private void tick() {
    isTickScheduled.set(false);
    busy.forEach(SendQueue::tick);
    if (ticks.incrementAndGet() % TICKS_PER_REFRESH == 0) {
      busy.stream()
          .filter(queue -> queue.read(RankQueue::isStalled))
          .map(queue -> queue.key.directory())
          .distinct()
          .forEach(Directory::refresh);
    }
    scheduleTick();
  }
}
