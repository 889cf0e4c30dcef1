package io.rankmesh.internal.proc.addressing;

import static java.util.Objects.requireNonNull;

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
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Sends the messages of one proc to the addresses in its {@link AddressTable}. A message whose
 * address is unknown waits here until the control plane has resolved it. Later messages to the same
 * proc wait behind it.
 *
 * <p>Thread-safe: one lock guards all state. Messages are sent and returned outside the lock,
 * because that may run their listeners. Only the proc's agent calls the public methods, which
 * release waiting messages.
 */
public final class AddressBook {
  private static final PortId CONTROL_PLANE = WorldId.SYSTEM.proc(0).actor("root", 0).inbox();

  /** Maximum number of messages to one proc that the agent sends before it does its other work. */
  private static final int MAX_BATCH = 1000;

  private final ActorSystem<?> system;
  private final ProcSetup setup;
  private final Router router;
  private final Links links;
  private final LinkedProc self;
  private final ActorRef<ProcMessage> agent;
  private final ActorRef<ProcAgentCommand> commands;
  private final Duration lookupTimeout; // outlasts an outage of the control plane
  private final AddressTable table = new AddressTable();
  private final Map<ProcId, Deque<Waiting>> queues = new LinkedHashMap<>();
  private ActorRef<SystemMessage> controlPlane;
  private boolean isConfigured;
  private boolean isClosed;
  private boolean isRetryScheduled;

  /** Passes a message on: to a node, to a port on this one, or back to its sender. */
  private interface Route {
    void send(Outgoing message);

    static Route back(FailureCause why) {
      return message -> message.returned(why);
    }
  }

  private record Waiting(Outgoing message, long sinceNanos) {}

  AddressBook(
      ActorSystem<?> system,
      ProcSetup setup,
      LinkedProc self,
      ActorRef<ProcMessage> agent,
      ActorRef<ProcAgentCommand> commands) {
    this.system = system;
    this.setup = setup;
    this.router = Router.get(system);
    this.links = router.links();
    this.self = self;
    this.agent = agent;
    this.commands = commands;
    this.controlPlane = setup.controlPlane();
    Duration toleratedOutage =
        Settings.at(system.settings().config(), "mesh").positiveDuration("tolerated-outage");
    this.lookupTimeout =
        Collections.max(List.of(toleratedOutage, Duration.ofNanos(links.settings().delivery())));
  }

  /** Returns the incarnation of a proc on this node, otherwise {@link Target#ANY_INCARNATION}. */
  long localIncarnation(ProcId proc) {
    LinkedProc here = links.local(proc);
    return here == null ? Target.ANY_INCARNATION : here.incarnation().number();
  }

  /**
   * Returns the body of a message, which is serialized unless its receiver is on this node.
   *
   * @param to the target, whose incarnation number comes from {@link #localIncarnation}
   */
  MessageBody body(Target to, Object message) {
    boolean isHere =
        (to.incarnation() != Target.ANY_INCARNATION && !router.copiesLocalMessages())
            || to.port().owner().owner().equals(CONTROL_PLANE.owner().owner());
    return isHere ? MessageBody.of(message) : router.serialize(message);
  }

  /** Sends a message by name. */
  void send(Outgoing message) {
    Optional<Route> route = locateUnlessQueued(message);
    if (route.isEmpty() && router.admit(message)) {
      route = locateOrEnqueue(message);
    }
    route.ifPresent(to -> to.send(message));
  }

  private synchronized Optional<Route> locateUnlessQueued(Outgoing message) {
    return queues.containsKey(procOf(message)) ? Optional.empty() : locate(message);
  }

  private synchronized Optional<Route> locateOrEnqueue(Outgoing message) {
    Optional<Route> route = locateUnlessQueued(message);
    if (route.isEmpty()) {
      ProcId to = procOf(message);
      Deque<Waiting> queue = queues.computeIfAbsent(to, first -> new ArrayDeque<>());
      queue.add(new Waiting(message, AwakeClock.nanos()));
      if (queue.size() == 1) {
        resolve(to);
        scheduleRetry();
      }
    }
    return route;
  }

