package io.rankmesh.internal.cast;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.cast.Transfers.Transfer;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.protocol.cast.BranchMessage;
import io.rankmesh.protocol.cast.BranchMessage.Replied;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastReply.Failure;
import io.rankmesh.protocol.cast.CastReply.Replies;
import io.rankmesh.protocol.time.AwakeClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Sends a node's replies to one ask: to the caller, or to the upstream node that combines them.
 * Thread-safe.
 *
 * <p>The failure of an upstream node loses no replies. The link only reports that they have reached
 * that node, so each node keeps its replies until it has the confirmation that they have reached
 * the caller. Without it, the node sends them to the caller directly.
 */
final class ReplySender {
  private final OpenAsks asks;
  private final CastAsk ask;
  private final ActorRef<BranchMessage> self;
  private final long arrived;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Unconfirmed> unconfirmed = new ConcurrentHashMap<>();

  /**
   * Creates a sender.
   *
   * @param self receives the confirmations
   * @param arrived when the request arrived, by {@link AwakeClock#nanos}
   */
  ReplySender(OpenAsks asks, CastAsk ask, ActorRef<BranchMessage> self, long arrived) {
    this.asks = asks;
    this.ask = ask;
    this.self = self;
    this.arrived = arrived;
  }

  /**
   * Starts a transfer of replies.
   *
   * @param received the messages of downstream nodes that these replies include
   */
  Transfer startTransfer(Supplier<IntStream> ranks, List<Replied> received) {
    return asks.transfers.start(
        ask,
        arrived,
        () -> {
          asks.reportProgress(ask, ranks.get());
          ask.parent().ifPresent(parent -> asks.notify(parent, new BranchMessage.Replying()));
          for (Replied one : received) {
            asks.notify(one.replyTo(), new BranchMessage.Forwarding(one.number()));
          }
        });
  }

  /**
   * Sends the messages of one batch.
   *
   * @param received the messages of downstream nodes that the batch includes
   */
  void send(List<Replies> messages, List<Replied> received) {
    Batch batch = new Batch(received, new AtomicInteger(messages.size()));
    for (Replies replies : messages) {
      ask.parent()
          .ifPresentOrElse(
              parent -> sendUpstream(parent, replies, batch), () -> sendToCaller(replies, batch));
    }
  }

  /** Messages that were sent together, and how many of them have not reached the caller yet. */
  private record Batch(List<Replied> received, AtomicInteger underway) {}

  private void onReachedCaller(Batch batch) {
    if (batch.underway().decrementAndGet() == 0) {
      for (Replied one : batch.received()) {
        asks.notify(one.replyTo(), new BranchMessage.Confirmed(one.number()));
      }
    }
  }

  private void sendToCaller(Replies replies, Batch batch) {
    Transfer transfer = startTransfer(replies::ranks, batch.received());
    tell(
        ask.replyTo(),
        replies,
        transfer,
        () -> onReachedCaller(batch),
        why -> reportLoss(replies, why));
  }

  private void reportLoss(Replies replies, UndeliverableReason why) {
    Failure lost = new Failure(FailureKind.REPLY_LOST, "its reply could not be delivered: " + why);
    Replies failed = Replies.failed(replies.replied(), lost);
    asks.reportFailures(ask, new Replies(List.of(), failed.failures().merge(replies.failures())));
  }

  private void sendUpstream(ActorRef<BranchMessage> parent, Replies replies, Batch batch) {
    long number = numbers.incrementAndGet();
    Transfer transfer = startTransfer(replies::ranks, batch.received());
    unconfirmed.put(number, new Unconfirmed(replies, batch, transfer));
    tell(
        parent,
        new Replied(number, replies, self),
        transfer,
        () -> {},
        why -> bypassUpstream(number));
  }

  /** Sends a message over the link. Its outcome ends the transfer. */
  private <T> void tell(
      ActorRef<T> to,
      T message,
      Transfer transfer,
      Runnable onBegun,
      Consumer<UndeliverableReason> onReturned) {
    Outgoing.Listener listener =
        new Outgoing.Listener() {
          @Override
          public void onBegun() {
            transfer.end();
            onBegun.run();
          }

          @Override
          public void onReturned(Outgoing returned, UndeliverableReason why) {
            transfer.end();
            onReturned.accept(why);
          }
        };
    asks.links.tell(to, message, ask.lane(), listener).ifPresent(transfer::follow);
  }

  private void bypassUpstream(long number) {
    Unconfirmed sent = unconfirmed.remove(number);
    if (sent != null) {
      asks.serializers.execute(() -> sendToCaller(sent.replies, sent.batch));
    }
  }

  /** Records that the upstream node is passing on the replies with this number. */
  void onForwarding(long number) {
    Unconfirmed sent = unconfirmed.get(number);
    if (sent != null) {
      sent.forwardedAt = AwakeClock.nanos();
    }
  }

  /** Records that the replies with this number have reached the caller. */
  void onConfirmed(long number) {
    Unconfirmed sent = unconfirmed.remove(number);
    if (sent != null) {
      onReachedCaller(sent.batch);
    }
  }

  /** Sends replies to the caller if their confirmation is late. */
  void tick(long now) {
    unconfirmed.forEach(
        (number, sent) -> {
          if (sent.stalledFor(now) > asks.transfers.confirmWithin(ask)) {
            bypassUpstream(number);
          }
        });
  }

  /** Returns true if no confirmation is outstanding. */
  boolean isIdle() {
    return unconfirmed.isEmpty();
  }

  /** Replies that were sent upstream and have not reached the caller yet. */
  private static final class Unconfirmed {
    private final Replies replies;
    private final Batch batch;
    private final Transfer transfer;
    private volatile long forwardedAt = AwakeClock.nanos();

    Unconfirmed(Replies replies, Batch batch, Transfer transfer) {
      this.replies = replies;
      this.batch = batch;
      this.transfer = transfer;
    }

    long stalledFor(long now) {
      return Math.min(now - transfer.movedAt(), now - forwardedAt);
    }
  }
}
