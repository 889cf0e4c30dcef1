package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.Signal;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class SignalsTest extends HostTest {
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final RankSet FIRST = RankSet.range(0, 1);

  /** Prints the process ID of its child, and then the signals that it receives. */
  private static final Environment PARENT =
      TestHost.sh(
          "trap 'echo USR1' USR1; trap 'echo USR2' USR2; sleep 600 & echo $!;"
              + " while kill -0 $!; do wait; done");

  @Test
  @DisplayName("a user signal reaches the selected rank once, and not its child")
  void aUserSignalReachesOnlyTheRank() {
    host.running(PARENT, TRAIN);
    ProcessHandle child = printedProcess();

    host.signal("first", FIRST, Signal.USR1);
    assertThat(host.lines.receiveMessage().text()).isEqualTo("USR1");
    host.signal("first", FIRST, Signal.USR1);
    host.signal("other rank", RankSet.range(1, 2), Signal.USR1);
    host.signal("second", FIRST, Signal.USR2);

    assertThat(host.lines.receiveMessage().text()).isEqualTo("USR2");
    assertThat(child.isAlive()).isTrue();
  }

  @Test
  @DisplayName("SA-21: a signal for an earlier world of the name does not reach a rank")
  void aSignalForAnEarlierWorldIsIgnored() {
    host.running(PARENT, TRAIN);
    printedProcess();

    host.signal("late", new WorldUid("earlier"), FIRST, Signal.USR1);
    host.signal("own", FIRST, Signal.USR2);

    assertThat(host.lines.receiveMessage().text()).isEqualTo("USR2");
  }

  @Test
  @DisplayName("STOP and CONT reach a program and its child")
  void stopAndContReachTheTree() {
    List<ProcessHandle> tree = List.of(host.running(PARENT, TRAIN), printedProcess());

    host.signal("stop", FIRST, Signal.STOP);
    Waiting.until("the pause", () -> tree.stream().allMatch(SignalsTest::isSuspended));
    host.signal("cont", FIRST, Signal.CONT);
    Waiting.until("the end of the pause", () -> tree.stream().noneMatch(SignalsTest::isSuspended));
  }

  @Test
  @DisplayName("a LOCAL proc ignores every signal but KILL")
  void aLocalProcIsOnlyKilled() {
    host.spawn(new Environment.Local(), TRAIN, 0);
    host.joins.receiveMessage();

    for (Signal signal : List.of(Signal.USR1, Signal.USR2, Signal.STOP, Signal.CONT)) {
      host.signal(signal.name(), FIRST, signal);
    }
    assertThat(host.procs()).hasSize(1);
    host.signal("kill", FIRST, Signal.KILL);

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Outcome.Signaled(9)));
  }

  private ProcessHandle printedProcess() {
    return ProcessHandle.of(Long.parseLong(host.lines.receiveMessage().text())).orElseThrow();
  }

  private static boolean isSuspended(ProcessHandle process) {
    return ProcessState.of(process.pid()).orElseThrow().isSuspended();
  }
}
