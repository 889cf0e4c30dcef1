package io.rankmesh.internal.ask;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.cast.NodeMembers;
import io.rankmesh.internal.client.TerminationCause;
import io.rankmesh.protocol.cast.Replies;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.protocol.cast.Replies.Piece;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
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

  /** Returns true if the rank of each recipient had a proc when the placement was read. */
  boolean hasAllProcs() {
    return recipients.group().nodes().stream().mapToInt(node -> node.members().size()).sum()
        == recipients.size();
  }

  /** Fails the recipients whose rank had no proc when the placement was read. */
  void failAbsent() {
    BitSet there = new BitSet();
    for (NodeMembers node : recipients.group().nodes()) {
      node.members().ranks().map(recipients.positions()).forEach(there::set);
    }
    for (int i = there.nextClearBit(0); i < recipients.size(); i = there.nextClearBit(i + 1)) {
      settle(i, failure(i, FailureKind.PROC_LOST, "no proc runs on this rank"));
    }
  }

  /** Records the replies that a node reports. */
  void onReplies(Replies replies) {
    replies.pieces().forEach(this::onPiece);
    replies.failures().forEach((failure, rank) -> fail(recipients.positionOf(rank), failure));
  }

  /** Deserializes the reply for each recipient, so that they share no mutable value. */
  private void onPiece(Piece piece) {
    for (int position : positionsOf(piece.ranks()).filter(this::isNew).toArray()) {
      decode(piece).ifPresent(value -> settle(position, new Reply.Value<>(value)));
    }
  }

  /** Returns the value of a piece, or fails its recipients. */
  private Optional<R> decode(Piece piece) {
    try {
      return Optional.of(codec.decode(piece.value(), type));
    } catch (IllegalArgumentException | OutOfMemoryError e) {
      positionsOf(piece.ranks()).forEach(position -> fail(position, Failure.invalidReply(e)));
      return Optional.empty();
    }
  }

  /** Converts the ranks in a message from a node to positions. */
  private IntStream positionsOf(IntStream ranks) {
    return ranks.map(recipients::positionOf);
  }

  /** Returns whether a proc has a recipient that has neither replied nor failed. */
  boolean awaits(ProcId proc) {
    return isNew(recipients.positions().applyAsInt(proc.rank().value()));
  }

  /** Fails the recipient, if any, on a lost proc. */
  void onLost(ProcId proc, ProcHealth health) {
    int position = recipients.positions().applyAsInt(proc.rank().value());
    if (isNew(position)) {
      String cause = TerminationCause.ofProc(proc, health, recipients.member(position));
      FailureKind kind =
          health.isStoppedOnRequest() ? FailureKind.STOPPED_ON_REQUEST : FailureKind.PROC_LOST;
      settle(position, new Reply.Failure<>(kind, recipients.ranks()[position], cause));
    }
  }

  /** Records the termination of the world, which is the cause that failed agents wait for. */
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
      failure = failure(position, FailureKind.NO_REPLY, why);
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

  /** Stops waiting for the causes of agent failures. */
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
   * An agent terminates with its proc. Its failure is held back, because the cause of the proc's
   * loss follows soon and explains more.
   */
  private void fail(int position, Failure reported) {
    if (!isNew(position)) {
      return;
    }
    ActorId member = recipients.group().member(recipients.ranks()[position]);
    Reply.Failure<R> failure =
        new Reply.Failure<>(
            reported.kind(), recipients.ranks()[position], member + ": " + reported.cause());
    if (failure.kind() == FailureKind.INVALID_REPLY || failure.kind() == FailureKind.REPLY_LOST) {
      settle(position, failure);
    } else if (recipients.areAgents()) {
      heldBack.put(position, failure);
      termination.ifPresent(this::onWorldTerminated);
    } else if (failure.kind() == FailureKind.STOPPED_ON_REQUEST) {
      settle(position, failure);
    } else {
      unexplained.put(position, failure);
      settle(position, failure);
    }
  }

  private Reply.Failure<R> failure(int position, FailureKind kind, String why) {
    return new Reply.Failure<>(
        kind, recipients.ranks()[position], recipients.member(position) + ": " + why);
  }

  private Reply.Failure<R> failure(int position, TerminationCause cause) {
    return new Reply.Failure<>(
        FailureKind.WORLD_TERMINATED,
        recipients.ranks()[position],
        cause.of(recipients.member(position)));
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
