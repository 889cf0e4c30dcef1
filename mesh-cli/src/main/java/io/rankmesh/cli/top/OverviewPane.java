package io.rankmesh.cli.top;

import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.view.HostView;
import io.rankmesh.internal.view.Overview;
import io.rankmesh.internal.view.OverviewText;
import io.rankmesh.internal.view.UsageView;
import io.rankmesh.internal.view.Words;
import io.rankmesh.internal.view.WorldOverview;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/**
 * The overview of a mesh on a limited number of lines, with a selected world and rank. Each world
 * gets one line. The remaining lines go to the selected world first, then to the others in order.
 * Any lines left over show the top ranks of the selected world. Finished worlds come last.
 */
final class OverviewPane {
  private static final String INDENT = "    ";

  private final AttributedStyle alarm;
  private Overview overview;
  private List<WorldLines> worlds = List.of();
  private Optional<WorldId> selected = Optional.empty();
  private Optional<Integer> rank = Optional.empty();
  private Measure order = Measure.CPU;

  /**
   * Whether the user has made a selection. Until then, the world that most needs attention is
   * selected.
   */
  private boolean hasSelected;

  private record WorldLines(WorldOverview world, List<String> lines) {
    WorldId name() {
      return world.world().name();
    }
  }

  /**
   * @param hasColours whether worlds that need attention are red; their status says so, too
   */
  OverviewPane(Overview overview, boolean hasColours) {
    this.alarm =
        hasColours ? AttributedStyle.BOLD.foreground(AttributedStyle.RED) : AttributedStyle.BOLD;
    show(overview);
  }

  /** Returns whether the user wants colours; see no-color.org. */
  static boolean hasColours() {
    return System.getenv().getOrDefault("NO_COLOR", "").isEmpty();
  }

  /** Shows a new state. The selected world and rank remain, if they exist. */
  void show(Overview next) {
    overview = next;
    worlds =
        next.worlds().stream()
            .map(world -> new WorldLines(world, OverviewText.lines(world, next.at())))
            .toList();
    if (!hasSelected || world().isEmpty()) {
      selected = worlds.stream().findFirst().map(WorldLines::name);
      rank = Optional.empty();
    }
  }

  Overview overview() {
    return overview;
  }

  /** Returns the selected world; empty if there are no worlds. */
  Optional<WorldOverview> world() {
    return worlds.stream()
        .map(WorldLines::world)
        .filter(world -> selected.equals(Optional.of(world.world().name())))
        .findFirst();
  }

  /** Returns the selected rank; empty if the whole world is selected. */
  Optional<ProcId> rank() {
    return selected.flatMap(world -> rank.map(world::proc));
  }

  /** Returns the node of the selected rank. */
  Optional<String> node() {
    return world().stream()
        .flatMap(world -> world.world().hosts().stream())
        .filter(host -> !host.lost() && rank.filter(host.ranks()::contains).isPresent())
        .map(HostView::node)
        .findFirst();
  }

  /** Selects another world. */
  void moveWorld(int by) {
    int next = Math.max(0, Math.min(worlds.size() - 1, selectedIndex() + by));
    if (!worlds.isEmpty()) {
      selected = Optional.of(worlds.get(next).name());
      hasSelected = true;
      rank = Optional.empty();
    }
  }

  /**
   * Moves the selection by {@code by} places through the world's ranks, which are sorted by
   * urgency. Moving back past the first rank selects the whole world.
   */
  void moveRank(int by) {
    List<Integer> ranks = world().map(WorldOverview::ranksByUrgency).orElse(List.of());
    int next = rank.map(ranks::indexOf).orElse(-1) + by;
    hasSelected = true;
    rank =
        next < 0 || ranks.isEmpty()
            ? Optional.empty()
            : Optional.of(ranks.get(Math.min(next, ranks.size() - 1)));
  }

  /** Selects a rank by number. Returns false if the world does not have it. */
  boolean selectRank(int number) {
    boolean exists = world().filter(it -> it.world().allRanks().contains(number)).isPresent();
    if (exists) {
      rank = Optional.of(number);
      hasSelected = true;
    }
    return exists;
  }

