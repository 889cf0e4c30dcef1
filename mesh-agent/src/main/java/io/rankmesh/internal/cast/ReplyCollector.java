package io.rankmesh.internal.cast;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Collects the replies of this node's members to one ask. Sends them in batches: when all have
 * arrived, when a batch is full, and periodically, so that a slow member delays no others.
 * Thread-safe. Keeps no part of the request.
 *
 * <p>A reply is serialized on the thread that replies, which may then modify it.
 */
final class ReplyCollector {
  /**
   * Time after the ask's timeout at which replies are dropped, because the caller is no longer
   * waiting.
   */
  private static final long LATE = Duration.ofSeconds(1).toNanos();

  private static final long FLUSH_INTERVAL = Duration.ofMillis(50).toNanos();

  private final OpenAsks asks;
  private final CastId id;
  private final CastAsk ask;
  private final Members members;
  private final Class<?> requestType;
  private final int[] positions; // of the members on this node, by the caller's rank
  private final boolean[] hasBegun; // visible to whoever sees that the member has terminated
  private final BitSet gone = new BitSet(); // only used by tick
  private final long arrived = AwakeClock.nanos();

  /** The positions that have not replied. This field and those below are guarded by this. */
  private final BitSet awaited = new BitSet();

  private ReplyBatch batch = new ReplyBatch();
  private int serializing; // replies that are neither awaited nor in a batch
  private int sending; // batches that the link does not have yet
  private int replied; // number of members on this node that have replied
  private long medianTime;
  private long flushAt = arrived + FLUSH_INTERVAL;

  /** Creates a collector that receives nothing until it is {@linkplain #open opened}. */
  ReplyCollector(OpenAsks asks, CastEnvelope envelope, Members members, Class<?> requestType) {
    this.asks = asks;
    this.id = envelope.id();
    this.ask = envelope.ask().orElseThrow();
    this.members = members;
    this.requestType = requestType;
    this.positions = envelope.positions().toArray();
    this.hasBegun = new boolean[positions.length];
    IntStream.of(positions).forEach(awaited::set);
  }

  /** Starts to receive replies. */
  void open() {
    for (int i = 0; i < positions.length; i++) {
      int index = i;
      asks.refs.open(replyName(index), reply -> onReply(index, reply));
    }
  }

  private void close() {
    for (int i = 0; i < positions.length; i++) {
      asks.refs.close(replyName(i));
    }
    asks.remove(id, this);
  }

  private String replyName(int index) {
    return ReplyRefs.nameOf(ask.id(), members.ranks()[index]);
  }

  /** Returns the request for a member, with the member's own reply reference. */
  Object request(int index, Object message) {
    hasBegun[index] = true;
    return ask.slot() == CastAsk.OWN_REPLY_REFS
        ? message
        : Template.with(message, ask.slot(), asks.refs.ref(replyName(index)));
  }

  /** Records that a member cannot receive the request. */
  void missed(int index, UndeliverableReason why) {
    fail(index, OpenAsks.undeliverable(why));
  }

  private synchronized void fail(int index, Failure failure) {
    if (settle(index)) {
      batch.addFailure(positions[index], failure);
      flushIfComplete();
    }
  }

  private void onReply(int index, Object reply) {
    if (beginSerializing(index)) {
      endSerializing(serialize(positions[index], reply)).ifPresent(this::send);
    }
  }

  private synchronized boolean beginSerializing(int index) {
    boolean isFirst = settle(index);
    serializing += isFirst ? 1 : 0;
    return isFirst;
  }

  /** Returns the action that adds the serialized reply, or its failure, to a batch. */
  private Consumer<ReplyBatch> serialize(int position, Object reply) {
    try {
      Payload payload = asks.codec.encode(reply);
      return to -> to.addReply(position, payload);
    } catch (RuntimeException | Error e) { // such as an OutOfMemoryError
      return to -> to.addFailure(position, Failure.invalidReply(e));
    }
  }

  /** Returns the batch if this thread must send it now. */
  private synchronized Optional<ReplyBatch> endSerializing(Consumer<ReplyBatch> add) {
    serializing--;
    add.accept(batch);

    return isComplete() || batch.isFull() ? Optional.of(takeBatch()) : Optional.empty();
  }

