package io.rankmesh.internal.compute.job;

import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.Compute.RankProcedure;
import io.rankmesh.compute.RankContext;
import io.rankmesh.compute.RankFunction;
import io.rankmesh.internal.compute.checkpoint.Checkpoints;
import io.rankmesh.internal.compute.code.RankScope;
import io.rankmesh.internal.compute.collective.Call;
import io.rankmesh.internal.compute.collective.Endpoint;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.collective.Group;
import io.rankmesh.internal.compute.collective.GroupCommunicator;
import io.rankmesh.internal.compute.collective.Packet;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.internal.compute.job.JobMember.Params;
import java.util.Optional;

/** One call of a job's function on one rank. */
final class Attempt {
  private final int number;
  private final Params params;
  private final Checkpoints.Driver driver;
  private final RankScope.Site site;
  private final Endpoint endpoint;
  private final Group group;
  private volatile boolean hasBegun;

  Attempt(
      ActorSystem<?> system,
      SpawnContext spawn,
      Params params,
      RankScope.Site site,
      int number,
      Checkpoints.Driver driver) {
    this.number = number;
    this.params = params;
    this.driver = driver;
    this.site = site;
    this.endpoint = Endpoint.open(system, spawn, site.codec(), "attempt-" + number, true);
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
      endpoint.flush(new Call(group, "the end of the function", Packet.COLLECTIVE));
      endpoint.leave();
      return new JobMember.Returned(result);
    } catch (Throwable e) {
      endpoint.fail(Fault.threw(endpoint.proc(), e));
      return new JobMember.Failed(endpoint.fault().orElseThrow());
    }
  }

  private byte[] call() throws Exception {
    RankScope.Received function = site.function();
    GroupCommunicator ranks =
        new GroupCommunicator(endpoint, group, Optional.of(Thread.currentThread()));
    Optional<Checkpoints> checkpoints =
        params.checkpoints().map(where -> Checkpoints.open(ranks, endpoint, where, driver));
    try (RankScope scope = new RankScope(site, function)) {
      byte[] result =
          apply(function.code(), new JobContext(endpoint, group, scope, number, checkpoints));
      checkpoints.ifPresent(Checkpoints::close);
      return result;
    }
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
