package io.rankmesh.cli.output;

import static io.rankmesh.cli.output.RecordingChannel.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("output on a terminal")
class TerminalLinesTest {
  private final RecordingChannel screen = new RecordingChannel();
  private TerminalLines lines = new TerminalLines(new LineWriter(screen), true);

  @Test
  void identicalLinesOfSeveralRanksAreFolded() throws IOException {
    for (int rank : new int[] {2, 0, 1, 5}) {
      add(rank, "ready\n");
    }
    lines.add(new Source(new WorldId("other").proc(3), 1, Stream.STDOUT), bytes("ready\n"));
    assertThat(screen.text()).isEmpty();

    lines.flush();

    assertThat(screen.text()).isEqualTo("train[0-2, 5] | ready\nother[3] | ready\n");
  }

  @Test
  void linesWithoutPrefixesAreNotFolded() throws IOException {
    lines = new TerminalLines(new LineWriter(screen), false);
    add(0, "ready\n");
    add(1, "ready\n");
    lines.flush();

    assertThat(screen.text()).isEqualTo("ready\nready\n");
  }

  @Test
  void theLinesOfARankKeepTheirOrder() throws IOException {
    add(0, "a\n\na\n");
    add(1, "\na\na\n");
    lines.flush();

    assertThat(screen.text())
        .isEqualTo("train[0] | a\ntrain[0-1] | \ntrain[0-1] | a\ntrain[1] | a\n");
  }

  @Test
  void linesArePrintedAfterTheirTime() throws IOException {
    add(0, "a\nsec");
    lines.tick();
    add(1, "a\nb\n");
    add(0, "ond\n");
    lines.tick();
    assertThat(screen.text()).isEqualTo("train[0-1] | a\n");

    lines.tick();
    assertThat(screen.text()).isEqualTo("train[0-1] | a\ntrain[1] | b\ntrain[0] | second\n");
  }

  @Test
  void manyLinesArePrintedBeforeTheirTime() throws IOException {
    add(0, "line\n".repeat(10_000));

    assertThat(screen.text().lines()).hasSizeGreaterThan(8000);
  }

  @Test
  void aPromptIsShownAndContinued() throws IOException {
    show(0, "Name? ");
    assertThat(screen.text()).isEqualTo("train[0] | Name? ");

    show(0, "ok\n");
    assertThat(screen.text()).isEqualTo("train[0] | Name? ok\n");
  }

  @Test
  void anInterruptedLineContinuesOnANewRow() throws IOException {
    show(0, "loading");
    show(1, "done\n");
    show(0, "done");
    show(1, "bye\n");
    lines.end(source(0));
    lines.flush();

    assertThat(screen.text())
        .isEqualTo("train[0] | loading\ntrain[1] | done\ntrain[0] | done\ntrain[1] | bye\n");
  }

  @Test
  void progressBarsKeepTheirPrefixAndShareARow() throws IOException {
    show(0, "\r10%");
    show(1, "20%\r");
    show(1, "30%\r40%\r\n");

    assertThat(screen.text())
        .isEqualTo("\rtrain[0] | 10%\rtrain[1] | 20%\rtrain[1] | 30%\rtrain[1] | 40%\r\n");
  }

  private void show(int rank, String text) throws IOException {
    add(rank, text);
    lines.tick();
    lines.tick();
  }

  private void add(int rank, String text) throws IOException {
    lines.add(source(rank), bytes(text));
  }

  private static Source source(int rank) {
    return new Source(new WorldId("train").proc(rank), 1, Stream.STDOUT);
  }
}