  /** Sorts the top ranks by this measure. */
  void sortBy(Measure measure) {
    order = measure;
  }

  /** Sorts the top ranks by the next column. */
  void sortByNext() {
    List<Measure> columns =
        world().map(WorldOverview::usage).map(UsageView::measures).orElse(List.of());
    if (!columns.isEmpty()) {
      order = columns.get((columns.indexOf(order) + 1) % columns.size());
    }
  }

  private int selectedIndex() {
    return IntStream.range(0, worlds.size())
        .filter(i -> selected.equals(Optional.of(worlds.get(i).name())))
        .findFirst()
        .orElse(0);
  }

  /** Returns the selected rank or world in one line. */
  String selection() {
    return world()
        .map(world ->
            rank.map(number -> OverviewText.rank(world, number))
                .orElse(world.world().name() + ", shape " + world.world().shape()))
        .orElse("");
  }

  /** Returns at most this number of lines. */
  List<AttributedString> lines(int rows) {
    List<String> finished = OverviewText.finished(overview, worlds.isEmpty() ? rows : rows / 4);
    int gap = worlds.isEmpty() || finished.isEmpty() ? 0 : 1;
    List<AttributedString> lines = existing(rows - finished.size() - gap);
    lines.addAll(Collections.nCopies(gap, AttributedString.EMPTY));
    for (int i = 0; i < finished.size(); i++) {
      AttributedStyle style = i == 0 ? AttributedStyle.BOLD : AttributedStyle.DEFAULT;
      lines.add(new AttributedString("  " + finished.get(i), style));
    }
    return lines;
  }

  private List<AttributedString> existing(int rows) {
    int maxWorlds = Math.max(1, rows / 2);
    int shown = Math.min(worlds.size(), maxWorlds);
    int first = Math.max(0, Math.min(worlds.size() - shown, selectedIndex() - shown / 2));
    int hidden = worlds.size() - shown;
    int[] details = details(first, shown, rows - shown - (hidden > 0 ? 1 : 0));
    List<AttributedString> lines = new ArrayList<>();
    for (int i = 0; i < shown; i++) {
      add(lines, worlds.get(first + i), details[i]);
    }
    if (hidden > 0) {
      lines.add(new AttributedString("  and " + Words.count(hidden, "more world")));
    }
    world().ifPresent(world -> addTopRanks(lines, world, rows));
    return lines;
  }

  private void addTopRanks(List<AttributedString> lines, WorldOverview world, int rows) {
    List<String> table = OverviewText.topRanks(world, order, rows - lines.size() - 1);
    if (!table.isEmpty()) {
      lines.add(AttributedString.EMPTY);
      lines.add(new AttributedString("  " + table.get(0), AttributedStyle.BOLD));
      table.stream().skip(1).forEach(line -> lines.add(new AttributedString("  " + line)));
    }
  }

  /**
   * Distributes the free lines over the worlds: the selected one first, then the others in order.
   */
  private int[] details(int first, int shown, int free) {
    int[] details = new int[shown];
    int remaining = Math.max(0, free);
    for (int i :
        IntStream.range(0, shown)
            .boxed()
            .sorted(Comparator.comparing(i -> first + i != selectedIndex()))
            .toList()) {
      details[i] = Math.min(remaining, worlds.get(first + i).lines().size() - 1);
      remaining -= details[i];
    }
    return details;
  }

  private void add(List<AttributedString> lines, WorldLines world, int details) {
    boolean isSelected = selected.equals(Optional.of(world.name()));
    AttributedStyle style = world.world().healthy() ? AttributedStyle.DEFAULT : alarm;
    lines.add(new AttributedString((isSelected ? "> " : "  ") + world.lines().get(0), style));
    List<String> all = world.lines().subList(1, world.lines().size());
    boolean isTruncated = details < all.size();
    all.stream()
        .limit(isTruncated ? Math.max(0, details - 1) : details)
        .forEach(line -> lines.add(new AttributedString(INDENT + line)));
    if (isTruncated && details > 0) {
      lines.add(new AttributedString(INDENT + "and " + (all.size() - details + 1) + " more lines"));
    }
  }
}
