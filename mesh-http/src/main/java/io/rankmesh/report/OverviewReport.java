package io.rankmesh.report;

import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.Measure;
import io.rankmesh.admin.MeshCommands;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.stacks.StackAnalysis;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The state of a mesh on one screen. For each world: its failures first, then hosts with ranks that
 * are not alive, then ranks that may hold up the others. Healthy ranks are only counted.
 */
public final class OverviewReport {
  /**
   * Maximum number of hosts with lost ranks, or of pending rank ranges, that are listed for a
   * world.
   */
  private static final int MAX_HOSTS = 8;

  private static final int MAX_OUTLIERS = 5;

  /** Number of ranks whose usage is listed for a world. */
  private static final int TOP_RANKS = 5;

  /** Number of lines about the failure from which a live world has recovered. */
  private static final int RECOVERED_LINES = 2;

  private final SystemSnapshot system;
  private final Map<WorldId, WorldStacks> stacks;
  private final Map<WorldId, UsageReport> usage;
  private final List<FinishedWorld> finished;
  private final Optional<SuggestedCommands> commands;
  private final List<String> notes;
  private final Instant now;

  /**
   * Creates the overview of a snapshot.
   *
   * @param stacks what the ranks are doing, for the worlds where this is known
   * @param now time of the snapshot
   */
  public OverviewReport(SystemSnapshot system, Map<WorldId, WorldStacks> stacks, Instant now) {
    this(system, stacks, Map.of(), now);
  }

  /**
   * Creates the overview of a snapshot, with the resource usage of the worlds that have samples.
   */
  public OverviewReport(
      SystemSnapshot system,
      Map<WorldId, WorldStacks> stacks,
      Map<WorldId, UsageReport> usage,
      Instant now) {
    this(system, stacks, current(system, usage), List.of(), Optional.empty(), List.of(), now);
  }

  private OverviewReport(
      SystemSnapshot system,
      Map<WorldId, WorldStacks> stacks,
      Map<WorldId, UsageReport> usage,
      List<FinishedWorld> finished,
      Optional<SuggestedCommands> commands,
      List<String> notes,
      Instant now) {
    this.notes = notes;
    this.commands = commands;
    this.finished = finished;
    this.usage = usage;
    this.system = system;
    this.stacks = stacks;
    this.now = now;
  }

  /** Returns a copy with these finished worlds, newest first, and with suggested commands. */
  OverviewReport with(List<FinishedWorld> worlds, MeshCommands writer) {
    SuggestedCommands suggested = new SuggestedCommands(writer, system, worlds);
    return new OverviewReport(system, stacks, usage, worlds, Optional.of(suggested), notes, now);
  }

  /** Returns a copy with a note that usage and finished worlds are missing. */
  OverviewReport withoutRecorder() {
    String note = "usage and finished worlds are unknown: " + LatestReply.NO_REPLY;
    return new OverviewReport(system, stacks, usage, finished, commands, List.of(note), now);
  }

  private List<String> notes() {
    return Stream.concat(notes.stream(), ProgramsText.firstNote(stacks.values()).stream()).toList();
  }

  /** Returns the table of finished worlds in at most this many lines; empty if there are none. */
  public List<String> finished(int rows) {
    return FinishedReport.lines(finished, rows, now);
  }

  /** Returns the overview as text and JSON, with the ranks that use the most CPU. */
  public Report report() {
    return report(Measure.CPU);
  }

  /** Returns the overview as text and JSON, with the top ranks by this measure. */
  public Report report(Measure order) {
    List<String> blocks = new ArrayList<>();
    for (WorldLines world : worlds()) {
      blocks.add(String.join("\n", world.lines()));
      blocks.add(String.join("\n", usage(world.world()).table(order, TOP_RANKS + 2)));
    }
    blocks.add(String.join("\n", finished(Integer.MAX_VALUE)));
    blocks.add(summary());
    blocks.add(
        system.drainingHosts().stream()
            .map(node -> "DRAINING  " + Words.address(node))
            .collect(Collectors.joining("\n")));
    return new Report(Words.blocks(blocks), json(order));
  }

  /**
   * A world in the overview.
   *
   * @param isHealthy whether nothing needs attention
   * @param lines the status, then what needs attention, the most important first
   */
  public record WorldLines(WorldSnapshot world, boolean isHealthy, List<String> lines) {}

  /** Returns the worlds, the worst first, and those of equal {@link Severity} by name. */
  public List<WorldLines> worlds() {
    return worstFirst().stream().map(this::lines).toList();
  }

  private List<WorldSnapshot> worstFirst() {
    Map<Severity, List<WorldSnapshot>> bySeverity = new EnumMap<>(Severity.class);
    for (WorldSnapshot world : system.worlds()) {
      bySeverity.computeIfAbsent(severity(world), severity -> new ArrayList<>()).add(world);
    }
    return bySeverity.values().stream().flatMap(List::stream).toList();
  }

