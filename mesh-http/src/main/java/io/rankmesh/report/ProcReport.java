package io.rankmesh.report;

import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.admin.HostProcs;
import io.rankmesh.admin.HostProcs.HostProc;
import io.rankmesh.admin.Inspection;
import io.rankmesh.admin.Measure;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reports of procs, which combine the data of the control plane with the replies of hosts and
 * agents.
 */
public final class ProcReport {
  private final Inspection inspection;

  /** The procs of each host. An incarnation of a rank is a separate proc. */
  private final Map<ProcStart, Child> children = new HashMap<>();

  private record Child(String node, HostProc proc) {}

  /**
   * A joined proc.
   *
   * @param host the host that started the proc
   * @param child the proc as reported by its host, if the host replied and knows the proc
   * @param agent the reply of the proc's agent, if it replied
   */
  private record Proc(
      ProcInfo info,
      Optional<HostInfo> host,
      Optional<HostProc> child,
      Optional<ProcSnapshot> agent) {
    Optional<String> cause() {
      return child
          .map(HostProc::exit)
          .filter(end -> !end.isEmpty())
          .or(() -> WorldReport.cause(info.health()));
    }

    /**
     * Returns the time since the agent was started, or since the host began to start the proc if
     * the agent did not reply.
     */
    Optional<Duration> uptime() {
      return agent
          .map(ProcSnapshot::uptime)
          .or(() -> child.filter(known -> !known.state().isOver()).map(HostProc::age));
    }

    /** Returns the state reported by the host or else by the control plane, and any problem. */
    String status(String silence) {
      String state = child.map(known -> known.state().name()).orElse(Words.constant(info.health()));
      return cause()
          .map(why -> state + ": " + why)
          .orElse(agent.isPresent() ? state : state + ", " + silence);
    }

    Json json() {
      return new Json()
          .with("proc", info.proc())
          .with("world", info.proc().world())
          .with("rank", info.proc().rank().value())
          .with("host", host.map(HostInfo::host))
          .with("node", info.node())
          .with("pid", info.pid())
          .with("state", child.map(HostProc::state))
          .with("health", Words.constant(info.health()))
          .with("cause", cause())
          .with("replied", agent.isPresent())
          .with("uptimeMs", uptime().map(Duration::toMillis))
          .with("liveActors", agent.map(ProcSnapshot::liveActors))
          .with("failedActors", agent.map(ProcSnapshot::failedActors));
    }
  }

  private ProcReport(Inspection inspection) {
    this.inspection = inspection;
    for (HostProcs host : inspection.hosts().values()) {
      host.procs().forEach(proc -> children.put(proc.proc(), new Child(host.node(), proc)));
    }
  }

  /**
   * Returns a report with one row for each proc.
   *
   * @param usage of the worlds for which it is known
   */
  public static Report list(
      Inspection inspection, Map<WorldId, UsageReport> usage, boolean listsActors) {
    Map<ProcId, RankUsage> byProc = new HashMap<>();
    for (WorldSnapshot world : inspection.system().worlds()) {
      WorldId name = world.world();
      UsageReport its = usage.getOrDefault(name, UsageReport.unknown(name)).current(world);
      its.byRank().forEach((rank, values) -> byProc.put(name.proc(rank), values));
    }
    return new ProcReport(inspection)
        .list(proc -> byProc.getOrDefault(proc.info().proc(), RankUsage.UNKNOWN), listsActors);
  }

  /**
   * Returns the joined procs of a world in rank order. A proc without a JVM of its own runs on the
   * node of its host, which is known even if the host did not reply.
   */
  private List<Proc> procs(WorldSnapshot world) {
    List<Proc> procs = new ArrayList<>();
    for (ProcInfo proc : world.procs()) {
      Optional<Child> child =
          Optional.ofNullable(children.get(new ProcStart(proc.proc(), proc.incarnation().start())));
      String node = child.map(Child::node).orElse(proc.node());
      procs.add(
          new Proc(
              proc,
              world.hosts().stream().filter(host -> host.node().equals(node)).findFirst(),
              child.map(Child::proc),
              Optional.ofNullable(inspection.procs().get(proc.proc()))));
    }
    return procs;
  }

