package io.rankmesh.internal.ask;

import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import io.rankmesh.internal.messaging.Cast;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.messaging.Template;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.LongConsumer;

/**
 * A request to many recipients: one message for all, or a separate message for each.
 *
 * @param <M> messages that the recipients accept
 * @param <R> replies of the recipients
 */
public sealed interface AskMessages<M, R> {
  Class<R> replies();

  /** Creates and serializes the messages. */
  Prepared prepare(Caller caller);

  /**
   * Returns this request with each message created for the recipient's group instead of its
   * position. A service uses it to create the messages by shard. A request with one message for all
   * is unchanged.
   */
  default AskMessages<M, R> byGroup(IntUnaryOperator groupOf) {
    return this;
  }

  /**
   * The messages of a request, ready to send.
   *
   * @param slot name of the message's {@code replyTo} component, as in {@link ReplyAddress}
   */
  record Prepared(Cast cast, Optional<String> slot, boolean expectsStatus) {}

  /** The same message for all recipients. */
  record OfAll<M, R>(Class<R> replies, Function<ActorRef<R>, M> message)
      implements AskMessages<M, R> {
    @Override
    public Prepared prepare(Caller caller) {
      return caller.forAll(message, /* expectsStatus= */ false);
    }
  }

  /** The same message for all recipients, which wrap their replies in a {@link StatusReply}. */
  record WithStatus<M, R>(Class<R> replies, Function<ActorRef<StatusReply<R>>, M> message)
      implements AskMessages<M, R> {
    @Override
    public Prepared prepare(Caller caller) {
      return caller.forAll(message, /* expectsStatus= */ true);
    }
  }

  /** A separate message for each recipient, created from the recipient's position. */
  record OfEach<M, R>(Class<R> replies, BiFunction<Integer, ActorRef<R>, M> message)
      implements AskMessages<M, R> {
    @Override
    public Prepared prepare(Caller caller) {
      return caller.forEach(message, /* expectsStatus= */ false);
    }

    @Override
    public AskMessages<M, R> byGroup(IntUnaryOperator groupOf) {
      return new OfEach<>(
          replies, (position, replyTo) -> message.apply(groupOf.applyAsInt(position), replyTo));
    }
  }

  /** Like {@link OfEach}, for recipients that wrap their replies in a {@link StatusReply}. */
  record EachWithStatus<M, R>(
      Class<R> replies, BiFunction<Integer, ActorRef<StatusReply<R>>, M> message)
      implements AskMessages<M, R> {
    @Override
    public Prepared prepare(Caller caller) {
      return caller.forEach(message, /* expectsStatus= */ true);
    }

    @Override
    public AskMessages<M, R> byGroup(IntUnaryOperator groupOf) {
      return new EachWithStatus<>(
          replies, (position, replyTo) -> message.apply(groupOf.applyAsInt(position), replyTo));
    }
  }

  /** Wraps a request, and reports its {@link Cast#sizeBytes size} on the sending thread. */
  record Measured<M, R>(AskMessages<M, R> request, LongConsumer onSent)
      implements AskMessages<M, R> {
    @Override
    public Class<R> replies() {
      return request.replies();
    }

    @Override
    public AskMessages<M, R> byGroup(IntUnaryOperator groupOf) {
      return new Measured<>(request.byGroup(groupOf), onSent);
    }

    @Override
    public Prepared prepare(Caller caller) {
      Prepared prepared = request.prepare(caller);
      onSent.accept(prepared.cast().sizeBytes());
      return prepared;
    }
  }

  /** Wraps a request that may be sent again. */
  record Repeatable<M, R>(
      AskMessages<M, R> request, RepeatableMessages memory, Consumer<Cast> onPrepared)
      implements AskMessages<M, R> {
    @Override
    public Class<R> replies() {
      return request.replies();
    }

    @Override
    public Prepared prepare(Caller caller) {
      return memory.prepare(request, caller, onPrepared);
    }
  }

  /**
   * The caller of an ask.
   *
   * @param ask identifies the ask; the name under which this node receives the replies
   */
  record Caller(Router router, ReplyRefs refs, Receivers receivers, String ask) {
    /** Creates the message once if it is a {@link Template}, and otherwise for each recipient. */
    <R> Prepared forAll(Function<ActorRef<R>, ?> message, boolean expectsStatus) {
      ActorRef<R> placeholder = refs.placeholder();
      Object template = message.apply(placeholder);
      Optional<String> slot = Template.slot(template, placeholder);
      Cast cast =
          slot.isPresent()
              ? Cast.ofAll(router, receivers, template)
              : this.<R>withOwnRefs((position, replyTo) -> message.apply(replyTo));
      return new Prepared(cast, slot, expectsStatus);
    }

    /**
     * Creates a message for each recipient. If all are {@link Template}s with the same slot, they
     * suit any node, and so are never created again.
     */
    <R> Prepared forEach(BiFunction<Integer, ActorRef<R>, ?> message, boolean expectsStatus) {
      Set<Optional<String>> slots = new CopyOnWriteArraySet<>();
      Cast cast =
          this.<R>withOwnRefs((position, replyTo) -> {
            Object created = message.apply(position, replyTo);
            slots.add(Template.slot(created, replyTo));
            return created;
          });
      Optional<String> slot = slots.size() == 1 ? slots.iterator().next() : Optional.empty();
      return new Prepared(slot.isPresent() ? cast.forAnyNode() : cast, slot, expectsStatus);
    }

    /** Creates each message with the reply reference that it will have on its recipient's node. */
    <R> Cast withOwnRefs(BiFunction<Integer, ActorRef<R>, ?> message) {
      BiFunction<Integer, String, ?> onNode =
          (position, node) ->
              message.apply(
                  position, refs.refOn(node, ReplyRefs.nameOf(ask, receivers.ranks()[position])));
      return Cast.ofEachNode(router, receivers, onNode);
    }
  }
}
