package io.rankmesh.internal.cast;

import static java.util.Objects.requireNonNull;

import io.rankmesh.actor.Reducer;
import io.rankmesh.protocol.cast.CastReply.Failure;
import io.rankmesh.protocol.cast.CastReply.Piece;
import io.rankmesh.protocol.cast.CastReply.Replies;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ValueOverlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Combines replies of this node's members and of other nodes, as far as the {@link ReductionTree}
 * allows. Runs the reducer and serializers, so it needs a thread that may block. Not thread-safe.
 */
final class CombinedReplies {
  private final PayloadCodec codec;
  private final Reducer<Object> reducer;
  private final ReductionTree<Object> tree = new ReductionTree<>(this::combine);
  private final SortedMap<Integer, Failure> failures = new TreeMap<>();

  /**
   * A value that is sent as it is, unless it has a sibling here.
   *
   * @param value empty if it has not been deserialized
   */
  private record Serialized(Payload payload, Optional<Object> value) {}

  @SuppressWarnings("unchecked") // only replies of the wrong type fail
  CombinedReplies(PayloadCodec codec, Reducer<?> reducer) {
    this.codec = codec;
    this.reducer = (Reducer<Object>) reducer;
  }

  /** Adds the reply of a member. A reply that the reducer does not accept fails alone. */
  void add(int rank, Payload payload) {
    Object reply;
    try {
      reply = codec.decode(payload, Object.class);
      combine(reducer.identity(), reply);
    } catch (RuntimeException | Error e) { // user code, whose errors must not stop the node
      failures.put(rank, Failure.invalidReply(e));
      return;
    }
    addBlock(rank, rank + 1, new Serialized(payload, Optional.of(reply)));
  }

  /** Adds replies and failures that are ready to be sent. */
  void add(Replies replies) {
    replies.failures().forEach((failure, rank) -> failures.put(rank, failure));
    for (Piece piece : replies.pieces()) {
      addBlock(piece.start(), piece.end(), new Serialized(piece.value(), Optional.empty()));
    }
  }

  private void addBlock(int start, int end, Object value) {
    try {
      tree.add(start, end, value);
    } catch (RuntimeException | Error reportedByTheCaller) {
      // Both values are passed on. The caller then fails as if they had come from different nodes.
    }
  }

  private Object combine(Object left, Object right) {
    return requireNonNull(
        reducer.combine(valueOf(left), valueOf(right)), () -> reducer + " returned null");
  }

  private Object valueOf(Object value) {
    return value instanceof Serialized other
        ? other.value().orElseGet(() -> codec.decode(other.payload(), Object.class))
        : value;
  }

  /** Serializes the combined replies. */
  Replies result() {
    List<Piece> pieces = new ArrayList<>();
    for (ReductionTree.Block<Object> block : tree.blocks()) {
      try {
        Payload value =
            block.value() instanceof Serialized other
                ? other.payload()
                : codec.encode(block.value());
        pieces.add(new Piece(block.start(), block.end(), value));
      } catch (RuntimeException | Error e) { // such as an OutOfMemoryError
        Failure failure = Failure.invalidReply(e);
        IntStream.range(block.start(), block.end()).forEach(rank -> failures.put(rank, failure));
      }
    }
    return new Replies(pieces, ValueOverlay.of(failures));
  }
}
