package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.protocol.WorldRecord.Ending;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One world that is being stopped: which procs and hosts were notified, and their replies. */
public final class WorldShutdown {
  private final WorldId world;

  private final long newestIncarnation;
  private final boolean isInherited;
  private final Map<ProcId, Incarnation> requested = new HashMap<>();
  private final Map<ProcId, ClusterNode> awaitedProcs = new TreeMap<>();
  private final Map<String, ClusterNode> awaitedHosts = new TreeMap<>();

  /** The procs whose exit has not been reported, with the hosts that will report it. */
  private final Map<ProcId, ClusterNode> awaitedExits = new TreeMap<>();

  /** The members of a service that ignore an interrupt, with their hosts. */
  private final Map<WorldCause.CannotStop, ClusterNode> stuck = new LinkedHashMap<>();

  private final Set<MeshName> stopped = new LinkedHashSet<>();
  private final List<ActorId> actorsStopped = new ArrayList<>();
  private final List<ActorId> actorsAborted = new ArrayList<>();
  private final Map<ProcId, ProcTermination> ended = new TreeMap<>();
  private Ending ending;
  private Optional<WorldSnapshot> before = Optional.empty();
  private boolean hasProgress;
  private boolean awaitsMembers;

  /**
   * @param newestIncarnation the newest incarnation number of the world's procs
   * @param isInherited whether the stop began under a previous control plane. Which procs and hosts
   *     were notified is then unknown.
   */
  public WorldShutdown(WorldId world, long newestIncarnation, Ending ending, boolean isInherited) {
    this.newestIncarnation = newestIncarnation;
    this.world = world;
    this.ending = ending;
    this.isInherited = isInherited;
    this.awaitsMembers = isInherited && world.equals(WorldId.SYSTEM);
  }

  public WorldId world() {
    return world;
  }

  public long newestIncarnation() {
    return newestIncarnation;
  }

  public Ending ending() {
    return ending;
  }

  /** Replaces the grace period of this stop. */
  public void gracePeriod(Duration gracePeriod) {
    ending = new Ending(ending.evictedFor(), ending.everything(), Optional.of(gracePeriod));
  }

  /** Returns the state of the world when the stop began; empty if the stop was inherited. */
  public Optional<WorldSnapshot> before() {
    return before;
  }

  public void before(WorldSnapshot state) {
    before = Optional.of(state);
  }

  public boolean isInherited() {
    return isInherited;
  }

  /**
   * Returns whether the world was evicted, not stopped by a user. Hosts that were started for an
   * evicted world stay up for a new world of the same name.
   */
  public boolean isEviction() {
    return ending.evictedFor().isPresent();
  }

  /** Returns the error message for a restart, move or drain that this stop interrupts. */
  public String interruption() {
    if (world.equals(WorldId.SYSTEM)) {
      return "mesh: it was stopped before the drain was complete";
    }
    String how = isEviction() ? "evicted" : "stopped";
    String causes = ending.evictedFor().map(problems -> ":\n  " + problems).orElse("");
    return "world " + world + ": it was " + how + " before the change was complete" + causes;
  }

  /** Returns the event that subscribers receive when the stop is complete. */
  public WorldEvent.Change end(WorldProblems causes) {
    return isEviction()
        ? new WorldEvent.Evicted(world, causes)
        : new WorldEvent.Stopped(world, causes);
  }

  public void awaitProc(JoinRequest proc) {
    requested.put(proc.proc(), proc.incarnation());
    awaitedProcs.put(proc.proc(), proc.clusterNode());
  }

  /**
   * Waits until a host has reported the exit of an awaited proc. The host's reply to the stop is
   * not enough: it omits the procs that exited before the request arrived, and it may overtake the
   * reports of their exits.
   */
  public void awaitExit(ProcId proc, ClusterNode host) {
    awaitedExits.put(proc, host);
  }

  public void awaitHost(ClusterNode node) {
    awaitedHosts.put(node.address(), node);
  }

  /**
   * Records that the cluster's members are known. After a takeover, a stop of the whole mesh waits
   * for that, because the store does not list idle hosts.
   */
  public void membersAreKnown() {
    awaitsMembers = false;
  }

