package io.rankmesh.internal.view;

import io.rankmesh.admin.ProcTermination;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.settings.Durations;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders views as text for a terminal, without a trailing newline. Times are local. {@link
 * OverviewText} renders the overview, whose parts {@code mesh top} arranges by itself.
 */
public final class TextRenderer {
  private static final DateTimeFormatter DATE_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);

  private TextRenderer() {}

  /** Renders a row for each world. */
  public static String worlds(WorldSummary.All all) {
    Table table = new Table("WORLD", "STATUS", "SHAPE", "HOSTS", "PROCS", "LABELS");
    for (WorldSummary world : all.worlds()) {
      table.row(
          world.name(),
          world.status(),
          world.shape(),
          world.hosts().stream().filter(host -> !host.lost()).count(),
          world.healthyRanks() + "/" + size(world),
          Words.labels(world.labels()));
    }
    return table.textOr("there are no worlds");
  }

  static String size(WorldSummary world) {
    return world.size().map(String::valueOf).orElse("?");
  }

  /** Returns the size of a world with a noun, such as {@code 4 ranks}. */
  static String size(WorldSummary world, String noun) {
    return world.size().map(size -> Words.count(size, noun)).orElse("? " + noun + "s");
  }

  /** Renders the status, failures, hosts and ranks of a world. */
  public static String world(WorldDetails details, Instant now) {
    WorldSummary world = details.world();
    return Words.blocks(
        List.of(
            heading(world, now),
            ProblemsText.LOCAL.of(world),
            world.ending().map(ending -> ending(world, ending)).orElse(""),
            details
                .service()
                .map(ServiceText::of)
                .orElseGet(() -> Words.blocks(List.of(hosts(world), ranks(details)))),
            stderr(details)));
  }

  private static String heading(WorldSummary world, Instant now) {
    String status =
        world
            .ending()
            .map(ending ->
                "has finished: %s at %s, %s ago, after %s\nid %s"
                    .formatted(
                        ending.outcome(),
                        dateTime(ending.finishedAt()),
                        Words.between(ending.finishedAt(), now),
                        Words.between(ending.createdAt(), ending.finishedAt()),
                        ending.id()))
            .orElse(
                "is " + world.status() + world.since().map(time -> " since " + time).orElse(""));
    String size = world.size().map(ranks -> ", " + Words.count(ranks, "rank")).orElse("");
    String labels =
        world.labels().entries().isEmpty() ? "" : "\nlabels " + Words.labels(world.labels());
    return Words.printable(
        "world %s %s\nshape %s%s%s".formatted(world.name(), status, world.shape(), size, labels));
  }

  private static String ending(WorldSummary world, WorldSummary.Ending ending) {
    String causes = Words.lines(ending.otherCauses().stream().map("CAUSE  "::concat));
    String exits =
        Words.lines(
            ending.exits().stream()
                .map(exit -> "%s[%s] %s".formatted(world.name(), exit.ranks(), exit.text())));
    return Words.blocks(List.of(causes, exits));
  }

  private static String hosts(WorldSummary world) {
    Table table = new Table("HOST", "RANKS");
    for (HostView host : world.hosts()) {
      String ranks = host.ranks().isEmpty() ? "-" : host.ranks().toString();
      table.row(Words.address(host.node()) + (host.lost() ? " (lost)" : ""), ranks);
    }
    return table.textOr("");
  }

  private static String ranks(WorldDetails details) {
    Table table = new Table("PROC", "HEALTH", "PID", "NODE", "LABELS");
    for (RankView rank : details.procs()) {
      String health = rank.health() + Words.after(": ", rank.cause());
      table.row(
          rank.proc(),
          health,
          rank.pid().orElseThrow(),
          rank.node().orElseThrow(),
          Words.labels(rank.labels()));
    }
    for (WorldSummary.Pending pending : details.world().pending()) {
      table.row(range(pending), pending.activity(), "-", "-", "-");
    }
    return table.textOr("");
  }

  /** Formats ranks, for example {@code train[3]} or {@code train[3] to train[7]}. */
  static String range(WorldSummary.Pending ranks) {
    return ranks.count() == 1 ? ranks.first().toString() : ranks.first() + " to " + ranks.last();
  }

  /**
   * Renders the last stderr lines of failed ranks, except those that have failed because of another
   * rank.
   */
  private static String stderr(WorldDetails details) {
    List<ProcId> causes =
        details.world().problems().causes().stream().map(ProblemsView.Failure::proc).toList();
    return Words.blocks(
        details.procs().stream()
            .filter(rank ->
                !rank.stderr().isEmpty() && (causes.isEmpty() || causes.contains(rank.proc())))
            .map(rank ->
                "last stderr lines of "
                    + rank.proc()
                    + ":\n  "
                    + String.join("\n  ", rank.stderr()))
            .map(Words::printable)
            .toList());
  }

  /** Renders a world with its last events, its usage and the other worlds of its name. */
  public static String history(WorldWithHistory history, Instant now) {
    WorldId name = history.details().world().name();
    UsageView usage = history.usage();
    String totals = UsageText.totals(usage);
    return Words.blocks(
        List.of(
            world(history.details(), now),
            timeline(history),
            (totals.isEmpty() ? "" : "all ranks: " + totals + "\n")
                + String.join(
                    "\n",
                    UsageText.table(name, usage, Measure.CPU, WorldWithHistory.TOP_RANKS + 2)),
            Words.lines(usage.outliers().stream().map(outlier -> UsageText.outlier(name, outlier))),
            Words.lines(history.notes().stream()),
            OverviewText.namesakes(history.namesakes(), now)));
  }

  private static String timeline(WorldWithHistory history) {
    Table table = new Table("TIME", "EVENT", "RANKS", "");
    for (TimelineEntry entry : history.timeline()) {
      Duration length = Duration.between(entry.from(), entry.to());
      table.row(
          dateTime(entry.from()),
          entry.kind(),
          entry.ranks().isEmpty() ? "-" : entry.ranks(),
          entry.text() + (length.toSeconds() == 0 ? "" : " (" + Durations.format(length) + ")"));
    }
    String earlier =
        history.omitted() == 0 ? "" : "\nand " + Words.count(history.omitted(), "earlier event");
    return history.timeline().isEmpty() ? "" : table.text() + earlier;
  }

  private static String dateTime(Instant time) {
    return DATE_TIME.format(time.atZone(ZoneId.systemDefault()));
  }

  /** Renders a row for each proc that has replaced another. */
  public static String restarted(List<RankView> procs) {
    Table table = new Table("PROC", "PID", "NODE");
    procs.forEach(
        rank -> table.row(rank.proc(), rank.pid().orElseThrow(), rank.node().orElseThrow()));
    return table.text();
  }

  /** Renders failures that a client has observed. */
  public static String problems(ProblemsView problems) {
    return ProblemsText.LOCAL.of(problems, false);
  }

  /**
   * Renders what ranks are doing.
   *
   * @param full whether to include all frames, activities and asks
   */
  public static String stacks(StacksView stacks, boolean full) {
    return new StacksText(full).of(stacks);
  }

  /** Renders a row for each proc, and one for each actor that the view has. */
  public static String procs(ProcsView view) {
    Table table = new Table("PROC", "HOST", "PID", "UPTIME", "CPU", "MEMORY", "ACTORS", "STATUS");
    for (ProcsView.Proc proc : view.procs()) {
      String silence = proc.replied() ? "" : ", " + view.silence();
      String failed =
          proc.failedActors()
              .filter(count -> count > 0)
              .map(count -> ", " + count + " failed")
              .orElse("");
      table.row(
          proc.proc(),
          proc.hostNode().map(Words::address).orElse("-"),
          proc.pid(),
          proc.uptimeMs().map(Duration::ofMillis).map(Durations::format).orElse("-"),
          UsageText.cell(proc.usage(), Measure.CPU),
          UsageText.cell(proc.usage(), Measure.MEMORY),
          proc.liveActors().map(live -> live + failed).orElse("-"),
          proc.state().map(ChildState::name).orElse(proc.health())
              + proc.cause().map(": "::concat).orElse(silence));
    }
    for (WorldSummary.Pending ranks : view.pending()) {
      table.row(range(ranks), "-", "-", "-", "-", "-", "-", Words.firstLine(ranks.activity()));
    }
    boolean isShared = view.procs().stream().anyMatch(proc -> !proc.usage().shared().isEmpty());
    return Words.blocks(
        List.of(
            table.textOr(view.hasWorlds() ? "there are no procs" : "there are no worlds")
                + (isShared ? "\n" + UsageText.SHARED_NOTE : ""),
            actors(view),
            Words.lines(
                view.unresponsiveHosts().stream()
                    .map(host -> "host " + Words.address(host.node()) + ": " + view.silence()))));
  }

  private static String actors(ProcsView view) {
    Table table = new Table("ACTOR", "TYPE", "STATUS");
    for (ProcsView.Proc proc : view.procs()) {
      for (ProcsView.Actor actor : proc.actors().orElse(List.of())) {
        table.row(
            actor.actor(),
            actor.type(),
            actor.status()
                + Words.after(": ", actor.cause())
                + Words.after(", ", actor.activity()));
      }
    }
    return table.textOr("");
  }

  /** Renders a row for each link, then lost envelopes and the nodes that did not reply. */
  public static String links(LinksView view) {
    Table table =
        new Table(
            "FROM,TO,STATE,EPOCH,POSTED,BEGUN,RETURNED,RESENT,QUEUED,IN FLIGHT,WAITING,BYTES"
                .split(","));
    List<String> remarks = new ArrayList<>();
    for (NodeLinks node : view.nodes()) {
      node.links().forEach(link -> addLink(table, node.node(), link));
      if (node.lost() > 0) {
        remarks.add(
            node.node() + ": lost " + Words.count(node.lost(), "envelope") + " that had no sender");
      }
    }
    view.unresponsiveNodes().forEach(node -> remarks.add(node + ": " + view.silence()));
    return Words.blocks(List.of(table.textOr("there are no links"), String.join("\n", remarks)));
  }

  private static void addLink(Table table, String node, LinkStats link) {
    String reasons =
        link.returned().entrySet().stream()
            .map(reason -> reason.getKey() + " " + reason.getValue())
            .collect(Collectors.joining(", "));
    table.row(
        node,
        link.peer(),
        link.state(),
        link.epoch(),
        link.posted(),
        link.begun(),
        link.returnedCount() + (reasons.isEmpty() ? "" : ": " + reasons),
        link.resent(),
        link.queued(),
        link.inFlight(),
        link.waiting(),
        link.bytes());
  }

  /** Renders a row for each stopped world. */
  public static String stop(StopView stop) {
    Table table = new Table("WORLD", "PROCS", "ACTORS STOPPED", "ABORTED", "TERMINATED", "KILLED");
    for (WorldId world : stop.worlds()) {
      // A process may exit before its agent has replied, and a detached proc has no reported exit.
      Stream<MeshName> procs =
          Stream.concat(stop.stopped().stream(), stop.exited().stream().map(StopView.Exit::proc));
      table.row(
          world,
          count(procs.distinct(), world),
          count(stop.actorsStopped().stream(), world),
          count(stop.actorsAborted().stream(), world),
          count(exited(stop, ProcTermination.Step.TERMINATED), world),
          count(exited(stop, ProcTermination.Step.KILLED), world));
    }
    boolean hasShutDown = stop.system() && stop.unresponsive().isEmpty();
    return table.textOr("there were no worlds")
        + (hasShutDown ? "\nthe hosts and the control plane have stopped" : "");
  }

  private static Stream<ProcId> exited(StopView stop, ProcTermination.Step step) {
    return stop.exited().stream().filter(exit -> exit.step() == step).map(StopView.Exit::proc);
  }

  private static long count(Stream<? extends MeshName> names, WorldId world) {
    return names.filter(name -> name.world().equals(world)).count();
  }

  /** Renders an event in one line, and the state of all worlds in one line for each. */
  public static String event(EventView event, ZoneId zone) {
    String time = TIME.format(event.time().atZone(zone));
    if (event.world().isPresent()) {
      return eventLine(time, event.world().get().name(), event.title(), event.text());
    }
    List<WorldDetails> worlds = ((EventView.Current) event.details().orElseThrow()).worlds();
    return worlds.isEmpty()
        ? eventLine(time, "-", "state", "there are no worlds")
        : Words.lines(
            worlds.stream()
                .map(WorldDetails::world)
                .map(world -> eventLine(time, world.name().name(), "state", state(world))));
  }

  private static String eventLine(String time, String world, String title, String text) {
    return Words.printable(
        "%s  %-14s  %-14s  %s".formatted(time, world, title, text).stripTrailing());
  }

  private static String state(WorldSummary world) {
    String alive = ", %s of %s alive".formatted(world.healthyRanks(), size(world, "proc"));
    return world.status() + ", shape " + world.shape() + (world.lastStatus().isOver() ? "" : alive);
  }
}
