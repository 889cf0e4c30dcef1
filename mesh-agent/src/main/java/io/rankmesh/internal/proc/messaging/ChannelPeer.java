package io.rankmesh.internal.proc.messaging;

import akka.Done;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ChannelClosed;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.Unknown;
import io.rankmesh.internal.link.core.ChannelId;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Route;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.proc.messaging.AddressBook.Located;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The route of one channel to one member. It stays with one incarnation of its proc. Thread-safe.
 */
final class ChannelPeer {
  private final ActorId sender;
  private final ChannelPort senderPort;
  private final Target target;
  private final Router router;
  private final AddressBook addresses;
  private final AtomicInteger pending = new AtomicInteger(); // messages without an outcome
  private final AtomicReference<Located> located = new AtomicReference<>();

  ChannelPeer(
      ActorId sender,
      ChannelId channel,
      ChannelPort senderPort,
      ActorId member,
      Channels channels) {
    this.sender = sender;
    this.senderPort = senderPort;
    this.target = Target.ofChannel(member, Target.ANY_INCARNATION, channel);
    this.router = channels.router();
    this.addresses = channels.addresses();
    if (router.links().local(member.owner()) instanceof ProcMessaging here) {
      Route direct = new Route.ToPort(here.channels().port(member, channel));
      located.set(new Located(direct, Target.ANY_INCARNATION));
    }
  }

  ProcId proc() {
    return target.port().owner().owner();
  }

  /** Returns the route, or empty until the control plane has confirmed the address. */
  Optional<Located> located() {
    return Optional.ofNullable(located.get());
  }

  CompletableFuture<Done> deliver(Object value) {
    boolean isHere = located().filter(to -> to.route() instanceof Route.ToPort).isPresent();
    MessageBody body = isHere ? MessageBody.of(value) : router.serialize(value);
    Sent sent = new Sent();
    Outgoing message = new Outgoing(MessageEnvelope.of(sender, target.port(), body), target, sent);
    pending.incrementAndGet();
    senderPort
        .whyClosed()
        .ifPresentOrElse(
            why -> sent.fail(message.envelope(), why),
            () -> addresses.send(message, Optional.of(this)));
    return sent.outcome;
  }

  /** Handles an address of the proc. The first one stays. */
  void onAddress(Located address) {
    long start = located.updateAndGet(known -> known == null ? address : known).incarnation();
    if (start != Target.ANY_INCARNATION && start < address.incarnation()) {
      onLost(new ProcLost(proc(), "was restarted"));
    }
  }

  /** Returns all further messages. The first reason stays. */
  void onLost(FailureCause why) {
    located.updateAndGet(known -> whyGone(known).isPresent() ? known : Located.back(why));
  }

  private static Optional<FailureCause> whyGone(@Nullable Located located) {
    return located != null && located.route() instanceof Route.Back back
        ? Optional.of(back.why())
        : Optional.empty();
  }

  /** Returns true if no message is left, and no further one will be sent. */
  boolean isFinished() {
    return (senderPort.isClosed() || whyGone(located.get()).isPresent()) && pending.get() == 0;
  }

  /** Reports an outcome without a change of thread, and without asking for an early ack. */
  private final class Sent implements Outgoing.Listener {
    private final CompletableFuture<Done> outcome = router.links().outcomes().add();

    @Override
    public void onBegun() {
      pending.decrementAndGet();
      router.links().outcomes().completeHere(outcome);
    }

    @Override
    public void onReturned(ReturnedMessage message) {
      FailureCause why = message.cause();
      if (whyGone(located.get()).isEmpty()) {
        addresses.onReturned(message);
      }
      if (why instanceof ChannelClosed || why instanceof ProcLost) {
        onLost(why);
      } else if (why instanceof NoSuchName) { // a proc has a port for every channel
        onLost(new ProcLost(proc(), "has exited"));
      }
      FailureCause cause = whyGone(located.get()).orElse(why);
      fail(message.envelope(), message.isCertain() ? cause : Unknown.after(cause));
    }

    void fail(MessageEnvelope envelope, FailureCause why) {
      pending.decrementAndGet();
      router.links().outcomes().complete(outcome, List.of(new ReturnedMessage(envelope, why)));
    }
  }
}
