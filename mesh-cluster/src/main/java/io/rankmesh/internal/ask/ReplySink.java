package io.rankmesh.internal.ask;

import static java.util.Objects.requireNonNull;

import akka.Done;
import io.rankmesh.Ask.ReplyConsumer;
import io.rankmesh.Gathered;
import io.rankmesh.Reduced;
import io.rankmesh.Reply;
import io.rankmesh.topology.ValueMesh;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Processes the replies to a request. Receives exactly one reply per position. Called by one thread
 * at a time.
 *
 * @param <R> type of the replies
 * @param <T> type of the result
 */
public interface ReplySink<R, T> {
  /** Processes the reply of the recipient at this position. */
  void onReply(int position, Reply<R> reply);

  /** Returns the result when all recipients have replied or failed. */
  T result();

  /** Returns whether the sink does nothing with a reply before it has all of them. */
  default boolean onlyCollects() {
    return false;
  }

  /** Collects all replies, and converts them to the result. */
  static <R, T> ReplySink<R, T> gather(int size, Function<Gathered<R>, T> result) {
    @SuppressWarnings("unchecked")
    Reply<R>[] replies = (Reply<R>[]) new Reply<?>[size];
    return new ReplySink<>() {
      @Override
      public void onReply(int position, Reply<R> reply) {
        replies[position] = reply;
      }

      @Override
      public boolean onlyCollects() {
        return true;
      }

      @Override
      public T result() {
        return result.apply(
            new Gathered<>(ValueMesh.of(replies.length, position -> replies[position])));
      }
    };
  }

  /** Takes the value of the only reply, and throws like {@link Gathered#valuesOrThrow}. */
  static <R> ReplySink<R, R> one() {
    return new ReplySink<>() {
      private @Nullable Reply<R> only;

      @Override
      public void onReply(int position, Reply<R> reply) {
        only = reply;
      }

      @Override
      public R result() {
        return only instanceof Reply.Value<R>(R value)
            ? value
            : new Gathered<>(ValueMesh.of(1, _ -> requireNonNull(only))).valuesOrThrow().get(0);
      }
    };
  }

  /** Shows each reply to an observer before a sink gets it. */
  static <R, T> ReplySink<R, T> observing(ReplySink<R, T> sink, ReplyConsumer<R> observer) {
    return intercepting(
        sink,
        (position, reply) -> {
          observer.accept(position, reply);
          sink.onReply(position, reply);
        });
  }

  /** Returns a sink with the result of another, whose replies go to an interceptor instead. */
  static <R, T> ReplySink<R, T> intercepting(ReplySink<R, T> sink, ReplyConsumer<R> interceptor) {
    return new ReplySink<>() {
      @Override
      public void onReply(int position, Reply<R> reply) {
        interceptor.accept(position, reply);
      }

      @Override
      public boolean onlyCollects() {
        return sink.onlyCollects();
      }

      @Override
      public T result() {
        return sink.result();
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
      public Done result() {
        return Done.getInstance();
      }
    };
  }

  /** Combines the replies in rank order, with the grouping of the {@link ReductionTree}. */
  static <R> ReplySink<R, Reduced<R>> reduce(R identity, BinaryOperator<R> op) {
    return new ReplySink<>() {
      private final ReductionTree<R> tree = new ReductionTree<>(this::combine);
      private final TreeMap<Integer, Reply.Failure<R>> failed = new TreeMap<>();

      private R combine(R left, R right) {
        return Objects.requireNonNull(
            op.apply(left, right), "the function of reduce returned null");
      }

      @Override
      public void onReply(int position, Reply<R> reply) {
        if (reply instanceof Reply.Failure<R> failure) {
          failed.put(position, failure);
        } else {
          tree.add(position, ((Reply.Value<R>) reply).value());
        }
      }

      @Override
      public Reduced<R> result() {
        return new Reduced<>(tree.result().orElse(identity), failed);
      }
    };
  }
}
