package io.rankmesh.internal.ask;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.AskFailure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Tracks which recipients have replied and which have failed. The first result for each recipient
 * wins.
 */
final class GatherState<R> {
  private final Recipients recipients;
  private final Class<R> type;
  private final PayloadCodec codec;
  private final ReplySink<R, ?> sink;
  private final BitSet replied = new BitSet();
  private final SortedMap<Integer, Reply.Failure<R>> unexplained = new TreeMap<>();
  private final Map<Integer, Reply.Failure<R>> heldBack = new HashMap<>();
  private Optional<TerminationCause> termination = Optional.empty();
  private int missing;

  GatherState(Gather.Request<R, ?> request, PayloadCodec codec) {
    this.recipients = request.recipients();
    this.type = request.messages().replies();
    this.codec = codec;
    this.sink = request.sink();
    this.missing = recipients.size();
  }

  boolean isComplete() {
    return missing == 0;
  }

  /** Returns the failures whose exact cause is not known, by position. */
  SortedMap<Integer, Reply.Failure<R>> unexplained() {
    return unexplained;
  }

  /** Returns true if the rank of each recipient had a proc when the locations were read. */
  boolean hasAllProcs() {
    return recipients.group().size() == recipients.size();
  }

  /** Fails the recipients whose rank had no proc when the locations were read. */
  void failAbsent() {
    BitSet there = new BitSet();
    recipients.group().ranks().map(recipients.positions()).forEach(there::set);
    for (int i = there.nextClearBit(0); i < recipients.size(); i = there.nextClearBit(i + 1)) {
      FailureCause absent = new FailureCause.ProcLost(recipients.proc(i), "is not running");
      settle(i, failure(i, absent, "no proc runs on this rank"));
    }
  }

  /** Deserializes and records the reply of a rank in the world. */
  void onReply(int rank, Payload reply) {
    int position = recipients.positions().applyAsInt(rank);
    if (!isNew(position)) {
      return;
    }
    if (reply.manifest().equals(AskFailure.class.getName())) { // the error of a StatusReply
      onFailure(codec.consume(reply, AskFailure.class));
      return;
    }
    R value;
    try {
      value = codec.consume(reply, type);
    } catch (IllegalArgumentException | OutOfMemoryError e) {
      onFailure(AskFailure.invalid(rank, e));
      return;
    }
    settle(position, new Reply.Value<>(value));
  }

  /** Returns whether a proc has a recipient that has neither replied nor failed. */
  boolean awaits(ProcId proc) {
    return isNew(recipients.positions().applyAsInt(proc.rank().value()));
  }

  /** Fails the recipient, if any, on a lost proc. */
  void onLost(ProcId proc, ProcHealth health) {
    int position = recipients.positions().applyAsInt(proc.rank().value());
    if (isNew(position)) {
      String message = describeLoss(proc, health, recipients.member(position));
      settle(
          position, new Reply.Failure<>(recipients.ranks()[position], health.loss(proc), message));
    }
  }

  /** Returns why a proc, or an actor on it, no longer replies. */
  static String describeLoss(ProcId proc, ProcHealth health, MeshName member) {
    String cause = "proc " + proc + " " + health;
    return member.equals(proc) ? cause : cause + "\n  so " + member + " cannot reply";
  }

  /**
   * Records the termination of the world. It becomes the cause of the agents' failures that were
   * still waiting for one.
   */
  void onWorldTerminated(TerminationCause cause) {
    termination = Optional.of(cause);
    heldBack.keySet().stream().filter(this::isNew).forEach(i -> settle(i, failure(i, cause)));
    heldBack.clear();
  }

  /** Fails all outstanding recipients, because the world has terminated. */
  void failOutstanding(TerminationCause cause) {
    for (int i : outstanding().toArray()) {
      settle(i, failure(i, cause));
    }
  }

  /** Fails an outstanding recipient, because its timeout has expired. */
  void onTimeout(int position, String why) {
    Reply.Failure<R> failure = heldBack.remove(position);
    if (failure == null) {
      failure = failure(position, new FailureCause.NoReply(why), why);
      unexplained.put(position, failure);
    }
    settle(position, failure);
  }

  /** Returns the positions of the recipients that have neither replied nor failed. */
  IntStream outstanding() {
    return IntStream.range(0, recipients.size()).filter(this::isNew);
  }

  /** Returns whether failures of agents are being held back until their cause is reported. */
  boolean hasHeldBack() {
    return !heldBack.isEmpty();
  }

  /** Stops waiting for the causes of held-back failures, and records the failures as reported. */
  void releaseHeldBack() {
    heldBack.forEach(
        (position, failure) -> {
          if (isNew(position)) {
            settle(position, failure);
          }
        });
    heldBack.clear();
  }

  /**
   * Records a failure that was reported for a recipient. The failure of an agent is held back,
   * because an agent terminates only with its proc. The cause of the proc's loss follows soon, and
   * is more precise.
   */
  void onFailure(AskFailure reported) {
    int position = recipients.positions().applyAsInt(reported.rank());
    if (!isNew(position)) {
      return;
    }
    ActorId member = recipients.group().member(recipients.ranks()[position]);
    FailureCause cause = reported.cause();
    Reply.Failure<R> failure =
        new Reply.Failure<>(reported.rank(), cause, member + ": " + reported.message());
    if (cause instanceof FailureCause.ErrorReply
        || cause instanceof FailureCause.InvalidReply
        || cause instanceof FailureCause.ReplyLost) {
      settle(position, failure);
    } else if (recipients.areAgents()) {
      heldBack.put(position, failure);
      termination.ifPresent(this::onWorldTerminated);
    } else if (cause.isPlanned()) {
      settle(position, failure);
    } else {
      unexplained.put(position, failure);
      settle(position, failure);
    }
  }

  private Reply.Failure<R> failure(int position, FailureCause cause, String why) {
    return new Reply.Failure<>(
        recipients.ranks()[position], cause, recipients.member(position) + ": " + why);
  }

  private Reply.Failure<R> failure(int position, TerminationCause cause) {
    return new Reply.Failure<>(
        recipients.ranks()[position],
        new FailureCause.WorldTerminated(cause.how()),
        recipients.member(position) + ": the world " + cause.how());
  }

  private boolean isNew(int position) {
    return position >= 0 && position < recipients.size() && !replied.get(position);
  }

  private void settle(int position, Reply<R> result) {
    replied.set(position);
    missing--;
    sink.onReply(position, result);
  }
}
