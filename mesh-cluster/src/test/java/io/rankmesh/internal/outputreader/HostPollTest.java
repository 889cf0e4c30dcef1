package io.rankmesh.internal.outputreader;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.RankOutput.Bytes;
import io.rankmesh.admin.RankOutput.End;
import io.rankmesh.admin.RankOutput.Lost;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.outputreader.HostPoll.Health;
import io.rankmesh.internal.protocol.OutputBatch;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class HostPollTest {
  private static final ProcId FIRST = ProcId.parse("train[0]");
  private static final ProcId SECOND = ProcId.parse("train[1]");
  private static final int PATIENCE = 10;

  private final HostPoll host = new HostPoll("node", 1);

  private OutputBatch batch(long session, List<ProcIncarnation> begun, RankOutput... events) {
    return new OutputBatch(1, host.sequence(), session, begun, List.of(events), false);
  }

  private void beginBoth() {
    host.onBatch(batch(1, List.of(new ProcIncarnation(FIRST, 7), new ProcIncarnation(SECOND, 7))));
  }

  private void beSilent(int retries) {
    for (int i = 0; i < retries; i++) {
      host.onRetry();
    }
  }

  private static End end(ProcId proc, Stream stream) {
    return new End(proc, 7, stream);
  }

  @Test
  void aRepeatedBatchIsIgnored() {
    OutputBatch batch = batch(1, List.of());
    assertThat(host.awaits(batch)).isTrue();
    host.onBatch(batch);
    assertThat(host.awaits(batch)).isFalse();
  }

  @Test
  @DisplayName("OU-1: the unfinished streams of a host are lost as soon as the mesh has lost it")
  void aRemovedHostLosesItsUnfinishedStreams() {
    beginBoth();
    host.onBatch(batch(1, List.of(), end(FIRST, Stream.STDOUT), end(FIRST, Stream.STDERR)));
    host.health(Health.REMOVED);
    assertThat(host.isLost(true, PATIENCE)).as("a leaving host still replies").isFalse();

    beSilent(HostPoll.MIN_SILENCE);

    assertThat(host.isLost(false, PATIENCE)).isTrue();
    assertThat(host.giveUp())
        .containsExactly(
            new Lost(SECOND, "the rest of its output may be missing, because host node was lost"),
            end(SECOND, Stream.STDOUT),
            end(SECOND, Stream.STDERR));
  }

  @Test
  @DisplayName("OU-1: a silent host is given up only at the end, and its ranks are reported")
  void aSilentHostIsWaitedFor() {
    host.expect(FIRST);
    beSilent(PATIENCE - 1);
    assertThat(host.isLost(true, PATIENCE)).isFalse();

    beSilent(1);

    assertThat(host.isLost(false, PATIENCE)).isFalse();
    assertThat(host.isLost(true, PATIENCE)).isTrue();
    assertThat(host.giveUp()).singleElement().isInstanceOf(Lost.class);
  }

  @Test
  @DisplayName("OU-1: a host that turns silent loses the ranks that it has not mentioned yet")
  void placedRanksAreLostUnlessTheyHaveEnded() {
    ProcId unmentioned = ProcId.parse("train[2]");
    ProcId local = ProcId.parse("inside[0]");
    beginBoth();
    host.onBatch(batch(1, List.of(), end(FIRST, Stream.STDOUT), end(SECOND, Stream.STDOUT)));
    host.onBatch(batch(1, List.of(), new RankOutput.InHost(local, "node")));

    host.onPlaced(FIRST, Optional.of(7L));
    host.onPlaced(SECOND, Optional.of(8L));
    host.onPlaced(unmentioned, Optional.empty());
    host.onPlaced(local, Optional.of(7L));

    assertThat(host.giveUp()).extracting(RankOutput::proc).containsExactly(SECOND, unmentioned);
  }

  @Test
  void aPausedHostIsNotSilent() {
    beginBoth();
    host.pause();
    beSilent(PATIENCE);
    host.resume();

    assertThat(host.isLost(true, PATIENCE)).isFalse();
  }

  @Test
  @DisplayName("OU-1: a host that was restarted at its address is read from its first byte")
  void aRestartedHostBeginsAnew() {
    host.onBatch(batch(1, List.of(new ProcIncarnation(FIRST, 7))));
    Bytes first = new Bytes(FIRST, 8, Stream.STDOUT, 0, new byte[1]);

    List<RankOutput> events = host.onBatch(batch(2, List.of(new ProcIncarnation(FIRST, 8)), first));

    assertThat(events.get(0)).isInstanceOf(Lost.class);
    assertThat(events).endsWith(end(FIRST, Stream.STDOUT), end(FIRST, Stream.STDERR), first);
    assertThat(host.unfinished()).containsExactly(FIRST);
  }

  @Test
  @DisplayName("OU-1: the silences of a host do not add up if it replies between them")
  void aReplyEndsTheSilence() {
    beSilent(PATIENCE - 1);
    beginBoth();
    beSilent(PATIENCE - 1);

    assertThat(host.isLost(true, PATIENCE)).isFalse();
  }

  @Test
  void aPausedReaderTakesNoBatch() {
    host.pause();

    assertThat(host.awaits(batch(1, List.of()))).isFalse();
  }
}