  /** Returns the hosts that have not replied. */
  public Collection<ClusterNode> awaitedHosts() {
    return Collections.unmodifiableCollection(awaitedHosts.values());
  }

  /**
   * Returns the hosts that may still run ranks: those that have not replied, or have stuck ones.
   */
  public List<ClusterNode> unconfirmedHosts() {
    return Stream.concat(awaitedHosts.values().stream(), stuck.values().stream())
        .distinct()
        .toList();
  }

  /** Returns the members that still run, although their hosts have replied. */
  public List<WorldCause> stuckMembers() {
    return List.copyOf(stuck.keySet());
  }

  /** Handles a proc's reply. Replies from other incarnations are ignored. */
  public void procReplied(ProcStopResult result) {
    if (!result.incarnation().equals(requested.get(result.proc()))) {
      return;
    }
    if (result.ignored().isEmpty() && stopped.add(result.proc())) {
      actorsStopped.addAll(result.stopped());
      actorsAborted.addAll(result.aborted());
    }
    awaitedProcs.remove(result.proc());
  }

  /** Returns whether a process has exited since the last call. */
  public boolean takeProgress() {
    boolean hadProgress = hasProgress;
    hasProgress = false;
    return hadProgress;
  }

  /** Stops waiting for a proc whose process has exited, and records how it ended. */
  public void procExited(ProcId proc, long incarnation, ProcExit exit) {
    hasProgress = true;
    if (requested.containsKey(proc) && requested.get(proc).number() == incarnation) {
      stopAwaiting(proc);
      ended.putIfAbsent(
          proc, new ProcTermination(proc, exit.outcome(), ProcTermination.Step.STOPPED));
    }
  }

  public void hostReplied(ClusterNode host, HostStopResult result) {
    awaitedHosts.remove(result.node());
    for (WorldCause.CannotStop member : result.stuck()) {
      if (member.proc().world().equals(world)) {
        stuck.put(member, host);
        awaitedExits.remove(member.proc());
      }
    }
    for (ProcTermination end :
        result.each().filter(termination -> termination.proc().world().equals(world)).toList()) {
      ended.put(end.proc(), end);
      stopAwaiting(end.proc());
    }
  }

  /** Stops waiting for the reports of a host that has shut down, and so can't resend them. */
  public void hostShutDown(ClusterNode host) {
    awaitedExits.values().removeIf(host::equals);
  }

  private void stopAwaiting(ProcId proc) {
    awaitedProcs.remove(proc);
    awaitedExits.remove(proc);
  }

  /** Stops waiting for a node that is gone, and for all procs on it. */
  public void nodeGone(ClusterNode node) {
    awaitedHosts.values().removeIf(node::equals);
    awaitedProcs.values().removeIf(node::equals);
    awaitedExits.values().removeIf(node::equals);
    stuck.values().removeIf(node::equals);
  }

  public boolean isComplete() {
    return !awaitsMembers
        && awaitedProcs.isEmpty()
        && awaitedExits.isEmpty()
        && awaitedHosts.isEmpty();
  }

  public ShutdownReport outcome() {
    List<String> unanswered = new ArrayList<>();
    Map<ProcId, ClusterNode> procs = new TreeMap<>(awaitedExits);
    procs.putAll(awaitedProcs);
    procs.forEach((proc, node) -> unanswered.add("proc " + proc + " on " + node));
    awaitedHosts.keySet().forEach(node -> unanswered.add("host on " + node));
    for (WorldCause.CannotStop member : stuck.keySet()) {
      unanswered.add(
          "the member of %s on %s (it ignores an interrupt, and keeps its service down until its handler returns or its JVM ends)"
              .formatted(member.proc(), member.node()));
    }
    return new ShutdownReport(
        world.equals(WorldId.SYSTEM) ? List.of() : List.of(world),
        List.copyOf(stopped),
        List.copyOf(actorsStopped),
        List.copyOf(actorsAborted),
        List.copyOf(ended.values()),
        List.copyOf(unanswered));
  }
}
