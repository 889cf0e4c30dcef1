package io.rankmesh.internal.proc.addressing;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.SuppressedDeadLetter;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.OwnerTimedOut;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Delivery;
import io.rankmesh.internal.messaging.MailboxPort;
import io.rankmesh.internal.messaging.OngoingWork;
import io.rankmesh.internal.messaging.OrphanedRequests;
import io.rankmesh.internal.messaging.Outcome;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.messaging.UnansweredAsks;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcClient;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.core.Keepalives;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Messaging by name within a proc: the ports of its actors and clients, their listeners for
 * returned messages, and the {@link AddressBook} for what they send. Thread-safe. The messages
 * themselves never pass through the agent.
 */
public final class ProcMessaging implements LinkedProc {
  /**
   * Maximum number of returned messages that wait to become supervision events. Only messages of
   * senders without a listener become events.
   */
  private static final int MAX_EVENTS = 1000;

  private static final int MAX_TERMINATED = 100;

  private final ActorSystem<?> system;
  private final ProcSetup setup;
  private final Links links;
  private final Keepalives keepalives;
  private final Optional<ServiceSpec<?>> service;
  private final ActorRef<ProcAgentCommand> commands;
  private final Map<PortId, MailboxPort> ports = new ConcurrentHashMap<>();
  private final Map<ActorId, ActorRef<Undeliverable>> listeners = new ConcurrentHashMap<>();
  private final Map<ActorId, Rendezvous> members = new ConcurrentHashMap<>();

  /** The actors and clients that may open ports. */
  private final Set<ActorId> owners = ConcurrentHashMap.newKeySet();

  /** How the last actors to terminate have ended, oldest first. Guarded by itself. */
  private final Map<ActorId, FailureCause> terminated = new LinkedHashMap<>();

  private final AtomicInteger events = new AtomicInteger();
  private final Router router;
  private final AddressBook addresses;
  private volatile Optional<ProcLost> plannedStop = Optional.empty();
  private volatile boolean awaitsSpawns;
  private volatile boolean isStopping;
  private @Nullable Target lastTarget; // written by any thread

  public ProcMessaging(
      ActorSystem<?> system,
      ProcSetup setup,
      ActorRef<ProcMessage> agent,
      ActorRef<ProcAgentCommand> commands,
      Keepalives keepalives,
      Optional<ServiceSpec<?>> service) {
    this.service = service;
    this.keepalives = keepalives;
    this.system = system;
    this.setup = setup;
    this.links = Links.get(system);
    this.commands = commands;
    this.router = Router.get(system);
    this.addresses = new AddressBook(system, setup, this, agent, commands);

    ActorId name = setup.proc().actor(ProcMessage.AGENT_NAME, 0);
    owners.add(name);
    // The agent also receives casts, which start an actor on all ranks of a world.
    open(name.inbox(), ProcMessage.class, agent);
    awaitsSpawns = setup.isPlannedRestart();

    links.ports().add(this);
  }

  public AddressBook addresses() {
    return addresses;
  }

  /** Returns the ports of an actor that is being spawned. */
  public Ports newActor(
      ActorId actor, Optional<String> spawnId, Supplier<Optional<Delivery>> current) {
    Rendezvous rendezvous = new Rendezvous(system, setup, this, actor, spawnId);
    members.put(actor, rendezvous);
    return new ActorPorts(actor, this, current, Optional.of(rendezvous));
  }

  /** Returns the rendezvous of an actor that has not terminated. */
  public Rendezvous rendezvous(ActorId actor) {
    return requireNonNull(members.get(actor));
  }

  public ProcClient newClient(ActorId client, ActorRef<Undeliverable> returned) {
    owners.add(client);
    listen(client, returned);
    return new Client(client);
  }

  /**
   * Sends a message by name.
   *
   * @throws IllegalArgumentException if the message must be serialized, and that fails
   */
  void send(ActorId sender, PortId destination, Object message, Labels labels) {
    Target target = target(destination);
    MessageEnvelope envelope = envelope(sender, target, message, labels);
    addresses.send(new Outgoing(envelope, target, this::returned));
  }

  /** Sends a message by name, and returns its outcome. */
  CompletableFuture<Done> deliver(ActorId sender, PortId destination, Object message) {
    return deliver(sender, destination, message, this::returned);
  }

