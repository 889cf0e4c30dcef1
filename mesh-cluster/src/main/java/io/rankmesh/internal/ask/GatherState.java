package io.rankmesh.internal.ask;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.client.TerminationCause;
import io.rankmesh.protocol.cast.Branch;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.CastReply.Piece;
import io.rankmesh.protocol.cast.MemberReply;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Run;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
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
  private int missing;

  GatherState(Recipients recipients, Class<R> type, PayloadCodec codec, ReplySink<R, ?> sink) {
    this.recipients = recipients;
    this.type = type;
    this.codec = codec;
    this.sink = sink;
    this.missing = recipients.size();
  }

  boolean isComplete() {
    return missing == 0;
  }

  /** Returns the failures whose exact cause is not known, by position. */
  SortedMap<Integer, Reply.Failure<R>> unexplained() {
    return unexplained;
  }

  /** Fails the recipients whose rank had no proc when the placement was read. */
  void failAbsent() {
    BitSet there = new BitSet();
    for (Branch node : recipients.group().nodes()) {
      node.members().ranks().map(recipients.positions()).forEach(there::set);
    }
    for (int i = there.nextClearBit(0); i < recipients.size(); i = there.nextClearBit(i + 1)) {
      settle(i, failure(i, FailureKind.PROC_LOST, "no proc runs on this rank"));
    }
  }

  /** Records a reply that a recipient sent directly. */
  void onDirectReply(int position, Object result) {
    if (isNew(position)) {
      settle(
          position,
          type.isInstance(result)
              ? new Reply.Value<>(type.cast(result))
              : failure(
                  position,
                  FailureKind.INVALID_REPLY,
                  "its reply is a " + result.getClass().getName() + ", not a " + type.getName()));
    }
  }

  /** Records the replies that a node reports for its members. */
  void onReply(CastReply reply) {
    if (reply instanceof CastReply.Replies batch) {
      batch.replies().runs().forEach(this::onRun);
    } else if (reply instanceof CastReply.Combined combined) {
      onCombined(combined, sink::combined);
    } else if (reply instanceof CastReply.Resent resent) {
      onCombined(resent.replies(), sink::resent);
    }
  }

  private void onCombined(CastReply.Combined batch, BiConsumer<Piece, R> consumer) {
    batch.pieces().forEach(piece -> onPiece(piece, consumer));
    batch
        .failures()
        .forEach((failure, rank) -> onFailure(recipients.positionOf(rank), reported(failure)));
  }

  private void onRun(Run<MemberReply> run) {
    if (run.value() instanceof MemberReply.Failure failure) {
      eachNew(run, position -> fail(position, reported(failure)));
      return;
    }
    try {
      Reply<R> value =
          new Reply.Value<>(codec.decode(((MemberReply.Value) run.value()).value(), type));
      eachNew(run, position -> settle(position, value));
    } catch (IllegalArgumentException e) {
      eachNew(run, position -> settle(position, bad(position, e)));
    }
  }

  private void eachNew(Run<?> run, IntConsumer action) {
    run.ranks().map(recipients::positionOf).filter(this::isNew).forEach(action);
  }

  /**
   * Records a combined reply. All recipients in its range have replied, except those reported as
   * failed.
   */
  private void onPiece(Piece piece, BiConsumer<Piece, R> consumer) {
    missing -= piece.end() - piece.start() - replied.get(piece.start(), piece.end()).cardinality();
    replied.set(piece.start(), piece.end());
    unexplained.subMap(piece.start(), piece.end()).clear();
    try {
      piece
          .value()
          .map(value -> codec.decode(value, type))
          .ifPresent(value -> consumer.accept(piece, value));
    } catch (IllegalArgumentException e) {
      for (int i = piece.start(); i < piece.end(); i++) {
        sink.onReply(i, bad(i, e));
      }
    }
  }

  private void onFailure(int position, Reply.Failure<R> failure) {
    if (isNew(position)) {
      fail(position, failure);
    } else {
      unexplained.put(position, failure);
      sink.onReply(position, failure);
    }
  }

  /** Fails the recipient, if any, on a lost proc. */
  void onLost(ProcId proc, ProcHealth health) {
    int position = recipients.positions().applyAsInt(proc.rank().value());
    if (isNew(position)) {
      String cause = TerminationCause.ofProc(proc, health, recipients.member(position));
      settle(position, new Reply.Failure<>(FailureKind.PROC_LOST, cause));
    }
  }

  /** Fails all outstanding recipients, because the world has terminated. */
  void onWorldTerminated(TerminationCause loss) {
    for (int i : outstanding()) {
      settle(i, new Reply.Failure<>(FailureKind.WORLD_TERMINATED, loss.of(recipients.member(i))));
    }
  }

  /** Fails all outstanding recipients, because the timeout has expired. */
  void onTimeout(String why) {
    releaseHeldBack();
    for (int i : outstanding()) {
      Reply.Failure<R> failure = failure(i, FailureKind.NO_REPLY, why);
      unexplained.put(i, failure);
      settle(i, failure);
    }
  }

  private int[] outstanding() {
    return IntStream.range(0, recipients.size()).filter(i -> !replied.get(i)).toArray();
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
  private void fail(int position, Reply.Failure<R> failure) {
    if (recipients.areAgents() && failure.kind() != FailureKind.INVALID_REPLY) {
      heldBack.put(position, failure);
      return;
    }
    if (failure.kind() != FailureKind.INVALID_REPLY) {
      unexplained.put(position, failure);
    }
    settle(position, failure);
  }

  private Reply.Failure<R> reported(MemberReply.Failure failure) {
    return new Reply.Failure<>(failure.kind(), failure.cause());
  }

  private Reply.Failure<R> bad(int position, IllegalArgumentException e) {
    return failure(position, FailureKind.INVALID_REPLY, "its reply: " + e.getMessage());
  }

  private Reply.Failure<R> failure(int position, FailureKind kind, String why) {
    return new Reply.Failure<>(kind, recipients.member(position) + ": " + why);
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