  private Severity severity(WorldSnapshot world) {
    boolean hasOutliers =
        !outliers(world).isEmpty() || stacks(world).flatMap(StackAnalysis::slowest).isPresent();
    return Severity.of(world, hasOutliers, now);
  }

  /** Returns the status and any warning, such as {@code LIVE but has outliers}. */
  private String headline(WorldSnapshot world) {
    return (world.status() + " " + severity(world).warning(world.status())).strip();
  }

  private static Map<WorldId, UsageReport> current(
      SystemSnapshot system, Map<WorldId, UsageReport> usage) {
    Map<WorldId, UsageReport> current = new HashMap<>(usage);
    system
        .worlds()
        .forEach(
            world -> current.computeIfPresent(world.world(), (name, all) -> all.current(world)));
    return current;
  }

  /** Returns the resource usage of a world's running ranks. */
  public UsageReport usage(WorldSnapshot world) {
    return usage.getOrDefault(world.world(), UsageReport.unknown(world.world()));
  }

  /** Returns the time of the snapshot. */
  public Instant at() {
    return now;
  }

  /** Returns the number of hosts, whether there are worlds, and what is missing. */
  public String summary() {
    String none = finished.isEmpty() ? "there are no worlds; " : "all worlds have finished; ";
    String worlds = system.worlds().isEmpty() ? none : "";
    int idle = system.idleHosts().size();
    String idleHosts = idle == 0 ? "" : ", " + idle + " idle";
    int draining = system.drainingHosts().size();
    String drainingHosts = draining == 0 ? "" : ", " + draining + " draining";
    String missing = notes().stream().map("; "::concat).collect(Collectors.joining());
    return worlds + Words.count(hosts().size(), "host") + idleHosts + drainingHosts + missing;
  }

  /**
   * Returns all ranks of a world, those that need attention first: probable causes of failures,
   * ranks that may hold up others, and ranks that are not alive.
   */
  public List<Integer> ranks(WorldSnapshot world) {
    Set<Integer> ranks = new LinkedHashSet<>();
    world.problems().problems().forEach(problem -> ranks.add(problem.first().rank()));
    outliers(world).forEach(outlier -> outlier.ranks().stream().forEach(ranks::add));
    stacks(world).flatMap(StackAnalysis::slowest).ifPresent(slowest -> ranks.add(slowest.rank()));
    RankState.byRank(world).entrySet().stream()
        .filter(state -> !state.getValue().isHealthy())
        .forEach(state -> ranks.add(state.getKey()));
    int size = world.shape().isKnown() ? world.shape().size() : 0;
    IntStream.range(0, size).forEach(ranks::add);
    return List.copyOf(ranks);
  }

  /** Returns the state of a rank in one line, with its place in the shape and its process. */
  public static String describe(WorldSnapshot world, int rank) {
    String place =
        world.shape().isKnown() && world.shape().dimensions().size() > 1
            ? " (" + world.shape().point(rank) + ")"
            : "";
    String state =
        world.procs().stream()
            .filter(proc -> proc.proc().rank().value() == rank)
            .findFirst()
            .map(OverviewReport::describe)
            .or(() -> pending(world, rank))
            .orElse("unknown");
    return Words.printable("%s[%s]%s  %s".formatted(world.world(), rank, place, state));
  }

  private static String describe(ProcInfo proc) {
    String cause = WorldReport.cause(proc).map(": "::concat).orElse("");
    return "%s on %s, pid %s%s"
        .formatted(RankState.of(proc).word(), Words.address(proc.node()), proc.pid(), cause);
  }

  private static Optional<String> pending(WorldSnapshot world, int rank) {
    return world.pending().stream()
        .filter(
            ranks -> ranks.first().rank().value() <= rank && rank <= ranks.last().rank().value())
        .findFirst()
        .map(ranks -> RankState.PENDING.word() + ": " + Words.firstLine(ranks.activity()));
  }

  private static Map<RankState, Integer> counts(WorldSnapshot world) {
    Map<RankState, Integer> counts = new EnumMap<>(RankState.class);
    RankState.byRank(world).values().forEach(state -> counts.merge(state, 1, Integer::sum));
    int pending = world.pending().stream().mapToInt(PendingRanks::count).sum();
    if (pending > 0) {
      counts.merge(RankState.PENDING, pending, Integer::sum);
    }
    return counts;
  }

  private Set<String> hosts() {
    Set<String> nodes = new HashSet<>(system.idleHosts());
    nodes.addAll(system.drainingHosts());
    system.worlds().stream()
        .flatMap(world -> world.hosts().stream())
        .forEach(host -> nodes.add(host.node()));
    return nodes;
  }

  // Text

