package io.rankmesh.internal.link;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.LinkMessage.AckMessage;
import io.rankmesh.internal.link.LinkMessage.FrameMessage;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.LinkAck;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.ReassemblyMemory;
import io.rankmesh.internal.link.core.Receiver;
import io.rankmesh.internal.time.AwakeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving side of all links to this node. Receives frames, delivers their messages and sends
 * acks. All frames of a link take the same path to this one actor, so they are never reordered.
 */
final class LinkEndpoint {
  static final String NAME = "mesh-links";

  /** Path of this actor, relative to the address of its node. */
  static final String PATH = "/system/" + NAME;

  private static final Logger LOG = LoggerFactory.getLogger(LinkEndpoint.class);

  private final ActorRef<Command> self;
  private final TimerScheduler<Command> timers;
  private final ActorRefResolver resolver;
  private final Links links;
  private final Receiver.Node node;
  private final Map<Long, Peer> peers = new HashMap<>(); // by the unique id of their node
  private final Set<Peer> busy = new HashSet<>();

  /**
   * For each sending node whose receiver was discarded while outcomes were unconfirmed, the link's
   * last epoch. Frames of that or an earlier epoch are refused.
   */
  private final Map<Long, Long> forgotten = new HashMap<>();

  private Optional<Exit> exit = Optional.empty();

  sealed interface Command
      permits FrameMessage, PeerExited, Flush, Exit, LingerTimeout, Wake, Tick, Forget {}

  /** The node with this unique id has exited, or has sent a FIN. */
  record PeerExited(long uid) implements Command {}

  /** Sends all delayed acks, because this node is about to terminate. */
  record Flush(CompletableFuture<Done> done) implements Command {}

  /** Sends the final acks. {@code done} completes when they are confirmed, or after the timeout. */
  record Exit(FailureCause why, Duration timeout, CompletableFuture<Done> done)
      implements Command {}

  private record LingerTimeout() implements Command {}

  private record Wake(Peer peer) implements Command {}

  private record Tick() implements Command {}

  private record Forget() implements Command {}

  /** A node that sends to this one. */
  private final class Peer {
    private final long uid;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final Receiver receiver;
    private String ackTo = "";
    private @Nullable ActorRef<AckMessage> sender;
    private String address = "an unknown node";
    private boolean hasExited;
    private long heardAt = AwakeClock.nanos();
    private long received; // messages already added to the link's statistics
    private long duplicates;

    Peer(long uid) {
      this.uid = uid;
      this.receiver = new Receiver(node, this::wake, System.nanoTime());
      exit.ifPresent(request -> receiver.exit(request.why(), System.nanoTime()));
    }

    private void wake() {
      if (isWoken.compareAndSet(false, true)) {
        self.tell(new Wake(this));
      }
    }

    void setAckTo(String reference) {
      if (!reference.isEmpty() && !reference.equals(ackTo)) {
        ackTo = reference;
        sender = resolver.resolveActorRef(reference);
        address = sender.path().address().toString();
      }
    }

    void send(LinkAck ack) {
      if (sender != null && !hasExited) {
        count(); // first, so that the statistics include everything that is acknowledged
        AckMessage.of(ack).forEach(sender::tell);
      }
    }

    /**
     * Adds the newly received messages to the statistics of the link to this peer. Skips the lookup
     * if there are none, because a lookup keeps an unused link alive.
     */
    private void count() {
      if (receiver.received() != received || receiver.duplicates() != duplicates) {
        links
            .to(address)
            .countReceived(receiver.received() - received, receiver.duplicates() - duplicates);
        received = receiver.received();
        duplicates = receiver.duplicates();
      }
    }
  }

  private LinkEndpoint(ActorContext<Command> context, TimerScheduler<Command> timers, Links links) {
    this.self = context.getSelf();
    this.timers = timers;
    this.resolver = ActorRefResolver.get(context.getSystem());
    this.links = links;
    LinkSettings limits = links.settings();
    Executor readers = context.getSystem().dispatchers().lookup(Links.SERIALIZATION_DISPATCHER);
    ReassemblyMemory memory = new ReassemblyMemory(limits.queueBytes());
    this.node = new Receiver.Node(links.uid(), limits, links.ports()::find, memory, readers);
  }

