package io.rankmesh.internal.proc.messaging;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.actor.UndeliverableReason.TimedOut;
import io.rankmesh.internal.link.Link;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.core.Outbox;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.Resolve;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import scala.concurrent.ExecutionContext;

/**
 * Routes the messages that a proc's actors and clients address by name. Messages to a proc on this
 * node are delivered directly, without serialization. Messages to other nodes use the link to the
 * node of the destination. If the address is unknown, the router requests it from the control plane
 * and buffers the messages in order.
 *
 * <p>Thread-safe. Messages from one thread to one destination are never reordered, because a route
 * is used only after all buffered messages for it have been sent.
 */
public final class Router {
  private static final PortId CONTROL_PLANE = WorldId.SYSTEM.proc(0).actor("root", 0).inbox();

  private final Links links;
  private final ProcStart proc;
  private final ProcMessaging ports;
  private final PayloadCodec codec;
  private final Function<Payload, Object> reader;
  private final ActorRef<ProcMessage> agent;
  private final Runnable scheduleTick;
  private final Map<ProcId, Route> routes = new ConcurrentHashMap<>();
  private volatile ActorRef<SystemMessage> system;
  private volatile LocalPort<?> controlPlane;
  private volatile boolean mayBeBuffering;
  private volatile boolean closed;
  private final Outbox<SentMessage> outbox; // this and the following fields are guarded by "this"
  private boolean isTickScheduled;

  /** The route to a proc: the link to its node, and the incarnation of the proc. */
  static final class Route {
    final Link link;
    final long incarnation;
    private final AtomicBoolean isReported = new AtomicBoolean();
    private Target lastTarget; // written by any thread

    Route(Link link, long incarnation) {
      this.link = link;
      this.incarnation = incarnation;
    }

    /** Posts a serialized message. */
    void post(SentMessage message) {
      MessageEnvelope envelope = message.envelope();
      Target target = target(envelope.destination());
      link.post(new Outgoing(target, message.payload(), envelope.headers(), message));
    }

    /** Reuses the last target if the destination is the same. */
    private Target target(PortId destination) {
      Target last = lastTarget;
      if (last == null || !last.port().equals(destination)) {
        last = new Target(destination, incarnation);
        lastTarget = last;
      }
      return last;
    }
  }

  Router(ActorSystem<?> akka, ProcSetup setup, ActorRef<ProcMessage> agent, ProcMessaging ports) {
    this.proc = setup.start();
    this.ports = ports;
    this.links = Links.get(akka);
    this.codec = new PayloadCodec(akka);
    this.reader = payload -> codec.decode(payload, Object.class);
    this.agent = agent;
    Duration interval = setup.settings().retryInterval();
    Executor executor = akka.dispatchers().lookup(ProcSettings.AGENT_DISPATCHER);
    this.scheduleTick =
        () ->
            akka.scheduler()
                .scheduleOnce(interval, this::tick, ExecutionContext.fromExecutor(executor));
    this.outbox = new Outbox<>(setup.settings().outgoingQueue(), links.settings().queueBytes());
    this.system = setup.controlPlane();
    this.controlPlane = controlPlane(system);
  }

  /**
   * Sends a message from an actor or client.
   *
   * @throws IllegalArgumentException if the message must be serialized, and that fails
   */
  void send(ActorId sender, PortId destination, Object message, Labels headers) {
    LinkedProc here = links.local(destination.owner().owner());
    MessageEnvelope envelope =
        new MessageEnvelope(sender, destination, body(message, here), headers);
    route(new SentMessage(links, ports, envelope, Optional.empty()), here);
  }

  /** Sends a message like {@link #send}, and returns its outcome. */
  CompletableFuture<Done> deliver(ActorId sender, PortId destination, Object message) {
    LinkedProc here = links.local(destination.owner().owner());
    MessageEnvelope envelope = MessageEnvelope.of(sender, destination, body(message, here));
    CompletableFuture<Done> outcome = links.outcomes().add();
    route(new SentMessage(links, ports, envelope, Optional.of(outcome)), here);
    return outcome;
  }

  /**
   * Serializes a message, unless its destination is on this node.
   *
   * @param here the proc of the destination; null if it is not on this node
   */
  private MessageBody body(Object message, LinkedProc here) {
    return here == null ? serialize(message) : MessageBody.of(message);
  }

