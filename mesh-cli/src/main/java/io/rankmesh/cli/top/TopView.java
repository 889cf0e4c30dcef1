package io.rankmesh.cli.top;

import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.view.Overview;
import io.rankmesh.internal.view.OverviewText;
import io.rankmesh.topology.ProcId;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/**
 * The screen of {@code mesh top}: the overview, or the output of a command that the user has
 * started with a key.
 */
final class TopView {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  /** Lines of output to show for a single rank, and per rank for a whole world. */
  private static final String LINES = "200";

  private static final String LINES_OF_EACH = "10";
  private static final int MAX_LINES = 10_000;
  private static final int HEADER_AND_FOOTER = 3;

  private final OverviewPane pane;
  private final BiConsumer<TopView, List<String>> runner;
  private final ZoneId zone;
  private Optional<String> noReply = Optional.empty();
  private String number = ""; // typed digits of a rank
  private String hint = "";
  private Optional<List<String>> confirmation = Optional.empty();
  private Optional<Output> output = Optional.empty();
  private Optional<Output> running = Optional.empty(); // remains set while the overview is shown

  /** The output of a command, or the help. */
  private static final class Output {
    private final String title;
    private final List<String> lines = new ArrayList<>();
    private String state = "";
    private int first;
    private boolean isAtEnd; // shows the last lines until the user scrolls

    Output(String title) {
      this.title = title;
    }
  }

  /** Keys that run a command for the selected world or rank. */
  private enum Action {
    SHOW("enter", "show", "world show", "show the details of the world"),
    LOG("l", "log", "logs", "print the output"),
    STACKS("s", "stacks", "stacks", "show what the ranks are doing"),
    RESTART("r", "restart", "rank restart", "restart the rank on its host"),
    MOVE("m", "move", "rank move", "restart the rank on another host"),
    DRAIN("d", "drain", "host drain", "move all ranks off its host, then stop the host"),
    STOP("x", "stop", "world stop", "stop the world");

    private final String key;
    private final String name;
    private final String command;
    private final String effect;

    Action(String key, String name, String command, String effect) {
      this.key = key;
      this.name = name;
      this.command = command;
      this.effect = effect;
    }

    private boolean isChange() {
      return compareTo(STACKS) > 0;
    }
  }

  /**
   * @param runner runs a {@code mesh} command; its output is passed to {@link #print}, and its exit
   *     code to {@link #finished}
   */
  TopView(OverviewPane pane, ZoneId zone, BiConsumer<TopView, List<String>> runner) {
    this.pane = pane;
    this.zone = zone;
    this.runner = runner;
  }

  void show(Overview overview) {
    pane.show(overview);
    noReply = Optional.empty();
  }

  /** Reports that the mesh is not responding. The last state remains on the screen. */
  void showNoReply(String reason) {
    noReply = Optional.of(reason);
  }

  /** Adds a line to the output of the running command. */
  void print(String line) {
    running
        .map(it -> it.lines)
        .filter(lines -> lines.size() < MAX_LINES)
        .ifPresent(lines -> lines.add(line.replaceAll("\\p{Cc}", "  ")));
  }

  /** Marks the running command as done or failed. */
  void finished(int exitCode) {
    running.ifPresent(it -> it.state = exitCode == 0 ? "done" : "failed");
    running = Optional.empty();
  }

  // Keys

  /**
   * Handles a key: the typed character, or {@code up}, {@code down}, {@code left}, {@code right},
   * {@code page up}, {@code page down}, {@code home}, {@code end}, {@code enter}, {@code backspace}
   * or {@code escape}.
   *
   * @return false to quit
   */
  boolean onKey(String key) {
    hint = "";
    if (confirmation.isPresent()) {
      List<String> command = confirmation.get();
      confirmation = Optional.empty();
      if (key.equals("y")) {
        run(command);
      }
      return true;
    }
    if (output.isPresent() && scroll(output.get(), key)) {
      return true;
    }
    number = key.matches("\\d") ? number + key : "";
    if (key.equals("q")) {
      return false;
    }
    switch (key) {
      case "up" -> pane.moveWorld(-1);
      case "down" -> pane.moveWorld(1);
      case "left" -> pane.moveRank(-1);
      case "right" -> pane.moveRank(1);
      case "o" -> pane.sortByNext();
      case "?", "h" -> help();
      default -> {
        if (!number.isEmpty()) {
          selectRank();
        }
        for (Action action : Action.values()) {
          if (action.key.equals(key)) {
            trigger(action);
          }
        }
      }
    }
    return true;
  }

  private void selectRank() {
    if (number.length() > 9 || !pane.selectRank(Integer.parseInt(number))) {
      hint = "there is no rank " + number;
      number = "";
    }
  }

  /** Handles a key while output is shown. Returns false if the key does not apply to the output. */
  private boolean scroll(Output shown, String key) {
    boolean wasAtEnd = shown.isAtEnd;
    shown.isAtEnd = false;
    switch (key) {
      case "up" -> shown.first--;
      case "down" -> shown.first++;
      case "page up" -> shown.first -= 20;
      case "page down", " " -> shown.first += 20;
      case "home" -> shown.first = 0;
      case "end" -> shown.isAtEnd = true;
      case "escape", "enter", "backspace", "left", "q" -> output = Optional.empty();
      default -> {
        shown.isAtEnd = wasAtEnd;
        return false;
      }
    }
    return true;
  }

