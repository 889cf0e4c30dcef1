package io.rankmesh.internal.host;

import static io.rankmesh.admin.RankOutput.Stream.STDERR;
import static io.rankmesh.admin.RankOutput.Stream.STDOUT;
import static io.rankmesh.internal.host.TestHost.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.RankOutput.End;
import io.rankmesh.admin.RankOutput.InHost;
import io.rankmesh.internal.host.outputstore.OutputSettings;
import io.rankmesh.internal.protocol.OutputBatch;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.ReadOutput.Mode;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldUid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests for the output of a host's procs. */
class ReadOutputTest extends HostTest {
  private static final ProcId PROC = TRAIN.proc(0);
  private static final ProcIncarnation SECOND = new ProcIncarnation(PROC, TestHost.START + 1);

  @TempDir private Path directory;

  private static TestReader readerOf(TestHost host) {
    host.outputReader = Optional.of("job");
    return new TestReader(host, new OutputSelection.OfReader("job"));
  }

  private static String seq(int last) {
    return IntStream.rangeClosed(1, last).mapToObj(i -> i + "\n").collect(Collectors.joining());
  }

  private TestHost hostWith(Path spools, Duration retention) {
    return new TestHost(
        kit, new OutputSettings(spools, TestHost.SPOOL_BYTES, retention, TestHost.LONG));
  }

