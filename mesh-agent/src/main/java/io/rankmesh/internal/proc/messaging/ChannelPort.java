package io.rankmesh.internal.proc.messaging;

import akka.Done;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ChannelClosed;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.messaging.Port;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.topology.ActorId;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving side of a channel. It exists from the first message or from the opening, whichever
 * comes first, and keeps messages until it is open. Thread-safe. The receiver is never called under
 * a lock.
 */
final class ChannelPort extends Port {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelPort.class);

  private final ActorId actor;
  private final String name;

  private final Queue<Arrival> waiting = new ArrayDeque<>(); // guarded by "this"
  private final CompletableFuture<Done> whenClosed = new CompletableFuture<>();

  /** Is null until no message waits, and after the close. */
  private volatile @Nullable Receiver<?> receiver;

  private volatile Optional<FailureCause> closed = Optional.empty();

  private record Receiver<M>(Class<M> messages, Consumer<M> consumer) {
    void accept(Object message) {
      consumer.accept(messages.cast(message));
    }
  }

  ChannelPort(ActorId actor, String name, Router router) {
    super(router);
    this.actor = actor;
    this.name = name;
  }

  /** Passes the waiting messages to the receiver on this thread, and later ones as they arrive. */
  <M> void open(Class<M> messages, Consumer<M> consumer) {
    Receiver<M> opened = new Receiver<>(messages, consumer);
    for (Arrival next = nextOrOpen(opened); next != null; next = nextOrOpen(opened)) {
      receive(opened, next);
    }
  }

  private synchronized @Nullable Arrival nextOrOpen(Receiver<?> opened) {
    if (waiting.isEmpty() && closed.isEmpty()) {
      receiver = opened;
    }
    return waiting.poll();
  }

  /** Passes a message to the receiver, now or when it is set. Returns the reason for a refusal. */
  @Override
  protected Optional<FailureCause> accept(Arrival message) {
    message.content(); // fails now if it can't be read
    Receiver<?> current = receiver;
    if (current == null) {
      synchronized (this) {
        current = receiver;
        if (current == null) {
          if (closed.isEmpty()) {
            waiting.add(message);
          }
          return closed;
        }
      }
    }
    return receive(current, message);
  }

  private Optional<FailureCause> receive(Receiver<?> current, Arrival incoming) {
    Object message = incoming.content();
    if (!current.messages().isInstance(message)) {
      // A link can't return one waiting message and go on with the next.
      close(
          "has closed the channel %s, because it expected a %s and got a %s"
              .formatted(name, current.messages().getName(), message.getClass().getName()),
          /* isFailure= */ true);
      return closed;
    }
    if (incoming.claim()) {
      try {
        current.accept(message);
      } catch (Throwable e) { // must harm neither the link nor the sender
        LOG.error(
            "{}: the receiver of the channel {} has failed", actor, name, Throwables.readable(e));
      }
      incoming.confirm();
    }
    return Optional.empty();
  }

  /** Closes the port for a cause that continues a sentence about its actor. */
  void close(String cause, boolean isFailure) {
    close(new ChannelClosed(actor, cause, isFailure));
  }

  /** Returns the waiting messages and all later ones. The first reason is kept. */
  void close(FailureCause why) {

    synchronized (this) {
      if (closed.isPresent()) {
        return;
      }
      closed = Optional.of(why);
      receiver = null;

      waiting.clear();
    }
    returnWaiting();
    whenClosed.complete(Done.getInstance());
  }

  /** Completes on the thread that closes the port. */
  CompletableFuture<Done> whenClosed() {
    return whenClosed;
  }

  @Override
  public boolean isClosed() {
    return closed.isPresent();
  }

  @Override
  public Optional<FailureCause> whyClosed() {
    return closed;
  }
}
