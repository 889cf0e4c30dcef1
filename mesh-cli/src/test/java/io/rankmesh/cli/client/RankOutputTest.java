package io.rankmesh.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RankOutputTest {
  private static final WorldId TRAIN = new WorldId("train");

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream stdout = new PrintStream(printed, true, StandardCharsets.UTF_8);
  private final Queue<Runnable> delayed = new ArrayDeque<>();
  private final RankOutput output = new RankOutput(delayed::add, false);

  private void add(int rank, String text) {
    output.add(TRAIN.proc(rank), stdout, text);
  }

  private String printed() {
    return printed.toString(StandardCharsets.UTF_8);
  }

  @Test
  void equalLinesOfSeveralRanksArePrintedOnce() {
    IntStream.of(2, 0, 1, 5).forEach(rank -> add(rank, "ready"));
    output.add(new WorldId("other").proc(3), stdout, "ready");
    assertThat(printed()).isEmpty();

    output.close();

    assertThat(printed()).isEqualTo("train[0-2, 5] | ready\nother[3] | ready\n");
  }

  @Test
  void theLinesOfARankKeepTheirOrder() {
    add(0, "a");
    add(0, "b");
    add(0, "a");
    add(1, "b");
    add(1, "a");
    add(1, "a");
    output.close();

    assertThat(printed()).isEqualTo("train[0] | a\ntrain[0-1] | b\ntrain[0-1] | a\ntrain[1] | a\n");
  }

  @Test
  void linesCanBeAligned() {
    try (RankOutput aligned = new RankOutput(delayed::add, true)) {
      IntStream.range(0, 16).forEach(rank -> aligned.add(TRAIN.proc(rank), stdout, "a"));
      aligned.add(TRAIN.proc(3), stdout, "b");
    }

    assertThat(printed()).isEqualTo("train[0-15] | a\ntrain[3]    | b\n");
  }

  @Test
  void linesArePrintedAfterTheirTime() {
    add(0, "a");
    add(1, "b");
    add(2, "c");
    delayed.remove().run();
    assertThat(printed()).isEqualTo("train[0] | a\n");

    add(0, "b");
    delayed.remove().run();
    assertThat(printed()).isEqualTo("train[0] | a\ntrain[0-1] | b\ntrain[2] | c\n");
    assertThat(delayed).isEmpty();
  }

  @Test
  void detectsThatNobodyReadsIt() {
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int next) throws IOException {
            throw new IOException("Broken pipe");
          }
        };
    add(0, "a");
    output.flush();
    assertThat(output.whenPipeBroken()).isNotDone();

    output.add(TRAIN.proc(0), new PrintStream(closed), "b");
    output.flush();

    assertThat(output.whenPipeBroken()).isDone();
  }

  @Test
  void manyLinesArePrintedBeforeTheirTime() {
    ProcId proc = TRAIN.proc(0);
    IntStream.range(0, 10_000).forEach(i -> output.add(proc, stdout, "line " + i));

    assertThat(printed().lines()).hasSizeGreaterThan(8000).startsWith("train[0] | line 0");
  }
}
