package io.rankmesh.internal.cast;

import io.rankmesh.protocol.cast.Replies;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.protocol.cast.Replies.Piece;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.ValueOverlay;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replies to an ask that a node has collected and not sent yet, by the caller's rank. Not
 * thread-safe.
 */
final class ReplyBatch {
  /** Size from which replies gain nothing by sharing a message. */
  static final int FULL_BYTES = 64 * 1024;

  private final SortedMap<Integer, Payload> serialized = new TreeMap<>();
  private final SortedMap<Integer, Failure> failures = new TreeMap<>();
  private long sizeBytes;

  void addReply(int rank, Payload reply) {
    serialized.put(rank, reply);
    sizeBytes += reply.size();
  }

  void addFailure(int rank, Failure failure) {
    failures.put(rank, failure);
  }

  boolean isEmpty() {
    return serialized.isEmpty() && failures.isEmpty();
  }

  boolean isFull() {
    return sizeBytes >= FULL_BYTES;
  }

  /**
   * Returns the messages to send. Equal replies of neighbours are one piece. A large piece is a
   * message of its own, so that no other piece waits for it or fails with it.
   */
  List<Replies> messages() {
    List<Replies> messages = new ArrayList<>();
    List<Piece> small = new ArrayList<>();
    for (Run<Payload> run : ValueOverlay.<Payload>of(serialized).runs()) {
      Piece piece = new Piece(run.start(), run.end(), run.value());
      if (piece.value().size() < FULL_BYTES) {
        small.add(piece);
      } else {
        messages.add(new Replies(List.of(piece), ValueOverlay.empty()));
      }
    }
    if (!small.isEmpty() || !failures.isEmpty()) {
      messages.add(0, new Replies(small, ValueOverlay.of(failures)));
    }
    return messages;
  }
}