  private WorldLines lines(WorldSnapshot world) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s  %s%s  %s  %s"
            .formatted(
                world.world(),
                headline(world),
                since(world),
                rankCounts(world),
                usage(world).totals())
            .strip());
    boolean isUp = world.status().isUp();
    WorldReport.problems(world)
        .lines()
        .limit(isUp ? RECOVERED_LINES : Long.MAX_VALUE)
        .forEach(lines::add);
    world.pending().stream()
        .limit(MAX_HOSTS)
        .map(
            ranks ->
                "STARTING  " + WorldReport.text(ranks) + ": " + Words.firstLine(ranks.activity()))
        .forEach(lines::add);
    lines.addAll(HostRow.lines(world, MAX_HOSTS));
    outliers(world).forEach(outlier -> lines.add(outlier.line()));
    stacks(world).flatMap(StacksReport::slowest).ifPresent(lines::add);
    return new WorldLines(
        world, severity(world).isHealthy(), lines.stream().map(Words::printable).toList());
  }

  /** Returns the number of ranks in each state, such as {@code 997 of 1000 ranks alive, 3 lost}. */
  private static String rankCounts(WorldSnapshot world) {
    Map<RankState, Integer> counts = counts(world);
    RankState normal =
        world.status() instanceof WorldStatus.Completed ? RankState.COMPLETED : RankState.ALIVE;
    String others =
        counts.entrySet().stream()
            .filter(entry -> entry.getKey() != normal)
            .map(entry -> ", " + entry.getValue() + " " + entry.getKey().word())
            .collect(Collectors.joining());
    return "%s of %s ranks %s%s"
        .formatted(
            counts.getOrDefault(normal, 0), WorldReport.sizeText(world), normal.word(), others);
  }

  private Optional<WorldStacks> stacks(WorldSnapshot world) {
    return Optional.ofNullable(stacks.get(world.world()));
  }

  private List<Outlier> outliers(WorldSnapshot world) {
    return Outlier.merge(world.world(), usage(world).outliers(), stackOutliers(world)).stream()
        .limit(MAX_OUTLIERS)
        .toList();
  }

  /**
   * Returns what may hold up others. Ranks that have exited are listed as failures instead, and
   * ranks that have not joined as pending.
   */
  private List<StacksReport.Outlier> stackOutliers(WorldSnapshot world) {
    Map<Integer, RankState> states = RankState.byRank(world);
    Set<String> pending =
        world.pending().stream().map(PendingRanks::activity).collect(Collectors.toSet());
    return stacks(world).map(StacksReport::outliers).orElse(List.of()).stream()
        .filter(
            outlier ->
                !outlier.ranks().stream().mapToObj(states::get).allMatch(RankState.LOST::equals))
        .filter(outlier -> !pending.contains(outlier.text()))
        .toList();
  }

  private String since(WorldSnapshot world) {
    return world.status() instanceof WorldStatus.Unhealthy unhealthy
        ? " for " + Words.time(Duration.between(unhealthy.since(), now))
        : "";
  }

  // JSON

  private Json json(Measure order) {
    return new Json()
        .with("at", now.toString())
        .with("epoch", system.epoch())
        .with("notes", notes())
        .with("commands", commands.map(SuggestedCommands::ofMesh).orElse(Map.of()))
        .with(
            "hosts",
            new Json()
                .with("count", hosts().size())
                .with("idle", system.idleHosts().size())
                .with("draining", system.drainingHosts().size()))
        .with("worlds", worstFirst().stream().map(world -> json(world, order)).toList())
        .with(
            "finished",
            finished.stream()
                .map(
                    world ->
                        FinishedReport.entry(world, UsageReport.unknown(world.world()), now)
                            .without("hosts")
                            .with("commands", commands.map(all -> all.of(world)).orElse(Map.of())))
                .toList());
  }

  /** Returns the entry that a world would have in an overview. */
  static Json entry(WorldSnapshot world, UsageReport usage, Instant now) {
    SystemSnapshot alone = new SystemSnapshot(List.of(world), List.of(), "", 0);
    return new OverviewReport(
            alone,
            Map.of(),
            Map.of(world.world(), usage),
            List.of(),
            Optional.empty(),
            List.of(),
            now)
        .json(world, Measure.CPU);
  }

  private Json json(WorldSnapshot world, Measure order) {
    Json ranks = new Json();
    counts(world).forEach((state, count) -> ranks.with(state.name(), count));
    return WorldReport.head(world)
        .with("healthy", severity(world).isHealthy())
        .with("headline", headline(world))
        .with("commands", commands.map(all -> all.of(world)).orElse(Map.of()))
        .with("ranks", ranks)
        .with("hosts", HostRow.of(world).stream().map(HostRow::json).toList())
        .with("pending", world.pending().stream().map(WorldReport::json).toList())
        .with("problems", ProblemsReport.json(world))
        .with("outliers", outliers(world).stream().map(Outlier::json).toList())
        .with("usage", usage(world).json())
        .with("topRanks", usage(world).topRanks(order, TOP_RANKS))
        .with("slowest", stacks(world).flatMap(StackAnalysis::slowest).map(StacksReport::json));
  }
}
