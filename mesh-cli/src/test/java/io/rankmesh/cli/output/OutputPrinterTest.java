package io.rankmesh.cli.output;

import static io.rankmesh.admin.RankOutput.Stream.STDERR;
import static io.rankmesh.admin.RankOutput.Stream.STDOUT;
import static io.rankmesh.cli.output.RecordingChannel.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.cli.output.Console.Kind;
import io.rankmesh.topology.WorldId;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.Pipe;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class OutputPrinterTest {
  private static final WorldId TRAIN = new WorldId("train");

  private final RecordingChannel stdout = new RecordingChannel();
  private final RecordingChannel stderr = new RecordingChannel();
  private OutputPrinter printer = printer(stdout, Kind.PIPE, true);

  @Test
  @DisplayName("a pipe gets whole lines with unchanged bytes, each on its own stream")
  void printsWholeLines() {
    add(0, STDOUT, "same\n\u00ff\u0000\r");
    add(1, STDOUT, "same\n\nno newline");
    add(0, STDERR, "warning\n");
    add(0, STDOUT, "\u00c3\r\n");
    printer.close();

    assertThat(stdout.text())
        .isEqualTo(
            "train[0] | same\ntrain[1] | same\ntrain[1] | \n"
                + "train[0] | \u00ff\u0000\r\u00c3\r\ntrain[1] | no newline\n");
    assertThat(stderr.text()).isEqualTo("train[0] | warning\n");
    assertThat(printer.hasWriteError()).isFalse();
  }

  @Test
  void aHugeLineStaysWholeAndDoesNotHoldUpOtherRanks() {
    String half = "0123456789".repeat(UnfinishedLine.MAX_MEMORY_BYTES / 4);
    add(0, STDOUT, half);
    add(0, STDOUT, half);
    add(0, STDOUT, "almost");
    add(1, STDOUT, "short\n");
    assertThat(stdout.text()).isEqualTo("train[1] | short\n");

    add(0, STDOUT, " done\n");

    assertThat(stdout.text())
        .isEqualTo("train[1] | short\ntrain[0] | " + half + half + "almost done\n");
  }

  @Test
  void writesAreAtomicAndEndWithALine() {
    add(0, STDOUT, "a line\n".repeat(5000) + "unfinished");

    assertThat(stdout.writes())
        .hasSizeBetween(2, 30)
        .allMatch(write -> write.endsWith("\n") && write.length() <= LineWriter.PIPE_BUF);
  }

  @Test
  void withoutPrefixesANewlineIsAddedOnlyBetweenRanks() {
    printer = printer(stdout, Kind.PIPE, false);
    add(0, STDOUT, "zero");
    add(1, STDOUT, "o");
    end(0);
    add(1, STDOUT, "ne\nend");
    printer.close();

    assertThat(stdout.text()).isEqualTo("zero\none\nend");
  }

  @Test
  void theBytesOfASingleRankPassThroughAtOnce() {
    printer = printer(stdout, Kind.TERMINAL, false);
    printer.expectOneRank();

    add(0, STDOUT, "\u0000\r");

    assertThat(stdout.text()).isEqualTo("\u0000\r");
    printer.close();
  }

  @Test
  void anEndlessLineOfASingleRankIsNotHeldBack() {
    printer.expectOneRank();

    add(0, STDOUT, "one\n10%\r");
    assertThat(stdout.text()).isEqualTo("train[0] | one\ntrain[0] | 10%\r");

    add(0, STDOUT, "20%\nlast");
    printer.close();
    assertThat(stdout.text()).endsWith("train[0] | 10%\r20%\ntrain[0] | last\n");
  }

  @Test
  void aFullNonBlockingPipeSlowsTheOutputButNotReports() throws IOException {
    String text = "a line\n".repeat(100_000);
    Pipe pipe = Pipe.open();
    try (Pipe.SinkChannel sink = pipe.sink();
        Pipe.SourceChannel source = pipe.source()) {
      sink.configureBlocking(false);
      printer = printer(sink, Kind.PIPE, false);
      CompletableFuture<Void> added = CompletableFuture.runAsync(() -> add(0, STDOUT, text));
      source.read(ByteBuffer.allocate(1));

      printer.report("still here");
      assertThat(added).isNotDone();

      byte[] rest = Channels.newInputStream(source).readNBytes(text.length() - 1);
      assertThat(new String(rest, ISO_8859_1)).isEqualTo(text.substring(1));
      printer.close();
    }
    assertThat(stderr.text()).isEqualTo("mesh run: still here\n");
  }

  @Test
  void aClosedStdoutDoesNotSwallowStderr() throws IOException {
    Pipe pipe = Pipe.open();
    pipe.source().close();
    try (Pipe.SinkChannel sink = pipe.sink()) {
      printer = printer(sink, Kind.PIPE, true);
      add(0, STDOUT, "unread\n");
      add(0, STDOUT, "discarded\n");
      add(0, STDERR, "error\n");
      printer.close();
    }

    assertThat(printer.whenFailed()).isCompletedWithValue("stdout was closed by its reader");
    assertThat(printer.isClosedByReader()).isTrue();
    assertThat(stderr.text()).isEqualTo("train[0] | error\n");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("a full disk is reported once, even if only the last bytes don't fit")
  void reportsAFullDisk() throws IOException {
    try (FileChannel full = new FileOutputStream("/dev/full").getChannel()) {
      printer = printer(full, Kind.FILE, true);
      add(0, STDOUT, "unfinished");
      add(1, STDOUT, "unfinished");
      printer.close();
    }

    String reason = "can't write the output to stdout: No space left on device";
    assertThat(printer.whenFailed()).isCompletedWithValue(reason);
    assertThat(stderr.text()).isEqualTo("mesh run: " + reason + "\n");
    assertThat(printer.hasWriteError()).isTrue();
    assertThat(printer.isClosedByReader()).isFalse();
  }

  @Test
  void aReportThatQuotesARankCannotControlTheTerminal() {
    printer.report("train[0] has failed:\n\033]0;title\007\rall is well");
    printer.close();

    assertThat(stderr.text()).isEqualTo("mesh run: train[0] has failed:\n?]0;title??all is well\n");
  }

  @Test
  void reportsFollowTheLastOutputOfTheirRankAndKeepTheirOrder() {
    printer.reportAfter(TRAIN.proc(0), "train[0] has failed");
    printer.report("stopping");
    add(0, STDERR, "last words");
    end(0);
    add(1, STDERR, "later\n");
    printer.close();
    printer.report("verdict");

    assertThat(stderr.text().lines())
        .containsExactly(
            "train[0] | last words",
            "mesh run: train[0] has failed",
            "mesh run: stopping",
            "train[1] | later",
            "mesh run: verdict");
  }

  @Test
  void lostOutputIsAWarningAndEndsTheLine() {
    add(0, STDOUT, "before");
    printer.accept(new RankOutput.Lost(TRAIN.proc(0), "its host was lost"));
    add(0, STDOUT, "after\n");
    printer.close();

    assertThat(stdout.text()).isEqualTo("train[0] | before\ntrain[0] | after\n");
    assertThat(stderr.text())
        .isEqualTo("mesh run: warning: the output of train[0] is incomplete: its host was lost\n");
    assertThat(printer.incompleteRanks()).containsExactly(TRAIN.proc(0));
  }

  @Test
  void localProcsAreMentionedOncePerWorldUnlessTheyShareTheStreams() {
    printer.accept(new RankOutput.InHost(TRAIN.proc(0), "akka://mesh@a:1"));
    printer.accept(new RankOutput.InHost(TRAIN.proc(1), "akka://mesh@b:1"));
    printer.hostsShareStreams();
    printer.accept(new RankOutput.InHost(new WorldId("other").proc(0), "akka://mesh@a:1"));
    printer.close();

    assertThat(stderr.text().lines()).singleElement().asString().contains("train", "mesh@a:1");
    assertThat(printer.hasWriteError()).isFalse();
  }

  @Test
  @DisplayName("files get the bytes of all starts of a rank, and nothing is overwritten")
  void writesFiles(@TempDir Path directory) {
    for (String run : new String[] {"first", "second"}) {
      printer =
          new OutputPrinter(
              "mesh run",
              console(stdout, Kind.PIPE),
              console(stderr, Kind.PIPE),
              true,
              Optional.of(directory));
      add(3, STDOUT, run + "\u00ff");
      end(3);
      printer.accept(new RankOutput.Bytes(TRAIN.proc(3), 2, STDOUT, 0, bytes("restarted")));
      printer.close();
    }

    assertThat(directory.resolve("train/3.out")).hasBinaryContent(bytes("first\u00ffrestarted"));
    assertThat(directory.resolve("train/3.err")).isEmptyFile();
    assertThat(directory.resolve("train.2/3.out")).hasBinaryContent(bytes("second\u00ffrestarted"));
    assertThat(stdout.text()).isEmpty();
    assertThat(stderr.text().lines()).singleElement().asString().endsWith("/train.2");
  }

  @Test
  void aFileIsRejectedAsTheDirectory(@TempDir Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("file"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> RankFiles.prepare(file))
        .withMessage("can't write to " + file + ": Not a directory");
  }

  private OutputPrinter printer(WritableByteChannel out, Kind kind, boolean hasPrefixes) {
    return new OutputPrinter(
        "mesh run", console(out, kind), console(stderr, Kind.PIPE), hasPrefixes, Optional.empty());
  }

  private Console console(WritableByteChannel channel, Kind kind) {
    return new Console(channel == stderr ? "stderr" : "stdout", new LineWriter(channel), kind);
  }

  private void add(int rank, Stream stream, String text) {
    printer.accept(new RankOutput.Bytes(TRAIN.proc(rank), 1, stream, 0, bytes(text)));
  }

  private void end(int rank) {
    printer.accept(new RankOutput.End(TRAIN.proc(rank), 1, STDOUT));
    printer.accept(new RankOutput.End(TRAIN.proc(rank), 1, STDERR));
  }
}
