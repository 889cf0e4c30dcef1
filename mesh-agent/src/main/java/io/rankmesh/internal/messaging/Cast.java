package io.rankmesh.internal.messaging;

import static java.util.Objects.requireNonNull;

import akka.Done;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.link.UndeliveredLog;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.SendMemory;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Serialized messages for many receivers, ready to be sent as one envelope for each. Receivers on
 * this node get the message object itself, unless they are members of a service.
 */
public final class Cast {
  private final Router router;
  private final Receivers receivers;
  private final Map<Integer, Message> ofRank = new HashMap<>();
  private @Nullable Message ofAll; // null if each receiver has its own message
  private long payloadBytes;
  private Optional<SentRequests> sent = Optional.empty();
  private Outbox.Bodies onOtherNode = (rank, node) -> Optional.empty();

  /** The two bodies of a message: one for receivers on this node, and one for all others. */
  private record Message(MessageBody here, MessageBody elsewhere) {}

  private Cast(Router router, Receivers receivers) {
    this.router = router;
    this.receivers = receivers;
  }

  /**
   * Serializes one message for all receivers.
   *
   * @throws IllegalArgumentException if that fails, or the message is too large
   */
  public static Cast ofAll(Router router, Receivers receivers, Object message) {
    Cast cast = new Cast(router, receivers);
    cast.ofAll = cast.add(message, router.codec.encode(message));
    return cast;
  }

  /**
   * Serializes a message for each receiver. Messages often differ only in a small part, such as the
   * reply reference, so consecutive messages share their large arrays if these are equal.
   *
   * @param messageOf creates a message from the rank in the world
   * @throws IllegalArgumentException as {@link #ofAll}
   */
  public static Cast ofEach(Router router, Receivers receivers, IntFunction<?> messageOf) {
    Cast cast = new Cast(router, receivers);
    Payload last = null;
    for (int rank : receivers.ranks().toArray()) {
      Object message = messageOf.apply(rank);
      Payload own = router.codec.encode(message);
      last = last == null ? own : own.sharingAttachmentsWith(last);
      cast.ofRank.put(rank, cast.add(message, last));
    }
    return cast;
  }

  /**
   * Serializes a message for each receiver that is valid only on the receiver's node.
   *
   * @param messageOf creates a message from the rank in the world and the address of its node. It
   *     is called again if the rank of a service moves before the message is delivered.
   * @throws IllegalArgumentException as {@link #ofAll}
   */
  public static Cast ofEachNode(
      Router router, Receivers receivers, BiFunction<Integer, String, ?> messageOf) {
    Map<Integer, String> nodes = new HashMap<>();
    receivers
        .byRoute()
        .forEach(
            (route, targets) ->
                targets.stream()
                    .map(Receivers::rankOf)
                    .forEach(
                        rank -> nodes.put(rank, route.nodeOf(rank).orElse(router.links.self()))));
    Cast cast =
        ofEach(router, receivers, rank -> messageOf.apply(rank, requireNonNull(nodes.get(rank))));
    cast.onOtherNode =
        (rank, node) ->
            node.equals(nodes.get(rank))
                ? Optional.empty()
                : Optional.of(router.serialize(messageOf.apply(rank, node)));
    return cast;
  }

  private Message add(Object message, Payload payload) {
    payloadBytes += payload.size();
    return new Message(
        MessageBody.serialized(message.getClass(), payload, same -> message),
        router.body(message.getClass(), payload));
  }

  /** Lets the outbox of a service record which envelopes it has sent. Call it before sending. */
  public void recordIn(SentRequests requests) {
    sent = Optional.of(requests);
  }

  /** Returns the memory that the envelopes need until their outcome, in bytes. */
  public long sizeBytes() {
    return payloadBytes + (long) SendMemory.ENVELOPE_BYTES * receivers.size();
  }

  /** Returns the size of the payloads to all nodes together. */
  public long transferBytes() {
    return ofAll == null ? payloadBytes : payloadBytes * receivers.byRoute().size();
  }

  /**
   * Sends the envelopes.
   *
   * @param onReturned receives each envelope that is not delivered
   * @param executor calls {@code onReturned}, unless the sending thread itself returns the envelope
   */
  public void send(Consumer<Undeliverable> onReturned, Executor executor) {
    Consumer<ReturnedMessage> handler = guarded(onReturned);
    Executor caller = thisThreadOr(executor);
    send(Router.CLIENT, Optional.empty(), message -> caller.execute(() -> handler.accept(message)));
  }

  /**
   * Sends the envelopes like {@link #send(Consumer, Executor)}, and returns their {@link Outcome}.
   */
  public CompletableFuture<Done> deliver(Consumer<Undeliverable> onReturned, Executor executor) {
    Outcome outcome =
        new Outcome(router, receivers.size(), guarded(onReturned), thisThreadOr(executor));
    send(Router.CLIENT, Optional.empty(), outcome);
    return outcome.future();
  }

  /** Sends the envelopes. They are requests if {@code replyTo} is present. */
  public void send(ActorId sender, Optional<ReplyAddress> replyTo, Outgoing.Listener listener) {
    Headers headers = new Headers(Labels.none(), receivers.slice(), replyTo, Optional.empty());
    Outgoing last = null;
    for (Map.Entry<Route, List<Target>> group : receivers.byRoute().entrySet()) {
      boolean isHere = router.isHere(group.getKey());
      List<Outgoing> messages = new ArrayList<>(group.getValue().size());
      for (Target target : group.getValue()) {
        Message message =
            ofAll == null ? requireNonNull(ofRank.get(Receivers.rankOf(target))) : ofAll;
        MessageBody body = isHere ? message.here() : message.elsewhere();
        last =
            ofAll == null || last == null
                ? new Outgoing(
                    new MessageEnvelope(sender, target.port(), body, headers), target, listener)
                : last.copyFor(target, body);
        messages.add(last);
      }
      if (group.getKey() instanceof Route.ToService service) {
        service.outbox().post(messages, onOtherNode, sent);
      } else {
        router.send(group.getKey(), messages);
      }
    }
  }

  /**
   * Returns an executor that runs tasks from the current thread directly, and passes the rest to
   * {@code other}. A fast sender then handles its own returned messages, so they don't pile up.
   */
  private static Executor thisThreadOr(Executor other) {
    Thread sender = Thread.currentThread();
    return task -> {
      if (sender.equals(Thread.currentThread())) {
        task.run();
      } else {
        other.execute(task);
      }
    };
  }

  /** Wraps a user's handler so that its exceptions are logged. */
  private Consumer<ReturnedMessage> guarded(Consumer<Undeliverable> handler) {
    UndeliveredLog log = router.links.undelivered();
    return message -> {
      try {
        handler.accept(message);
      } catch (Throwable e) { // Kotlin and Scala also throw checked exceptions and their own errors
        log.add(message + "; its handler has failed: " + Throwables.readable(e));
      }
    };
  }
}
