package io.rankmesh.internal.ask;

import static java.util.Objects.requireNonNullElse;

import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.messaging.Cast;
import io.rankmesh.internal.messaging.Receipt;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/** The requests that one ask has sent, by the positions of their receivers. Thread-safe. */
final class SentRequests {
  private final Router router;
  private final Receivers receivers;
  private final String ask;
  private final AtomicReferenceArray<Receipt> receipts; // null where nothing was sent

  SentRequests(Router router, Receivers receivers, String ask) {
    this.router = router;
    this.receivers = receivers;
    this.ask = ask;
    this.receipts = new AtomicReferenceArray<>(receivers.size());
  }

  /**
   * Sends requests. One that is returned finds its ask by the id, because it may wait long after
   * the ask has ended, and would then keep all replies in memory.
   */
  void send(Cast cast, int[] positions, ActorId caller, Labels trace, ReplyAddress replyTo) {
    ReplyRefs refs = router.refs();
    Outgoing.Listener onReturned =
        request -> {
          int rank = request.destination().owner().owner().rank().value();
          refs.ref(replyTo.ask()).tell(AskFailure.undeliverable(rank, request.cause()));
        };
    Receipt[] sent = cast.send(positions, caller, trace, Optional.of(replyTo), onReturned);
    for (int i = 0; i < positions.length; i++) {
      receipts.lazySet(positions[i], sent[i]);
    }
  }

  Receipt receipt(int position) {
    return requireNonNullElse(receipts.get(position), _ -> {});
  }

  IntStream positions() {
    return IntStream.range(0, receipts.length()).filter(position -> receipts.get(position) != null);
  }

  /**
   * Keeps a request from being handled if it still waits, and else tells its receiver's node that
   * nobody needs the reply.
   *
   * @param isOvertaken whether another replica has answered it
   */
  void cancel(int position, boolean isOvertaken) {
    if (!receipt(position).withdraw()) {
      router.replies().cancel(receivers, position, ask, isOvertaken);
    }
  }
}