  private void trigger(Action action) {
    Optional<List<String>> command = command(action);
    if (command.isEmpty()) {
      hint = "select a rank first: arrow keys, or type its number";
    } else if (running.isPresent()) {
      output = running;
      hint = "this command is still running";
    } else if (action.isChange()) {
      confirmation = command;
    } else {
      run(command.get());
    }
  }

  /** Returns the command for the selected world or rank; empty if it needs a rank. */
  private Optional<List<String>> command(Action action) {
    Optional<String> world = pane.world().map(it -> it.world().name().name());
    Optional<String> rank = pane.rank().map(ProcId::toString);
    return switch (action) {
      case SHOW -> world.map(name -> List.of("world", "show", name));
      case LOG ->
          rank.map(name -> List.of("logs", name, "--lines", LINES))
              .or(() -> world.map(name -> List.of("logs", name, "--lines", LINES_OF_EACH)));
      case STACKS -> rank.or(() -> world).map(name -> List.of("stacks", name));
      case RESTART -> rank.map(name -> List.of("rank", "restart", name));
      case MOVE -> rank.map(name -> List.of("rank", "move", name));
      case DRAIN ->
          pane.node().map(node -> List.of("host", "drain", node.replaceFirst("^akka://mesh@", "")));
      case STOP -> world.map(name -> List.of("world", "stop", name));
    };
  }

  private void run(List<String> command) {
    Output shown = new Output(text(command));
    shown.state = "running";
    shown.isAtEnd = command.contains("logs");
    output = Optional.of(shown);
    running = output;
    runner.accept(this, command);
  }

  /** Formats a command for display, without the options that select the mesh. */
  private static String text(List<String> command) {
    return MeshCommands.DEFAULTS.line(command.get(0), command.stream().skip(1).toArray());
  }

  private void help() {
    Output help = new Output("keys");
    help.lines.add("up, down     select a world");
    help.lines.add("left, right  select a rank; those with problems come first");
    help.lines.add("0-9          type the number of a rank to select it");
    help.lines.add("o            sort the top ranks by the next column");
    help.lines.add("");
    for (Action action : Action.values()) {
      String command = command(action).map(TopView::text).orElse("mesh " + action.command + " ...");
      help.lines.add("%-11s  %-45s  %s".formatted(action.key, action.effect, command));
    }
    help.lines.add("");
    help.lines.add("q, Ctrl-C    quit");
    help.lines.add("Ctrl-Z       suspend");
    output = Optional.of(help);
  }

  // Lines

  /** Returns at most {@code rows} lines. The screen truncates those that are too wide. */
  List<AttributedString> lines(int rows, int columns) {
    int free = Math.max(0, rows - HEADER_AND_FOOTER);
    List<AttributedString> lines = new ArrayList<>();
    lines.add(header());
    lines.addAll(
        output.map(shown -> lines(shown, free, columns)).orElseGet(() -> pane.lines(free)));
    FullScreen.resize(lines, rows - 2);
    lines.add(new AttributedString(hint.isEmpty() ? pane.selection() : hint, AttributedStyle.BOLD));
    lines.add(new AttributedString(keys(columns), AttributedStyle.INVERSE));
    return lines;
  }

  private AttributedString header() {
    Instant at = pane.overview().at();
    String time = TIME.format(at.atZone(zone));
    return noReply
        .map(reason ->
            new AttributedString("NO REPLY since " + time + ": " + reason, AttributedStyle.INVERSE))
        .orElseGet(() -> new AttributedString(time + "  " + OverviewText.summary(pane.overview())));
  }

  private static List<AttributedString> lines(Output shown, int rows, int columns) {
    int free = Math.max(0, rows - 1);
    List<AttributedString> all =
        shown.lines.stream()
            .flatMap(line -> new AttributedString(line).columnSplitLength(columns).stream())
            .toList();
    int last = Math.max(0, all.size() - free);
    shown.first = shown.isAtEnd ? last : Math.max(0, Math.min(shown.first, last));
    List<AttributedString> lines = new ArrayList<>();
    String state = shown.state.isEmpty() ? "" : "  (" + shown.state + ")";
    lines.add(new AttributedString(shown.title + state, AttributedStyle.BOLD));
    all.stream().skip(shown.first).limit(free).forEach(lines::add);
    return lines;
  }

  private String keys(int columns) {
    if (confirmation.isPresent()) {
      return text(confirmation.get()) + "  y yes  n no";
    }
    if (output.isPresent()) {
      return "up, down scroll  Esc back";
    }
    StringBuilder commands = new StringBuilder("mesh:  ");
    StringBuilder names = new StringBuilder();
    for (Action action : Action.values()) {
      commands.append(action.key).append(' ').append(action.command).append("  ");
      names.append(action.key).append(' ').append(action.name).append("  ");
    }
    String others = "? help  q quit";
    return Stream.of(commands + "o sort  ", names + "o sort  ")
        .map(keys -> keys + others)
        .filter(keys -> keys.length() <= columns)
        .findFirst()
        .orElse(names + others);
  }
}
