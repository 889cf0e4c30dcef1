package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcLog;
import io.rankmesh.internal.process.output.OutputLog;
import io.rankmesh.protocol.host.HostMessage.HostLog;
import io.rankmesh.protocol.host.HostMessage.LogPosition;
import io.rankmesh.protocol.host.HostMessage.ReadLogs;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Requests for the output of several ranks of a host. */
class ReadLogsTest extends HostTest {
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final RankSet ALL = RankSet.range(0, Integer.MAX_VALUE);
  private static final int PLENTY = 1000;

  private final ProcLogs logs = new ProcLogs(TestHost.NODE, PLENTY);

  @Test
  @DisplayName(
      "HA-14: the lines of several ranks arrive in the order in which the host has read them")
  void linesArriveInOrder() {
    OutputLog first = logs.begin(start(0, 1));
    OutputLog second = logs.begin(start(1, 1));
    logs.begin(new ProcStart(TestHost.SERVE.proc(0), 1)).add("of another world");
    first.add("a");
    first.add("b");
    second.add("c");
    first.add("d");

    HostLog all = read(ALL, LogPosition.first(0));
    assertThat(all.logs())
        .containsExactly(lines(0, 0, "a", "b"), lines(1, 0, "c"), lines(0, 2, "d"));
    assertThat(all.hasMore()).isFalse();
    assertThat(read(RankSet.range(1, 2), LogPosition.first(0)).logs())
        .containsExactly(lines(1, 0, "c"));

    second.add("e");
    logs.begin(start(0, 2)).add("of the next start");
    assertThat(read(ALL, all.next()).logs())
        .containsExactly(lines(1, 1, "e"), lines(0, 0, "of the next start"));
  }

  @Test
  void beginsWithTheLastLinesOfEachRankAndThenMissesNone() {
    OutputLog first = logs.begin(start(0, 1));
    OutputLog again = logs.begin(start(0, 2));
    OutputLog second = logs.begin(start(1, 1));
    first.add("a");
    second.add("b");
    second.add("c");
    second.add("d");
    again.add("e");

    HostLog last = read(ALL, LogPosition.first(2));
    assertThat(texts(last)).containsExactly("a", "c", "d", "e");

    IntStream.range(0, 5).forEach(i -> second.add("later " + i));
    assertThat(texts(read(ALL, last.next()))).hasSize(5);
  }

  @Test
  @DisplayName("HA-14: a large output is read in parts that fit into a message")
  void aLargeOutputIsReadInParts() {
    String line = "x".repeat(1000);
    List<OutputLog> procs = IntStream.range(0, 4).mapToObj(i -> logs.begin(start(i, 1))).toList();
    IntStream.range(0, 400).forEach(i -> procs.get(i % 4).add(i + line));

    List<String> read = new ArrayList<>();
    HostLog part = read(ALL, LogPosition.first(0));
    int parts = 1;
    while (part.hasMore()) {
      assertThat(texts(part).stream().mapToInt(String::length).sum())
          .isLessThan(ProcLogs.MAX_CHARS + 2000);
      read.addAll(texts(part));
      part = read(ALL, part.next());
      parts++;
    }
    read.addAll(texts(part));

    assertThat(parts).isGreaterThan(5);
    assertThat(read)
        .containsExactlyElementsOf(IntStream.range(0, 400).mapToObj(i -> i + line).toList());
  }

  @Test
  void aWorldDoesNotHaveTheOutputOfAnEarlierOneWithItsName() {
    logs.begin(start(0, 1)).add("old");
    logs.stopped(TRAIN);
    assertThat(texts(read(ALL, LogPosition.first(0)))).containsExactly("old");

    logs.begin(start(0, 2)).add("new");
    logs.begin(start(1, 2)).add("new too");

    assertThat(texts(read(ALL, LogPosition.first(0)))).containsExactly("new", "new too");
  }

  @Test
  void theOutputOfAnEarlierWorldStaysHiddenWhenItsProcsAreForgottenLate() {
    logs.begin(start(0, 1)).add("old");
    logs.stopped(TRAIN);
    logs.remove(TRAIN);

    logs.begin(start(0, 2)).add("new");

    assertThat(texts(read(ALL, LogPosition.first(0)))).containsExactly("new");
  }

  @Test
  @DisplayName(
      "HA-14: a host answers for all its ranks, and explains once that a LOCAL proc has no output")
  void theHostAnswersForItsRanks() {
    host.spawn(new io.rankmesh.admin.Environment.Local(), TRAIN, 0);
    host.spawn(TestHost.sh("echo hello; sleep 600"), TRAIN, 1);
    host.lines.receiveMessage();

    HostLog log = ask(LogPosition.first(0));
    assertThat(log.logs())
        .containsExactly(
            new ProcLog.None(
                TRAIN.proc(0),
                "it runs inside the JVM of host " + TestHost.NODE + ", whose output it shares"),
            lines(1, 0, "hello"));
    assertThat(log.isRunning()).isTrue();
    assertThat(ask(log.next()).logs()).isEmpty();
  }

  private HostLog ask(LogPosition from) {
    var caller = host.probe(HostLog.class);
    host.agent.tell(new ReadLogs(TRAIN, ALL, from, caller.getRef()));
    return caller.receiveMessage();
  }

  private HostLog read(RankSet ranks, LogPosition from) {
    return logs.read(new ReadLogs(TRAIN, ranks, from, kit.system().ignoreRef()), List.of());
  }

  private static List<String> texts(HostLog log) {
    return log.logs().stream().flatMap(part -> ((ProcLog.Lines) part).lines().stream()).toList();
  }

  private static ProcLog.Lines lines(int rank, long first, String... lines) {
    return new ProcLog.Lines(TRAIN.proc(rank), first, List.of(lines), false, false);
  }

  private static ProcStart start(int rank, long start) {
    return new ProcStart(TRAIN.proc(rank), start);
  }
}
