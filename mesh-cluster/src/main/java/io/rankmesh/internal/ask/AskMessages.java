package io.rankmesh.internal.ask;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.cast.ReplyRefs;
import io.rankmesh.internal.cast.SentCast;
import io.rankmesh.internal.cast.Template;
import io.rankmesh.protocol.cast.CastAsk;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * A request to many recipients: one message for all, or a separate message for each.
 *
 * @param <M> messages that the recipients accept
 * @param <R> replies of the recipients
 */
public sealed interface AskMessages<M, R> {
  Class<R> replies();

  /** Sends the request. Returns the total size of its serialized messages, in bytes. */
  long send(Sender<R> sender);

  /** Sends the same message to all recipients. */
  record OfAll<M, R>(Class<R> replies, Function<ActorRef<R>, M> message)
      implements AskMessages<M, R> {
    @Override
    public long send(Sender<R> sender) {
      M template = message.apply(sender.replyTo());
      OptionalInt slot = Template.slot(template, sender.replyTo());
      if (slot.isPresent()) {
        return sender.sent(
            sender.caster().ask(sender.group(), template, sender.castAsk(slot.getAsInt())));
      }
      return sender.askWithOwnRefs((position, replyTo) -> message.apply(replyTo));
    }
  }

  /** Sends a separate message to each recipient. */
  record OfEach<M, R>(Class<R> replies, BiFunction<Integer, ActorRef<R>, M> message)
      implements AskMessages<M, R> {
    @Override
    public long send(Sender<R> sender) {
      Object[] messages = new Object[sender.request().recipients().size()];
      OptionalInt slot = OptionalInt.empty();
      for (int i = 0; i < messages.length; i++) {
        messages[i] = message.apply(i, sender.replyTo());
        OptionalInt own = Template.slot(messages[i], sender.replyTo());
        if (own.isEmpty() || slot.isPresent() && !slot.equals(own)) {
          return sender.askWithOwnRefs(message);
        }
        slot = own;
      }
      return slot.isPresent() ? sender.askEach(messages, slot.getAsInt()) : 0;
    }
  }

  /** Sends another request, and reports its size on the sending thread. */
  record Measured<M, R>(AskMessages<M, R> request, LongConsumer onSent)
      implements AskMessages<M, R> {
    @Override
    public Class<R> replies() {
      return request.replies();
    }

    @Override
    public long send(Sender<R> sender) {
      long sizeBytes = request.send(sender);
      onSent.accept(sizeBytes);
      return sizeBytes;
    }
  }

  /**
   * The sender of a request: how to send the request, and where to send the replies.
   *
   * @param id identifies the request; the name under which this node receives the replies
   */
  record Sender<R>(
      ActorSystem<?> system, Gather.Request<R, ?> request, String id, Consumer<SentCast> onSent) {
    Caster caster() {
      return Casts.get(system).caster();
    }

    Group group() {
      return request.recipients().group();
    }

    /**
     * Returns the reference to which nodes send the replies. In a request, they replace it with the
     * recipient's own reference.
     */
    <T> ActorRef<T> replyTo() {
      return ReplyRefs.get(system).ref(id);
    }

    /**
     * Sends requests that nodes cannot copy. Each is created with the reference at which its
     * recipient's node collects the reply.
     */
    long askWithOwnRefs(BiFunction<Integer, ActorRef<R>, ?> message) {
      ReplyRefs refs = ReplyRefs.get(system);
      BiFunction<Integer, String, ?> onNode =
          (rank, node) ->
              message.apply(position(rank), refs.refOn(node, ReplyRefs.nameOf(id, rank)));
      return sent(caster().askEach(group(), onNode, castAsk(CastAsk.OWN_REPLY_REFS)));
    }

    /** Sends each recipient the message at its position. */
    long askEach(Object[] messages, int slot) {
      return sent(caster().askEach(group(), rank -> messages[position(rank)], castAsk(slot)));
    }

    private long sent(SentCast requests) {
      onSent.accept(requests);
      return requests.sizeBytes();
    }

    private int position(int rank) {
      return request.recipients().positions().applyAsInt(rank);
    }

    /** Returns the information that nodes need to collect the replies. */
    LongFunction<CastAsk> castAsk(int slot) {
      return transferBytes ->
          new CastAsk(
              id,
              request.recipients().lane(),
              slot,
              request.timeout().forSize(transferBytes),
              request.timeout().isLongRunning(),
              replyTo(),
              request.caller());
    }
  }
}
