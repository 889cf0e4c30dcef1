package io.rankmesh.compute;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.JobMember.Outcome;
import io.rankmesh.compute.JobMember.Params;
import java.nio.file.Path;
import java.util.Optional;

/** One call of a job's function on one rank. */
final class Attempt {
  private final int number;
  private final Params params;
  private final Checkpoints.Driver driver;
  private final ClassLoader loader;
  private final Endpoint endpoint;
  private final Group group;
  private volatile boolean hasBegun;

  Attempt(
      ActorSystem<?> system,
      SpawnContext spawn,
      Params params,
      int number,
      Checkpoints.Driver driver) {
    this.number = number;
    this.params = params;
    this.driver = driver;
    this.loader = system.dynamicAccess().classLoader();
    this.endpoint = Endpoint.open(system, spawn, "attempt-" + number, true);
    this.group = Group.of(spawn.members(), spawn.rank());
  }

  int number() {
    return number;
  }

  boolean hasBegun() {
    return hasBegun;
  }

  /** Calls the function. A fault is the outcome even if the function has caught its exception. */
  Outcome run() {
    hasBegun = true;
    try {
      byte[] result = call();
      endpoint.flush(new Call(group, "the end of the function", Packet.COLLECTIVE), 0);
      endpoint.leave();
      return new JobMember.Returned(result);
    } catch (Throwable e) {
      endpoint.fail(Fault.threw(endpoint.proc(), e));
      return new JobMember.Failed(endpoint.fault().orElseThrow());
    }
  }

  private byte[] call() throws Exception {
    Object function = params.function().restore(endpoint.codec(), loader);
    Communicator ranks = new Communicator(endpoint, group, Optional.of(Thread.currentThread()));
    Optional<Checkpoints> checkpoints =
        params.checkpoints().map(path -> Checkpoints.open(ranks, endpoint, Path.of(path), driver));
    byte[] result = apply(function, new RankContext(endpoint, group, number, checkpoints));
    checkpoints.ifPresent(Checkpoints::close);
    return result;
  }

  private byte[] apply(Object function, RankContext rank) throws Exception {
    if (!params.hasResult()) {
      ((RankProcedure) function).run(rank);
      return new byte[0];
    }
    Object result = ((RankFunction<?>) function).apply(rank);
    if (result == null) {
      throw new NullPointerException(
          "the function has returned null; return an Optional, or use Compute.execute");
    }
    try {
      return endpoint.codec().serialize(result);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the result can't be sent: " + e.getMessage(), e);
    }
  }

  void abort(Fault fault) {
    endpoint.fail(fault);
  }

  void close() {
    endpoint.close();
  }
}
