package io.rankmesh.report;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.Signal;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reports of worlds, as the control plane sees them. */
public final class WorldReport {
  private WorldReport() {}

  /** Returns a report of one world in full: status, hosts, and a row for each rank. */
  public static Report of(WorldSnapshot world) {
    return new Report(text(world), json(world));
  }

  /** Returns a report with one row for each world. */
  public static Report list(SystemSnapshot snapshot) {
    Table table = new Table("WORLD", "STATUS", "SHAPE", "HOSTS", "PROCS", "LABELS");
    List<Json> worlds = new ArrayList<>();
    for (WorldSnapshot world : snapshot.worlds()) {
      table.row(
          world.world(),
          world.status(),
          world.shape(),
          world.hosts().size(),
          alive(world) + "/" + sizeText(world),
          Words.labels(world.labels()));
      worlds.add(
          head(world)
              .with("hostCount", world.hosts().size())
              .with("joinedCount", world.procs().size())
              .with("aliveCount", alive(world)));
    }
    return new Report(
        worlds.isEmpty() ? "there are no worlds" : table.text(), new Json().with("worlds", worlds));
  }

  /** Returns a report of procs that have replaced others, with a row for each. */
  public static Report restarted(List<ProcInfo> procs) {
    Table table = new Table("PROC", "PID", "NODE");
    procs.forEach(proc -> table.row(proc.proc(), proc.pid(), proc.node()));
    return new Report(
        table.text(), new Json().with("procs", procs.stream().map(WorldReport::json).toList()));
  }

  /** Returns the report of a host that was drained and has shut down. */
  public static Report drained(String node) {
    return new Report(
        "host on " + Words.printable(node) + " is drained and has shut down",
        new Json().with("drained", node));
  }

  /** Returns the report of a signal that was sent. */
  public static Report signalled(SliceName ranks, Signal signal) {
    return new Report(
        "sent SIG" + signal + " to " + ranks,
        new Json().with("ranks", ranks.toString()).with("signal", signal));
  }

  static Json json(SystemSnapshot snapshot, Json json) {
    return json.with("execution", snapshot.executionId())
        .with("worlds", snapshot.worlds().stream().map(WorldReport::json).toList());
  }

  static Json json(WorldSnapshot world) {
    return head(world)
        .with("hosts", world.hosts().stream().map(WorldReport::json).toList())
        .with("procs", world.procs().stream().map(WorldReport::json).toList())
        .with("pending", world.pending().stream().map(WorldReport::json).toList())
        .with("problems", ProblemsReport.json(world));
  }

  static Json json(HostInfo host) {
    return new Json()
        .with("host", host.host())
        .with("node", host.node())
        .with("ranks", host.ranks().toString());
  }

  static Json head(WorldSnapshot world) {
    boolean sized = world.shape().isKnown();
    return new Json()
        .with("name", world.world())
        .with("status", world.status().toString())
        .with("since", since(world).map(Instant::toString))
        .with("shape", world.shape().toString())
        .with("size", sized ? Optional.of(world.shape().size()) : Optional.empty())
        .with("labels", world.labels());
  }

  static Json json(ProcInfo proc) {
    return new Json()
        .with("proc", proc.proc())
        .with("rank", proc.proc().rank().value())
        .with("health", Words.constant(proc.health()))
        .with("cause", cause(proc))
        .with("stderr", stderr(proc.health()))
        .with("pid", proc.pid())
        .with("node", proc.node())
        .with("labels", proc.labels());
  }

  static Json json(PendingRanks ranks) {
    return new Json()
        .with("first", ranks.first())
        .with("last", ranks.last())
        .with("count", ranks.count())
        .with("activity", ranks.activity());
  }

  private static String text(WorldSnapshot world) {
    String status = "is " + world.status() + since(world).map(when -> " since " + when).orElse("");
    return text(world, status, problems(world));
  }