  private synchronized Optional<Route> locate(Outgoing message) {
    if (isClosed) { // a thread can outlive its proc, and must not reach a later world's procs
      return Optional.of(Route.back(new NoSuchName(setup.proc())));
    }
    PortId port = message.target().port();
    ProcId to = procOf(message);
    if (to.equals(CONTROL_PLANE.owner().owner())) {
      return Optional.of(
          port.equals(CONTROL_PLANE) ? toControlPlane() : Route.back(new NoSuchName(port.owner())));
    }
    LinkedProc here = links.local(to);
    if (here != null || message.envelope().body().payload().isEmpty()) {
      // If the receiver has terminated since the send, keep its incarnation number. That determines
      // the reason with which the message is returned.
      long incarnation =
          here == null ? message.target().incarnation() : here.incarnation().number();
      return Optional.of(toNode(links.self(), incarnation));
    }
    return address(to)
        .map(known ->
            toNode(
                known.node(),
                known.incarnation().map(Incarnation::number).orElse(Target.ANY_INCARNATION)));
  }

  private Route toNode(String node, long incarnation) {
    return message -> {
      message.bind(incarnation);
      router.send(node, List.of(message));
    };
  }

  private Route toControlPlane() {
    MailboxPort port =
        MailboxPort.plain(router, self, CONTROL_PLANE, SystemMessage.class, controlPlane);
    return message -> router.sendHere(message, port);
  }

  private synchronized Optional<AddressTable.Entry> address(ProcId proc) {
    return isConfigured ? table.get(proc) : Optional.empty();
  }

  /** Returns whether messages to a proc need not wait for its address. */
  boolean knows(ProcId proc) {
    return address(proc).isPresent();
  }

  private static ProcId procOf(Outgoing message) {
    return message.target().port().owner().owner();
  }

  /** Sends the waiting messages whose route is known now. */
  public void flush() {
    awaited().forEach(to -> flush(to, waiting -> Optional.empty()));
  }

  private synchronized List<ProcId> awaited() {
    return List.copyOf(queues.keySet());
  }

  /**
   * Sends the messages that wait for a proc, in order, until one has no route yet. A message leaves
   * the queue only after it was sent, so that no later one of its sender can overtake it.
   *
   * @param giveUp gives the reason for returning a message without a route, or empty to let it wait
   */
  private void flush(ProcId to, Function<Waiting, Optional<FailureCause>> giveUp) {
    Optional<Waiting> next = first(to);
    for (int sent = 0; next.isPresent(); sent++) {
      Waiting waiting = next.get();
      Optional<Route> route = locate(waiting.message());
      if (route.isPresent() && sent >= MAX_BATCH && !isClosed()) {
        commands.tell(new ProcAgentCommand.RouteMessages());
        return;
      }
      route = route.or(() -> giveUp.apply(waiting).map(Route::back));
      if (route.isEmpty()) {
        return;
      }
      route.get().send(waiting.message());
      next = removeFirst(to);
    }
  }

  private synchronized Optional<Waiting> first(ProcId to) {
    return Optional.ofNullable(queues.get(to)).map(Deque::element);
  }

  /** Removes the first message and returns the next one. Removes the queue when it is empty. */
  private synchronized Optional<Waiting> removeFirst(ProcId to) {
    requireNonNull(queues.get(to)).remove();
    queues.computeIfPresent(to, (same, queue) -> queue.isEmpty() ? null : queue);
    return first(to);
  }

  private synchronized boolean isClosed() {
    return isClosed;
  }

  private synchronized void scheduleRetry() {
    if (!isRetryScheduled) {
      isRetryScheduled = true;
      system
          .scheduler()
          .scheduleOnce(
              setup.settings().retryInterval(),
              () -> commands.tell(new ProcAgentCommand.RetryAddresses()),
              MeshProps.executor(system));
    }
  }

  /** Returns timed-out messages to their senders, and requests the missing addresses again. */
  public void retry() {
    long now = AwakeClock.nanos();
    Optional<FailureCause> timedOut = Optional.of(new TimedOut(lookupTimeout));
    for (ProcId to : awaited()) {
      flush(
          to,
          waiting -> timedOut.filter(any -> now - waiting.sinceNanos() >= lookupTimeout.toNanos()));
    }
    synchronized (this) {
      isRetryScheduled = false;
      awaited().forEach(this::resolve);
      if (!queues.isEmpty()) {
        scheduleRetry();
      }
    }
  }

