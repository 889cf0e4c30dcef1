package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorChildren;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.HostProcs.HostProc;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Procs, with the data of the control plane and the replies of hosts and agents.
 *
 * @param silence describes a missing reply, such as {@code no reply within 2 s}
 */
public record ProcsView(
    List<Proc> procs,
    List<WorldSummary.Pending> pending,
    List<HostInfo> unresponsiveHosts,
    @JsonIgnore boolean hasWorlds,
    @JsonIgnore String silence) {

  /**
   * A proc that has joined.
   *
   * @param state as its host reports it
   * @param replied whether its agent has replied
   * @param uptimeMs since the agent started or, without its reply, since the host began the start
   * @param actors empty unless they were requested
   */
  public record Proc(
      ProcId proc,
      WorldId world,
      int rank,
      Optional<HostId> host,
      @JsonIgnore Optional<String> hostNode,
      String node,
      long pid,
      Optional<ChildState> state,
      String health,
      Optional<String> cause,
      boolean replied,
      Optional<Long> uptimeMs,
      Optional<Integer> liveActors,
      Optional<Integer> failedActors,
      RankUsage usage,
      Optional<List<Actor>> actors) {}

  /**
   * An actor of a proc.
   *
   * @param cause why it has failed
   * @param activity what it is doing, if one message is taking long
   */
  public record Actor(
      ActorId actor,
      String type,
      String status,
      Optional<String> cause,
      Optional<String> activity,
      Optional<ActorChildren> children) {

    static Actor of(ActorInfo info) {
      return new Actor(
          info.actor(),
          info.actorType(),
          Words.constant(info.status()),
          info.status() instanceof Status.Failed failed
              ? Optional.of(failed.reason())
              : Optional.empty(),
          info.activity(),
          info.children());
    }
  }

  /** A proc as the host on this node reports it. */
  private record Child(String node, HostProc proc) {}

  /**
   * Returns the procs of the inspected worlds.
   *
   * @param usage of the worlds for which it is known
   */
  public static ProcsView of(
      Inspection inspection, Map<WorldId, WorldUsage> usage, boolean listsActors) {
    Map<ProcIncarnation, Child> children = new HashMap<>();
    for (HostProcs host : inspection.hosts().values()) {
      host.procs().forEach(proc -> children.put(proc.proc(), new Child(host.node(), proc)));
    }
    List<WorldSnapshot> worlds = inspection.system().worlds();
    List<Proc> procs = new ArrayList<>();
    for (WorldSnapshot world : worlds) {
      WorldUsage samples = usage.getOrDefault(world.world(), UsageView.noSamples(world.world()));
      Map<Integer, RankUsage> values = RankUsage.byRank(UsageView.running(samples, world));
      for (ProcInfo info : world.procs()) {
        procs.add(
            proc(
                world,
                info,
                Optional.ofNullable(
                    children.get(new ProcIncarnation(info.proc(), info.incarnation().number()))),
                Optional.ofNullable(inspection.procs().get(info.proc())),
                values.getOrDefault(info.proc().rank().value(), RankUsage.UNKNOWN),
                listsActors));
      }
    }
    return new ProcsView(
        procs,
        worlds.stream()
            .flatMap(world -> world.pending().stream())
            .map(WorldSummary.Pending::of)
            .toList(),
        worlds.stream()
            .flatMap(world -> world.hosts().stream())
            .filter(host -> !inspection.hosts().containsKey(host.node()))
            .toList(),
        !worlds.isEmpty(),
        inspection.timeoutText());
  }

  private static Proc proc(
      WorldSnapshot world,
      ProcInfo info,
      Optional<Child> child,
      Optional<ProcSnapshot> agent,
      RankUsage usage,
      boolean listsActors) {
    // A local proc runs on the node of its host, which is known even if the host did not reply.
    String hostNode = child.map(Child::node).orElse(info.node());
    Optional<HostProc> reported = child.map(Child::proc);
    List<ActorInfo> actors = agent.map(ProcSnapshot::actors).orElse(List.of());
    Optional<HostInfo> host =
        world.hosts().stream().filter(candidate -> candidate.node().equals(hostNode)).findFirst();
    return new Proc(
        info.proc(),
        world.world(),
        info.proc().rank().value(),
        host.map(HostInfo::host),
        host.map(HostInfo::node),
        info.node(),
        info.pid(),
        reported.map(HostProc::state),
        Words.constant(info.health()),
        reported
            .map(HostProc::exit)
            .filter(exit -> !exit.isEmpty())
            .or(() -> RankView.cause(info.health())),
        agent.isPresent(),
        agent
            .map(ProcSnapshot::uptime)
            .or(() -> reported.filter(known -> !known.state().isOver()).map(HostProc::age))
            .map(Duration::toMillis),
        agent.map(ProcSnapshot::liveActors),
        agent.map(ProcSnapshot::failedActors),
        usage,
        listsActors ? Optional.of(actors.stream().map(Actor::of).toList()) : Optional.empty());
  }
}