  /**
   * Sends a message like {@link #deliver(ActorId, PortId, Object)}. A returned message goes to
   * {@code onReturned} instead of the sender's listener.
   */
  CompletableFuture<Done> deliver(
      ActorId sender, PortId destination, Object message, Consumer<ReturnedMessage> onReturned) {
    Target target = target(destination);
    MessageEnvelope envelope = envelope(sender, target, message, Labels.none());
    Outcome outcome = new Outcome(router, 1, UnaryOperator.identity(), onReturned, Runnable::run);
    addresses.send(new Outgoing(envelope, target, outcome));
    return outcome.future();
  }

  private MessageEnvelope envelope(ActorId sender, Target to, Object message, Labels labels) {
    MessageBody body = addresses.body(to, message);
    Labels trace = Trace.current().headers();
    Labels all = trace.isEmpty() ? labels : trace.and(labels);
    return new MessageEnvelope(
        sender, to.port(), body, all.isEmpty() ? Headers.NONE : Headers.of(all));
  }

  private Target target(PortId destination) {
    long incarnation = addresses.localIncarnation(destination.owner().owner());
    Target target = lastTarget;
    if (target == null
        || !target.port().equals(destination)
        || target.incarnation() != incarnation) {
      target = new Target(destination, incarnation);
      lastTarget = target;
    }
    return target;
  }

  /**
   * Returns true if an actor has begun to handle a request and has not replied. Long-running and
   * timed-out requests do not count.
   */
  public boolean owesReply(ActorId actor) {
    MailboxPort inbox = ports.get(actor.inbox());
    return inbox != null && inbox.requests().isAnyAwaited();
  }

  /**
   * Stops waiting for owners to spawn their actors again after a planned restart. Until this call,
   * a message to an actor that has not been spawned yet is returned with the restart as the reason.
   */
  public void stopAwaitingSpawns() {
    awaitsSpawns = false;
  }

  /**
   * Keeps the requests open that a failed actor had begun. Call it before its ports are closed.
   * Returns empty if there are none.
   */
  public Optional<OrphanedRequests> orphanRequests(ActorId actor) {
    return Optional.ofNullable(ports.get(actor.inbox()))
        .map(inbox -> inbox.requests().orphanBegun())
        .filter(OrphanedRequests::isAnyOpen);
  }

  /** Returns whether a running actor has answered any ask. */
  public boolean hasReplied(ActorId actor) {
    MailboxPort inbox = ports.get(actor.inbox());
    return inbox != null && inbox.requests().hasReplied();
  }

  /** Returns for how long an actor has let its asks time out, and answered none, if so. */
  public Optional<UnansweredAsks.Silence> silence(ActorId actor) {
    return Optional.ofNullable(ports.get(actor.inbox()))
        .flatMap(inbox -> inbox.requests().silence());
  }

  /**
   * Opens the port on which an actor receives the messages of its type, or connects the actor to
   * the port that its predecessor has left open.
   *
   * @param service present if the actor is its member
   * @param work present if the actor has a prepared value
   */
  public void openInbox(
      ActorId actor,
      Class<?> messages,
      ActorRef<?> child,
      Optional<ServiceSpec<?>> service,
      Optional<OngoingWork> work) {
    owners.add(actor);
    MailboxPort inherited = ports.get(actor.inbox());
    if (inherited == null) {
      open(actor.inbox(), MailboxPort.guarded(router, this, actor, messages, child, service, work));
    } else {
      inherited.passTo(child);
    }
  }

  @Override
  public String nameOf(ActorId actor) {
    return service
        .filter(declared -> actor.equals(setup.proc().actor(declared.id().name(), 0)))
        .map(declared ->
            ServiceLayout.nameOf(
                declared, setup.proc(), Optional.of(Addresses.hostAndPort(setup.node()))))
        .orElseGet(actor::toString);
  }

  <M> void open(PortId port, Class<M> messages, ActorRef<M> receiver) {
    open(port, MailboxPort.plain(router, this, port, messages, receiver));
  }

  private void open(PortId id, MailboxPort port) {
    ports.put(id, port);
    if (!owners.contains(id.owner())) { // the owner has terminated in the meantime
      close(id);
    }
  }

  void close(PortId port) {
    close(port, Optional.empty());
  }

  private void close(PortId port, Optional<String> failure) {
    MailboxPort closed = ports.remove(port);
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
    forget(owner, failure);
    close(owner.inbox(), failure);
  }

  /**
   * Like {@link #closeAll}, but the messages that the actor has not begun wait for its successor.
   */
  public void closeAllButInbox(ActorId owner, Optional<String> failure) {
    forget(owner, failure);
    requireNonNull(ports.get(owner.inbox())).failBegunRequests(failure);
  }

