package io.rankmesh.benchmarks.casts;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Reduced;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A method to send a message to all members and to add up their counts. */
enum Fanout {
  /** A cast of the mesh. The caller reduces the replies. */
  CAST {
    @Override
    void tick(Targets targets, long number) {
      targets.mesh().cast(new Member.Tick(number));
    }

    @Override
    CompletableFuture<Long> count(Targets targets) {
      return targets
          .mesh()
          .ask(Long.class, Member.Count::new)
          .within(PATIENCE)
          .reduce(0L, Long::sum)
          .thenApply(Reduced::valueOrThrow)
          .toCompletableFuture();
    }
  },
  /** A {@code tell} to each member. One actor adds up the replies. */
  TELL {
    @Override
    void tick(Targets targets, long number) {
      Member.Tick tick = new Member.Tick(number);
      targets.members().forEach(member -> member.tell(tick));
    }

    @Override
    CompletableFuture<Long> count(Targets targets) {
      return sum(
          targets,
          replyTo -> targets.members().forEach(one -> one.tell(new Member.Count(replyTo))));
    }
  },
  /** A message to a topic to which all members are subscribed. One actor adds up the replies. */
  TOPIC {
    @Override
    void tick(Targets targets, long number) {
      Topics.of(targets.system()).publish(new Member.Tick(number));
    }

    @Override
    CompletableFuture<Long> count(Targets targets) {
      return sum(
          targets, replyTo -> Topics.of(targets.system()).publish(new Member.Count(replyTo)));
    }
  };

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** Messages in a burst, to all members together. */
  private static final int BURST = 200_000;

  /** The members in the forms that the different methods need. */
  record Targets(
      ActorSystem<?> system,
      ActorMesh<Member.Message> mesh,
      List<ActorRef<Member.Message>> members) {
    static Targets of(ActorSystem<?> system, ActorMesh<Member.Message> mesh) {
      return new Targets(
          system, mesh, IntStream.range(0, mesh.size()).mapToObj(mesh::member).toList());
    }
  }

  /**
   * Sends ticks for this time, and returns their number. They are sent in bursts, and all members
   * have counted a burst before the next one starts.
   */
  long tickFor(Targets targets, Duration time) {
    int size = targets.members().size();
    int burst = Math.max(1, BURST / size);
    long until = System.nanoTime() + time.toNanos();
    long sent = 0;
    while (System.nanoTime() < until) {
      for (int i = 0; i < burst; i++) {
        tick(targets, sent++);
      }
      long counted = count(targets).join();
      if (counted != (long) burst * size) {
        throw new IllegalStateException(
            this + ": counted " + counted + " of " + burst + " ticks to each");
      }
    }
    return sent;
  }

  /** Sends a request to all members. */
  private interface Asks {
    void send(ActorRef<Long> replyTo);
  }

  /** Sends a tick to all members. */
  abstract void tick(Targets targets, long number);

  /** Returns the number of ticks that all members have counted since the last call. */
  abstract CompletableFuture<Long> count(Targets targets);

  private static CompletableFuture<Long> sum(Targets targets, Asks asks) {
    CompletableFuture<Long> total = new CompletableFuture<>();
    Behavior<Long> adder =
        Behaviors.setup(
            context -> {
              asks.send(context.getSelf());
              return add(0, targets.members().size(), total);
            });
    targets.system().systemActorOf(adder, "adder-" + System.nanoTime(), Props.empty());
    return total;
  }

  private static Behavior<Long> add(long sum, int missing, CompletableFuture<Long> total) {
    if (missing == 0) {
      total.complete(sum);
      return Behaviors.stopped();
    }
    return Behaviors.receiveMessage(counted -> add(sum + counted, missing - 1, total));
  }
}
