package io.rankmesh.internal.ask;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Tracks which receivers have replied and which have failed. The first result for each receiver
 * wins.
 */
final class GatherState<R> {
  private final Receivers receivers;
  private final Class<R> type;
  private final PayloadCodec codec;
  private final ReplySink<R, ?> sink;
  private final BitSet awaited = new BitSet();

  /** The failures that wait for a more precise cause. */
  private final List<AskFailure> heldBack = new ArrayList<>();

  GatherState(Receivers receivers, Class<R> type, PayloadCodec codec, ReplySink<R, ?> sink) {
    this.receivers = receivers;
    this.type = type;
    this.codec = codec;
    this.sink = sink;
  }

  /** Records that the receiver at this position gets the request. */
  void await(int position) {
    awaited.set(position);
  }

  boolean isComplete() {
    return awaited.isEmpty();
  }

  boolean isToAgents() {
    return receivers.member(0).name().equals(ProcMessage.AGENT_NAME);
  }

  /** Returns whether a receiver at this position was asked, and has neither replied nor failed. */
  boolean awaits(int position) {
    return position >= 0 && awaited.get(position);
  }

  /** Returns the positions of the receivers that are {@linkplain #awaits awaited}. */
  int[] outstanding() {
    return awaited.stream().toArray();
  }

  /** Deserializes and records the reply of a rank in the world. */
  void onReply(int rank, MessageBody body) {
    int position = receivers.position(rank);
    if (!awaits(position)) {
      return;
    }
    if (body.payload().isEmpty() && body.message() instanceof AskFailure skip) { // from this node
      fail(skip);
      return;
    }
    if (body.payload().isEmpty()
        && type.isInstance(body.message())) { // immutable, and from this node
      settle(position, new Reply.Value<>(type.cast(body.message())));
      return;
    }
    Payload reply = body.payload().orElseGet(() -> codec.encode(body.message()));
    if (reply.manifest().equals(AskFailure.NAME)) { // an error reply, or a skip
      fail(codec.consume(reply, AskFailure.class));
      return;
    }
    R value;
    try {
      value = codec.consume(reply, type);
    } catch (IllegalArgumentException | OutOfMemoryError e) {
      fail(AskFailure.invalid(rank, e));
      return;
    }
    settle(position, new Reply.Value<>(value));
  }

  /** Records a reported failure, or holds it back if the loss of a proc may yet explain it. */
  void onFailure(AskFailure failure, CachedWorld world) {
    boolean isLoss =
        failure.cause() instanceof FailureCause.ProcLost lost
            && (isToAgents() || !lost.isPlanned());
    if (!isLoss && !failure.mayHideLoss()) {
      fail(failure);
    } else if (world.end().isPresent() || world.rank(failure.rank()).live().isEmpty()) {
      explain(failure, world);
    } else {
      heldBack.add(failure);
    }
  }

  boolean hasHeldBack() {
    return !heldBack.isEmpty();
  }

  /** Returns whether a held-back failure shows that a whole proc is ending. */
  boolean expectsLoss() {
    return isToAgents()
        || heldBack.stream()
            .anyMatch(failure ->
                failure.cause() instanceof FailureCause.NoSuchName missing
                    && missing.name().actor().isEmpty());
  }

  /**
   * For each held-back failure whose proc is now known to be lost, records that loss as the cause.
   */
  void explainLosses(CachedWorld world) {
    heldBack.stream()
        .filter(failure -> world.rank(failure.rank()).loss().isPresent())
        .forEach(failure -> explain(failure, world));
  }

  /** Stops waiting for the causes of the held-back failures. */
  void releaseHeldBack(CachedWorld world) {
    heldBack.forEach(failure -> explain(failure, world));
    heldBack.clear();
  }

  /** Records a failure with the end of its proc or world as the cause, if there is one. */
  private void explain(AskFailure failure, CachedWorld world) {
    int position = receivers.position(failure.rank());
    Optional<ProcHealth> loss = world.rank(failure.rank()).loss();
    if (loss.isPresent()) {
      onLost(position, loss.get());
    } else if (world.end().isPresent()) {
      onTerminated(position, world.end().get());
    } else {
      fail(failure);
    }
  }

  /** Fails a receiver, because its proc has ended. */
  void onLost(int position, ProcHealth end) {
    ActorId member = receivers.member(position);
    String effect = isToAgents() ? "" : "\n  so " + name(position) + " cannot reply";
    fail(position, end.loss(member.owner()), "proc " + member.owner() + " " + end + effect);
  }

  /** Fails all outstanding receivers, because the world has terminated. */
  void failOutstanding(TerminationCause cause) {
    for (int position : outstanding()) {
      onTerminated(position, cause);
    }
  }

  private void onTerminated(int position, TerminationCause termination) {
    FailureCause cause = new FailureCause.WorldTerminated(termination.how());
    fail(position, cause, name(position) + ": " + cause);
  }

  /**
   * Records a failure for a receiver whose request was still waiting to be sent when it timed out.
   */
  void onUnsent(int position) {
    String why = receivers.directory().whyUnavailable(receivers.member(position));
    fail(AskFailure.undeliverable(receivers.ranks()[position], new MemberUnavailable(why)));
  }

  /**
   * Fails a receiver that has not replied in time. The text starts with what is known of its proc.
   */
  void onTimeout(int position, String why, CachedWorld world) {
    CachedRank rank = world.rank(receivers.ranks()[position]);
    String rootCause =
        rank.loss()
            .or(() ->
                rank.proc().map(ProcInfo::health).filter(ProcHealth.Unreachable.class::isInstance))
            .map(health -> "proc " + rank.id() + " " + health + "\n  so ")
            .orElse("");
    fail(position, new FailureCause.NoReply(why), rootCause + name(position) + ": " + why);
  }

  /** Returns the name of a receiver. An agent is named after its proc. */
  private String name(int position) {
    return isToAgents()
        ? receivers.member(position).owner().toString()
        : receivers.nameOf(position);
  }

  private void fail(AskFailure failure) {
    int position = receivers.position(failure.rank());
    fail(position, failure.cause(), receivers.nameOf(position) + ": " + failure.message());
  }

  private void fail(int position, FailureCause cause, String message) {
    if (awaits(position)) {
      settle(position, new Reply.Failure<>(receivers.ranks()[position], cause, message));
    }
  }

  private void settle(int position, Reply<R> result) {
    awaited.clear(position);
    sink.onReply(position, result);
  }
}