  static Behavior<Command> create(Links links) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new LinkEndpoint(context, timers, links).start()));
  }

  private Behavior<Command> start() {
    timers.startTimerWithFixedDelay(new Forget(), links.forgetInterval);
    return Behaviors.receive(Command.class)
        .onMessage(FrameMessage.class, this::onFrame)
        .onMessage(Wake.class, this::onWake)
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(PeerExited.class, this::onPeerExited)
        .onMessage(Flush.class, this::onFlush)
        .onMessage(Exit.class, this::onExit)
        .onMessage(LingerTimeout.class, timeout -> onLingerTimeout())
        .onMessage(Forget.class, forget -> onForget())
        .build();
  }

  private Behavior<Command> onFrame(FrameMessage message) {
    Frame frame = message.frame();
    if (frame.isFin()) {
      return frame.to() == links.uid()
          ? onPeerExited(new PeerExited(frame.from()))
          : Behaviors.same();
    }
    if (frame.to() != 0 && frame.to() != links.uid()) {
      refuse(message, LinkAck.notMe(links.uid(), frame, System.nanoTime()));
    } else if (frame.epoch() <= forgotten.getOrDefault(frame.from(), 0L)) {
      refuse(message, LinkAck.forgotten(links.uid(), frame, System.nanoTime()));
    } else {
      Peer peer = peers.computeIfAbsent(frame.from(), Peer::new);
      peer.setAckTo(message.ackTo());
      peer.heardAt = AwakeClock.nanos();
      poll(peer, () -> peer.receiver.onFrame(frame, System.nanoTime()));
    }
    return Behaviors.same();
  }

  private void refuse(FrameMessage message, LinkAck ack) {
    if (!message.ackTo().isEmpty()) {
      ActorRef<AckMessage> sender = resolver.resolveActorRef(message.ackTo());
      AckMessage.of(ack).forEach(sender::tell);
    }
  }

  private Behavior<Command> onWake(Wake wake) {
    poll(wake.peer(), () -> wake.peer().isWoken.set(false));
    return Behaviors.same();
  }

  private Behavior<Command> onTick() {
    List.copyOf(busy).forEach(peer -> poll(peer, () -> {}));
    return Behaviors.same();
  }

  private Behavior<Command> onPeerExited(PeerExited exited) {
    Peer peer = peers.get(exited.uid());
    if (peer != null) {
      peer.hasExited = true;
      long dropped = peer.receiver.free(System.nanoTime());
      if (dropped > 0) {
        links.lost(
            "messages from %s (%s in all) are not handled, because it became unreachable and exited"
                .formatted(peer.address, dropped));
      }
      poll(peer, () -> {});
      completeExit();
    }
    return Behaviors.same();
  }

  private Behavior<Command> onFlush(Flush flush) {
    List.copyOf(busy).forEach(peer -> poll(peer, peer.receiver::flush));
    flush.done().complete(Done.getInstance());
    return Behaviors.same();
  }

  private Behavior<Command> onExit(Exit request) {
    exit = Optional.of(request);
    timers.startSingleTimer(new LingerTimeout(), request.timeout());
    for (Peer peer : List.copyOf(peers.values())) {
      poll(peer, () -> peer.receiver.exit(request.why(), System.nanoTime()));
    }
    completeExit();
    return Behaviors.same();
  }

  private void completeExit() {
    if (exit.isPresent() && busy.stream().noneMatch(peer -> peer.receiver.awaitsFin())) {
      exit.get().done().complete(Done.getInstance());
    }
  }

  private Behavior<Command> onLingerTimeout() {
    exit.orElseThrow().done().complete(Done.getInstance());
    return Behaviors.same();
  }

  /** Applies an event to the receiver of a peer, then polls the receiver and sends any due ack. */
  private void poll(Peer peer, Runnable event) {
    if (peers.get(peer.uid) != peer) {
      return;
    }
    try {
      event.run();
      LinkAck ack = peer.receiver.poll(System.nanoTime());
      if (ack != null) {
        peer.send(ack);
      }
    } catch (RuntimeException e) {
      // A correct sender never causes an exception, so the receiver's state can't be trusted.
      LOG.error("the link from {} has failed, and its messages are returned", peer.address, e);
      forget(peer);
      return;
    }
    if (peer.hasExited && !peer.receiver.holdsMessages()) {
      remove(peer);
    } else if (!peer.receiver.needsPolling(System.nanoTime())) {
      busy.remove(peer);
    } else {
      busy.add(peer);
      tickLater();
    }
  }

  private void tickLater() {
    if (!timers.isTimerActive(Tick.class)) {
      timers.startSingleTimer(
          Tick.class, new Tick(), Duration.ofNanos(links.settings().ackDelay()));
    }
  }

  /**
   * Discards the receivers of peers that have long been silent. Such a peer is gone, or will start
   * a new epoch.
   */
  private Behavior<Command> onForget() {
    for (Peer peer : List.copyOf(peers.values())) {
      if (AwakeClock.nanos() - peer.heardAt >= links.forgetAfter.toNanos()) {
        if (peer.receiver.isBusy()) {
          forget(peer);
        } else {
          remove(peer);
        }
      }
    }
    return Behaviors.same();
  }

  private void forget(Peer peer) {
    peer.receiver.close();
    forgotten.put(peer.uid, peer.receiver.epoch());
    remove(peer);
  }

  private void remove(Peer peer) {
    peers.remove(peer.uid);
    busy.remove(peer);
  }
}
