package io.rankmesh.internal.messaging;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.link.core.DeliveryCounter;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.protocol.AskCancelled;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Carries what passes between an ask and its {@link Request}s after they were sent: replies and
 * failures to the caller, and cancellations to the receivers. Thread-safe.
 */
public final class Replies {
  /** The port of each node for the replies to its asks. */
  private static final PortId PORT = WorldId.SYSTEM.proc(0).actor("replies", 0).inbox();

  /** The lane for failure reports, so that they do not wait behind replies. */
  private static final String FAILURES = "failures";

  /**
   * The largest reply that shares a lane with the other ranks of its actor. A shared lane needs
   * fewer acks, but a large reply would hold up all behind it.
   */
  private static final int MAX_SHARED_BYTES = 4096;

  private final Router router;
  private final ReplyRefs refs;
  private final Set<CompletableFuture<?>> lastReports = ConcurrentHashMap.newKeySet();

  /** The replies of an actor have their own lanes, so they never wait for the caller's actors. */
  record Lanes(ActorId actor, Target small, Target large) {
    static Lanes of(ActorId actor) {
      return new Lanes(
          actor, lane(Target.lane(actor.world(), actor.name())), lane(actor.toString()));
    }

    private static Target lane(String actors) {
      return new Target(PORT, Target.FOR_REPLIES, "replies of " + actors);
    }
  }

  Replies(Router router, ReplyRefs refs) {
    this.router = router;
    this.refs = refs;
    router.links.ports().open(PORT, new Port());
    router
        .links
        .exit()
        .beforeClose(() ->
            Futures.attempt(
                    CompletableFuture.allOf(lastReports.toArray(CompletableFuture<?>[]::new)))
                .thenApply(_ -> Done.getInstance()));
  }

  /**
   * Sends a copy of a reply, so the actor may modify the original afterwards.
   *
   * @throws IllegalArgumentException if the reply can't be serialized
   */
  void send(Lanes from, ReplyAddress to, Object reply, Labels labels, Outgoing.Listener listener) {
    if (to.node().equals(router.links.self())) {
      MessageBody body =
          reply instanceof AskFailure
              ? MessageBody.of(reply)
              : router.copy(reply, OptionalLong.empty()).orElseGet(() -> router.serialize(reply));
      refs.tell(
          to.ask(),
          new MessageEnvelope(
              from.actor, PORT, body, labels.isEmpty() ? Headers.NONE : Headers.of(labels)));
      return;
    }
    MessageBody body = router.serialize(reply);
    Headers headers =
        new Headers(labels, Optional.empty(), Optional.empty(), Optional.of(to.ask()));
    Target lane = body.size() <= MAX_SHARED_BYTES ? from.small : from.large;
    MessageEnvelope envelope = new MessageEnvelope(from.actor, PORT, body, headers);
    router.links.to(to.node()).post(List.of(new Outgoing(envelope, lane, listener)));
  }

  /**
   * Reports a failure to the caller over the link. Falls back to plain Artery if the link returns
   * the report, for example because its queue is full.
   */
  void report(ReplyAddress to, AskFailure failure) {
    ActorRef<AskFailure> caller = refs.refOn(to.node(), to.ask());
    router.links.tell(caller, failure, FAILURES, _ -> caller.tell(failure));
  }

  /** Keeps the links of an exiting node open until these failures are reported. */
  @SuppressWarnings("UndefinedEquals") // futures are compared by identity
  void sendBeforeExit(CompletableFuture<?> reports) {
    lastReports.add(reports);
    Futures.always(reports, () -> lastReports.remove(reports));
  }

  /**
   * Tells the node of a receiver to skip its request of an ask, unless it has begun. The notice
   * takes the lane of the request, so that it does not arrive first.
   *
   * @param isOvertaken whether another replica has answered it
   */
  public void cancel(Receivers receivers, int position, String ask, boolean isOvertaken) {
    AskCancelled notice = new AskCancelled(isOvertaken ? Optional.of(true) : Optional.empty());
    String name = ReplyRefs.nameOf(ask, receivers.ranks()[position]);
    String lane = receivers.inboxes().get(position).lane();
    receivers
        .node(position)
        .ifPresent(node -> router.links.tell(refs.refOn(node, name), notice, lane, _ -> {}));
  }

  /** Runs an action, on any thread, when the node of a receiver has answered a ping. */
  public void ping(Receivers receivers, int position, Runnable onAnswer) {
    Outgoing.Listener answer =
        new Outgoing.Listener() {
          @Override
          public boolean isAwaited() {
            return true;
          }

          @Override
          public void onBegun() {
            onAnswer.run();
          }

          @Override
          public void onReturned(ReturnedMessage ping) {}
        };
    AskCancelled ofNoAsk = new AskCancelled(Optional.empty());
    receivers
        .node(position)
        .ifPresent(node -> router.links.tell(refs.refOn(node, "ping"), ofNoAsk, FAILURES, answer));
  }

  /** Passes replies to the asks of this node, which deserialize them. Drops late replies. */
  private final class Port implements InboundPort {
    @Override
    public MessageBody read(Payload payload) {
      return router.body(Object.class, payload);
    }

    @Override
    public Optional<FailureCause> receive(
        MessageEnvelope reply, DeliveryCounter inbox, long number) {
      if (inbox.begin(System.nanoTime())) {
        reply.headers().inReplyTo().ifPresent(ask -> refs.tell(ask, reply));
      }
      return Optional.empty();
    }
  }
}