  private void forget(ActorId owner, Optional<String> failure) {
    synchronized (terminated) {
      terminated.remove(owner);
      terminated.put(
          owner,
          failure.isPresent()
              ? new FailureCause.ActorTerminated(failure.get())
              : new NoSuchName(owner));
      if (terminated.size() > MAX_TERMINATED) {
        terminated.remove(terminated.keySet().iterator().next());
      }
    }
    owners.remove(owner);
    Optional.ofNullable(members.remove(owner)).ifPresent(Rendezvous::end);
    listeners.remove(owner);
    ports.keySet().stream()
        .filter(port -> port.owner().equals(owner) && port.index() != PortId.INBOX)
        .forEach(port -> close(port, failure));
  }

  /**
   * Marks the proc as stopping. Messages to its terminated actors are then returned with the proc,
   * not the actor, as the missing name, so that senders don't conclude that the actor has stopped
   * normally.
   */
  public void markStopping() {
    isStopping = true;
  }

  /** Refuses all further messages to the inboxes of actors. The agent and other ports stay open. */
  public void closeInboxes(ProcLost why) {
    plannedStop = Optional.of(why);
  }

  @Override
  public Optional<FailureCause> refusal(PortId port) {
    Optional<ProcLost> stop = plannedStop;
    ActorId actor = port.owner();
    if (stop.isEmpty()
        || port.index() != PortId.INBOX
        || !actor.owner().equals(id())
        || actor.name().equals(ProcMessage.AGENT_NAME)) {
      return Optional.empty();
    }
    return Optional.of(stop.get());
  }

  /** Closes all ports when the proc terminates, and returns buffered messages to their senders. */
  public void close() {
    markStopping();
    addresses.close();
    members.values().forEach(Rendezvous::end);
    owners.clear();
    ports.keySet().forEach(this::close);
    links.ports().remove(this); // last, so that the listeners get what the ports have returned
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
  public FailureCause missing(PortId port) {
    return refusal(port).orElseGet(() -> whyMissing(port));
  }

  private FailureCause whyMissing(PortId port) {
    ActorId actor = port.owner();
    Optional<OwnerTimedOut> expired = keepalives.expiry(actor);
    if (expired.isPresent()) {
      return expired.get();
    }
    if (isStopping) {
      return new NoSuchName(id());
    }
    if (port.index() != PortId.INBOX) {
      return new NoSuchName(owners.contains(actor) ? port : actor);
    }
    FailureCause neverSpawned =
        awaitsSpawns
            ? new ProcLost(
                id(),
                "was restarted on request, and has not spawned " + actor.name() + " yet",
                true)
            : new NoSuchName(actor);
    synchronized (terminated) {
      return terminated.getOrDefault(actor, neverSpawned);
    }
  }

  private void returned(ReturnedMessage message) {
    if (links.ports().local(id()) != this) {
      // This proc is gone, and its successor must not get the message.
      links.lost(message);
      return;
    }
    addresses.onReturned(message);
    ActorRef<Undeliverable> listener = listeners.get(message.sender());
    if (listener != null) {
      listener.tell(message);
    } else if (events.incrementAndGet() <= MAX_EVENTS) {
      links.undelivered().add(message);
      commands.tell(new ProcAgentCommand.MessageReturned(message));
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
        new Cause.MessageReturned(message.destination().toString(), message.cause().toString());
    return new ActorSupervisionEvent(message.sender(), cause, setup.now());
  }

  /**
   * Starts logging the returned messages whose listener has terminated. Called once for each
   * ActorSystem.
   */
  public static void logUnhandledReturns(ActorSystem<?> system) {
    Behavior<SuppressedDeadLetter> behavior =
        Behaviors.receive((context, letter) -> {
          if (letter.message() instanceof Undeliverable returned) {
            Links.get(context.getSystem()).lost(returned);
          }
          return Behaviors.same();
        });
    ActorRef<SuppressedDeadLetter> logger =
        system.systemActorOf(behavior, "mesh-unhandled-messages", MeshProps.AGENT);
    Adapter.toClassic(system)
        .eventStream()
        .subscribe(Adapter.toClassic(logger), SuppressedDeadLetter.class);
  }

  private final class Client extends ActorPorts implements ProcClient {
    Client(ActorId id) {
      super(id, ProcMessaging.this, Optional::empty, Optional.empty());
    }

    @Override
    public void close() {
      commands.tell(new ProcAgentCommand.CloseClient(id()));
    }
  }
}
