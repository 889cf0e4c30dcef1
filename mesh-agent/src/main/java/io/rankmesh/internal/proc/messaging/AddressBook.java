package io.rankmesh.internal.proc.messaging;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.TimedOut;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.MailboxPort;
import io.rankmesh.internal.messaging.Port;
import io.rankmesh.internal.messaging.Route;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.proc.Command;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcId.Incarnation;
import io.rankmesh.topology.ProcId.ProcAddress;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The addresses that a proc knows, and the one place where a message waits for an address.
 *
 * <p>Any thread may call {@link #send}. If the address is known and no earlier message waits for
 * it, the message goes to the router at once. Otherwise it goes to the proc's agent, which owns the
 * waiting messages, asks the control plane, and calls all other methods.
 */
public final class AddressBook {
  private static final PortId CONTROL_PLANE = WorldId.SYSTEM.proc(0).actor("root", 0).inbox();

  /** Maximum number of messages that the agent takes before it does its other work. */
  private static final int MAX_BATCH = 1000;

  private final ActorSystem<?> system;
  private final ProcSetup setup;
  private final Router router;
  private final Links links;
  private final LinkedProc self;
  private final ActorRef<ProcMessage> agent;
  private final ActorRef<Command> commands;

  // Shared with the senders.
  private final Map<ProcId, Address> addresses = new ConcurrentHashMap<>();
  private final Queue<Waiting> forAgent = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isAgentNotified = new AtomicBoolean();
  private final Map<ProcId, Integer> unsent = new ConcurrentHashMap<>();
  private volatile ActorRef<SystemMessage> controlPlane;
  private volatile boolean isConfigured;
  private volatile boolean isClosed;

  // Only used by the agent.
  private final Map<ProcId, Deque<Waiting>> queues = new LinkedHashMap<>();
  private boolean isRetryScheduled;

  /**
   * The address of a proc.
   *
   * @param incarnation empty if the address is from a Configure message
   */
  private record Address(
      ProcAddress reference,
      Optional<Incarnation> incarnation,
      Located located,
      AtomicBoolean isReported) {
    Address(ProcAddress reference, Optional<Incarnation> incarnation) {
      this(
          reference,
          incarnation,
          new Located(
              new Route.ToNode(reference.node()),
              incarnation.map(Incarnation::start).orElse(Target.ANY_INCARNATION)),
          new AtomicBoolean());
    }
  }

  /** The route to an incarnation of a proc. */
  private record Located(Route route, long incarnation) {
    static Located back(FailureCause why) {
      return new Located(new Route.Back(why), Target.ANY_INCARNATION);
    }

    void send(Router router, Outgoing message) {
      message.bind(incarnation);
      router.send(route, List.of(message));
    }
  }

  /** A message, and the time when it was sent. */
  private record Waiting(Outgoing message, long since) {
    ProcId to() {
      return procOf(message);
    }
  }

  AddressBook(
      ActorSystem<?> system,
      ProcSetup setup,
      LinkedProc self,
      ActorRef<ProcMessage> agent,
      ActorRef<Command> commands) {
    this.system = system;
    this.setup = setup;
    this.router = Router.get(system);
    this.links = router.links();
    this.self = self;
    this.agent = agent;
    this.commands = commands;
    this.controlPlane = setup.controlPlane();
  }

  /** Returns the incarnation of a proc on this node, otherwise {@link Target#ANY_INCARNATION}. */
  long localIncarnation(ProcId proc) {
    LinkedProc here = links.local(proc);
    return here == null ? Target.ANY_INCARNATION : here.incarnation().start();
  }

  /**
   * Returns the body of a message, which is serialized unless its receiver is on this node.
   *
   * @param to has the {@link #localIncarnation} of the receiver
   */
  MessageBody body(Target to, Object message) {
    boolean isHere =
        to.incarnation() != Target.ANY_INCARNATION
            || to.port().owner().owner().equals(CONTROL_PLANE.owner().owner());
    return isHere ? MessageBody.of(message) : router.serialize(message);
  }

  /** Sends a message by name. */
  void send(Outgoing message) {
    ProcId to = procOf(message);
    Optional<Located> located = unsent.containsKey(to) ? Optional.empty() : locate(message);
    if (located.isPresent()) {
      located.get().send(router, message);
    } else if (router.admit(message)) {
      unsent.merge(to, 1, Integer::sum);
      forAgent.add(new Waiting(message, AwakeClock.nanos()));
      if (isClosed) {
        returnQueued();
      } else {
        notifyAgent();
      }
    }
  }

  private void notifyAgent() {
    if (isAgentNotified.compareAndSet(false, true)) {
      commands.tell(new Command.RouteMessages());
    }
  }

  private Optional<Located> locate(Outgoing message) {
    if (isClosed) { // a thread can outlive its proc, and the others may be those of a later world
      return Optional.of(Located.back(new NoSuchName(setup.proc())));
    }
    PortId port = message.target().port();
    ProcId to = procOf(message);
    if (to.equals(CONTROL_PLANE.owner().owner())) {
      return Optional.of(
          port.equals(CONTROL_PLANE)
              ? toControlPlane()
              : Located.back(new NoSuchName(port.owner())));
    }
    LinkedProc here = links.local(to);
    if (here != null || message.envelope().body().payload().isEmpty()) {
      // If the receiver has gone since the send, its incarnation tells this node why.
      long start = here == null ? message.target().incarnation() : here.incarnation().start();
      return Optional.of(new Located(new Route.ToNode(links.self()), start));
    }
    return address(to).map(Address::located);
  }

  private Located toControlPlane() {
    Port port =
        new MailboxPort(router, self, CONTROL_PLANE, SystemMessage.class, controlPlane, false);
    return new Located(new Route.ToPort(port), Target.ANY_INCARNATION);
  }

  private Optional<Address> address(ProcId proc) {
    return isConfigured ? Optional.ofNullable(addresses.get(proc)) : Optional.empty();
  }

  /** Returns whether messages to a proc need not wait for its address. Thread-safe. */
  boolean knows(ProcId proc) {
    return address(proc).isPresent();
  }

  private static ProcId procOf(Outgoing message) {
    return message.target().port().owner().owner();
  }

  /** Takes the messages that senders have left for the agent. */
  public void routeMessages() {
    isAgentNotified.set(false);
    for (int taken = 0; taken < MAX_BATCH && !forAgent.isEmpty(); taken++) {
      Waiting waiting = forAgent.remove();
      Deque<Waiting> queue = queues.computeIfAbsent(waiting.to(), first -> new ArrayDeque<>());
      queue.add(waiting);
      if (!flush(queue) && queue.size() == 1) {
        resolve(waiting.to());
      }
    }
    if (!forAgent.isEmpty()) {
      notifyAgent();
    }
    settle();
  }

  /**
   * Sends the messages of a queue while their route is known. Returns true if none is left. The
   * routes can differ, because a message that is not serialized can't leave this node.
   */
  private boolean flush(Deque<Waiting> queue) {
    while (!queue.isEmpty()) {
      Optional<Located> to = locate(queue.element().message());
      if (to.isEmpty()) {
        return false;
      }
      send(queue.remove(), to.get());
    }
    return true;
  }

  /** The count falls last, so that no later message of the sender overtakes this one. */
  private void send(Waiting waiting, Located to) {
    to.send(router, waiting.message());
    unsent.computeIfPresent(waiting.to(), (key, count) -> count == 1 ? null : count - 1);
  }

  /** Sends all messages whose route is known, and schedules a retry for the others. */
  private void settle() {
    queues.values().removeIf(this::flush);
    if (!queues.isEmpty() && !isRetryScheduled) {
      isRetryScheduled = true;
      system
          .scheduler()
          .scheduleOnce(
              setup.settings().retryInterval(),
              () -> commands.tell(new Command.RetryAddresses()),
              system.dispatchers().lookup(ProcSettings.AGENT_DISPATCHER));
    }
  }

  /** Requests missing addresses again, and returns the messages that have waited too long. */
  public void retry() {
    isRetryScheduled = false;
    long now = AwakeClock.nanos();
    Duration timeout = Duration.ofNanos(links.settings().delivery());
    queues.forEach(
        (to, queue) -> {
          while (!flush(queue) && now - queue.element().since() >= timeout.toNanos()) {
            send(queue.remove(), Located.back(new TimedOut(timeout)));
          }
          if (!queue.isEmpty()) {
            resolve(to);
          }
        });
    settle();
  }

  /**
   * Adds addresses, allows messages to be sent, and sets the control plane that resolves others.
   */
  public void configure(ActorRef<SystemMessage> resolver, Map<ProcId, ProcAddress> known) {
    controlPlane = resolver;
    known.forEach((proc, at) -> addresses.putIfAbsent(proc, new Address(at, Optional.empty())));
    isConfigured = true;
    settle();
    queues.keySet().forEach(this::resolve);
  }

  /** Asks a new control plane about all procs in use, because it notifies only those that have. */
  public void resolveAgain() {
    addresses.keySet().forEach(this::resolve);
  }

  /** Requests the address of a proc, and notifications of its changes. The agent receives both. */
  private void resolve(ProcId to) {
    if (isConfigured) {
      controlPlane.tell(new SystemMessage.Resolve(setup.start(), to, agent));
    }
  }

  /** Applies what the control plane reports about other procs. */
  public void on(MailboxAdminMessage message) {
    if (message instanceof UpdateAddress update) {
      onUpdateAddress(update);
    } else if (message instanceof NoSuchProc missing) {
      onNoSuchProc(missing);
    } else if (message instanceof Unbind unbind) {
      onUnbind(unbind);
    }
    settle();
  }

  private void onUpdateAddress(UpdateAddress update) {
    Incarnation incarnation = update.incarnation();
    Optional<Address> before = Optional.ofNullable(addresses.get(update.proc()));
    if (before
        .flatMap(Address::incarnation)
        .filter(it -> it.isNewerThan(incarnation))
        .isPresent()) {
      return;
    }
    String node = update.address().node();
    before
        .filter(known -> known.reference().node().equals(node))
        .flatMap(Address::incarnation)
        .filter(known -> known.nodeUid() != incarnation.nodeUid())
        .ifPresent(known -> links.ended(known.nodeUid())); // another node has replaced it
    links.known(node, incarnation.nodeUid());
    addresses.put(update.proc(), new Address(update.address(), Optional.of(incarnation)));
  }

  private void onNoSuchProc(NoSuchProc missing) {
    addresses.remove(missing.proc());
    Optional.ofNullable(queues.remove(missing.proc()))
        .ifPresent(
            queue -> queue.forEach(waiting -> send(waiting, Located.back(missing.reason()))));
  }

  /** Removes the addresses of procs that are gone, and closes the links to nodes that are gone. */
  private void onUnbind(Unbind unbind) {
    Optional<Address> lost = unbind.loss().map(ProcLost::proc).map(addresses::get);
    // First, so that the listeners of returned messages do not find the old address again.
    addresses.keySet().removeIf(unbind.prefix()::contains);
    lost.ifPresent(address -> closeLink(address, unbind));
    unbind.ended().forEach(links::ended);
    unbind.removed().forEach(links::removed);
  }

  /** Closes the link to a lost proc with the cause, if its node ends with it. */
  private void closeLink(Address address, Unbind unbind) {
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

  /**
   * Learns from a returned message, on any thread. The address of a proc that has moved or
   * terminated is removed. An unreachable proc is reported to the control plane, once per address.
   */
  void onReturned(ReturnedMessage message) {
    ProcId to = message.destination().owner().owner();
    FailureCause why = message.cause();
    Address address = addresses.get(to);
    if (address == null) {
      return;
    }
    boolean isElsewhere =
        (why instanceof NoSuchName missing && missing.name().contains(to))
            || why instanceof FailureCause.StaleIncarnation
            || why instanceof FailureCause.NodeRemoved
            || why instanceof ProcLost;
    if (isElsewhere && address.incarnation().isPresent()) { // those from Configure are kept
      addresses.remove(to, address);
    }
    boolean isOutOfReach = why instanceof FailureCause.NodeUnreachable || why instanceof TimedOut;
    if (isOutOfReach && isConfigured && address.isReported().compareAndSet(false, true)) {
      controlPlane.tell(new SystemMessage.ReportUnreachable(to));
    }
  }

  /** Returns true while messages wait for the addresses of their destinations. */
  public boolean isBuffering() {
    return !unsent.isEmpty();
  }

  /** Returns all waiting messages when the proc terminates. */
  void close() {
    isClosed = true;
    queues.values().forEach(queue -> queue.forEach(this::returnAtClose));
    queues.clear();
    returnQueued();
  }

  private void returnQueued() {
    for (Waiting waiting = forAgent.poll(); waiting != null; waiting = forAgent.poll()) {
      returnAtClose(waiting);
    }
  }

  private void returnAtClose(Waiting waiting) {
    send(waiting, Located.back(new NoSuchName(setup.proc())));
  }
}
