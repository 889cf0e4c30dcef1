package io.rankmesh.internal.proc.messaging;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.LeaseExpired;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.ChannelId;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.proc.Command;
import io.rankmesh.internal.proc.ProcClient;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.core.ActorLeases;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Messaging by name within a proc: the ports of its actors and clients, their listeners for
 * returned messages, and the {@link Router} for what they send. Thread-safe. The messages
 * themselves never pass through the agent.
 */
public final class ProcMessaging implements LinkedProc {
  /**
   * Maximum number of returned messages that wait to become supervision events. Only messages of
   * senders without a listener become events.
   */
  private static final int MAX_EVENTS = 1000;

  private final ProcSetup setup;
  private final PayloadCodec codec;
  private final Links links;
  private final ActorLeases leases;
  private final ActorRef<Command> commands;
  private final Map<PortId, LocalPort<?>> ports = new ConcurrentHashMap<>();
  private final Map<ActorId, ActorRef<Undeliverable>> listeners = new ConcurrentHashMap<>();
  private final Set<ActorId> owners = ConcurrentHashMap.newKeySet(); // may open ports
  private final Set<ActorId> terminated = ConcurrentHashMap.newKeySet(); // while awaitsSpawns
  private final AtomicInteger events = new AtomicInteger();
  private final Router router;
  private final Channels channels;
  private volatile Optional<ProcLost> plannedStop = Optional.empty();
  private volatile boolean awaitsSpawns;

  public ProcMessaging(
      ActorSystem<?> system,
      ProcSetup setup,
      ActorRef<ProcMessage> agent,
      ActorRef<Command> commands,
      ActorLeases leases) {
    this.leases = leases;
    this.setup = setup;
    this.codec = new PayloadCodec(system);
    this.links = Links.get(system);
    this.commands = commands;
    this.router = new Router(system, setup, agent, this);
    this.channels = new Channels(system, setup, router);

    ActorId name = setup.proc().actor(ActorLedger.AGENT, 0);
    owners.add(name);
    // The agent also receives casts, which start an actor on all ranks of a world.
    open(name.inbox(), ProcMessage.class, agent);
    awaitsSpawns = setup.isPlannedRestart();
    Casts.get(system); // from now on, this node receives casts
    links.add(this);
  }

  public Router router() {
    return router;
  }

  public Channels channels() {
    return channels;
  }

  public ProcClient newClient(ActorId client, ActorRef<Undeliverable> returned) {
    owners.add(client);
    listen(client, returned);
    return new Client(client);
  }

  public void on(MailboxAdminMessage message) {
    if (message instanceof UpdateAddress update) {
      router.update(update.proc(), update.incarnation(), update.address());
    } else if (message instanceof NoSuchProc missing) {
      router.noSuchProc(missing);
    } else if (message instanceof Unbind unbind) {
      router.unbind(unbind);
    }
    channels.on(message); // after the router, which reopens the link to a new node
  }

  /**
   * Ends the time after a planned restart in which a message to an actor that has not been spawned
   * is returned with that restart as the reason.
   */
  public void stopAwaitingSpawns() {
    awaitsSpawns = false;
    terminated.clear();
  }

  /** Opens the port on which an actor receives the messages of its type. */
  public void openInbox(ActorId actor, Class<?> messages, ActorRef<?> child) {
    owners.add(actor);
    open(new LocalPort<>(actor.inbox(), messages, child, true, this));
  }

  <M> void open(PortId port, Class<M> messages, ActorRef<M> receiver) {
    open(new LocalPort<>(port, messages, receiver, false, this));
  }

  private void open(LocalPort<?> port) {
    ports.put(port.id(), port);
    if (!owners.contains(port.id().owner())) { // the owner has terminated in the meantime
      close(port.id());
    }
  }

  void close(PortId port) {
    close(port, Optional.empty());
  }

  private void close(PortId port, Optional<String> failure) {
    LocalPort<?> closed = ports.remove(port);
    if (closed != null) {
      closed.close(failure);
    }
  }

  void listen(ActorId owner, ActorRef<Undeliverable> listener) {
    listeners.put(owner, listener);
  }

  /**
   * Closes all ports of a terminated actor or client.
   *
   * @param failure how the actor has terminated, if that was unexpected
   */
  public void closeAll(ActorId owner, Optional<String> failure) {
    if (awaitsSpawns) {
      terminated.add(owner);
    }
    owners.remove(owner);
    listeners.remove(owner);
    ports.keySet().stream()
        .filter(port -> port.owner().equals(owner))
        .forEach(port -> close(port, failure));
  }

  /** Refuses all further messages to the inboxes of actors. The agent and other ports stay open. */
  public void closeInboxes(ProcLost why) {
    plannedStop = Optional.of(why);
  }

  /** Returns why a port refuses messages after {@link #closeInboxes}, if it does. */
  Optional<UndeliverableReason> refusal(PortId port) {
    Optional<ProcLost> stop = plannedStop;
    ActorId actor = port.owner();
    if (stop.isEmpty()
        || port.index() != PortId.INBOX
        || !actor.owner().equals(id())
        || actor.name().equals(ActorLedger.AGENT)) {
      return Optional.empty();
    }
    return Optional.of(stop.get());
  }

  /** Returns buffered messages and closes all ports when the proc terminates. */
  public void close() {
    router.close();
    channels.close();
    links.remove(this);
    owners.clear();
    ports.keySet().forEach(this::close);
  }

  @Override
  public ProcId id() {
    return setup.proc();
  }

  @Override
  public Incarnation incarnation() {
    return setup.incarnation();
  }

  @Override
  public Optional<InboundPort> find(PortId port) {
    return Optional.ofNullable(ports.get(port));
  }

  @Override
  public InboundPort channel(ActorId actor, ChannelId sender) {
    return channels.port(actor, sender);
  }

  @Override
  public UndeliverableReason missing(PortId port) {
    return refusal(port).orElseGet(() -> whyMissing(port));
  }

  private UndeliverableReason whyMissing(PortId port) {
    ActorId actor = port.owner();
    if (awaitsSpawns && port.index() == PortId.INBOX && !terminated.contains(actor)) {
      return new ProcLost(
          id(), "was restarted on request, and has not spawned " + actor.name() + " yet", true);
    }
    Optional<LeaseExpired> expired = leases.expiry(port.owner());
    return expired.isPresent()
        ? expired.get()
        : new NoSuchName(owners.contains(actor) ? port : actor);
  }

  @Override
  public void returned(ReturnedMessage message) {
    router.onReturned(message);
    ActorRef<Undeliverable> listener = listeners.get(message.sender());
    if (listener != null) {
      listener.tell(message);
    } else if (events.incrementAndGet() <= MAX_EVENTS) {
      links.undelivered().add(message);
      commands.tell(new Command.MessageReturned(message));
    } else {
      events.decrementAndGet();
      links.lost(message);
    }
  }

  /**
   * Returns the supervision event for a returned message whose sender has no listener for returned
   * messages.
   */
  public ActorSupervisionEvent event(ReturnedMessage message) {
    events.decrementAndGet();
    Cause cause =
        new Cause.MessageReturned(message.destination().toString(), message.reason().toString());
    return new ActorSupervisionEvent(message.sender(), cause, setup.now());
  }

  PayloadCodec codec() {
    return codec;
  }

  private final class Client extends ActorPorts implements ProcClient {
    Client(ActorId id) {
      super(id, ProcMessaging.this, Optional::empty, Optional.empty());
    }

    @Override
    public void close() {
      commands.tell(new Command.CloseClient(id()));
    }
  }
}
