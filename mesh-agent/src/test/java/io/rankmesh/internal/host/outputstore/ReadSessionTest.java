package io.rankmesh.internal.host.outputstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.internal.subprocess.pipes.Spool;
import io.rankmesh.internal.subprocess.pipes.SpoolDirectory;
import io.rankmesh.protocol.host.HostMessage.ReadOutput;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadSessionTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final OutputSelection READER = new OutputSelection.OfReader("job");
  private static final int BYTES = 64 * 1024;

  private final OutputCatalog catalog = new OutputCatalog();
  private Spool spool;

  @BeforeEach
  void aRankHasPrinted(@TempDir Path directory) throws InterruptedException {
    spool = addOutput(directory, 1);
    spool.append(Stream.STDOUT, "first".getBytes(UTF_8));
  }

  @Test
  @DisplayName("OU-1: the next session of a reader begins after the last acknowledged byte")
  void aReaderResumes() throws InterruptedException {
    ReadSession session = open(READER);
    assertThat(read(session)).isEqualTo("first");
    session.onRequest(request(READER, 1));
    spool.append(Stream.STDOUT, "second".getBytes(UTF_8));
    assertThat(read(session)).isEqualTo("second");

    assertThat(read(open(READER))).isEqualTo("second");
  }

  @Test
  @DisplayName("OU-1: a client that looks at the output takes nothing away from the reader")
  void anotherClientAcknowledgesNothing() {
    spool.close();
    OutputSelection rank =
        new OutputSelection.OfRanks(TRAIN, Optional.empty(), RankSet.range(0, 1), 0, true);
    ReadSession session = open(rank);
    assertThat(read(session)).isEqualTo("first");
    session.onRequest(request(rank, 1));

    assertThat(read(open(READER))).isEqualTo("first");
  }

  @Test
  @DisplayName("OU-1: a reader gets no output that is owed to another reader")
  void anotherReaderGetsNothing() {
    assertThat(read(open(new OutputSelection.OfReader("other")))).isEmpty();
  }

  @Test
  @DisplayName("OU-1: the output of a restarted rank waits until that of its old process has ended")
  void aLaterIncarnationDoesNotOvertakeAQuietOne(@TempDir Path directory)
      throws InterruptedException {
    addOutput(directory, 2).append(Stream.STDOUT, "third".getBytes(UTF_8));
    ReadSession session = open(READER);
    assertThat(read(session)).isEqualTo("first");

    session.onRequest(request(READER, 1));
    assertThat(read(session)).isEmpty();

    spool.append(Stream.STDOUT, "second".getBytes(UTF_8));
    spool.close();
    session.onRequest(request(READER, 2));
    assertThat(read(session)).isEqualTo("second");
    session.onRequest(request(READER, 3));
    assertThat(read(session)).isEqualTo("third");
  }

  @Test
  @DisplayName("OU-1: a client is warned if the host discards the output that it has yet to read")
  void aDiscardedEndIsReported() {
    ReadSession session = open(READER);

    spool.delete();

    assertThat(session.reply(BYTES).events())
        .first()
        .isInstanceOfSatisfying(
            RankOutput.Lost.class, lost -> assertThat(lost.why()).startsWith("5 bytes"));
  }

  private Spool addOutput(Path directory, long incarnation) {
    Spool added = new SpoolDirectory(directory, BYTES, () -> {}).newSpool(true);
    catalog.add(
        new StoredOutput(
            new ProcIncarnation(TRAIN.proc(0), incarnation),
            WorldUid.NONE,
            Optional.of(added),
            Optional.of("job")));
    return added;
  }

  private ReadSession open(OutputSelection selection) {
    return new ReadSession(1, "host", catalog, request(selection, 0));
  }

  private static ReadOutput request(OutputSelection selection, long sequence) {
    return new ReadOutput(
        1, selection, sequence, ReadOutput.Mode.FOLLOW, Duration.ZERO, /* replyTo= */ null);
  }

  private static String read(ReadSession session) {
    return session.reply(BYTES).events().stream()
        .filter(RankOutput.Bytes.class::isInstance)
        .map(event -> new String(((RankOutput.Bytes) event).bytes(), UTF_8))
        .collect(Collectors.joining());
  }
}