  MessageBody serialize(Object message) {
    return MessageBody.serialized(message.getClass(), codec.encode(message), reader);
  }

  /** Returns the last known route to a proc on another node. */
  Optional<Route> knownRoute(ProcId to) {
    return Optional.ofNullable(routes.get(to));
  }

  private void route(SentMessage message, LinkedProc here) {
    // A thread can outlive its proc, and the procs here may then be those of a later world.
    if (here != null && !closed) {
      if (mayBeBuffering) {
        flushHere(message.proc());
      }
      enqueue(message, here.incarnation().start());
      return;
    }
    Route route = routes.get(message.proc());
    if (route != null) {
      route.post(message);
    } else {
      hold(message);
    }
  }

  /** Sends the messages that wait for the address of a proc that has since started on this node. */
  private synchronized void flushHere(ProcId to) {
    flushHere(to, Target.ANY_INCARNATION);
  }

  private void flushHere(ProcId to, long incarnation) {
    for (SentMessage waiting : outbox.take(to)) {
      enqueue(waiting, incarnation);
    }
    mayBeBuffering = !outbox.isEmpty();
  }

  /**
   * Delivers a message to a proc on this node, or rejects it.
   *
   * @param incarnation the one that explains the rejection if the proc is not here
   */
  private void enqueue(SentMessage message, long incarnation) {
    PortId destination = message.envelope().destination();
    LinkedProc here = links.local(message.proc());
    LocalPort<?> port = here == null ? null : local(here, destination);
    if (port == null) {
      message.returnToSender(
          here == null ? links.missing(destination, incarnation) : here.missing(destination));
      return;
    }
    Object content;
    try {
      content = message.envelope().body().message(); // serialized if it has waited for the proc
    } catch (IllegalArgumentException e) {
      message.returnToSender(new CannotDeserialize(e.getMessage()));
      return;
    }
    new LocalDelivery(message, content, port).enqueue();
  }

  /**
   * Returns a port of a proc on this node, or null if it does not exist. Each node represents the
   * proc of the control plane, whose only port is that of {@code system[0].root}.
   */
  private LocalPort<?> local(LinkedProc here, PortId port) {
    if (here.find(port).orElse(null) instanceof LocalPort<?> local) {
      return local;
    }
    return port.equals(CONTROL_PLANE) ? controlPlane : null;
  }

  private LocalPort<?> controlPlane(ActorRef<SystemMessage> receiver) {
    return new LocalPort<>(CONTROL_PLANE, SystemMessage.class, receiver, false, ports);
  }

  private synchronized void hold(SentMessage message) {
    Route route = routes.get(message.proc());
    if (route != null) { // the route has just opened, and all buffered messages were sent
      route.post(message);
    } else if (closed) {
      message.returnToSender(new NoSuchName(proc.proc()));
    } else {
      mayBeBuffering = true;
      tickLater();
      outbox
          .hold(message.proc(), message, message.payload().size(), AwakeClock.nanos())
          .ifPresentOrElse(message::returnToSender, this::ask);
    }
  }

  /** Starts sending messages, and uses the given control plane to resolve addresses. */
  public synchronized void configure(
      ActorRef<SystemMessage> newSystem, Map<ProcId, ProcAddress> addressBook) {
    system = newSystem;
    controlPlane = controlPlane(newSystem);
    outbox.configure(addressBook);
    outbox.known().forEach(this::open); // includes addresses received before
    ask();
  }

  /** Sets the address of a proc, and sends the messages that are buffered for the proc. */
  synchronized void update(ProcId to, Incarnation incarnation, ProcAddress reference) {
    Optional<Outbox.Address> before = outbox.address(to);
    if (outbox.update(to, incarnation, reference)) {
      String node = reference.node();
      before
          .filter(known -> known.reference().node().equals(node))
          .flatMap(Outbox.Address::incarnation)
          .filter(known -> known.nodeUid() != incarnation.nodeUid())
          .ifPresent(known -> links.ended(known.nodeUid())); // another node has replaced it
      links.known(node, incarnation.nodeUid());
      open(to);
    }
  }

  private void open(ProcId to) {
    Optional<Outbox.Address> address = outbox.address(to);
    if (address.isEmpty()) {
      return;
    }
    String node = address.get().reference().node();
    long incarnation =
        address.get().incarnation().map(Incarnation::start).orElse(Target.ANY_INCARNATION);
    if (node.equals(links.self())) { // a proc on this node needs no route
      forget(to);
      flushHere(to, incarnation);
      return;
    }
    Route route = new Route(links.to(node), incarnation);
    for (SentMessage waiting : outbox.take(to)) {
      route.post(waiting);
    }
    routes.put(to, route);
  }

