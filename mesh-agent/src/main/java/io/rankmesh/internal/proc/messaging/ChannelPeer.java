package io.rankmesh.internal.proc.messaging;

import akka.Done;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.ChannelClosed;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.actor.UndeliverableReason.TimedOut;
import io.rankmesh.actor.UndeliverableReason.Unknown;
import io.rankmesh.internal.link.Link;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.ChannelId;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.proc.messaging.Router.Route;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The messages of one channel to one member. They all go to the same incarnation of its proc.
 * Thread-safe.
 *
 * <p>If the proc is on another node, the first messages wait until the control plane has confirmed
 * its address, because the router's may still be that of a predecessor. If the control plane does
 * not reply within the retry interval, the router's address is used. Without one, they wait for as
 * long as the host keeps its ranks without a control plane, so that a job outlasts the outage.
 */
final class ChannelPeer {
  private final ActorId sender;
  private final ChannelId channel;
  private final ChannelPort senderPort;
  private final ActorId member;
  private final Channels channels;
  private final Links links;
  private final ChannelPort localPort; // null if the member is on another node
  private final AtomicInteger pending = new AtomicInteger(); // messages without an outcome
  private final List<Message> unsent = new ArrayList<>(); // guarded by "this", as is the next field
  private long unsentBytes;
  private volatile Destination destination; // null until the proc is located
  private volatile Optional<UndeliverableReason> gone = Optional.empty();

  private record Destination(Link link, Target target) {
    void post(Message message) {
      link.post(new Outgoing(target, message.body.payload().orElseThrow(), message));
    }

    boolean isReplacedBy(long incarnation) {
      return target.incarnation() != Target.ANY_INCARNATION && target.incarnation() < incarnation;
    }
  }

  /** A message and its outcome. */
  private final class Message implements Outgoing.Listener, ChannelPort.Incoming {
    private final MessageBody body;
    private final CompletableFuture<Done> outcome = links.outcomes().add();

    Message(MessageBody body) {
      this.body = body;
    }

    @Override
    public Object message() {
      return body.message();
    }

    @Override
    public boolean begin() {
      return true;
    }

    @Override
    public void onReceived() {
      onBegun();
    }

    @Override
    public void onBegun() {
      pending.decrementAndGet();
      links.outcomes().completeHere(outcome);
    }

    @Override
    public void onReturned(Outgoing outgoing, UndeliverableReason why) {
      channels.router().onReturned(returned(why));
      if (why instanceof ChannelClosed || why instanceof ProcLost) {
        setGone(why);
      } else if (why instanceof NoSuchName) { // a proc has a port for every channel
        setGone(new ProcLost(proc(), "has exited"));
      }
      UndeliverableReason cause = gone.orElse(why);
      returnToSender(why.isCertain() ? cause : Unknown.after(cause));
    }

    @Override
    public void returnToSender(UndeliverableReason why) {
      pending.decrementAndGet();
      links.outcomes().complete(outcome, List.of(returned(why)));
    }

    private ReturnedMessage returned(UndeliverableReason why) {
      return new ReturnedMessage(MessageEnvelope.of(sender, member.inbox(), body), why);
    }
  }

  ChannelPeer(
      ActorId sender,
      ChannelId channel,
      ChannelPort senderPort,
      ActorId member,
      Channels channels) {
    this.sender = sender;
    this.channel = channel;
    this.senderPort = senderPort;
    this.member = member;
    this.channels = channels;
    this.links = channels.links();
    this.localPort =
        links.local(member.owner()) instanceof ProcMessaging here
            ? here.channels().port(member, channel)
            : null;
  }

  ProcId proc() {
    return member.owner();
  }

  CompletableFuture<Done> deliver(Object value) {
    Message message =
        new Message(localPort == null ? channels.router().serialize(value) : MessageBody.of(value));
    pending.incrementAndGet();
    Optional<UndeliverableReason> refusal = refusal();
    if (refusal.isPresent()) {
      message.returnToSender(refusal.get());
    } else if (localPort != null) {
      localPort.hand(message).ifPresent(message::returnToSender);
    } else if (destination != null) {
      destination.post(message);
    } else {
      hold(message);
    }
    return message.outcome;
  }

  private Optional<UndeliverableReason> refusal() {
    int limit = links.settings().perDestination();
    if (pending.get() > limit) {
      String what =
          " messages to the member are queued, the limit of mesh.link.advanced.destination-queue";
      return Optional.of(new Overflow(limit + what));
    }
    return senderPort.isClosed() ? senderPort.whyClosed() : gone;
  }

  private synchronized void hold(Message message) {
    if (destination != null) { // the proc has just been located, and all held messages were sent
      destination.post(message);
    } else if (gone.isPresent()) {
      message.returnToSender(gone.get());
    } else if (unsentBytes >= links.settings().queueBytes()) {
      String what = "%d bytes are waiting for the address of %s (mesh.link.advanced.queue-bytes)";
      message.returnToSender(new Overflow(what.formatted(unsentBytes, proc())));
    } else {
      unsent.add(message);
      unsentBytes += message.body.payload().orElseThrow().size();
      if (unsent.size() == 1) {
        channels.watch(this);
        locate(AwakeClock.nanos());
      }
    }
  }

  private void locate(long since) {
    channels.router().resolve(proc());
    channels.retryLater(() -> onRetry(since));
  }

  private synchronized void onRetry(long since) {
    if (unsent.isEmpty()) {
      return;
    }
    Duration timeout = channels.addressTimeout();
    Optional<Route> known = channels.router().knownRoute(proc());
    if (known.isPresent()) {
      sendOver(known.get().link, known.get().incarnation);
    } else if (AwakeClock.nanos() - since >= timeout.toNanos()) {
      returnUnsent(new TimedOut(timeout));
    } else {
      locate(since);
    }
  }

  /** Handles an address of the proc from the control plane. */
  synchronized void onAddress(UpdateAddress update) {
    String node = update.address().node();
    long incarnation = update.incarnation().start();
    if (destination != null) {
      if (destination.isReplacedBy(incarnation)) {
        onLost(new ProcLost(proc(), "was restarted"));
      }
    } else if (node.equals(links.self())) { // a running proc on this node would have been local
      onLost(new ProcLost(proc(), "has exited"));
    } else {
      sendOver(links.to(node), incarnation);
    }
  }

  private void sendOver(Link link, long incarnation) {
    Destination located = new Destination(link, Target.ofChannel(member, incarnation, channel));
    takeUnsent().forEach(located::post);
    destination = located;
  }

  /** Returns true if the messages go to an incarnation that the control plane has announced. */
  boolean isLocated() {
    return destination != null;
  }

  /** Refuses all further messages. The link returns those that it holds. */
  synchronized void onLost(ProcLost loss) {
    setGone(loss);
    returnUnsent(loss);
  }

  /** Returns the messages that wait for the address. */
  synchronized void returnUnsent(UndeliverableReason why) {
    takeUnsent().forEach(message -> message.returnToSender(why));
  }

  private List<Message> takeUnsent() {
    List<Message> taken = List.copyOf(unsent);
    unsent.clear();
    unsentBytes = 0;
    return taken;
  }

  private void setGone(UndeliverableReason why) {
    if (gone.isEmpty()) {
      gone = Optional.of(why);
    }
  }

  /** Returns true if no message is left, and no further one will be sent. */
  boolean isFinished() {
    return (senderPort.isClosed() || gone.isPresent()) && pending.get() == 0;
  }
}