  /**
   * Sets the initial addresses and the control plane that resolves all others. Messages to procs on
   * other nodes wait until the first call.
   */
  public void configure(ActorRef<SystemMessage> resolver, Map<ProcId, ProcAddress> known) {
    synchronized (this) {
      controlPlane = resolver;
      table.configure(known);
      isConfigured = true;
    }
    flush();
    awaited().forEach(this::resolve);
  }

  /**
   * Requests all known addresses again after a takeover. The new control plane reports changes only
   * to procs that have asked it.
   */
  public synchronized void resolveAgain() {
    table.procs().forEach(this::resolve);
  }

  /** Requests the address of a proc, and subscribes to its changes. Replies go to the agent. */
  private synchronized void resolve(ProcId to) {
    if (isConfigured) {
      controlPlane.tell(new SystemMessage.Resolve(setup.id(), to, agent));
    }
  }

  /** Applies what the control plane reports about other procs. */
  public void on(MailboxAdminMessage message) {
    switch (message) {
      case UpdateAddress update -> onUpdateAddress(update);
      case NoSuchProc missing -> onNoSuchProc(missing);
      case Unbind unbind -> onUnbind(unbind);
    }
    flush();
  }

  /**
   * Records the new address of a proc. Tells the links while it holds the lock, so that they know
   * the node before a message is sent to it.
   */
  private synchronized void onUpdateAddress(UpdateAddress update) {
    Optional<AddressTable.Entry> before = table.get(update.proc());
    long uid = update.incarnation().nodeUid();
    String node = update.address().node();
    if (table.update(update.proc(), update.address(), update.incarnation())) {
      before
          .filter(known -> known.address().node().equals(node))
          .flatMap(AddressTable.Entry::incarnation)
          .filter(known -> known.nodeUid() != uid)
          .ifPresent(known -> links.ended(known.nodeUid())); // another node has replaced it
      links.known(node, uid);
    }
  }

  /**
   * Returns the waiting messages for a missing proc to their senders. Messages that were sent after
   * this answer arrived keep waiting, and the address is requested again for them.
   */
  private void onNoSuchProc(NoSuchProc missing) {
    long now = AwakeClock.nanos();
    remove(missing.proc(), Optional.empty());
    flush(
        missing.proc(),
        waiting -> Optional.of(missing.reason()).filter(any -> now - waiting.sinceNanos() >= 0));
    first(missing.proc()).ifPresent(later -> resolve(missing.proc()));
  }

  /** Removes the addresses of a proc or world. Returns the lost proc's former address, if any. */
  private synchronized Optional<AddressTable.Entry> remove(MeshName name, Optional<ProcLost> loss) {
    Optional<AddressTable.Entry> lost = loss.map(ProcLost::proc).flatMap(table::get);
    table.remove(name);
    return lost;
  }

  /**
   * Removes the addresses of procs that are gone, and then closes the links to their nodes. The
   * listeners of the returned messages therefore do not find an old address again.
   */
  private void onUnbind(Unbind unbind) {
    remove(unbind.prefix(), unbind.loss()).ifPresent(lost -> closeLink(lost, unbind));
    unbind.ended().forEach(links::ended);
    unbind.removed().forEach(links::removed);
  }

  /** Closes the link to a lost proc that had its own node, with the loss as the cause. */
  private void closeLink(AddressTable.Entry lost, Unbind unbind) {
    if (lost.incarnation().isEmpty() || !lost.address().hasOwnNode()) {
      return;
    }
    long uid = lost.incarnation().get().nodeUid();
    boolean hasExited = unbind.ended().contains(uid);
    if (hasExited || unbind.removed().contains(uid)) {
      links.procLost(
          new NodeLost(lost.address().node(), uid, unbind.loss().orElseThrow(), hasExited));
    }
  }

  /**
   * Updates the table after a message was returned. Reports an unreachable proc to the control
   * plane.
   */
  synchronized void onReturned(ReturnedMessage message) {
    ProcId to = message.destination().owner().owner();
    if (table.onReturned(to, message.cause()) && isConfigured) {
      controlPlane.tell(new SystemMessage.ReportUnreachable(to));
    }
  }

  /** Returns true while messages wait for the addresses of their destinations. */
  public synchronized boolean isBuffering() {
    return !queues.isEmpty();
  }

  /**
   * Closes the address book when the proc terminates. Waiting and later messages are returned to
   * their senders.
   */
  void close() {
    synchronized (this) {
      isClosed = true;
    }
    flush();
  }
}
