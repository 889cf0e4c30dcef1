package io.rankmesh.examples.sieve;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.StashBuffer;
import io.rankmesh.Mesh;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.topology.ActorId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One actor of the chain. It holds a prime and drops its multiples. The first number that passes is
 * the next prime: the actor spawns a successor for it on the next rank, and forwards all later
 * numbers to it.
 */
final class Sieve {
  static final ActorType<Command, Params> TYPE =
      ActorType.of("sieve", Command.class, Params.class, Sieve::create);

  private static final int STASH_SIZE = 10_000;

  private final ActorContext<Command> context;
  private final StashBuffer<Command> stash;
  private final SpawnContext where;
  private final Params params;
  private final int prime;

  /** The primes found so far, ending with the prime of this actor, and the number to find. */
  record Params(List<Integer> primes, int count) implements MeshSerializable {
    Params with(int prime) {
      List<Integer> more = new ArrayList<>(primes);
      more.add(prime);
      return new Params(more, count);
    }
  }

  sealed interface Command extends MeshSerializable {}

  record Candidate(int number) implements Command {}

  /** Requests the primes. Sent after the last candidate; the last actor of the chain replies. */
  record GetPrimes(ActorRef<Primes> replyTo) implements Command {}

  private record Linked(Optional<Throwable> failure) implements Command {}

  record Primes(List<Integer> primes) implements MeshSerializable {}

  private Sieve(
      ActorContext<Command> context,
      StashBuffer<Command> stash,
      SpawnContext where,
      Params params) {
    this.context = context;
    this.stash = stash;
    this.where = where;
    this.params = params;
    this.prime = params.primes().get(params.primes().size() - 1);
  }

  static Behavior<Command> create(SpawnContext where, Params params) {
    return Behaviors.setup(
        context ->
            Behaviors.withStash(
                STASH_SIZE, stash -> new Sieve(context, stash, where, params).last()));
  }

  private Behavior<Command> last() {
    return Behaviors.receive(Command.class)
        .onMessage(
            Candidate.class,
            candidate -> {
              boolean isPrime = candidate.number() % prime != 0;
              boolean isNeeded = params.primes().size() < params.count();
              return isPrime && isNeeded ? link(candidate.number()) : Behaviors.same();
            })
        .onMessage(
            GetPrimes.class,
            get -> {
              get.replyTo().tell(new Primes(params.primes()));
              return Behaviors.same();
            })
        .build();
  }

  private Behavior<Command> link(int nextPrime) {
    int rank = (where.rank() + 1) % where.worldSize();
    ActorId next = where.proc().world().proc(rank).actor("sieve" + nextPrime, 0);
    context.pipeToSelf(
        Mesh.get(context.getSystem())
            .world(where.proc().world())
            .thenCompose(world -> world.at(rank).spawn(next.name(), TYPE, params.with(nextPrime))),
        (spawned, failure) -> new Linked(Optional.ofNullable(failure)));
    return Behaviors.receive(Command.class)
        .onMessage(Linked.class, linked -> onLinked(next, linked.failure()))
        .onAnyMessage(
            later -> {
              stash.stash(later);
              return Behaviors.same();
            })
        .build();
  }

  private Behavior<Command> onLinked(ActorId next, Optional<Throwable> failure) {
    failure.ifPresent(
        cause -> {
          throw new IllegalStateException(next + " failed to start", cause);
        });
    return stash.unstashAll(forwardingTo(next));
  }

  private Behavior<Command> forwardingTo(ActorId next) {
    return Behaviors.receiveMessage(
        message -> {
          if (!(message instanceof Candidate candidate) || candidate.number() % prime != 0) {
            where.ports().send(next, message);
          }
          return Behaviors.same();
        });
  }
}
