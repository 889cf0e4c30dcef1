package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcLog;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests for the output of procs that a host has kept. */
class ReadLogTest extends HostTest {
  private static final ProcId PROC = TestHost.TRAIN.proc(0);
  private static final String IN_HOST =
      "it runs inside the JVM of host " + TestHost.NODE + ", whose output it shares";

  @Test
  void theLogOfARunningProcCanBeFollowed() {
    host.spawn(TestHost.sh("echo one; echo two >&2; sleep 600"), TestHost.TRAIN, 0);
    host.lines.receiveMessage();
    host.lines.receiveMessage();

    ProcLog.Lines both = (ProcLog.Lines) read(0);
    assertThat(both.lines()).containsExactlyInAnyOrder("one", "two");
    assertThat(both).isEqualTo(new ProcLog.Lines(PROC, 0, both.lines(), false, false));
    assertThat(read(both.next())).isEqualTo(new ProcLog.Lines(PROC, 2, List.of(), false, false));
    assertThat(read(-1))
        .isEqualTo(new ProcLog.Lines(PROC, 1, both.lines().subList(1, 2), false, false));
  }

  @Test
  void theLogOfAProcThatHasEndedHasItsLastLines() {
    host.spawn(TestHost.sh("for i in $(seq 30); do echo $i; done; exit 3"), TestHost.TRAIN, 0);
    host.exits.receiveMessage();

    List<String> last = numbers(31 - TestHost.LOG_LINES, 30);
    assertThat(read(0))
        .isEqualTo(new ProcLog.Lines(PROC, 30 - TestHost.LOG_LINES, last, false, true));
  }

  @Test
  void aLongLogIsSentInParts(@TempDir Path directory) throws IOException {
    // A pipe transfers whole pages, so no pause splits a line.
    List<String> pages = IntStream.rangeClosed(1, 20).mapToObj("%04095d"::formatted).toList();
    Path text = Files.write(directory.resolve("text"), pages);
    host.spawn(TestHost.sh("cat " + text), TestHost.TRAIN, 0);
    host.exits.receiveMessage();

    List<ProcLog.Lines> parts = new ArrayList<>();
    do {
      parts.add((ProcLog.Lines) read(parts.isEmpty() ? 0 : parts.get(parts.size() - 1).next()));
    } while (parts.get(parts.size() - 1).hasMore());

    assertThat(parts).extracting(part -> part.lines().size()).containsExactly(16, 4);
    assertThat(parts.stream().flatMap(part -> part.lines().stream()).map(Integer::valueOf))
        .containsExactlyElementsOf(IntStream.rangeClosed(1, 20).boxed().toList());
  }

  @Test
  void eachStartOfAProcHasItsOwnLog() {
    host.spawn(TestHost.sh("echo old; exit 3"), TestHost.TRAIN, 0);
    host.exits.receiveMessage();

    host.spawn(new ProcStart(PROC, TestHost.START + 1), TestHost.sh("echo new"));
    host.exits.receiveMessage();

    assertThat(read(TestHost.START, 0))
        .isEqualTo(new ProcLog.Lines(PROC, 0, List.of("old"), false, true));
    assertThat(read(TestHost.START + 1, 0))
        .isEqualTo(new ProcLog.Lines(PROC, 0, List.of("new"), false, true));
  }

  @Test
  void theLogsOfManyProcsCanBeReadWhenTheirWorldIsStopped() {
    host.spawn(TestHost.sh("echo done"), TestHost.TRAIN, 0);
    host.exits.receiveMessage();
    for (int start = 0; start < TestHost.ENDED_PROCS; start++) {
      ProcStart other = new ProcStart(TestHost.SERVE.proc(0), start);
      host.spawn(other, new Environment.Exec("/no/such/program", List.of()));
      host.exits.receiveMessage();
    }

    host.stopWorld(TestHost.TRAIN, TestHost.LONG).receiveMessage();

    assertThat(read(0)).isEqualTo(new ProcLog.Lines(PROC, 0, List.of("done"), false, true));
  }

  @Test
  void aProcThatCouldNotBeStartedHasAnEmptyLog() {
    host.spawn(new Environment.Exec("/no/such/program", List.of()), TestHost.TRAIN, 0);
    host.exits.receiveMessage();

    assertThat(read(0)).isEqualTo(new ProcLog.Lines(PROC, 0, List.of(), false, true));
  }

  @Test
  void thereIsNoLogOfALocalOrUnknownProc() {
    assertThat(read(0)).isEqualTo(new ProcLog.None(PROC, "no such proc was started on this host"));
    host.spawn(new Environment.Local(), TestHost.TRAIN, 0);

    assertThat(read(0)).isEqualTo(new ProcLog.None(PROC, IN_HOST));
  }

  private ProcLog read(long from) {
    return read(TestHost.START, from);
  }

  private ProcLog read(long start, long from) {
    TestProbe<ProcLog> caller = host.probe(ProcLog.class);
    host.agent.tell(new HostMessage.ReadLog(new ProcStart(PROC, start), from, caller.getRef()));
    return caller.receiveMessage();
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.rangeClosed(from, to).mapToObj(Integer::toString).toList();
  }
}
