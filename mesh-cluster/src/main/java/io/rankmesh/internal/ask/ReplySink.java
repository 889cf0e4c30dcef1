package io.rankmesh.internal.ask;

import akka.Done;
import io.rankmesh.Accumulator;
import io.rankmesh.Gathered;
import io.rankmesh.Reduced;
import io.rankmesh.Reply;
import io.rankmesh.ReplyConsumer;
import io.rankmesh.actor.Reducer;
import io.rankmesh.protocol.cast.CastReply.Piece;
import io.rankmesh.topology.ValueMesh;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Processes the replies to a request. Receives exactly one reply per position, separately or as
 * part of a combined one. Called by one thread at a time.
 *
 * @param <R> type of the replies
 * @param <T> type of the result
 */
public interface ReplySink<R, T> {
  /** Processes the reply of the recipient at this position. */
  void onReply(int position, Reply<R> reply);

  /** Processes a combined reply. Called only if the request has a reducer. */
  default void combined(Piece piece, R value) {
    throw new IllegalStateException("replies were combined without a reducer: " + piece);
  }

  /**
   * Processes a combined reply that may also be contained in another one, before or after this
   * call. Called only if the request has a reducer.
   */
  default void resent(Piece piece, R value) {
    combined(piece, value);
  }

  /**
   * Returns the result when all recipients have replied or failed.
   *
   * @param explained more precise failures for some of the recipients
   */
  T result(Map<Integer, Reply.Failure<R>> explained);

  /** Collects all replies. */
  static <R> ReplySink<R, Gathered<R>> gather(int size) {
    @SuppressWarnings("unchecked")
    Reply<R>[] replies = (Reply<R>[]) new Reply<?>[size];
    return new ReplySink<>() {
      @Override
      public void onReply(int position, Reply<R> reply) {
        replies[position] = reply;
      }

      @Override
      public Gathered<R> result(Map<Integer, Reply.Failure<R>> explained) {
        explained.forEach((position, failure) -> replies[position] = failure);
        return new Gathered<>(ValueMesh.of(replies.length, position -> replies[position]));
      }
    };
  }

  /** Passes on each reply as it arrives. */
  static <R> ReplySink<R, Done> stream(ReplyConsumer<R> consumer) {
    return new ReplySink<>() {
      @Override
      public void onReply(int position, Reply<R> reply) {
        consumer.accept(position, reply);
      }

      @Override
      public Done result(Map<Integer, Reply.Failure<R>> explained) {
        return Done.getInstance();
      }
    };
  }

  /** Folds the replies into a running value in order of arrival. */
  static <R, A> ReplySink<R, Reduced<A>> accumulate(
      A start, Accumulator<A, R> op, Consumer<A> running) {
    return new ReplySink<>() {
      private final TreeMap<Integer, Reply.Failure<A>> failed = new TreeMap<>();
      private A value = start;

      @Override
      public void onReply(int position, Reply<R> reply) {
        if (reply instanceof Reply.Failure<R> failure) {
          fail(position, failure);
        } else {
          value = op.apply(value, position, ((Reply.Value<R>) reply).value());
          running.accept(value);
        }
      }

      @Override
      public Reduced<A> result(Map<Integer, Reply.Failure<R>> explained) {
        explained.forEach(this::fail);
        return new Reduced<>(value, failed);
      }

      private void fail(int position, Reply.Failure<R> failure) {
        failed.put(position, new Reply.Failure<>(failure.kind(), failure.cause()));
      }
    };
  }

  /** Combines the replies in rank order. */
  static <R> ReplySink<R, Reduced<R>> reduce(Reducer<R> reducer) {
    return new Reduction<>(reducer);
  }

  /**
   * The combined replies of {@link #reduce}. Adjacent replies are combined immediately, others when
   * the gap between them is closed.
   */
  final class Reduction<R> implements ReplySink<R, Reduced<R>> {
    private final Reducer<R> reducer;
    private final TreeMap<Integer, Part<R>> parts = new TreeMap<>(); // by start; none are adjacent
    private final TreeMap<Integer, Part<R>> resent = new TreeMap<>(); // may be contained in parts
    private final TreeMap<Integer, Reply.Failure<R>> failed = new TreeMap<>();

    /** The combined replies up to {@code end}, exclusive. */
    private record Part<R>(int end, R value) {}

    private Reduction(Reducer<R> reducer) {
      this.reducer = reducer;
    }

    @Override
    public void onReply(int position, Reply<R> reply) {
      if (reply instanceof Reply.Failure<R> failure) {
        failed.put(position, failure);
      } else {
        put(position, new Part<>(position + 1, ((Reply.Value<R>) reply).value()));
      }
    }

    @Override
    public void combined(Piece piece, R value) {
      failed.subMap(piece.start(), piece.end()).clear(); // they replied after all
      put(piece.start(), new Part<>(piece.end(), value));
    }

    @Override
    public void resent(Piece piece, R value) {
      failed.subMap(piece.start(), piece.end()).clear();
      if (!contains(resent, piece.start(), piece.end())) {
        resent.subMap(piece.start(), piece.end()).clear();
        resent.put(piece.start(), new Part<>(piece.end(), value));
      }
    }

    private static boolean contains(TreeMap<Integer, ? extends Part<?>> parts, int start, int end) {
      Map.Entry<Integer, ? extends Part<?>> before = parts.floorEntry(start);
      return before != null && before.getValue().end() >= end;
    }

    private void put(int start, Part<R> part) {
      int from = start;
      Part<R> joined = part;
      Map.Entry<Integer, Part<R>> before = parts.floorEntry(start);
      if (before != null && before.getValue().end() == start) {
        from = before.getKey();
        joined = join(before.getValue(), part);
      }
      Part<R> after = parts.remove(part.end());
      parts.put(from, after == null ? joined : join(joined, after));
    }

    private Part<R> join(Part<R> left, Part<R> right) {
      return new Part<>(right.end(), reducer.combine(left.value(), right.value()));
    }

    @Override
    public Reduced<R> result(Map<Integer, Reply.Failure<R>> explained) {
      failed.putAll(explained);
      resent.forEach(
          (start, part) -> {
            if (!contains(parts, start, part.end())) {
              put(start, part);
            }
          });
      R value =
          parts.values().stream()
              .map(Part::value)
              .reduce(reducer::combine)
              .orElseGet(reducer::identity);
      return new Reduced<>(value, failed);
    }
  }
}
