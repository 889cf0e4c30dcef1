package io.rankmesh.internal.client;

import akka.actor.ActorIdentity;
import akka.actor.ActorSelection;
import akka.actor.DeadLetterSuppression;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.discovery.AddressSource;
import io.rankmesh.internal.membership.ContactList;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Forwards the messages of an attached application to the control plane, through one of several
 * nodes. Fails over to the next node if one does not reply. Messages may be lost in the meantime;
 * requests are retried. The actor refreshes its nodes from the {@link ContactList}, so all initial
 * nodes may be replaced. If no list arrives, it asks the hosts for one, and looks up the seeds
 * again.
 *
 * <p>Akka drops all messages to a node that has terminated, even after it has restarted, until the
 * node has replied to an {@link ActorSelection}. It keeps the messages to a node that has never
 * replied, and would deliver them to whichever mesh starts there, so such a node gets no requests.
 */
final class ContactPoints {
  /** How long a node may be unresponsive before the next one is tried. */
  private static final Duration SILENCE = Duration.ofSeconds(1);

  /**
   * The interval at which the {@link ContactList} is requested. It is shorter than a rolling update
   * needs to replace a node.
   */
  private static final Duration REFRESH = Duration.ofSeconds(5);

  private final List<String> seeds;
  private final Optional<AddressSource> source;
  private final InstantSource clock;
  private final Set<Object> hasReplied = new HashSet<>(); // the addresses of nodes that replied
  private List<String> nodes;
  private List<ClusterNode> hosts = List.of();

  /** The node that was asked for the {@link ContactList}, until a list arrives. */
  private Optional<String> askedForList = Optional.empty();

  private volatile String current; // written by the actor
  private long askedAt;
  private boolean isSilent;

  sealed interface Command {}

  record Forward(SystemMessage message) implements Command, DeadLetterSuppression {}

  private record Identified(ActorIdentity reply) implements Command {}

  private record Listed(ContactList.Contacts contacts) implements Command {}

  record Refresh() implements Command, DeadLetterSuppression {}

  private record Discovered(List<String> nodes) implements Command, DeadLetterSuppression {}

  /**
   * Creates the state of the forwarding actor, which {@link #behavior} runs.
   *
   * @param seeds addresses of the nodes; the first one has replied, and is used first
   * @param source where the seeds were looked up
   */
  ContactPoints(List<String> seeds, Optional<AddressSource> source, InstantSource clock) {
    this.seeds = seeds;
    this.source = source;
    this.nodes = seeds;
    this.current = seeds.get(0);
    this.clock = clock;
    hasReplied.add(current);
  }

  /** Returns the address of the node in use. Thread-safe. */
  String current() {
    return current;
  }

  /** Starts the actor, and returns a function that forwards a message through it. */
  Consumer<SystemMessage> start(ActorSystem<?> system, String name) {
    ActorRef<Command> actor = system.systemActorOf(behavior(), name, MeshProps.DEFAULT);
    return message -> actor.tell(new Forward(message));
  }

  /** Returns the behavior of the actor that forwards the messages. */
  Behavior<Command> behavior() {
    MessageAdapters<Command> adapters = new MessageAdapters<>();
    Behavior<Command> behavior =
        Behaviors.setup(context ->
            Behaviors.withTimers(timers -> {
              timers.startTimerWithFixedDelay(new Refresh(), REFRESH);
              seeds.stream().skip(1).forEach(node -> identify(node, context));
              adapters.add(context.getSelf(), ActorIdentity.class, Identified::new);
              ActorRef<ContactList.Contacts> lists =
                  adapters.add(context.getSelf(), ContactList.Contacts.class, Listed::new);
              return Behaviors.receive(Command.class)
                  .onMessage(Command.class, message -> on(message, context, lists))
                  .build();
            }));
    return adapters.around(behavior);
  }

  private Behavior<Command> on(
      Command message, ActorContext<Command> context, ActorRef<ContactList.Contacts> lists) {
    switch (message) {
      case Identified identified -> {
        ActorIdentity reply = identified.reply();
        hasReplied.add(reply.correlationId());
        isSilent &= !reply.correlationId().equals(current);
      }
      case Listed listed -> onContacts(listed.contacts(), context);
      case Discovered discovered -> add(discovered.nodes(), context);
      case Refresh _ -> onRefresh(context, lists);
      case Forward forward ->
          NodeActors.receptionist(context.getSystem(), contact(context)).tell(forward.message());
    }
    return Behaviors.same();
  }

  private void onRefresh(ActorContext<Command> context, ActorRef<ContactList.Contacts> lists) {
    if (askedForList.isPresent()) {
      search(context, lists);
      // Fail over if the current node has sent no contact list. It may be cut off from the cluster.
      if (askedForList.get().equals(current)) {
        failOver(context);
      }
    }
    askedForList = Optional.of(contact(context));
    ContactList.ask(context.getSystem(), current, lists);
  }

  /**
   * Looks for control plane nodes through the known hosts and the discovery source. Ignores a
   * failed lookup, because the next refresh repeats it.
   */
  private void search(ActorContext<Command> context, ActorRef<ContactList.Contacts> lists) {
    var self = context.getSelf();
    hosts.forEach(host -> ContactList.ask(context.getSystem(), host, lists));
    source.ifPresent(from ->
        from.addresses(context.getSystem()).thenApply(Discovered::new).thenAccept(self::tell));
  }

  /**
   * Adopts a new list of control plane nodes. A seed that is not listed may be gone, so it must
   * reply again before it is used.
   */
  private void onContacts(ContactList.Contacts contacts, ActorContext<?> context) {
    askedForList = Optional.empty();
    hosts = contacts.hosts();
    hasReplied.removeIf(node -> !node.equals(current) && !contacts.nodes().contains(node));
    nodes = Stream.concat(Stream.of(current), seeds.stream()).toList();
    add(contacts.nodes(), context);
  }

  private void add(List<String> listed, ActorContext<?> context) {
    nodes = Stream.concat(listed.stream(), nodes.stream()).distinct().toList();
    listed.stream()
        .filter(node -> !hasReplied.contains(node))
        .forEach(node -> identify(node, context));
  }

  /** Returns the node for the next message, and checks that it still responds. */
  private String contact(ActorContext<?> context) {
    long now = clock.millis();
    if (isSilent && now - askedAt > SILENCE.toMillis()) {
      failOver(context);
    }
    if (!isSilent) {
      isSilent = true;
      askedAt = now;
    }
    identify(current, context);
    return current;
  }

  /** Switches to the next node that has replied before, and pings the nodes that it skips. */
  private void failOver(ActorContext<?> context) {
    int next = (nodes.indexOf(current) + 1) % nodes.size();
    for (; !hasReplied.contains(nodes.get(next)); next = (next + 1) % nodes.size()) {
      identify(nodes.get(next), context);
    }
    current = nodes.get(next);
    isSilent = false;
  }

  private void identify(String node, ActorContext<?> context) {
    NodeActors.receptionist(context.getSystem(), node)
        .toClassic()
        .tell(new Identify(node), Adapter.toClassic(context.getSelf()));
  }
}
