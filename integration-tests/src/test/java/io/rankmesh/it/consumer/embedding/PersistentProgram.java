package io.rankmesh.it.consumer.embedding;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.persistence.journal.WriteEventAdapter;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Status;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.SliceName;
import java.util.concurrent.CompletableFuture;

/** Prints how many events an event-sourced member recovers after a restart, and after a failure. */
public final class PersistentProgram {
  private static final CompletableFuture<Void> MAY_WRITE = new CompletableFuture<>();
  private static final String SETTINGS =
      """
      akka.persistence.journal {
        plugin = akka.persistence.journal.inmem
        inmem.event-adapters.gate = "%s"
        inmem.event-adapter-bindings."java.lang.String" = gate
      }
      akka.persistence.typed.stash-capacity = 10
      akka.persistence.journal.inmem.circuit-breaker.call-timeout = 10m
      akka.coordinated-shutdown.phases.before-cluster-shutdown.timeout = 5s
      mesh.client.grace-period = 10m
      """
          .formatted(Gate.class.getName());

  sealed interface Command extends MeshSerializable {}

  record Add() implements Command {}

  record Fail() implements Command {}

  record Count(ActorRef<Integer> replyTo) implements Command {}

  private PersistentProgram() {}

  public static void main(String[] args) {
    Config config =
        ConfigFactory.parseString(SETTINGS)
            .withFallback(EmbeddingProgram.SETTINGS)
            .withFallback(ConfigFactory.defaultApplication());
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "app", ConfigFactory.load(config));
    try {
      Cluster.get(system).manager().tell(Join.create(system.address()));
      run(Mesh.get(system));
    } finally {
      MAY_WRITE.complete(null);
      system.terminate();
    }
  }

  private static void run(Mesh mesh) {
    ActorMesh<Command> counter =
        mesh.service("counter", "part=1", Command.class, spawn -> new Counter());
    printCount("at first", counter);
    counter.deliver(new Add()).join();
    for (int i = 0; i < 99; i++) {
      counter.cast(new Add());
    }

    var restarted = mesh.admin().restart(SliceName.parse("counter"));
    Status status;
    do {
      status = counter.status().join().worst();
    } while (!(status instanceof Status.Stopping) && !restarted.isDone());
    awaitForcedStopOfAnotherMember(mesh);
    MAY_WRITE.complete(null);
    restarted.join();
    printCount("after a restart", counter);

    counter.cast(new Add());
    counter.cast(new Fail());
    counter.cast(new Add());
    printCount("after a bad message", counter);
  }

  /** Lets the time pass that a member has to stop, unless it is persistent. */
  private static void awaitForcedStopOfAnotherMember(Mesh mesh) {
    // It ignores its stop message only while the journal is blocked, so it does not delay the exit.
    var stubborn =
        ServiceSpec.of(
            "stubborn",
            "part=1",
            String.class,
            spawn ->
                Behaviors.receiveMessage(
                    any -> MAY_WRITE.isDone() ? Behaviors.stopped() : Behaviors.same()));
    mesh.service(stubborn.withStopMessage("ignored")).deliver("start").join();
    mesh.admin().restart(SliceName.parse("stubborn")).join();
  }

  private static void printCount(String when, ActorMesh<Command> counter) {
    System.out.println(
        when + ": " + counter.ask(Integer.class, Count::new).one().join() + " events");
  }

  /** Blocks the journal, so that the member has a backlog. */
  public static final class Gate implements WriteEventAdapter {
    @Override
    public String manifest(Object event) {
      return "";
    }

    @Override
    public Object toJournal(Object event) {
      MAY_WRITE.join();
      return event;
    }
  }

  private static final class Counter extends EventSourcedBehavior<Command, String, Integer> {
    Counter() {
      super(PersistenceId.ofUniqueId("counter"));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<Command, String, Integer> commandHandler() {
      return (events, command) -> {
        if (command instanceof Fail) {
          throw new IllegalArgumentException("a bad message");
        }
        return command instanceof Count count
            ? Effect().reply(count.replyTo(), events)
            : Effect().persist("added");
      };
    }

    @Override
    public EventHandler<Integer, String> eventHandler() {
      return (events, event) -> events + 1;
    }
  }
}
