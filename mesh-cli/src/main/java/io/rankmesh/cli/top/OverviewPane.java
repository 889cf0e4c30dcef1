package io.rankmesh.cli.top;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.report.OverviewReport;
import io.rankmesh.report.OverviewReport.WorldLines;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/**
 * The overview of a mesh on a limited number of lines, with a chosen world and rank. Each world has
 * a line. The other lines belong to the chosen world first, then to the others in order.
 */
final class OverviewPane {
  private static final String INDENT = "    ";

  private final AttributedStyle alarm;
  private OverviewReport overview;
  private List<WorldLines> worlds = List.of();
  private Optional<WorldId> chosen = Optional.empty();
  private Optional<Integer> rank = Optional.empty();
  private boolean hasChosen; // else the first world is chosen, which needs attention most

  /**
   * @param hasColours whether worlds that need attention are red; their status says so, too
   */
  OverviewPane(OverviewReport overview, boolean hasColours) {
    this.alarm =
        hasColours ? AttributedStyle.BOLD.foreground(AttributedStyle.RED) : AttributedStyle.BOLD;
    show(overview);
  }

  /** Returns whether the user wants colours; see no-color.org. */
  static boolean hasColours() {
    return System.getenv().getOrDefault("NO_COLOR", "").isEmpty();
  }

  /** Shows another state. The chosen world and rank remain, if they exist. */
  void show(OverviewReport next) {
    overview = next;
    worlds = next.worlds();
    if (!hasChosen || world().isEmpty()) {
      chosen = worlds.stream().findFirst().map(first -> first.world().world());
      rank = Optional.empty();
    }
  }

  OverviewReport overview() {
    return overview;
  }

  /** Returns the chosen world; empty if there are no worlds. */
  Optional<WorldSnapshot> world() {
    return worlds.stream()
        .map(WorldLines::world)
        .filter(world -> chosen.equals(Optional.of(world.world())))
        .findFirst();
  }

  /** Returns the chosen rank; empty if the whole world is chosen. */
  Optional<ProcId> rank() {
    return chosen.flatMap(world -> rank.map(world::proc));
  }

  /** Returns the node of the chosen rank. */
  Optional<String> node() {
    return world().stream()
        .flatMap(world -> world.hosts().stream())
        .filter(host -> rank.filter(host.ranks()::contains).isPresent())
        .map(HostInfo::node)
        .findFirst();
  }

  /** Chooses another world. */
  void moveWorld(int by) {
    int next = Math.max(0, Math.min(worlds.size() - 1, chosenIndex() + by));
    if (!worlds.isEmpty()) {
      chosen = Optional.of(worlds.get(next).world().world());
      hasChosen = true;
      rank = Optional.empty();
    }
  }

  /** Chooses another rank, those that need attention first; before the first, the whole world. */
  void moveRank(int by) {
    List<Integer> ranks = world().map(overview::ranks).orElse(List.of());
    int next = rank.map(ranks::indexOf).orElse(-1) + by;
    hasChosen = true;
    rank =
        next < 0 || ranks.isEmpty()
            ? Optional.empty()
            : Optional.of(ranks.get(Math.min(next, ranks.size() - 1)));
  }

  /** Chooses a rank by number. Returns false if the world does not have it. */
  boolean chooseRank(int number) {
    boolean exists =
        world().map(WorldSnapshot::shape).filter(s -> s.isKnown() && number < s.size()).isPresent();
    if (exists) {
      rank = Optional.of(number);
      hasChosen = true;
    }
    return exists;
  }

  private int chosenIndex() {
    return IntStream.range(0, worlds.size())
        .filter(i -> chosen.equals(Optional.of(worlds.get(i).world().world())))
        .findFirst()
        .orElse(0);
  }

  /** Returns the chosen rank or world in one line. */
  String choice() {
    return world()
        .map(
            world ->
                rank.map(number -> OverviewReport.describe(world, number))
                    .orElse(world.world() + ", shape " + world.shape()))
        .orElse("");
  }

  /** Returns at most this number of lines. */
  List<AttributedString> lines(int rows) {
    int most = Math.max(1, rows / 2);
    int shown = Math.min(worlds.size(), most);
    int first = Math.max(0, Math.min(worlds.size() - shown, chosenIndex() - shown / 2));
    int hidden = worlds.size() - shown;
    int[] details = details(first, shown, rows - shown - (hidden > 0 ? 1 : 0));
    List<AttributedString> lines = new ArrayList<>();
    for (int i = 0; i < shown; i++) {
      add(lines, worlds.get(first + i), details[i]);
    }
    if (hidden > 0) {
      lines.add(new AttributedString("  and " + hidden + " more worlds"));
    }
    return lines;
  }

  /** Distributes the free lines over the worlds: the chosen one first, then the others in order. */
  private int[] details(int first, int shown, int free) {
    int[] details = new int[shown];
    int left = Math.max(0, free);
    for (int i :
        IntStream.range(0, shown)
            .boxed()
            .sorted(Comparator.comparing(i -> first + i != chosenIndex()))
            .toList()) {
      details[i] = Math.min(left, worlds.get(first + i).lines().size() - 1);
      left -= details[i];
    }
    return details;
  }

  private void add(List<AttributedString> lines, WorldLines world, int details) {
    boolean isChosen = chosen.equals(Optional.of(world.world().world()));
    AttributedStyle style = world.isWell() ? AttributedStyle.DEFAULT : alarm;
    lines.add(new AttributedString((isChosen ? "> " : "  ") + world.lines().get(0), style));
    List<String> all = world.lines().subList(1, world.lines().size());
    boolean isCut = details < all.size();
    all.stream()
        .limit(isCut ? Math.max(0, details - 1) : details)
        .forEach(line -> lines.add(new AttributedString(INDENT + line)));
    if (isCut && details > 0) {
      lines.add(new AttributedString(INDENT + "and " + (all.size() - details + 1) + " more lines"));
    }
  }
}
