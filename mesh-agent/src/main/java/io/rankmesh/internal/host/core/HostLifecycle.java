package io.rankmesh.internal.host.core;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage.Extent;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a host still starts procs, and when it has shut down. A host ends because it is
 * asked to stop, or because its process exits.
 */
public final class HostLifecycle {
  private final String node;
  private final ChildTable table;

  /**
   * The LOCAL procs whose agents have yet to terminate, which the host's shutdown waits for. Their
   * exits may already have been reported.
   */
  private final Set<ProcIncarnation> agents = new HashSet<>();

  /** The agents of LOCAL procs whose actors may never stop. */
  private final Set<ProcIncarnation> abandoned = new HashSet<>();

  private Optional<Extent> stop = Optional.empty();
  private boolean isExiting;

  public HostLifecycle(String node, ChildTable table) {
    this.node = node;
    this.table = table;
  }

  /** Returns why the host starts no procs of the world. */
  public Optional<Refusal> refusal(WorldId world) {
    String host = "host on " + node;
    if (world.isHostWorld()) {
      String reason = world + " is a world of hosts, which start the procs of other worlds";
      return Optional.of(new Refusal(host, reason, "choose a world that is not a world of hosts"));
    }
    return stop.map(extent -> new Refusal(host, "it is stopping", "start them on another host"));
  }

  public void agentStarted(ProcIncarnation proc) {
    agents.add(proc);
  }

  public void procExited(ProcIncarnation proc, ProcExit exit) {
    if (!exit.isClean() && agents.remove(proc)) {
      abandoned.add(proc);
    }
  }

  /**
   * Records that a proc's agent has terminated. Returns false if the agent is not that of a LOCAL
   * proc.
   */
  public boolean agentTerminated(ProcIncarnation proc) {
    return agents.remove(proc) || abandoned.remove(proc);
  }

  /** Returns whether a LOCAL proc counts as exited, although its actors may still run. */
  public boolean isAbandoned(ProcIncarnation proc) {
    return abandoned.contains(proc);
  }

  public void stopRequested(Extent extent) {
    stop = Optional.of(extent);
  }

  public Optional<Extent> requestedStop() {
    return stop;
  }

  public void processExiting() {
    isExiting = true;
  }

  public boolean isExiting() {
    return isExiting;
  }

  /**
   * Records that the host's agent has stopped, and with it its children, the agents of LOCAL procs.
   */
  public void stopped() {
    isExiting |= stop.isPresent();
    agents.clear();
    abandoned.clear();
  }

  /** Returns whether the host's process is exiting and has no procs left to wait for. */
  public boolean isShutDown() {
    return isExiting && table.isEmpty() && agents.isEmpty();
  }

  /**
   * Returns whether all procs have certainly stopped. An abandoned actor may still run, so the
   * host's lease must then expire instead.
   */
  public boolean mayReleaseLease() {
    return isShutDown() && abandoned.isEmpty();
  }
}
