package io.rankmesh.internal.cast;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.cast.ReplyParts.ReplyCodec;
import io.rankmesh.protocol.cast.Branch;
import io.rankmesh.protocol.cast.BranchMessage.Confirmed;
import io.rankmesh.protocol.cast.BranchMessage.Replied;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.MemberReply;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.ValueOverlay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Collects and sends the replies of this node's members to one ask. If replies are combined, those
 * of downstream nodes are collected too, and the result is sent to the node that forwarded the ask.
 * Thread-safe.
 *
 * <p>The failure of an intermediate node loses no replies: each node keeps its replies until they
 * have reached the caller. If the upstream node does not confirm this in time, they are sent to the
 * caller directly.
 */
final class ReplyCollector {
  /**
   * Time after the ask's timeout at which replies are dropped, because the caller is no longer
   * waiting.
   */
  private static final long LATE = Duration.ofSeconds(1).toNanos();

  private static final long FIRST_FLUSH = Duration.ofMillis(50).toNanos();
  private static final long LONGEST_WAIT = Duration.ofMillis(400).toNanos();

  private final Casts casts;
  final CastEnvelope envelope;
  private final CastAsk ask;
  private final Members members;
  private final List<?> messages;
  private final ReplyParts parts;
  private final long until;
  private final long confirmWithin;
  private final Map<Long, Batch> unconfirmed =
      new HashMap<>(); // only used by the node's actor for casts
  private long batches;
  private final BitSet gone = new BitSet(); // only used by the node's actor for casts
  private final int[] positions; // of the members on this node, by the caller's rank
  private final long arrived = System.nanoTime();

  /**
   * The positions that have not replied: of members on this node and, if replies are combined, on
   * downstream nodes. This field and those below are guarded by this.
   */
  private final BitSet awaited = new BitSet();

  private SortedMap<Integer, Object> fresh = new TreeMap<>();
  private int replied; // number of members on this node that have replied
  private long medianTime;
  private List<Replied> received = new ArrayList<>(); // whose replies are in fresh
  private long wait = FIRST_FLUSH;
  private long flushAt = System.nanoTime() + FIRST_FLUSH;

  /** Replies that were sent upstream and have not reached the caller yet. */
  private record Batch(
      List<CastReply> replies, List<Replied> received, long sentAt, AtomicInteger open) {}

  /**
   * Creates a collector without replies.
   *
   * @throws IllegalArgumentException if the request cannot be deserialized or has no component for
   *     the reply reference
   */
  ReplyCollector(
      Casts casts, CastEnvelope envelope, CastAsk ask, Members members, List<?> messages) {
    this.casts = casts;
    this.envelope = envelope;
    this.ask = ask;
    this.members = members;
    this.messages = messages;
    if (isCollectedHere()) {
      messages.forEach(message -> Template.check(message, ask.slot()));
    }
    this.parts = ReplyParts.of(ask, new ReplyCodec(casts.codec, Integer.MAX_VALUE));
    this.until = System.nanoTime() + ask.timeout().toNanos() + LATE;
    this.confirmWithin = Math.min(casts.links.settings().lease(), ask.timeout().toNanos() / 4);
    this.positions = positions(envelope.members());
    Arrays.stream(positions).forEach(awaited::set);
    if (areCombined()) {
      waitFor(envelope.branches());
    }
  }

  private boolean areCombined() {
    return ask.reducer().isPresent();
  }

  private void waitFor(List<Branch> branches) {
    for (Branch branch : branches) {
      Arrays.stream(positions(branch.members())).forEach(awaited::set);
      waitFor(branch.below());
    }
  }

  private int[] positions(ValueOverlay<Long> some) {
    return some.ranks().map(envelope::position).toArray();
  }

  /**
   * Returns the request for a member. If replies are collected here, it has its own reply
   * reference.
   */
  Object request(int index) {
    Object message = messages.get(messages.size() == 1 ? 0 : index);
    return isCollectedHere()
        ? Template.with(
            message,
            ask.slot(),
            Template.replyTo(casts.system, ask.timeout(), reply -> give(index, reply)))
        : message;
  }

  /** Records that a member cannot receive the request. */
  void missed(int index, UndeliverableReason why) {
    give(index, CastFailures.failure(envelope, members.ranks()[index], why));
  }

  private void give(int index, Object reply) {
    change(
        () -> {
          if (awaited.get(positions[index])) {
            awaited.clear(positions[index]);
            fresh.put(positions[index], reply);
            replied(index);
          }
        });
  }

  private void replied(int index) {
    replied++;
    if (replied == (positions.length + 1) / 2) {
      medianTime = System.nanoTime() - arrived;
    }
    if (replied == positions.length) {
      casts.open.keep(times(members.ranks()[index], System.nanoTime() - arrived));
    }
  }

  /** Returns which members have not replied yet, or empty if all members on this node have. */
  synchronized Optional<ReplyTimes> progress() {
    return replied == positions.length ? Optional.empty() : Optional.of(times(-1, 0));
  }