  private Report list(Function<Proc, RankUsage> usage, boolean listsActors) {
    List<WorldSnapshot> worlds = inspection.system().worlds();
    List<Proc> procs = worlds.stream().flatMap(world -> procs(world).stream()).toList();
    List<PendingRanks> pending =
        worlds.stream().flatMap(world -> world.pending().stream()).toList();
    List<HostInfo> unresponsiveHosts =
        worlds.stream()
            .flatMap(world -> world.hosts().stream())
            .filter(host -> !inspection.hosts().containsKey(host.node()))
            .toList();
    Table table = new Table("PROC", "HOST", "PID", "UPTIME", "CPU", "MEMORY", "ACTORS", "STATUS");
    for (Proc proc : procs) {
      table.row(
          proc.info().proc(),
          proc.host().map(host -> host.host().toString()).orElse("-"),
          proc.info().pid(),
          proc.uptime().map(Words::time).orElse("-"),
          usage.apply(proc).cell(Measure.CPU),
          usage.apply(proc).cell(Measure.MEMORY),
          proc.agent().map(ProcReport::actorCount).orElse("-"),
          proc.status(inspection.timeoutText()));
    }
    for (PendingRanks ranks : pending) {
      table.row(WorldReport.text(ranks), "-", "-", "-", "-", "-", "-", firstLine(ranks));
    }
    boolean isShared = procs.stream().map(usage).anyMatch(values -> !values.shared().isEmpty());
    String rows = table.text() + (isShared ? "\n" + RankUsage.NOTE : "");
    String none = worlds.isEmpty() ? "there are no worlds" : "there are no procs";
    String unresponsive =
        unresponsiveHosts.stream()
            .map(host -> host.host() + " at " + host.node() + ": " + inspection.timeoutText())
            .collect(Collectors.joining("\n"));
    String actors =
        listsActors ? table(procs.stream().flatMap(proc -> actors(proc).stream()).toList()) : "";
    return new Report(
        Words.blocks(
            List.of(procs.isEmpty() && pending.isEmpty() ? none : rows, actors, unresponsive)),
        new Json()
            .with(
                "procs",
                procs.stream()
                    .map(
                        proc ->
                            proc.json()
                                .with("usage", usage.apply(proc).json())
                                .with(
                                    "actors",
                                    listsActors
                                        ? actors(proc).stream().map(ProcReport::json).toList()
                                        : Optional.empty()))
                    .toList())
            .with("pending", pending.stream().map(WorldReport::json).toList())
            .with("unresponsiveHosts", unresponsiveHosts.stream().map(WorldReport::json).toList()));
  }

  private static String actorCount(ProcSnapshot agent) {
    return agent.liveActors()
        + (agent.failedActors() == 0 ? "" : ", " + agent.failedActors() + " failed");
  }

  /** Returns the state of pending ranks in one line, without stderr output. */
  static String firstLine(PendingRanks ranks) {
    String line = ranks.activity().lines().findFirst().orElse("");
    int stderr = line.lastIndexOf("; ");
    return ranks.activity().contains("\n") && stderr > 0 ? line.substring(0, stderr) : line;
  }

  private static Json json(ActorInfo actor) {
    return new Json()
        .with("actor", actor.actor())
        .with("type", actor.actorType())
        .with("status", Words.constant(actor.status()))
        .with("cause", cause(actor))
        .with("activity", actor.activity())
        .with("children", actor.children());
  }

  private static Optional<String> cause(ActorInfo actor) {
    return actor.status() instanceof Status.Failed failed
        ? Optional.of(failed.reason())
        : Optional.empty();
  }

  private static String table(List<ActorInfo> actors) {
    Table table = new Table("ACTOR", "TYPE", "STATUS");
    for (ActorInfo actor : actors) {
      table.row(
          actor.actor(),
          actor.actorType(),
          Words.constant(actor.status())
              + cause(actor).map(": "::concat).orElse("")
              + actor.activity().map(", "::concat).orElse(""));
    }
    return actors.isEmpty() ? "" : table.text();
  }

  private static List<ActorInfo> actors(Proc proc) {
    return proc.agent().map(ProcSnapshot::actors).orElse(List.of());
  }
}
