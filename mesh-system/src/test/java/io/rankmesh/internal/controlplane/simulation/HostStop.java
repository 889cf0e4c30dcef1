package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.protocol.host.HostStopResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** A stop request to a host. Answered when the procs concerned have ended. */
final class HostStop {

  private final Set<SimulatedProc> awaited;
  private final Consumer<HostStopResult> reply;
  private final List<ProcTermination> ends = new ArrayList<>();

  HostStop(List<SimulatedProc> awaited, Consumer<HostStopResult> reply) {

    this.awaited = new HashSet<>(awaited);
    this.reply = reply;
  }

  void ended(SimulatedProc proc, ProcExit exit) {
    if (awaited.remove(proc)) {
      ends.add(new ProcTermination(proc.id(), exit.outcome(), ProcTermination.Step.STOPPED));
    }
  }

  boolean isComplete() {
    return awaited.isEmpty();
  }

  void reply(String node, List<WorldCause.CannotStop> stuck) {
    reply.accept(HostStopResult.of(node, ends, stuck));
  }
}
