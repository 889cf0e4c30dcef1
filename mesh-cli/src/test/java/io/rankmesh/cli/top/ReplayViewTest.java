package io.rankmesh.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.JournalEntry;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.report.Replay;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import org.jline.utils.AttributedString;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The screen of `mesh replay` for 30 events, one per second, each of which creates a world. */
class ReplayViewTest {
  private static final int ROWS = 24;

  private final ReplayView view =
      new ReplayView(
          new Replay(
              IntStream.range(0, 30).mapToObj(ReplayViewTest::entry).toList(), ZoneOffset.UTC),
          false);

  private static JournalEntry entry(int second) {
    WorldId world = new WorldId("world" + second);
    return new JournalEntry(
        Instant.parse("2026-12-24T14:00:00Z").plusSeconds(second),
        second,
        new WorldEvent.Created(world, Shape.parse("slot=1")));
  }

  private List<String> press(String... keys) {
    for (String key : keys) {
      assertThat(view.onKey(key)).isTrue();
    }
    List<String> lines = view.lines(ROWS, 80).stream().map(AttributedString::toString).toList();
    assertThat(lines).hasSize(ROWS);
    return lines;
  }

  @Test
  @DisplayName("SY-6: keys step through the events, which are shown around the current one")
  void stepsThroughEvents() {
    assertThat(press().get(0)).startsWith("2026-12-24 14:00:29.000  event 30 of 30");
    assertThat(press("page up", "left").get(0)).contains("event 19 of 30");
    assertThat(press("right"))
        .anyMatch(line -> line.startsWith("> 2026-12-24 14:00:19.000  world19"))
        .anyMatch(line -> line.startsWith("  2026-12-24 14:00:20.000  world20"));
    assertThat(press("home", "left").get(0)).contains("event 1 of 30");
  }

  @Test
  @DisplayName("SY-6: the user can type a time, and learns how one looks")
  void findsATime() {
    assertThat(press("t", "1", "4", ":", "0", "0", ":", "0", "9", "9", "backspace", "enter").get(0))
        .contains("event 10 of 30");
    assertThat(press("t", "q", "enter").get(ROWS - 2)).startsWith("a time must look like 14:03:11");
    assertThat(press("f").get(ROWS - 2)).isEqualTo("no later failure");
    assertThat(view.onKey("q")).isFalse();
  }
}
