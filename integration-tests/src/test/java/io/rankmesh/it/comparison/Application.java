package io.rankmesh.it.comparison;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.PoisonPill;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.persistence.typed.PersistenceId;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.it.comparison.Writers.Command;
import io.rankmesh.it.comparison.Writers.Kind;
import io.rankmesh.it.comparison.Writers.Stop;
import io.rankmesh.it.comparison.Writers.Write;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** A cluster of one or two nodes with two writers of each kind. The first node sends all writes. */
abstract class Application {
  record Writer(Kind kind, int rank) {}

  static final List<Writer> WRITERS =
      Stream.of(Kind.values())
          .flatMap(kind -> Stream.of(new Writer(kind, 0), new Writer(kind, 1)))
          .toList();

  private static final AtomicLong VALUES = new AtomicLong();

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();
  private final Map<Writer, Observer> observers = new ConcurrentHashMap<>();

  abstract void declare(ActorSystem<?> node, Kind kind);

  abstract void cast(Writer writer, String value);

  abstract CompletableFuture<Done> ask(Writer writer, String value);

  /** Returns whether a backlog waits inside the actor, and not in its mailbox. */
  boolean buffers(Kind kind) {
    return kind.isPersistent() || kind.needsStopMessage();
  }

  /** Begins to restart both writers of a kind. */
  abstract void restart(Kind kind);

  /** Lets all moves after a join begin, although the paused database lets none of them finish. */
  void hurryMoves() {}

  /** Returns whether the orderly stop of this many writers of a kind has begun. */
  abstract boolean areStopping(Kind kind, int count);

  static String uniqueValue() {
    return Long.toString(VALUES.incrementAndGet());
  }

  ActorSystem<Void> sender() {
    return nodes.get(0);
  }

  /** Returns the observer of the writer's latest actor. */
  Observer observer(Writer writer) {
    return observers.get(writer);
  }

  Behavior<Command> behavior(Writer writer) {
    PersistenceId id = PersistenceId.of(getClass().getSimpleName(), writer.toString());
    return Behaviors.setup(context -> {
      Observer observer = new Observer(context.getSystem().address());
      observers.put(writer, observer);
      return Behaviors.intercept(() -> observer, Writers.create(writer.kind(), id));
    });
  }

  /** Begins the joins or the leave that lead to this number of nodes. */
  void scaleTo(int size) {
    while (nodes.size() < size) {
      start();
    }
    nodes.stream().skip(size).forEach(ActorSystem::terminate);
  }

  private void start() {
    Config config =
        ConfigFactory.parseMap(Map.of("database-url", Database.URL))
            .withFallback(ConfigFactory.parseResources("stored-writes.conf"))
            .withFallback(ConfigFactory.defaultApplication());
    ActorSystem<Void> node =
        ActorSystem.create(
            Behaviors.empty(), getClass().getSimpleName(), ConfigFactory.load(config));
    nodes.add(node);
    Cluster.get(node).manager().tell(Join.create(sender().address()));
    Stream.of(Kind.values()).forEach(kind -> declare(node, kind));
  }

  /** Waits until the writers are spread over this number of nodes, and have nothing left to do. */
  void awaitIdleOn(int size) {
    while (nodes.size() > size) {
      get(nodes.remove(size).getWhenTerminated());
    }
    Waiting.untilAsserted(() -> {
      WRITERS.forEach(this::awaitReply);
      for (Kind kind : Kind.values()) {
        assertThat(Stream.of(0, 1).map(rank -> observer(new Writer(kind, rank)).node))
            .as("the nodes of %s", kind)
            .hasSameElementsAs(nodes.stream().map(ActorSystem::address).toList());
      }
    });
    WRITERS.forEach(writer -> get("a reply of " + writer, ask(writer, uniqueValue())));
  }

  /** Asks repeatedly, because an actor that is about to end may lose a request. */
  private void awaitReply(Writer writer) {
    CompletableFuture<Done> replied = new CompletableFuture<>();
    Waiting.until(
        "a reply of " + writer,
        () -> {
          ask(writer, uniqueValue()).thenAccept(replied::complete);
          return replied.isDone();
        });
  }

  void stop() {
    while (!nodes.isEmpty()) {
      ActorSystem<Void> node = nodes.removeLast();
      node.terminate();
      get(node.getWhenTerminated());
    }
  }

  /** Notes what an actor takes from its mailbox. This times the events, and counts no losses. */
  static final class Observer extends BehaviorInterceptor<Command, Command> {
    final Address node;
    final Set<String> taken = ConcurrentHashMap.newKeySet();
    volatile boolean isStopping;

    Observer(Address node) {
      super(Command.class);
      this.node = node;
    }

    @Override
    public Behavior<Command> aroundReceive(
        TypedActorContext<Command> context, Command command, ReceiveTarget<Command> target) {
      if (command instanceof Write write) {
        taken.add(write.value());
      }
      isStopping |= command instanceof Stop;
      return target.apply(context, command);
    }

    @Override
    public Behavior<Command> aroundSignal(
        TypedActorContext<Command> context, Signal signal, SignalTarget<Command> target) {
      isStopping |= signal instanceof PoisonPill;
      return target.apply(context, signal);
    }
  }
}