  /** Marks a member as having replied or failed. Returns false if it had before. */
  private boolean settle(int index) {
    if (!awaited.get(positions[index])) {
      return false;
    }
    awaited.clear(positions[index]);
    replied++;
    if (replied == (positions.length + 1) / 2) {
      medianTime = AwakeClock.nanos() - arrived;
    }
    if (replied == positions.length) {
      asks.keep(times(members.ranks()[index], AwakeClock.nanos() - arrived));
    }
    return true;
  }

  /** Returns which members have not replied yet, or empty if none on this node is awaited. */
  synchronized Optional<ReplyTimes> progress() {
    return Optional.of(times(-1, 0)).filter(times -> !times.missing().isEmpty());
  }

  private ReplyTimes times(int slowest, long slowestTime) {
    IntStream missing =
        IntStream.range(0, positions.length)
            .filter(i -> awaited.get(positions[i]))
            .map(i -> members.ranks()[i]);
    return new ReplyTimes(
        ask.id(),
        members.world(),
        members.actor(),
        requestType,
        positions.length,
        replied == positions.length ? RankSet.none() : RankSet.of(missing),
        arrived,
        slowest,
        slowestTime,
        medianTime,
        ask.caller());
  }

  /** Sends the replies that are due, and stops waiting for the others after the timeout. */
  void tick(long now) {
    findGone();
    synchronized (this) {
      if (now - arrived > ask.timeout().toNanos() + LATE) {
        progress().ifPresent(asks::keep);
        awaited.clear();
      }
      if (!batch.isEmpty() && (isComplete() || now - flushAt >= 0)) {
        flushAt = now + FLUSH_INTERVAL;
        flush();
      }
      closeIfDone();
    }
  }

  /**
   * Records a failure for each member whose actor has terminated. Its reply may be on its way
   * through another actor, so a member fails only if it is found gone twice. The {@link
   * LocalFanout} reports a request that a planned stop has kept from beginning, as not delivered.
   */
  private void findGone() {
    BitSet silent = awaitedNow();
    for (int i = 0; i < positions.length; i++) {
      if (silent.get(positions[i])
          && members.isGone(i)
          && (hasBegun[i] || !OpenAsks.isPlanned(members.missing(i)))) {
        if (gone.get(i)) {
          fail(i, members.failure(i));
        }
        gone.set(i);
      }
    }
  }

  private synchronized BitSet awaitedNow() {
    return (BitSet) awaited.clone();
  }

  /** Returns true if the member has not replied to an ask that is not long-running. */
  synchronized boolean awaits(ActorId member) {
    int index = Arrays.binarySearch(members.ranks(), member.owner().rank().value());
    return index >= 0
        && awaited.get(positions[index])
        && member.name().equals(members.actor())
        && member.world().equals(members.world())
        && !ask.isLongRunning();
  }

  /** Returns true if all replies so far, and the failures of terminated members, are passed on. */
  synchronized boolean isFlushed() {
    return batch.isEmpty()
        && serializing == 0
        && sending == 0
        && IntStream.range(0, positions.length)
            .noneMatch(i -> awaited.get(positions[i]) && members.isGone(i));
  }

  private boolean isComplete() {
    return awaited.isEmpty() && serializing == 0;
  }

  private void flushIfComplete() {
    if (isComplete() && !batch.isEmpty()) {
      flush();
    }
  }

  private void flush() {
    ReplyBatch taken = takeBatch();
    asks.serializers.execute(() -> send(taken));
  }

  private ReplyBatch takeBatch() {
    ReplyBatch taken = batch;
    batch = new ReplyBatch();
    sending++;
    return taken;
  }

  private void send(ReplyBatch taken) {
    try {
      taken.messages().forEach(replies -> asks.send(ask, replies));
    } finally {
      synchronized (this) {
        sending--;
        closeIfDone();
      }
    }
  }

  private synchronized void closeIfDone() {
    if (isComplete() && batch.isEmpty() && sending == 0) {
      close();
    }
  }
}
