package io.rankmesh.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.internal.view.MeshReading;
import io.rankmesh.internal.view.Overview;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jline.utils.AttributedString;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The screen of `mesh top` for two worlds: plane is well, and rank 2 of train has exited. */
class TopViewTest {
  private static final Instant NOW = Instant.parse("2026-12-24T14:03:11Z");
  private static final String NODE = "akka://mesh@10.0.0.1:25521";
  private static final int ROWS = 24;
  private static final int COLUMNS = 100;

  private final List<List<String>> commands = new ArrayList<>();
  private final TopView view =
      new TopView(
          new OverviewPane(overview("plane", "train"), false),
          ZoneOffset.UTC,
          (top, command) -> commands.add(command));

  private static Overview overview(String... worlds) {
    return overview(Map.of(), worlds);
  }

  private static Overview overview(Map<WorldId, WorldUsage> usage, String... worlds) {
    List<WorldSnapshot> all = Stream.of(worlds).sorted().map(TopViewTest::world).toList();
    return Overview.of(
        new MeshReading(new SystemSnapshot(all, List.of(), "run", 1), Map.of(), usage, NOW),
        Measure.CPU);
  }

  private static WorldSnapshot world(String name) {
    WorldId id = new WorldId(name);
    boolean isTrain = name.equals("train");
    ProcHealth exited =
        new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Exited(3), List.of("no license")));
    List<ProcInfo> procs =
        IntStream.range(0, 4)
            .mapToObj(
                rank -> proc(id.proc(rank), isTrain && rank == 2 ? exited : new ProcHealth.Alive()))
            .toList();
    return new WorldSnapshot(
        id,
        Shape.parse("slot=4"),
        isTrain ? new WorldStatus.Unhealthy(NOW) : new WorldStatus.Live(),
        Labels.none(),
        List.of(new HostInfo(HostId.of(id, 0), NODE, RankSet.range(0, 4))),
        procs,
        List.of(),
        isTrain
            ? RootCauses.of(List.of(RankFailure.ofProc(id.proc(2), exited, NOW, NODE, 7)))
            : WorldProblems.none());
  }

  private static ProcInfo proc(ProcId proc, ProcHealth health) {
    return new ProcInfo(
        proc,
        new Incarnation(1, 1),
        NODE,
        7,
        new ProcAddress(NODE + "/system/mesh-proc#1"),
        Labels.none(),
        health,
        Optional.empty(),
        List.of());
  }

  private void press(String... keys) {
    for (String key : keys) {
      assertThat(view.onKey(key)).isTrue();
    }
  }

  private List<String> lines(int rows, int columns) {
    List<String> lines =
        view.lines(rows, columns).stream().map(AttributedString::toString).toList();
    assertThat(lines).hasSize(rows);
    return lines;
  }

  private String bottom() {
    return lines(ROWS, COLUMNS).get(ROWS - 1);
  }

  private String choice() {
    return lines(ROWS, COLUMNS).get(ROWS - 2);
  }

  @Test
  @DisplayName("the screen shows the world that needs attention first, and names the keys")
  void showsTheOverview() {
    assertThat(lines(ROWS, COLUMNS))
        .startsWith(
            "2026-12-24 14:03:11  1 host",
            "> train  UNHEALTHY for 0s  3 of 4 ranks alive, 1 lost",
            "    FIRST FAILURE  %s  train[2] (slot=2) on 10.0.0.1:25521, pid 7"
                .formatted(
                    DateTimeFormatter.ofPattern("HH:mm:ss.SSS")
                        .format(NOW.atZone(ZoneId.systemDefault()))),
            "      exited with code 3",
            "      last output:",
            "        no license",
            "    HOST  10.0.0.1:25521: 1 lost (2), 3 alive (0-1, 3)",
            "  plane  LIVE  4 of 4 ranks alive",
            "")
        .endsWith(
            "train, shape slot=4",
            "enter show  l log  s stacks  r restart  m move  d drain  x stop  o sort  ? help  q quit");
    assertThat(lines(ROWS, 130).get(ROWS - 1))
        .isEqualTo(
            "mesh:  enter world show  l logs  s stacks  r rank restart  m rank move  d host drain"
                + "  x world stop  o sort  ? help  q quit");
  }

  @Test
  @DisplayName("the top ranks of the selected world fill the screen, in the chosen order")
  void sortsTheTopRanks() {
    WorldId train = new WorldId("train");
    List<Usage> samples = new ArrayList<>();
    for (int rank = 0; rank < 4; rank++) {
      Map<Measure, Double> values = Map.of(Measure.CPU, rank / 4.0, Measure.MEMORY, 900.0 - rank);
      samples.add(new Usage(RankSet.range(rank, rank + 1), false, values));
    }
    WorldUsage usage = new WorldUsage(train, NOW, samples, List.of());
    view.show(overview(Map.of(train, usage), "plane", "train"));

    assertThat(lines(15, 80))
        .contains("> train  UNHEALTHY for 0s  3 of 4 ranks alive, 1 lost  CPU 100%, memory 2.6 KiB")
        .containsSequence(
            "  RANK      CPU  MEMORY",
            "  train[3]  75%   897 B",
            "  train[1]  25%   899 B",
            "  and 1 more rank, sorted by cpu",
            "train, shape slot=4");
    press("o");
    assertThat(lines(ROWS, 80))
        .containsSequence("  RANK      CPU  MEMORY", "  train[0]   0%   900 B")
        .contains("  sorted by memory");
    press("down");
    assertThat(lines(ROWS, 80)).noneMatch(line -> line.contains("MEMORY"));
  }

  @Test
  @DisplayName("a small screen shows the chosen world in detail, and how much is missing")
  void fitsASmallScreen() {
    assertThat(lines(7, 80))
        .containsSubsequence(
            "> train  UNHEALTHY for 0s  3 of 4 ranks alive, 1 lost",
            "    and 4 more lines",
            "  plane  LIVE  4 of 4 ranks alive")
        .last()
        .asString()
        .hasSizeLessThanOrEqualTo(80);
    press("down");
    assertThat(lines(7, 80)).contains("> plane  LIVE  4 of 4 ranks alive");
    for (int rows = 3; rows < ROWS; rows++) {
      assertThat(lines(rows, 1)).isNotEmpty();
    }
  }

  @Test
  @DisplayName("of many worlds, the screen shows those around the chosen one")
  void scrollsToTheChosenWorld() {
    String[] worlds = new String[50];
    for (int i = 0; i < worlds.length; i++) {
      worlds[i] = "world%02d".formatted(i);
    }
    view.show(overview(worlds));
    for (int i = 0; i < 30; i++) {
      press("down");
    }
    assertThat(lines(ROWS, COLUMNS)).anyMatch(line -> line.startsWith("> world30"));
    assertThat(lines(ROWS, COLUMNS)).anyMatch(line -> line.matches("  and \\d+ more worlds"));
  }

  @Test
  @DisplayName("the arrow keys choose the failed rank first, and digits choose any rank")
  void choosesARank() {
    press("right");
    assertThat(choice()).isEqualTo("train[2]  lost on 10.0.0.1:25521, pid 7: exited with code 3");
    press("right");
    assertThat(choice()).startsWith("train[0]  alive");
    press("3");
    assertThat(choice()).startsWith("train[3]  alive");
    press("9");
    assertThat(choice()).isEqualTo("there is no rank 39");
    press("left", "left", "left", "left");
    assertThat(choice()).isEqualTo("train, shape slot=4");
  }

  @Test
  @DisplayName("a change runs only after y, and its output is shown")
  void asksBeforeAChange() {
    press("r");
    assertThat(choice()).startsWith("select a rank first");
    press("right", "r");
    assertThat(bottom()).isEqualTo("mesh rank restart 'train[2]'  y yes  n no");
    press("n");
    assertThat(commands).isEmpty();

    press("r", "y");
    assertThat(commands).containsExactly(List.of("rank", "restart", "train[2]"));
    view.print("train[2] runs\u009bon\there");
    view.finished(0);
    assertThat(lines(ROWS, COLUMNS))
        .contains("mesh rank restart 'train[2]'  (done)", "train[2] runs  on  here");
    press("escape");
    assertThat(lines(ROWS, COLUMNS)).contains("  plane  LIVE  4 of 4 ranks alive");
  }

  @Test
  @DisplayName("each key runs the command that the help names")
  void runsCommands() {
    press("2", "l");
    press("escape", "s");
    assertThat(choice()).isEqualTo("this command is still running");
    view.finished(0);
    for (String key : List.of("s", "enter", "m", "d", "x")) {
      press("escape", key, "y");
      view.finished(0);
    }

    assertThat(commands)
        .containsExactly(
            List.of("logs", "train[2]", "--lines", "200"),
            List.of("stacks", "train[2]"),
            List.of("world", "show", "train"),
            List.of("rank", "move", "train[2]"),
            List.of("host", "drain", "10.0.0.1:25521"),
            List.of("world", "stop", "train"));
    press("escape", "?");
    assertThat(lines(ROWS, 120))
        .anyMatch(line -> line.endsWith("  mesh rank move 'train[2]'"))
        .anyMatch(line -> line.endsWith("  mesh host drain 10.0.0.1:25521"));
  }

  @Test
  @DisplayName("the last state remains on the screen while the mesh does not answer")
  void showsThatTheMeshDoesNotAnswer() {
    view.showNoReply("it is gone");
    assertThat(lines(ROWS, COLUMNS))
        .contains("  plane  LIVE  4 of 4 ranks alive")
        .first()
        .isEqualTo("NO REPLY since 2026-12-24 14:03:11: it is gone");
    view.show(overview("plane"));
    assertThat(lines(ROWS, COLUMNS)).first().isEqualTo("2026-12-24 14:03:11  1 host");
  }

  @Test
  @DisplayName("the last lines of a log are shown first")
  void showsTheEndOfALog() {
    press("l");
    for (int i = 1; i <= 100; i++) {
      view.print("line " + i);
    }
    assertThat(lines(ROWS, COLUMNS)).contains("line 100").doesNotContain("line 1");
    press("home");
    assertThat(lines(ROWS, COLUMNS)).contains("line 1").doesNotContain("line 100");
  }

  @Test
  void endsWithQ() {
    assertThat(view.onKey("q")).isFalse();
  }
}
