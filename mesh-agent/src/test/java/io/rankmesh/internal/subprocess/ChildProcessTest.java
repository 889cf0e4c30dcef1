package io.rankmesh.internal.subprocess;

import static io.rankmesh.internal.subprocess.Children.exitOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.ProcExit.Outcome.Signaled;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChildProcessTest {
  /** A shell misses a trapped signal that arrives just before it blocks in {@code read}. */
  private static final String AWAIT_SIGNAL = "while :; do :; done";

  private final Children children = new Children();

  @AfterEach
  void leaveNoChildBehind() {
    children.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3, 127, 128, 160, 192, 255})
  void reportsACodeWithoutSignalAsAnExit(int code) {
    assertThat(Outcome.of(code)).isEqualTo(new Exited(code));
  }

  @ParameterizedTest
  @CsvSource({"129, 1", "137, 9", "143, 15", "159, 31"})
  void reportsTheCodeOfASignalAsTheSignal(int code, int signal) {
    assertThat(Outcome.of(code)).isEqualTo(new Signaled(signal));
  }

  @ParameterizedTest
  @CsvSource({"KILL, 9", "SEGV, 11", "TERM, 15", "USR1, 10"})
  void reportsTheSignalThatEndedIt(String name, int signal) throws Exception {
    ProcExit exit = exitOf(children.sh("echo last words >&2; ulimit -c 0; kill -" + name + " $$"));

    assertThat(exit.outcome()).isEqualTo(new Signaled(signal));
    assertThat(exit.stderrTail()).contains("last words");
  }

  @Test
  @DisplayName("HA-4: the time of an end is reported, unless the host has ended the process")
  void reportsWhenAProcessHasEnded() throws Exception {
    ChildProcess failed = children.sh("exit 3");
    assertThat(Waiting.get("end", failed.exit()).at()).isPresent();

    ChildProcess stopped = children.sh("trap 'exit 3' TERM; echo ready; " + AWAIT_SIGNAL);
    assertThat(children.nextLine()).isEqualTo("ready");
    stopped.terminate();
    assertThat(Waiting.get("end", stopped.exit()).at()).isEmpty();
  }

  @Test
  void endsAProcessThatIgnoresTheRequestToEnd() throws Exception {
    ChildProcess child = children.sh("trap 'echo not yet' TERM; echo ready; " + AWAIT_SIGNAL);
    assertThat(children.nextLine()).isEqualTo("ready");

    child.terminate();
    assertThat(children.nextLine()).isEqualTo("not yet");
    child.kill();

    assertThat(exitOf(child).outcome()).isEqualTo(new Signaled(9));
  }

  @Test
  void readsTheOutputAfterARequestToEnd() throws Exception {
    ChildProcess child =
        children.sh("trap 'echo bye; echo so long >&2; exit 4' TERM; echo ready; " + AWAIT_SIGNAL);
    assertThat(children.nextLine()).isEqualTo("ready");

    child.terminate();

    assertThat(exitOf(child)).isEqualTo(new ProcExit(new Exited(4), List.of("so long")));
    assertThat(children.nextLine()).isEqualTo("bye");
  }

  @Test
  @DisplayName("SA-16: a program behind a shell receives SIGTERM, and can finish its work")
  void aProgramBehindAShellCanFinishItsWork() throws Exception {
    String program =
        "trap \"sleep 0.1; echo saved; exit 0\" TERM; echo ready; while :; do sleep 0.01; done";
    ChildProcess child = children.sh("sh -c '" + program + "'; echo finished");
    assertThat(children.nextLine()).isEqualTo("ready");

    child.terminate();

    assertThat(exitOf(child).outcome()).isEqualTo(new Signaled(15));
    assertThat(children.stdout()).containsExactly("saved");
  }

  @Test
  void reportsItsEndOnce() throws Exception {
    AtomicInteger reports = new AtomicInteger();
    ChildProcess child = children.sh("exit 3");
    CompletionStage<Void> counted = child.exit().thenAccept(exit -> reports.incrementAndGet());
    Waiting.get(counted);

    child.terminate();
    child.kill();
    child.exit().toCompletableFuture().complete(new ProcExit(new Exited(0), List.of()));

    assertThat(exitOf(child).outcome()).isEqualTo(new Exited(3));
    assertThat(reports).hasValue(1);
  }

  @Test
  void leavesTheStandardInputOpen() throws Exception {
    ChildProcess child = children.sh("echo ready; cat >/dev/null; exit 7");
    assertThat(children.nextLine()).isEqualTo("ready");
    exitOf(children.sh("another child comes and goes"));

    child.kill();

    assertThat(exitOf(child).outcome()).isEqualTo(new Signaled(9));
  }

  @Test
  void aGrandchildDetectsTheEndOfItsParent() throws Exception {
    // Without the mark, the grandchild is not killed as an orphan before it has printed.
    ChildProcess child =
        children.sh(
            OrphanReaper.MARK + "= sh -c 'echo ready; cat >/dev/null; echo saw it'; exit 0");
    assertThat(children.nextLine()).isEqualTo("ready");

    Children.killAlone(child);

    assertThat(children.nextLine()).isEqualTo("saw it");
    assertThat(exitOf(child).outcome()).isEqualTo(new Signaled(9));
  }

  @Test
  void killsDescendantsToo() throws Exception {
    ChildProcess child = children.sh("sleep 6000 & echo $!; while :; do read l; done");
    ProcessHandle grandchild = children.nextProcess();

    child.kill();

    Processes.awaitEnd(grandchild);
    assertThat(exitOf(child).outcome()).isEqualTo(new Signaled(9));
  }

  @Test
  @DisplayName("HA-4: a program's exit is reported although a grandchild holds its output open")
  void reportsItsExitAlthoughAGrandchildHoldsItsOutput() throws Exception {
    ChildProcess child =
        children.sh("sleep 6000 & trap 'echo dying >&2; exit 6' TERM; echo $!; " + AWAIT_SIGNAL);
    ProcessHandle grandchild = children.nextProcess();

    child.terminate();

    assertThat(exitOf(child)).isEqualTo(new ProcExit(new Exited(6), List.of("dying")));
    Processes.awaitEnd(grandchild);
  }

  @Test
  void returnsItsPid() throws Exception {
    ChildProcess child = children.sh("echo $$");

    assertThat(children.nextLine()).isEqualTo(Long.toString(child.pid()));
    assertThat(child).hasToString("process " + child.pid());
  }
}
