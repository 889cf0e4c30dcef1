package io.rankmesh.internal.cast;

import io.rankmesh.actor.Reducer;
import io.rankmesh.protocol.cast.BranchMessage.Replied;
import io.rankmesh.protocol.cast.CastReply.Failure;
import io.rankmesh.protocol.cast.CastReply.Piece;
import io.rankmesh.protocol.cast.CastReply.Replies;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ValueOverlay;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The replies to an ask that a node has collected and not sent yet, by the caller's rank. Not
 * thread-safe.
 */
final class ReplyBatch {
  /** Size from which replies gain nothing by sharing a message. */
  static final int FULL_BYTES = 64 * 1024;

  private final SortedMap<Integer, Payload> serialized = new TreeMap<>();
  private final SortedMap<Integer, Failure> failures = new TreeMap<>();
  private final List<Replied> received = new ArrayList<>();
  private long sizeBytes;

  void addReply(int rank, Payload reply) {
    serialized.put(rank, reply);
    sizeBytes += reply.size();
  }

  void addFailure(int rank, Failure failure) {
    failures.put(rank, failure);
  }

  /** Adds the combined replies of a downstream node. */
  void addReceived(Replied replied) {
    received.add(replied);
  }

  boolean isEmpty() {
    return serialized.isEmpty() && failures.isEmpty() && received.isEmpty();
  }

  boolean isFull() {
    return sizeBytes >= FULL_BYTES;
  }

  /** Returns the messages of downstream nodes, which wait for a confirmation. */
  List<Replied> received() {
    return received;
  }

  /** Returns the ranks whose replies {@link #combined} combines. */
  IntStream ranksToCombine() {
    return IntStream.concat(
        serialized.keySet().stream().mapToInt(rank -> rank),
        received.stream().flatMapToInt(replied -> replied.replies().replied()));
  }

  /**
   * Returns the messages for an ask without a reducer. Equal replies of neighbours are one piece.
   */
  List<Replies> separate() {
    List<Piece> pieces =
        ValueOverlay.<Payload>of(serialized).runs().stream()
            .map(run -> new Piece(run.start(), run.end(), run.value()))
            .toList();
    return messages(new Replies(pieces, ValueOverlay.of(failures)));
  }

  /** Returns the messages for an ask with a reducer. Needs a thread that may block. */
  List<Replies> combined(PayloadCodec codec, Reducer<?> reducer) {
    CombinedReplies combined = new CombinedReplies(codec, reducer);
    combined.add(new Replies(List.of(), ValueOverlay.of(failures)));
    serialized.forEach(combined::add);
    received.forEach(replied -> combined.add(replied.replies()));
    return messages(combined.result());
  }

  /**
   * A large piece is a message of its own, so that no other piece waits for it or fails with it.
   */
  private static List<Replies> messages(Replies all) {
    List<Replies> messages = new ArrayList<>();
    List<Piece> small = new ArrayList<>();
    for (Piece piece : all.pieces()) {
      if (piece.value().size() < FULL_BYTES) {
        small.add(piece);
      } else {
        messages.add(new Replies(List.of(piece), ValueOverlay.empty()));
      }
    }
    if (!small.isEmpty() || !all.failures().isEmpty()) {
      messages.add(0, new Replies(small, all.failures()));
    }
    return messages;
  }
}
