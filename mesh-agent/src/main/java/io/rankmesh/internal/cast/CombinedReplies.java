package io.rankmesh.internal.cast;

import io.rankmesh.actor.Reducer;
import io.rankmesh.internal.cast.ReplyParts.ReplyCodec;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.CastReply.Combined;
import io.rankmesh.protocol.cast.CastReply.Piece;
import io.rankmesh.protocol.cast.MemberReply.Failure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.MessageSplitter;
import io.rankmesh.topology.ValueOverlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Combines the replies of adjacent ranks in rank order, as long as the result fits into a message.
 * Each input is the reply of a member, or a {@link Part} from another node.
 */
final class CombinedReplies implements ReplyParts {
  private final ReplyCodec codec;
  private final Reducer<Object> reducer;

  /**
   * Replies of adjacent ranks that another node has combined.
   *
   * @param end last rank plus 1
   * @param value empty when all of these ranks have failed
   */
  record Part(int end, Optional<Payload> value, SortedMap<Integer, Failure> failures) {}

  @SuppressWarnings("unchecked") // only replies of the wrong type fail
  CombinedReplies(ReplyCodec codec, Reducer<?> reducer) {
    this.codec = codec;
    this.reducer = (Reducer<Object>) reducer;
  }

  /** Returns the replies in a message from another node, by their first rank. */
  static SortedMap<Integer, Part> partsOf(Combined combined) {
    TreeMap<Integer, Part> parts = new TreeMap<>();
    for (Piece piece : combined.pieces()) {
      parts.put(piece.start(), new Part(piece.end(), piece.value(), new TreeMap<>()));
    }
    combined
        .failures()
        .forEach(
            (failure, rank) -> parts.floorEntry(rank).getValue().failures().put(rank, failure));
    return parts;
  }

  @Override
  public List<CastReply> of(SortedMap<Integer, Object> replies, CastEnvelope cast) {
    List<Streak> streaks = new ArrayList<>();
    Streak streak = new Streak(cast);
    for (Map.Entry<Integer, Object> next : replies.entrySet()) {
      if (!streak.isContinuedBy(next)) {
        split(streak, streaks);
        streak = new Streak(cast);
      }
      streak.add(next);
    }
    split(streak, streaks);
    return MessageSplitter.split(streaks, PART_BYTES, Streak::size).stream()
        .map(CombinedReplies::message)
        .toList();
  }

  private static CastReply message(List<Streak> part) {
    List<Piece> pieces = new ArrayList<>();
    SortedMap<Integer, Failure> failures = new TreeMap<>();
    for (Streak streak : part) {
      pieces.add(new Piece(streak.start(), streak.end, streak.payload));
      failures.putAll(streak.failures);
    }
    return new Combined(pieces, ValueOverlay.of(failures));
  }

  /** Adds a streak as one piece, or as two halves if it is larger than a message. */
  private void split(Streak streak, List<Streak> streaks) {
    List<Map.Entry<Integer, Object>> replies = streak.replies;
    if (replies.isEmpty()) {
      return;
    }
    if (streak.encode()) {
      streaks.add(streak);
      return;
    }
    int middle = replies.size() / 2;
    for (List<Map.Entry<Integer, Object>> half :
        List.of(replies.subList(0, middle), replies.subList(middle, replies.size()))) {
      Streak some = new Streak(streak.cast);
      half.forEach(some::add);
      split(some, streaks);
    }
  }

  /**
   * Replies of consecutive ranks. The message with their combined reply also reports the ranks that
   * have failed.
   */
  private final class Streak {
    /** Maximum number of failures that fit into one message. */
    private static final int FAILURES = 200;

    private final CastEnvelope cast;
    private final List<Map.Entry<Integer, Object>> replies = new ArrayList<>();
    private final SortedMap<Integer, Failure> failures = new TreeMap<>();
    private int end;
    private Object value;
    private Optional<Payload> payload = Optional.empty();

    Streak(CastEnvelope cast) {
      this.cast = cast;
    }

    int start() {
      return replies.get(0).getKey();
    }

    boolean isContinuedBy(Map.Entry<Integer, Object> next) {
      int more = next.getValue() instanceof Part part ? part.failures().size() : 1;
      return replies.isEmpty() || next.getKey() == end && failures.size() + more <= FAILURES;
    }

    void add(Map.Entry<Integer, Object> next) {
      replies.add(next);
      int rank = next.getKey();
      end = next.getValue() instanceof Part part ? part.end() : rank + 1;
      try {
        if (next.getValue() instanceof Failure failure) {
          failures.put(rank, failure);
        } else if (next.getValue() instanceof Part part) {
          failures.putAll(part.failures());
          part.value().ifPresent(some -> append(codec.codec().decode(some, Object.class)));
        } else {
          append(reducer.combine(reducer.identity(), next.getValue())); // fails for the wrong type
        }
      } catch (RuntimeException | Error e) { // user code, whose errors must not stop the node
        fail(rank, "cannot be combined: " + e);
      }
    }

    private void append(Object reply) {
      Object both = value == null ? reply : reducer.combine(value, reply);
      if (both == null) {
        throw new IllegalStateException(reducer + " returned null");
      }
      value = both;
    }

    private void fail(int from, String why) {
      for (int rank = from; rank < end; rank++) {
        failures.putIfAbsent(rank, ReplyCodec.bad(cast, why));
      }
    }

    /** Serializes the combined reply. Returns false if the streak must be sent in halves. */
    boolean encode() {
      try {
        payload = Optional.ofNullable(value).map(codec::encode);
      } catch (IllegalArgumentException e) {
        if (replies.size() > 1) {
          return false;
        }
        fail(start(), e.getMessage());
      }
      return true;
    }

    int size() {
      int size = RUN_BYTES + payload.map(encoded -> (int) encoded.size()).orElse(0);
      for (Failure failure : failures.values()) {
        size += RUN_BYTES + failure.cause().length();
      }
      return size;
    }
  }
}