  @Test
  @DisplayName("OU-1: a reader gets each byte once on its own stream, although replies are lost")
  void aReaderGetsEachByteOnce() {
    TestReader reader = readerOf(host);
    host.spawn(TestHost.sh("printf 'a\\r\\377' >&2; seq 400000; printf b >&2"), TRAIN, 0);

    boolean isLast = false;
    while (!isLast) {
      OutputBatch lost = reader.peek(Mode.FINISH);
      assertThat(reader.read(Mode.FINISH)).isEqualTo(lost);
      isLast = lost.isLast();
    }

    assertThat(reader.text(0, STDOUT).equals(seq(400_000))).isTrue();
    assertThat(reader.text(0, STDERR)).isEqualTo("a\r\u00ffb");
    assertThat(reader.events)
        .endsWith(new End(PROC, TestHost.START, STDOUT), new End(PROC, TestHost.START, STDERR));
    host.lines.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("OU-1: an exit is reported with its last lines while the spool is full")
  void anExitDoesNotWaitForTheReader() {
    TestReader reader = readerOf(host);
    int bytes = TestHost.SPOOL_BYTES + 48 * 1024; // the rest fits in the pipe
    host.spawn(TestHost.sh("head -c " + bytes + " /dev/zero; echo bad >&2; exit 3"), TRAIN, 0);

    assertThat(host.exits.receiveMessage().exit().stderrTail()).containsExactly("bad");

    assertThat(reader.readToEnd().text(0, STDOUT).length()).isEqualTo(bytes);
  }

  @Test
  @DisplayName(
      "OU-1: a reader gets earlier incarnations first, even after their world's name is reused")
  void aReaderGetsAllStarts() {
    TestReader reader = readerOf(host);
    host.spawn(TestHost.sh("seq 60000"), TRAIN, 0);
    host.exits.receiveMessage();
    host.stopWorld(TRAIN, TestHost.LONG).receiveMessage();
    host.spawn(SECOND, TestHost.sh("echo new"));

    assertThat(reader.readToEnd().text(0, STDOUT).equals(seq(60_000) + "new\n")).isTrue();
    assertThat(TestReader.ofRanks(host, 0).readToEnd().text(0, STDOUT)).isEqualTo("new\n");
    assertThat(readerOf(host).readToEnd().events).isEmpty();
  }

  @Test
  @DisplayName("OU-1: the line of a quiet rank does not wait for the backlog of another one")
  void aQuietRankIsNotStarved() {
    TestReader reader = readerOf(host);
    host.spawn(TestHost.sh("head -c " + TestHost.SPOOL_BYTES + " /dev/zero"), TRAIN, 0);
    host.exits.receiveMessage();
    host.spawn(TestHost.sh("echo quiet"), TRAIN, 1);
    host.exits.receiveMessage();

    reader.read(Mode.FOLLOW);

    assertThat(reader.text(1, STDOUT)).isEqualTo("quiet\n");
    assertThat(reader.text(0, STDOUT).length()).isLessThan(TestHost.SPOOL_BYTES / 2);
  }

  @Test
  @DisplayName("OU-1: a host that stops waits until its reader has the rest")
  void aHostWaitsForItsReader() {
    TestReader reader = readerOf(host);
    reader.read(Mode.FOLLOW);
    host.spawn(TestHost.sh("echo last"), TRAIN, 0);
    host.exits.receiveMessage();

    host.stop(TestHost.LONG).receiveMessage();
    host.list();
    host.list();

    assertThat(reader.readToEnd().text(0, STDOUT)).isEqualTo("last\n");
    host.awaitEnd();
  }

  @Test
  @DisplayName("OU-1: the output of an exited rank is given up when its reader is gone for long")
  void unreadOutputExpires() {
    try (TestHost impatient = hostWith(directory, Duration.ofMillis(20))) {
      TestReader reader = readerOf(impatient);
      LoggingTestKit.warn("output reader job has been gone")
          .expect(
              kit.system(),
              () -> impatient.spawn(TestHost.proc(TRAIN, 0), TestHost.sh("echo unread")));

      assertThat(reader.read(Mode.FINISH).events()).isEmpty();
    }
  }

  @Test
  @DisplayName("a rank whose creator and reader are gone is not blocked by its full spool")
  void abandonedOutputIsReleased() {
    TestReader reader = readerOf(host);
    host.spawn(TestHost.sh("seq 400000"), TRAIN, 0);

    host.agent.tell(new HostMessage.AbandonOutput(TestHost.EPOCH, TRAIN, "job"));

    assertThat(host.exits.receiveMessage().exit().isClean()).isTrue();
    assertThat(reader.readToEnd().events).isEmpty();
  }

  @Test
  @DisplayName("a reader that outlives the creator of a world loses nothing")
  void aPresentReaderKeepsAbandonedOutput() {
    TestReader reader = readerOf(host);
    host.spawn(TestHost.sh("seq 400000"), TRAIN, 0);
    reader.read(Mode.FOLLOW);

    host.agent.tell(new HostMessage.AbandonOutput(TestHost.EPOCH, TRAIN, "job"));

    assertThat(readerOf(host).readToEnd().text(0, STDOUT).equals(seq(400_000))).isTrue();
  }

  @Test
  @DisplayName("without a spool file a reader loses nothing, and others learn the cause")
  void anUnwritableDirectoryIsReported() {
    Path missing = Path.of("/dev/null/spools");
    try (TestHost broken = hostWith(missing, TestHost.LONG)) {
      TestReader reader = readerOf(broken);
      broken.spawn(TestHost.sh("seq 30000"), TRAIN, 0);

      assertThat(reader.readToEnd().text(0, STDOUT).equals(seq(30_000))).isTrue();
      assertThat(reader.losses()).isEmpty();
      assertThat(TestReader.ofRanks(broken, 0).readToEnd().losses())
          .singleElement()
          .asString()
          .contains(TestHost.NODE, missing.toString(), "set mesh.host.output.directory");
    }
  }

  @Test
  @DisplayName("spool files have no name, so a killed host leaves none behind")
  void spoolFilesHaveNoName() {
    try (TestHost other = hostWith(directory, TestHost.LONG)) {
      TestReader reader = readerOf(other);
      other.spawn(TestHost.sh("seq 30000"), TRAIN, 0);
      other.exits.receiveMessage();

      assertThat(directory).isEmptyDirectory();
      assertThat(reader.readToEnd().text(0, STDOUT).equals(seq(30_000))).isTrue();
    }
  }

  @Test
  @DisplayName("the output of several ranks arrives in the order in which it was read")
  void outputArrivesInOrder() throws IOException {
    String wait = "while [ ! -e " + directory + "/go ]; do sleep 0.01; done; ";
    host.spawn(TestHost.sh("echo a; " + wait + "echo c"), TRAIN, 0);
    host.lines.receiveMessage();
    host.spawn(TestHost.sh("echo b >&2"), TRAIN, 1);
    host.lines.receiveMessage();
    host.spawn(TestHost.sh("echo of another world"), TestHost.SERVE, 0);
    Files.createFile(directory.resolve("go"));

    assertThat(TestReader.ofRanks(host, 0).readToEnd().bytes())
        .extracting(some -> (char) some.bytes()[0])
        .containsExactly('a', 'b', 'c');
  }

  @Test
  @DisplayName("a client begins with the last lines of all starts, and then misses none")
  void beginsWithTheLastLines() throws IOException {
    host.spawn(TestHost.sh("seq 9000; exit 3"), TRAIN, 0);
    host.exits.receiveMessage();
    String wait = "while [ ! -e " + directory + "/go ]; do sleep 0.01; done; ";
    host.spawn(SECOND, TestHost.sh("echo new; " + wait + "seq 5"));
    TestReader.ofRanks(host, 1).readUntil(0, "new");
    TestReader last = TestReader.ofRanks(host, 3);
    last.read(Mode.FOLLOW);

    Files.createFile(directory.resolve("go"));

    assertThat(last.readToEnd().text(0, STDOUT)).isEqualTo("8999\n9000\nnew\n" + seq(5));
    assertThat(last.losses()).isEmpty();
  }

  @Test
  @DisplayName("SA-21: a client of an earlier world of the name gets no output")
  void aClientOfAnEarlierWorldGetsNothing() {
    host.spawn(TestHost.sh("echo up; exec sleep 600"), TRAIN, 0);
    host.lines.receiveMessage();
    Optional<WorldUid> earlier = Optional.of(new WorldUid("earlier"));

    TestReader late =
        new TestReader(
            host, new OutputSelection.OfRanks(TRAIN, earlier, RankSet.range(0, 1), 0, false));

    assertThat(late.readToEnd().events).isEmpty();
  }

  @Test
  void aClientThatDoesNotFollowGetsNoEndOfARunningProc() {
    host.spawn(TestHost.sh("echo up; exec sleep 600"), TRAIN, 0);
    host.lines.receiveMessage();

    TestReader now =
        new TestReader(
            host,
            new OutputSelection.OfRanks(TRAIN, Optional.empty(), RankSet.range(0, 1), 0, false));

    assertThat(now.readToEnd().events).hasSize(1);
    assertThat(now.text(0, STDOUT)).isEqualTo("up\n");
  }

  @Test
  void theOutputOfManyProcsCanBeReadWhenTheirWorldIsStopped() {
    host.spawn(TestHost.sh("echo done"), TRAIN, 0);
    host.exits.receiveMessage();
    for (int start = 0; start < TestHost.ENDED_PROCS; start++) {
      ProcIncarnation other = new ProcIncarnation(TestHost.SERVE.proc(0), start);
      host.spawn(other, new Environment.Exec("/no/such/program", List.of()));
      host.exits.receiveMessage();
    }

    host.stopWorld(TRAIN, TestHost.LONG).receiveMessage();

    assertThat(TestReader.ofRanks(host, 0).readToEnd().text(0, STDOUT)).isEqualTo("done\n");
  }

  @Test
  @DisplayName("a LOCAL proc has no streams, and a proc that did not start has empty ones")
  void procsWithoutOutput() {
    host.spawn(new Environment.Exec("/no/such/program", List.of()), TRAIN, 0);
    host.spawn(new Environment.Local(), TRAIN, 1);

    assertThat(TestReader.ofRanks(host, 0).readToEnd().events)
        .containsExactly(
            new InHost(TRAIN.proc(1), TestHost.NODE),
            new End(PROC, TestHost.START, STDOUT),
            new End(PROC, TestHost.START, STDERR));
  }
}
