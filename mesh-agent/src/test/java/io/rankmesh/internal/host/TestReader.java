package io.rankmesh.internal.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.RankOutput.Bytes;
import io.rankmesh.admin.RankOutput.Lost;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.protocol.OutputBatch;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.protocol.host.HostMessage.ReadOutput;
import io.rankmesh.protocol.host.HostMessage.ReadOutput.Mode;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Reads output from a {@link TestHost}, one request at a time. */
final class TestReader {
  private static final AtomicLong IDS = new AtomicLong();

  final List<RankOutput> events = new ArrayList<>();

  private final TestHost host;
  private final OutputSelection selection;
  private final TestProbe<OutputBatch> replies;
  private final long id = IDS.incrementAndGet();
  private long sequence;

  TestReader(TestHost host, OutputSelection selection) {
    this.host = host;
    this.selection = selection;
    this.replies = host.probe(OutputBatch.class);
  }

  /** Returns a client that follows all ranks of the world {@code train}. */
  static TestReader ofRanks(TestHost host, int lastLines) {
    RankSet all = RankSet.range(0, Integer.MAX_VALUE);
    return new TestReader(
        host, new OutputSelection.OfRanks(TestHost.TRAIN, Optional.empty(), all, lastLines, true));
  }

  /** Requests the next batch, and acts as if the reply was lost. */
  OutputBatch peek(Mode mode) {
    host.agent.tell(new ReadOutput(id, selection, sequence, mode, TestHost.LONG, replies.getRef()));
    return replies.receiveMessage();
  }

  OutputBatch read(Mode mode) {
    OutputBatch batch = peek(mode);
    sequence++;
    events.addAll(batch.events());
    return batch;
  }

  /** Reads until all present procs have exited. */
  TestReader readToEnd() {
    boolean isLast = false;
    while (!isLast) {
      isLast = read(Mode.FINISH).isLast();
    }
    return this;
  }

  void readUntil(int rank, String text) {
    while (!text(rank, Stream.STDOUT).contains(text)) {
      read(Mode.FOLLOW);
    }
  }

  /** Returns one character per byte. */
  String text(int rank, Stream stream) {
    return bytes().stream()
        .filter(some -> some.proc().rank().value() == rank && some.stream() == stream)
        .map(some -> new String(some.bytes(), ISO_8859_1))
        .collect(Collectors.joining());
  }

  List<Bytes> bytes() {
    return events.stream().filter(Bytes.class::isInstance).map(Bytes.class::cast).toList();
  }

  List<String> losses() {
    return events.stream().filter(Lost.class::isInstance).map(lost -> ((Lost) lost).why()).toList();
  }
}
