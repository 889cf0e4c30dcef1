package io.rankmesh.internal.messaging;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Carries out what the {@link RankQueue} of one member decides, under a lock. Thread-safe. */
public final class SendQueue {
  final Outbox.Key key;
  private final Outbox outbox;
  private final RankQueue<Entry> queue;
  private boolean isBusy;
  private boolean isRetired;

  /** Whether a task is sending the waiting messages, which no new message may overtake. */
  private boolean isCatchingUp;

  SendQueue(Outbox outbox, Outbox.Key key) {
    LinkSettings link = outbox.router.links.settings();
    long timeout = key.directory().patience().map(Duration::toNanos).orElse(link.delivery());
    this.outbox = outbox;
    this.key = key;
    this.queue = new RankQueue<>(timeout, link.fence(), outbox.returns, outbox.router.nanos());
  }

  public ActorId member() {
    return key.member();
  }

  /** Adds a message. The caller must then call {@link Entry#sendUnlessWaiting}. */
  synchronized Entry post(
      Outgoing message, int position, Location location, Outbox.Bodies bodies, long now) {
    if (isRetired) { // since the caller has looked it up
      return outbox.open(key).post(message, position, location, bodies, now);
    }
    if (!isBusy) {
      isBusy = true;
      outbox.onBusy(this);
    }
    Entry entry = new Entry(message, position, bodies, now);
    queue.setLocation(location, now);
    if (queue.add(entry, /* maySend= */ !isCatchingUp)) {
      entry.firstAttempt = entry.attempt();
    } else if (outbox.isClosed()) {
      tick(); // close() may have missed this message, and no timer runs any more
    } else {
      advance();
    }
    return entry;
  }

  /** Locates the member again, and sends or returns the messages for which that is due. */
  public synchronized void tick() {
    long now = outbox.router.nanos();
    Location location = outbox.unlessClosed(key.directory().locate(member()));
    queue.setLocation(location, now);
    queue.tick(this::expire, now);
    advance();
    if (queue.isEmpty()) {
      isBusy = false;
      isRetired |= !location.mayComeBack() || key.directory().patience().isPresent();
      outbox.onIdle(this, isRetired);
    }
  }

  private FailureCause expire() {
    outbox.router.onExpired(member());
    return key.directory()
        .patience()
        .<FailureCause>map(FailureCause.TimedOut::new)
        .orElseGet(() -> new MemberUnavailable(key.directory().whyUnavailable(member())));
  }

  synchronized void abandon(FailureCause why) {
    queue.abandon(why);
    tick();
  }

  /** Returns the waiting messages to their senders, on the calling thread. */
  public void returnWaiting(FailureCause why) {
    read(RankQueue::removeWaiting).forEach(message -> message.returned(why));
  }

  /** Returns whether any message has yet to be sent, or sent again. */
  public synchronized boolean isBehind() {
    return queue.isBehind() || isCatchingUp;
  }

  synchronized <T> T read(Function<RankQueue<Entry>, T> query) {
    return query.apply(queue);
  }

  private void advance() {
    if (!isCatchingUp && queue.hasNext()) {
      isCatchingUp = true;
      Background.EXECUTOR.execute(this::catchUp);
    }
  }

  /** Sends waiting messages. Each member has its own task for that, which may run serializers. */
  private void catchUp() {
    Map<Entry, Outgoing> attempts = new LinkedHashMap<>();
    synchronized (this) {
      while (queue.hasNext()) {
        Entry next = queue.next();
        attempts.put(next, next.attempt());
      }
    }
    SendBatch batch = new SendBatch(outbox.router);
    attempts.forEach((entry, it) -> batch.add(it, entry.position, entry.to(), entry.bodies));
    batch.send();
    batch.returnRefused();
    synchronized (this) {
      isCatchingUp = false;
      advance();
    }
  }

  /** A message in this queue. It passes the outcome of each attempt to the queue. */
  final class Entry extends RankQueue.Entry implements Outgoing.Listener, Receipt {
    private final int position;
    private final Outbox.Bodies bodies;
    private boolean isAwaited;
    private @Nullable Outgoing firstAttempt; // only the posting thread uses it

    Entry(Outgoing message, int position, Outbox.Bodies bodies, long now) {
      super(message, now);
      this.position = position;
      this.bodies = bodies;
    }

    void sendUnlessWaiting(SendBatch batch, Outbox.Bodies atOnce) {
      if (firstAttempt != null) {
        batch.add(firstAttempt, position, to(), atOnce);
        firstAttempt = null;
      }
    }

    void onPosted() {
      queue.onPosted(this);
    }

    private Outgoing attempt() {
      isAwaited = queue.isProbing() || message().isAwaited();
      return message().attempt(this);
    }

    @Override
    public boolean isAwaited() {
      return isAwaited;
    }

    @Override
    public void onBegun() {
      synchronized (SendQueue.this) {
        queue.onBegun(this);
        advance();
      }
    }

    @Override
    public void onReturned(ReturnedMessage returned) {
      synchronized (SendQueue.this) {
        queue.onReturned(this, returned.cause(), outbox.router.nanos());
        advance();
      }
    }

    @Override
    public void whenBound(LongConsumer action) {
      bound.thenAccept(to -> action.accept(to.incarnation()));
    }

    @Override
    public void whenRefused(Runnable action) {
      synchronized (SendQueue.this) {
        watchRefusal(action);
      }
    }

    @Override
    public boolean hasBegun() {
      return read(_ -> state == RankQueue.State.TAKEN);
    }

    @Override
    public void dropOutdated() {
      synchronized (SendQueue.this) {
        queue.dropOutdated(this, new MemberUnavailable("its replica is not ready"));
      }
    }

    @Override
    public boolean withdraw() {
      return read(it -> it.withdraw(this, new MemberUnavailable("its ask has ended")));
    }
  }
}