  private ReplyTimes times(int slowest, long slowestTime) {
    IntStream missing =
        IntStream.range(0, positions.length)
            .filter(i -> awaited.get(positions[i]))
            .map(i -> members.ranks()[i]);
    return new ReplyTimes(
        ask.replyTo().path(),
        envelope.world(),
        envelope.actor(),
        messages.get(0).getClass(),
        positions.length,
        replied == positions.length ? RankSet.none() : RankSet.of(missing),
        arrived,
        slowest,
        slowestTime,
        medianTime,
        ask.caller());
  }

  /** Updates the replies, and triggers a flush if they are complete. */
  private void change(Runnable change) {
    synchronized (this) {
      change.run();
      if (!awaited.isEmpty()) {
        return;
      }
    }
    casts.collected(this);
  }

  /** Adds the replies of a downstream node. */
  void onReplied(Replied replied) {
    change(
        () -> {
          received.add(replied);
          CombinedReplies.partsOf(replied.replies())
              .forEach(
                  (start, part) -> {
                    fresh.put(start, part);
                    awaited.clear(start, part.end());
                  });
        });
  }

  /**
   * Stops waiting for the members on a downstream node, because the request could not be delivered
   * there. The caller has been notified.
   */
  void stopWaitingFor(CastEnvelope returned) {
    change(() -> Arrays.stream(positions(returned.members())).forEach(awaited::clear));
  }

  /** Records that replies have reached the caller. */
  void onConfirmed(long number) {
    Batch batch = unconfirmed.get(number);
    if (batch != null && batch.open.decrementAndGet() == 0) {
      unconfirmed.remove(number);
      confirm(batch.received);
      removeIfDone();
    }
  }

  /** Sends the replies that are due, or drops the ask after its timeout. */
  void tick() {
    long now = System.nanoTime();
    if (now - until > 0) {
      progress().ifPresent(casts.open::keep);
      casts.open.remove(this);
      return;
    }
    resend(now);
    findGone();
    if (isDue(now)) {
      flush();
    }
  }

  private synchronized boolean isDue(long now) {
    if (fresh.isEmpty() || now - flushAt < 0) {
      return false;
    }
    wait = areCombined() ? Math.min(LONGEST_WAIT, 2 * wait) : FIRST_FLUSH;
    flushAt = now + wait;
    return true;
  }

  /**
   * Records a failure for each member whose actor has terminated. The actor may have replied just
   * before, so a member fails only if it is found gone twice.
   */
  private void findGone() {
    BitSet silent = awaitedNow();
    for (int i = 0; i < positions.length; i++) {
      if (silent.get(positions[i]) && members.isGone(i)) {
        if (gone.get(i)) {
          String cause = envelope.member(members.ranks()[i]) + ": " + members.causeOfLoss(i);
          give(i, new MemberReply.Failure(FailureKind.ACTOR_TERMINATED, cause));
        }
        gone.set(i);
      }
    }
  }

  private synchronized BitSet awaitedNow() {
    return (BitSet) awaited.clone();
  }

  /** Sends the replies collected since the last flush. */
  void flush() {
    SortedMap<Integer, Object> replies;
    List<Replied> contained;
    synchronized (this) {
      replies = fresh;
      fresh = new TreeMap<>();
      contained = received;
      received = new ArrayList<>();
    }
    send(parts.of(replies, envelope), contained);
    removeIfDone();
  }

  private void send(List<CastReply> replies, List<Replied> contained) {
    if (ask.parent().isEmpty()) {
      replies.forEach(ask.replyTo()::tell);
      confirm(contained);
    } else if (!replies.isEmpty()) {
      long number = ++batches;
      AtomicInteger open = new AtomicInteger(replies.size());
      unconfirmed.put(number, new Batch(replies, contained, System.nanoTime(), open));
      for (CastReply reply : replies) {
        casts.reply(ask.parent().get(), envelope.id(), number, (CastReply.Combined) reply);
      }
    }
  }

  /** Sends replies to the caller if the upstream node has not confirmed them in time. */
  private void resend(long now) {
    List<Batch> late =
        unconfirmed.values().stream().filter(batch -> now - batch.sentAt > confirmWithin).toList();
    for (Batch batch : late) {
      for (CastReply reply : batch.replies) {
        ask.replyTo().tell(new CastReply.Resent((CastReply.Combined) reply));
      }
      confirm(batch.received);
    }
    if (unconfirmed.values().removeAll(late)) {
      removeIfDone();
    }
  }

  private static void confirm(List<Replied> replies) {
    replies.forEach(one -> one.replyTo().tell(new Confirmed(one.cast(), one.number())));
  }

  private synchronized void removeIfDone() {
    if (awaited.isEmpty() && fresh.isEmpty() && unconfirmed.isEmpty()) {
      casts.open.remove(this);
    }
  }

  private boolean isCollectedHere() {
    return ask.slot() != CastAsk.OWN_REPLY_REFS;
  }
}
