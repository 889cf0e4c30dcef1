package io.rankmesh.internal.ask;

import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues the replies to an ask as they arrive, and deserializes them in batches. Only {@link
 * #readInto} must be called by one thread at a time.
 */
final class ReplyReader<R> {
  private static final int MAX_DEFERRED_REPLIES = 64;
  private static final int MAX_DEFERRED_BYTES = 4096;

  private final Class<R> type;
  private final PayloadCodec codec;
  private final Queue<MessageEnvelope> unread = new ConcurrentLinkedQueue<>();

  /** How many more replies may wait for a batch, which avoids waking a thread for each. */
  private final AtomicInteger deferrable;

  private volatile @Nullable MessageEnvelope current; // the one that is being deserialized
  private boolean isAbandoned;

  /**
   * @param deferrable how many replies nobody needs before the next one
   */
  ReplyReader(Class<R> type, PayloadCodec codec, int deferrable) {
    this.type = type;
    this.codec = codec;
    this.deferrable = new AtomicInteger(Math.min(deferrable, MAX_DEFERRED_REPLIES));
  }

  static int rankOf(MessageEnvelope reply) {
    return reply.sender().owner().rank().value();
  }

  /** Queues a reply. Returns true if the queued ones should be read now. */
  boolean add(MessageEnvelope reply) {
    unread.add(reply);
    return deferrable.decrementAndGet() < 0
        || (reply.body().needsReading() && reply.body().size() > MAX_DEFERRED_BYTES);
  }

  void stopDeferring() {
    deferrable.set(0);
  }

  /** Records the queued replies. Returns false if there were none. */
  boolean readInto(GatherState<R> state) {
    boolean hasRead = false;
    for (MessageEnvelope reply = unread.poll(); reply != null; reply = unread.poll()) {
      hasRead = true;
      if (state.awaitsRank(rankOf(reply))) {
        Object value = read(reply);
        if (value instanceof AskFailure failure) { // also an error reply, or a skip
          state.fail(failure);
        } else {
          state.onValue(rankOf(reply), type.cast(value), reply.headers().labels());
        }
      }
    }
    return hasRead;
  }

  /** Passes the queued replies on without reading them, and defers no further ones. */
  void drainTo(Consumer<Object> other) {
    stopDeferring();
    for (MessageEnvelope reply = unread.poll(); reply != null; reply = unread.poll()) {
      other.accept(reply);
    }
  }

  private Object read(MessageEnvelope reply) {
    MessageBody body = reply.body();
    if (!body.needsReading()
        && (body.message() instanceof AskFailure || type.isInstance(body.message()))) {
      return body.message();
    }
    current = reply;
    Object value = deserialize(reply);
    synchronized (this) {
      current = null;
      if (isAbandoned) {
        throw new CancellationException("the ask has given up on this reply");
      }
    }
    return value;
  }

  private Object deserialize(MessageEnvelope reply) {
    Payload payload = reply.body().payload().orElseGet(() -> codec.encode(reply.body().message()));
    try {
      return payload.manifest().equals(AskFailure.NAME)
          ? codec.consume(payload, AskFailure.class)
          : codec.consume(payload, type);
    } catch (IllegalArgumentException | OutOfMemoryError e) {
      return AskFailure.invalid(rankOf(reply), e);
    }
  }

  Class<R> type() {
    return type;
  }

  /** Returns the reply that is being deserialized. */
  Optional<MessageEnvelope> current() {
    return Optional.ofNullable(current);
  }

  /**
   * Gives up if this reply is still being deserialized. The action then runs in place of the
   * reading thread, which records nothing any more.
   */
  @SuppressWarnings("ReferenceEquality")
  synchronized void abandon(MessageEnvelope reply, Runnable action) {
    if (current == reply && !isAbandoned) {
      isAbandoned = true;
      action.run();
    }
  }
}