  /**
   * @param status follows the name of the world
   * @param summary precedes the hosts and ranks
   */
  static String text(WorldSnapshot world, String status, String summary) {
    List<String> blocks = new ArrayList<>();
    blocks.add(heading(world, status));
    blocks.add(summary);
    Map<String, RankSet> lost = LostHosts.of(world);
    if (!world.hosts().isEmpty() || !lost.isEmpty()) {
      Table hosts = new Table("HOST", "NODE");
      world.hosts().forEach(host -> hosts.row(host.host(), host.node()));
      lost.forEach(
          (node, ranks) -> hosts.row("lost, with " + world.world() + "[" + ranks + "]", node));
      blocks.add(hosts.text());
    }
    if (!world.procs().isEmpty() || !world.pending().isEmpty()) {
      blocks.add(ranks(world));
    }
    for (ProcInfo proc : world.procs()) {
      List<String> lines = stderr(proc.health());
      if (!lines.isEmpty() && isCause(proc, world)) {
        String text = "last stderr lines of " + proc.proc() + ":\n  " + String.join("\n  ", lines);
        blocks.add(Words.printable(text));
      }
    }
    return Words.blocks(blocks);
  }

  /** Returns the failures of a world as text; empty if there are none. */
  static String problems(WorldSnapshot world) {
    return world.problems().isEmpty() ? "" : ProblemsReport.of(world).text();
  }

  /** Returns false if the proc has failed because of another one, whose output explains more. */
  private static boolean isCause(ProcInfo proc, WorldSnapshot world) {
    return world.problems().isEmpty()
        || world.problems().problems().stream()
            .anyMatch(problem -> problem.first().proc().equals(proc.proc()));
  }

  private static String heading(WorldSnapshot world, String status) {
    String heading = "world " + world.world() + " " + status + "\nshape " + world.shape();
    if (world.shape().isKnown()) {
      heading += ", " + world.shape().size() + " ranks";
    }
    if (!world.labels().entries().isEmpty()) {
      heading += "\nlabels " + Words.labels(world.labels());
    }
    return Words.printable(heading);
  }

  private static String ranks(WorldSnapshot world) {
    Table ranks = new Table("PROC", "HEALTH", "PID", "NODE", "LABELS");
    for (ProcInfo proc : world.procs()) {
      String health = Words.constant(proc.health()) + cause(proc).map(": "::concat).orElse("");
      ranks.row(proc.proc(), health, proc.pid(), proc.node(), Words.labels(proc.labels()));
    }
    for (PendingRanks pending : world.pending()) {
      ranks.row(text(pending), pending.activity(), "-", "-", "-");
    }
    return ranks.text();
  }

  /** Formats ranks, for example {@code train[3]} or {@code train[3] to train[7]}. */
  static String text(PendingRanks ranks) {
    return ranks.count() == 1 ? ranks.first().toString() : ranks.first() + " to " + ranks.last();
  }

  static String sizeText(WorldSnapshot world) {
    return world.shape().isKnown() ? String.valueOf(world.shape().size()) : "?";
  }

  private static Optional<Instant> since(WorldSnapshot world) {
    return world.status() instanceof WorldStatus.Unhealthy unhealthy
        ? Optional.of(unhealthy.since())
        : Optional.empty();
  }

  /** Returns the number of procs that are alive and have no failed actor. */
  static long alive(WorldSnapshot world) {
    return world.procs().stream().filter(proc -> cause(proc).isEmpty()).count();
  }

  static Optional<String> cause(ProcInfo proc) {
    return cause(proc.health()).or(proc::failure);
  }

  /** Returns why a proc is not alive, without stderr output, which is shown separately. */
  static Optional<String> cause(ProcHealth health) {
    if (health instanceof ProcHealth.Exited exited) {
      return Optional.of(new ProcExit(exited.exit().outcome(), List.of()).toString());
    }
    return Optional.of(health).filter(any -> !RankState.of(any).isHealthy()).map(Object::toString);
  }

  /** Returns the last stderr lines of a proc that has exited. */
  static List<String> stderr(ProcHealth health) {
    return health instanceof ProcHealth.Exited exited ? exited.exit().stderrTail() : List.of();
  }
}
