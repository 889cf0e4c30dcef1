package io.rankmesh.internal.proc.addressing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.MailboxPort;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.messaging.SendQueue;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The {@link Directory} for the messages that one proc sends by name. A proc whose address is not
 * in the {@link AddressTable} is coming back, so its messages wait in the outbox until the control
 * plane has resolved it.
 *
 * <p>Thread-safe: one lock guards all state. The outbox is called outside the lock, because it
 * calls back. Only the proc's agent calls the methods that release waiting messages.
 */
public final class AddressBook implements Directory {
  private static final PortId CONTROL_PLANE = WorldId.SYSTEM.proc(0).actor("root", 0).inbox();

  private static final Location UNKNOWN = new Location.ComingBack(/* hasHost= */ false);

  private final ActorSystem<?> system;
  private final ProcSetup setup;
  private final Router router;
  private final Links links;
  private final LinkedProc self;
  private final ActorRef<ProcMessage> agent;
  private final ActorRef<ProcAgentCommand> commands;
  private final Duration lookupTimeout; // outlasts an outage of the control plane
  private final AddressTable table = new AddressTable();

  /** The procs whose addresses were requested for waiting messages. */
  private final Set<ProcId> awaited = new LinkedHashSet<>();

  private ActorRef<SystemMessage> controlPlane;
  private boolean isConfigured;
  private volatile boolean isClosed;
  private boolean isRetryScheduled;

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
    LinkedProc here = links.ports().local(proc);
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
    PortId port = message.target().port();
    ProcId to = port.owner().owner();
    if (to.equals(CONTROL_PLANE.owner().owner()) && !isClosed) {
      (port.equals(CONTROL_PLANE)
              ? controlPlanePort().receive(message)
              : Optional.<FailureCause>of(new NoSuchName(port.owner())))
          .ifPresent(message::returned);
      return;
    }
    // If a local receiver has terminated since the send, its incarnation determines the cause.
    long local =
        message.envelope().body().payload().isEmpty()
            ? message.target().incarnation()
            : Target.ANY_INCARNATION;
    Location location = locate(to, local);
    router.outbox().post(this, location, message);
    if (location.equals(UNKNOWN)) {
      await(to);
    }
  }

  private synchronized MailboxPort controlPlanePort() {
    return MailboxPort.plain(router, self, CONTROL_PLANE, SystemMessage.class, controlPlane);
  }

  @Override
  public Location locate(ActorId member) {
    return locate(member.owner(), Target.ANY_INCARNATION);
  }

  private synchronized Location locate(ProcId proc, long localIncarnation) {
    if (isClosed) { // a thread can outlive its proc, and must not reach a later world's procs
      return new Location.Gone(new NoSuchName(setup.proc()));
    }
    return awaited.contains(proc) ? UNKNOWN : find(proc, localIncarnation);
  }

  private Location find(ProcId proc, long localIncarnation) {
    long here =
        localIncarnation == Target.ANY_INCARNATION ? localIncarnation(proc) : localIncarnation;
    if (here != Target.ANY_INCARNATION) {
      return running(links.self(), here);
    }
    return address(proc)
        .map(known ->
            running(
                known.node(),
                known.incarnation().map(Incarnation::number).orElse(Target.ANY_INCARNATION)))
        .orElse(UNKNOWN);
  }

  private static Location running(String node, long incarnation) {
    return new Location.Running(node, incarnation, /* isReachable= */ true, Location.Restart.NEVER);
  }

  @Override
  public Optional<Duration> patience() {
    return Optional.of(lookupTimeout);
  }

  private synchronized Optional<AddressTable.Entry> address(ProcId proc) {
    return isConfigured ? table.get(proc) : Optional.empty();
  }

  /** Returns whether messages to a proc need not wait for its address. */
  boolean knows(ProcId proc) {
    return address(proc).isPresent();
  }

  /** Requests an address for waiting messages, unless that is done or needless. */
  private synchronized void await(ProcId to) {
    if (!isClosed && find(to, Target.ANY_INCARNATION).equals(UNKNOWN) && awaited.add(to)) {
      resolve(to);
      scheduleRetry();
    }
  }

  @Override
  public void refresh() {
    queues().filter(SendQueue::isBehind).forEach(queue -> await(queue.member().owner()));
  }

  private Stream<SendQueue> queues() {
    return router.outbox().busyQueues(this).stream();
  }

  /** Sends the waiting messages whose addresses are known now. */
  private void flush() {
    boolean isAnyFound;
    synchronized (this) {
      isAnyFound = awaited.removeIf(to -> !find(to, Target.ANY_INCARNATION).equals(UNKNOWN));
    }
    if (isAnyFound) {
      queues().forEach(SendQueue::tick);
    }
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

  /** Requests the addresses again for which messages still wait. */
  public void retry() {
    flush();
    synchronized (this) {
      isRetryScheduled = false;
      awaited.clear();
    }
    refresh();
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
    synchronized (this) {
      awaited.forEach(this::resolve);
    }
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

  /** A message that is sent after this answer waits, and its address is requested again. */
  private void onNoSuchProc(NoSuchProc missing) {
    synchronized (this) {
      table.remove(missing.proc());
      awaited.remove(missing.proc());
    }
    returnWaiting(missing.proc()::equals, missing.reason());
  }

  private void returnWaiting(Predicate<ProcId> procs, FailureCause why) {
    queues().filter(it -> procs.test(it.member().owner())).forEach(it -> it.returnWaiting(why));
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
  public boolean isBuffering() {
    return queues().anyMatch(SendQueue::isBehind);
  }

  /**
   * Closes the address book when the proc terminates. Waiting and later messages are returned to
   * their senders.
   */
  void close() {
    returnWaiting(_ -> true, new NoSuchName(setup.proc())); // before a tick does so, too late
    isClosed = true;
  }
}
