package io.rankmesh.internal.ask;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.cast.Template;
import io.rankmesh.protocol.cast.CastAsk;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongConsumer;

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
        return sender
            .caster()
            .ask(sender.group(), template, sender.castAsk(slot.getAsInt()))
            .sizeBytes();
      }
      return new OfEach<M, R>(replies, (position, replyTo) -> message.apply(replyTo)).send(sender);
    }
  }

  /** Sends a separate message to each recipient. */
  record OfEach<M, R>(Class<R> replies, BiFunction<Integer, ActorRef<R>, M> message)
      implements AskMessages<M, R> {
    @Override
    public long send(Sender<R> sender) {
      Recipients recipients = sender.request().recipients();
      Object[] messages = new Object[recipients.size()];
      OptionalInt slot = OptionalInt.empty();
      boolean alike = true;
      for (int i = 0; i < messages.length && alike; i++) {
        messages[i] = message.apply(i, sender.replyTo());
        OptionalInt own = Template.slot(messages[i], sender.replyTo());
        alike = own.isPresent() && (slot.isEmpty() || slot.equals(own));
        slot = own;
      }
      if (!alike) {
        slot = OptionalInt.of(CastAsk.OWN_REPLY_REFS);
        for (int i = 0; i < messages.length; i++) {
          messages[i] = message.apply(i, sender.replyTo(i));
        }
      }
      if (messages.length == 0) {
        return 0;
      }
      return sender
          .caster()
          .askEach(
              sender.group(),
              rank -> messages[recipients.positions().applyAsInt(rank)],
              sender.castAsk(slot.getAsInt()))
          .sizeBytes();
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
   * @param gatherer receives both the replies that nodes relay and direct replies
   */
  record Sender<R>(
      ActorSystem<?> system, GatherActor.Request<R, ?> request, ActorRef<Object> gatherer) {
    Caster caster() {
      return Casts.get(system).caster();
    }

    Group group() {
      return request.recipients().group();
    }

    /**
     * Returns one reference for the replies of all recipients. The nodes report who has replied.
     */
    ActorRef<R> replyTo() {
      return gatherer.unsafeUpcast();
    }

    /** Returns a reference for the reply of the recipient at this position. */
    ActorRef<R> replyTo(int position) {
      return Template.replyTo(
          system,
          request.timeout(),
          reply -> gatherer.tell(new GatherActor.Replied(position, reply)));
    }

    /** Returns the information that nodes need to collect the replies. */
    CastAsk castAsk(int slot) {
      return new CastAsk(
          slot,
          request.timeout(),
          request.reducer(),
          gatherer.unsafeUpcast(),
          Optional.empty(),
          request.caller());
    }
  }
}