  /** Returns the messages that are buffered for a proc that does not exist. */
  synchronized void noSuchProc(NoSuchProc reply) {

    forget(reply.proc());
    outbox.take(reply.proc()).forEach(waiting -> waiting.returnToSender(reply.reason()));
  }

  /** Removes the routes to procs that are gone, and closes the links to nodes that are gone. */
  synchronized void unbind(Unbind unbind) {
    Optional<Outbox.Address> lost = unbind.loss().map(ProcLost::proc).flatMap(outbox::address);
    forget(unbind.prefix()); // first, so that listeners do not find the old route again
    lost.ifPresent(address -> closeLink(address, unbind));
    unbind.ended().forEach(links::ended);
    unbind.removed().forEach(links::removed);
  }

  /** Closes the link to a lost proc with the cause, if the proc had the node to itself. */
  private void closeLink(Outbox.Address address, Unbind unbind) {
    if (address.incarnation().isEmpty() || !address.reference().hasOwnNode()) {
      return;
    }
    long uid = address.incarnation().get().nodeUid();
    boolean hasExited = unbind.ended().contains(uid);
    if (hasExited || unbind.removed().contains(uid)) {
      ProcLost why = unbind.loss().orElseThrow();
      links.procLost(new NodeLost(address.reference().node(), uid, why, hasExited));
    }
  }

  /** Removes the routes to all procs under the given name. */
  private synchronized void forget(MeshName prefix) {
    outbox.forget(prefix).forEach(routes::remove);
  }

  /** Requests missing addresses again, and returns messages whose delivery timeout has expired. */
  private synchronized void tick() {
    isTickScheduled = false;
    Duration timeout = Duration.ofNanos(links.settings().delivery());
    outbox
        .takeSince(AwakeClock.nanos() - timeout.toNanos())
        .forEach(waiting -> waiting.returnToSender(new TimedOut(timeout)));
    outbox.askAgain();
    ask();
    mayBeBuffering = !outbox.isEmpty();
    if (mayBeBuffering) {
      tickLater();
    }
  }

  private void tickLater() {
    if (!isTickScheduled) {
      isTickScheduled = true;
      scheduleTick.run();
    }
  }

  /** Returns true while messages wait for the addresses of their destinations. */
  public synchronized boolean isBuffering() {
    return !outbox.isEmpty();
  }

  /** Returns all buffered messages to their senders when the proc terminates. */
  synchronized void close() {
    closed = true;
    outbox
        .takeSince(AwakeClock.nanos())
        .forEach(waiting -> waiting.returnToSender(new NoSuchName(proc.proc())));
  }

  /**
   * Handles the return of a message that this proc has sent. If the destination has moved or
   * terminated, its route is removed. If the destination is unreachable, the control plane is
   * notified once per route.
   */
  void onReturned(ReturnedMessage message) {
    ProcId to = message.destination().owner().owner();
    UndeliverableReason why = message.reason();
    Route route = routes.get(to);
    if (route == null) {
      return;
    }
    boolean isElsewhere =
        why instanceof NoSuchName missing && missing.name().contains(to)
            || why instanceof UndeliverableReason.StaleIncarnation
            || why instanceof UndeliverableReason.NodeRemoved
            || why instanceof ProcLost;
    if (isElsewhere
        && route.incarnation != Target.ANY_INCARNATION) { // routes from Configure are kept
      forget(to);
    }
    boolean isOutOfReach =
        why instanceof UndeliverableReason.NodeUnreachable || why instanceof TimedOut;
    if (isOutOfReach && route.isReported.compareAndSet(false, true)) {
      system.tell(new SystemMessage.ReportUnreachable(to));
    }
  }

  private void ask() {
    outbox.toAsk().forEach(this::resolve);
  }

  /** Asks a new control plane about all routes, because it notifies only the procs that have. */
  public void resolveAgain() {
    routes.keySet().forEach(this::resolve);
  }

  /** Requests the address of a proc, and notifications of its changes. The agent receives both. */
  void resolve(ProcId to) {
    system.tell(new Resolve(proc, to, agent));
  }
}
