package io.rankmesh.internal.link;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.internal.link.LinkMessage.AckMessage;
import io.rankmesh.internal.link.LinkMessage.FrameMessage;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.LinkAck;
import io.rankmesh.internal.link.core.Receiver;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The entry point for links to this node. Starts a {@link LinkReceiver} for each sending node. */
final class LinkEndpoint {
  static final String NAME = "mesh-links";

  /** Path of this actor, relative to the address of its node. */
  static final String PATH = "/system/" + NAME;

  private final ActorContext<Command> context;
  private final ActorRefResolver resolver;
  private final Links links;
  private final Map<Long, ActorRef<LinkReceiver.Command>> receivers = new HashMap<>();

  /**
   * Epochs whose receiver has failed, by the sender's node. The value is 0 until the epoch is
   * known.
   */
  private final Map<Long, Long> failed = new HashMap<>();

  sealed interface Command permits FrameMessage, PeerExited {}

  /** The process of that node has exited. */
  record PeerExited(long uid) implements Command {}

  private LinkEndpoint(ActorContext<Command> context, Links links) {
    this.context = context;
    this.resolver = ActorRefResolver.get(context.getSystem());
    this.links = links;
  }

  static Behavior<Command> create(Links links) {
    return Behaviors.setup(context -> new LinkEndpoint(context, links).start());
  }

  private Behavior<Command> start() {
    return Behaviors.receive(Command.class)
        .onMessage(FrameMessage.class, this::onFrame)
        .onMessage(PeerExited.class, this::onPeerExited)
        .onSignal(ChildFailed.class, this::onStopped)
        .onSignal(Terminated.class, this::onStopped)
        .build();
  }

  private Behavior<Command> onFrame(FrameMessage message) {
    Frame frame = message.frame();
    if (frame.to() != 0 && frame.to() != links.uid()) {
      sendAck(message, Receiver.notMe(links.uid(), frame, System.nanoTime()));
    } else if (isOfFailedEpoch(frame)) {
      sendAck(message, Receiver.forgotten(links.uid(), frame, System.nanoTime()));
    } else {
      receivers.computeIfAbsent(frame.from(), this::receiver).tell(message);
    }
    return Behaviors.same();
  }

  private boolean isOfFailedEpoch(Frame frame) {
    Long epoch =
        failed.computeIfPresent(frame.from(), (from, old) -> old == 0 ? frame.epoch() : old);
    if (epoch != null && frame.epoch() > epoch) {
      failed.remove(frame.from());
      return false;
    }
    return epoch != null;
  }

  private void sendAck(FrameMessage message, LinkAck ack) {
    if (!message.ackTo().isEmpty()) {
      ActorRef<AckMessage> sender = resolver.resolveActorRef(message.ackTo());
      sender.tell(new AckMessage(ack, ""));
    }
  }

  private ActorRef<LinkReceiver.Command> receiver(long from) {
    ActorRef<LinkReceiver.Command> receiver =
        context.spawn(LinkReceiver.create(links), Long.toUnsignedString(from), Links.DISPATCHER);
    context.watch(receiver);
    return receiver;
  }

  private Behavior<Command> onPeerExited(PeerExited ended) {
    ActorRef<LinkReceiver.Command> receiver = receivers.get(ended.uid());
    if (receiver != null) {
      receiver.tell(new LinkReceiver.PeerExited());
    }
    return Behaviors.same();
  }

  private Behavior<Command> onStopped(Terminated signal) {
    long from = Long.parseUnsignedLong(signal.getRef().path().name());
    receivers.remove(from);
    if (signal instanceof ChildFailed) {
      failed.put(from, 0L);
    }
    return Behaviors.same();
  }

  /**
   * The actor on the receiving side of a link. Receives frames of one node, delivers their messages
   * and sends acks.
   */
  static final class LinkReceiver {
    /** A sender that has been silent for this long is gone, or will start a new epoch. */
    private static final Duration FORGET_AFTER = Duration.ofMinutes(10);

    private final TimerScheduler<Command> timers;
    private final ActorRefResolver resolver;
    private final Links links;
    private final Receiver receiver;
    private final Duration ackDelay;
    private final String self;
    private ActorRef<AckMessage> sender;
    private Link back; // to the sender's node
    private long received; // as last counted
    private long duplicates;
    private boolean announceSelf;

    sealed interface Command permits FrameMessage, Tick, Forget, PeerExited {}

    private record Tick() implements Command {}

    private record Forget() implements Command {}

    /** The sender's process has exited. */
    record PeerExited() implements Command {}

    private LinkReceiver(
        ActorContext<Command> context, TimerScheduler<Command> timers, Links links) {
      this.timers = timers;
      this.resolver = ActorRefResolver.get(context.getSystem());
      this.links = links;
      this.receiver = new Receiver(links.uid(), links.settings(), links::port, System.nanoTime());
      this.ackDelay = Duration.ofNanos(links.settings().ackDelay());
      this.self = resolver.toSerializationFormat(context.getSelf());
    }

    static Behavior<Command> create(Links links) {
      return Behaviors.setup(
          context ->
              Behaviors.withTimers(timers -> new LinkReceiver(context, timers, links).start()));
    }

    private Behavior<Command> start() {
      timers.startSingleTimer(new Forget(), FORGET_AFTER);
      return Behaviors.receive(Command.class)
          .onMessage(FrameMessage.class, this::onFrame)
          .onMessage(Tick.class, tick -> acknowledge())
          .onMessage(Forget.class, forget -> onForget())
          .onMessage(PeerExited.class, ended -> onPeerExited())
          .build();
    }

    private Behavior<Command> onFrame(FrameMessage message) {
      if (!message.ackTo().isEmpty()) {
        sender = resolver.resolveActorRef(message.ackTo());
        back = links.to(sender.path().address().toString());
        announceSelf = true;
      }
      try {
        receiver.onFrame(message.frame(), System.nanoTime());
      } catch (
          RuntimeException e) { // no valid sender produces such a frame, so its state is unreliable
        receiver.close();
        throw e;
      }
      return acknowledge();
    }

    private Behavior<Command> acknowledge() {
      LinkAck ack = receiver.ack(System.nanoTime());
      if (ack != null && sender != null) {
        count(); // first, so that the statistics include everything that is acknowledged
        sender.tell(new AckMessage(ack, announceSelf ? self : ""));
        announceSelf = false;
      }
      if (receiver.isBusy() && !timers.isTimerActive(Tick.class)) {
        timers.startSingleTimer(Tick.class, new Tick(), ackDelay);
      }
      return Behaviors.same();
    }

    private void count() {
      back.countReceived(receiver.received() - received, receiver.duplicates() - duplicates);
      received = receiver.received();
      duplicates = receiver.duplicates();
    }

    private Behavior<Command> onForget() {
      if (receiver.isIdle(System.nanoTime(), FORGET_AFTER.toNanos())) {
        return Behaviors.stopped();
      }
      timers.startSingleTimer(new Forget(), FORGET_AFTER);
      return Behaviors.same();
    }

    private Behavior<Command> onPeerExited() {
      receiver.free(System.nanoTime());
      return Behaviors.stopped();
    }
  }
}
