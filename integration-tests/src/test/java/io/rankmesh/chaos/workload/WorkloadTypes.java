package io.rankmesh.chaos.workload;

import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import java.util.List;

/** Registers the recorder on each proc of a run, and records the start of each process. */
public final class WorkloadTypes implements ActorTypeProvider {
  @Override
  public List<ActorType<?, ?>> actorTypes() {
    String proc = System.getenv(ProcEnvironment.PROC_ID);
    if (proc != null && System.getenv(FactLog.DIRECTORY) != null) {
      long start = Long.parseLong(System.getenv(ProcEnvironment.INCARNATION));
      FactLog.ofThisProcess().add(new Fact.ProcessStarted(proc, start));
    }
    return List.of(Recorder.TYPE);
  }
}
