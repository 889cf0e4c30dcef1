package io.rankmesh.internal.subprocess;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Children end with their host, however the host ends. */
class ChildGuardTest {
  private static final boolean LINUX = OS.LINUX.isCurrentOs();
  private static final List<String> SLEEPER = List.of("sleep", "600");
  private static final List<String> STUBBORN =
      List.of("sh", "-c", "trap '' TERM; sleep 600 & echo $!; sleep 600; sleep 600");
  private static final List<String> FORKING =
      List.of("sh", "-c", "(sleep 600 & echo $!); sleep 600");

  private final Children children = new Children();
  private final List<ProcessHandle> sleepers = new ArrayList<>();
  private final List<ChildGuard> guards = new ArrayList<>();

  @AfterEach
  void leaveNoProcessBehind() {
    sleepers.forEach(ProcessHandle::destroyForcibly);
    sleepers.forEach(Processes::awaitEnd);
    guards.forEach(ChildGuard::close);
    children.close();
  }

  @Test
  @Tag("slow")
  @DisplayName("HA-5: children and their descendants end when their host is killed")
  void noChildSurvivesWhenItsHostIsKilled() throws Exception {
    String[] command = Children.jvm(KilledHost.class).toArray(String[]::new);
    ChildProcess host = children.launch(Map.of(), command);
    List<ProcessHandle> family = new ArrayList<>();
    for (int i = 0; i < (LINUX ? 5 : 3); i++) {
      family.add(children.nextProcess());
    }
    sleepers.addAll(family);

    Children.killAlone(host);

    family.forEach(Processes::awaitEnd);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("HA-16, HA-38: a guard at the limit of processes still kills at its deadline")
  void expiresWithoutFurtherProcesses() throws Exception {
    assumeTrue(PrivateDirectory.user().equals("root"), "only root can run as an unused user");
    long user = 4_000_000 + ProcessHandle.current().pid();
    List<String> asUser = List.of("setpriv", "--reuid=" + user, "prlimit", "--nproc=3", "sh", "-c");
    Process child = start(asUser, "echo started; exec sleep 600");
    child.inputReader().readLine();
    Process guard = start(asUser, script());
    long ticks =
        Long.parseLong(Files.readString(Path.of("/proc/uptime")).split("[. ]", 2)[0]) * 100;

    // The third process is the watchdog, which can start neither its sleep nor its search.
    guard.outputWriter().append("+ " + child.pid() + "\n@ " + (ticks + 150) + "\n").flush();

    Processes.awaitEnd(child.toHandle());
  }

  private Process start(List<String> shell, String script) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(shell));
    builder.command().add(script);
    builder.environment().put("MESH_GUARD", "none");
    Process process = builder.start();
    sleepers.add(process.toHandle());
    return process;
  }

  /**
   * Serves as a host: starts children that do not watch their host, prints their IDs, and waits.
   */
  static final class KilledHost {
    public static void main(String[] args) throws Exception {
      ProcLauncher launcher = Children.patient();
      for (List<String> command : commands()) {
        ChildProcess child =
            launcher.launch(
                Children.PROC,
                command,
                Map.of(),
                Optional.empty(),
                Children.printed(),
                Optional.empty());
        System.out.println(child.pid());
      }
      new CompletableFuture<Void>().join();
    }

    /** Starts five processes. The last is an orphan, which can be found only on Linux. */
    private static List<List<String>> commands() {
      return LINUX ? List.of(SLEEPER, STUBBORN, FORKING) : List.of(SLEEPER, STUBBORN);
    }
  }

  @Test
  @DisplayName("HA-5: a closed guard ends the remaining children and itself, and no other process")
  void aClosedGuardEndsTheRemainingChildren() throws Exception {
    ChildGuard guard = guard(Duration.ZERO);
    ProcessHandle left = sleeper();
    ProcessHandle ended = sleeper();
    ProcessHandle other = sleeper();
    guard.watch("left", left);
    guard.watch("ended", ended);
    guard.forget("ended");
    ProcessHandle shell = guard.process().orElseThrow();

    guard.close();

    Processes.awaitEnd(left);
    Processes.awaitEnd(shell);
    assertThat(List.of(ended, other)).allMatch(ProcessHandle::isAlive);
    assertThatExceptionOfType(IOException.class).isThrownBy(() -> guard.watch("other", other));
  }

  @Test
  @DisplayName("HA-5: a killed guard is replaced by one that knows all children")
  void aGuardThatIsKilledIsReplaced() throws Exception {
    ChildGuard guard = guard(Duration.ZERO);
    ProcessHandle child = sleeper();
    guard.watch("child", child);
    ProcessHandle first = guard.process().orElseThrow();

    first.destroyForcibly();

    Waiting.get(first.onExit());
    Waiting.until("another guard", () -> !guard.process().orElseThrow().equals(first));
    guard.close();
    Processes.awaitEnd(child);
  }

  @Test
  @DisplayName(
      "HA-5: the guard spares a process that has the PID of a child, but another start time")
  void sparesAReusedPid() throws Exception {
    Process stranger = new ProcessBuilder("cat").start();
    sleepers.add(stranger.toHandle());
    assertThat(script()).containsOnlyOnce("children=''");
    String withChild = script().replace("children=''", "children=" + stranger.pid() + ":0");
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", withChild, "guard");
    builder.environment().put("MESH_GUARD", "no launch");
    Process guard = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    sleepers.add(guard.toHandle());

    guard.getOutputStream().close();
    Processes.awaitEnd(guard.toHandle());

    stranger.getOutputStream().close();
    assertThat(Waiting.get(stranger.onExit()).exitValue()).isZero();
  }

  @Test
  void aGuardRunsWhileChildrenAreRunning() throws Exception {
    ChildGuard guard = guard(Duration.ZERO);
    ProcessHandle child = sleeper();
    assertThat(guard.process()).isEmpty();
    guard.watch("child", child);
    ProcessHandle shell = guard.process().orElseThrow();

    guard.forget("child");

    Processes.awaitEnd(shell);
    assertThat(guard.process()).isEmpty();
    assertThat(child.isAlive()).isTrue();
    guard.watch("child", child);
    guard.close();
    Processes.awaitEnd(child);
  }

  @Test
  void aGuardThatEndsImmediatelyIsReplacedWithTheNextChild() throws Exception {
    ChildGuard guard = guard(Duration.ofHours(1));
    ProcessHandle child = sleeper();
    guard.watch("child", child);
    ProcessHandle first = guard.process().orElseThrow();
    first.destroyForcibly();
    Waiting.until("the exit of the guard", () -> !guard.isRunning());
    assertThat(guard.process()).contains(first);

    guard.watch("sleeper", sleeper());

    assertThat(guard.process().orElseThrow()).isNotEqualTo(first);
    guard.close();
    Processes.awaitEnd(child);
  }

  @Test
  @Tag("ecosystem")
  @DisplayName("HA-5: the guard uses ps if /proc does not exist")
  void usesPsWithoutProc() throws Exception {
    Prerequisites.program("ps", "procps");
    ProcessHandle child = sleeper();
    ProcessHandle other = sleeper();
    Process guard =
        new ProcessBuilder("/bin/sh", "-c", script().replace("/proc/self", "/none"), "guard")
            .start();
    sleepers.add(guard.toHandle());
    try (OutputStream stdin = guard.getOutputStream()) {
      stdin.write(("+ " + child.pid() + "\n+ " + other.pid() + "\n").getBytes(UTF_8));
      stdin.write(("- " + other.pid() + "\n+ 999999999\n").getBytes(UTF_8));
    }

    Processes.awaitEnd(child);
    Processes.awaitEnd(guard.toHandle());
    assertThat(guard.getInputStream().readAllBytes()).asString(UTF_8).isEmpty();
    assertThat(other.isAlive()).isTrue();
  }

  @Test
  @DisplayName("HA-5: the guard runs before the fork, and not after a failed one")
  void aGuardRunsDuringAFork() {
    ChildGuard guard = guard(Duration.ZERO);
    String mark = guard.prepare();
    ProcessHandle shell = guard.process().orElseThrow();

    guard.forget(mark);

    Processes.awaitEnd(shell);
  }

  @Test
  @Tag("ecosystem")
  @DisplayName("HA-16: the guard uses the wall clock if /proc does not exist")
  void expiresWithoutProc() throws Exception {
    Prerequisites.program("ps", "procps");
    ProcessHandle child = sleeper();
    Process guard =
        new ProcessBuilder("/bin/sh", "-c", script().replace("/proc", "/none"), "guard").start();
    sleepers.add(guard.toHandle());
    try (OutputStream stdin = guard.getOutputStream()) {
      long deadline = System.currentTimeMillis() / 10;
      stdin.write(("+ " + child.pid() + "\n@ " + deadline + "\n").getBytes(UTF_8));
      stdin.flush();

      Processes.awaitEnd(child);
    }
    Processes.awaitEnd(guard.toHandle());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theNameOfAnotherProcessIsNeverExecuted(@TempDir Path directory) throws Exception {
    // As a pattern, the name would expand to these files, and supply all fields of a process.
    for (int field = 0; field < 20; field++) {
      Files.createFile(directory.resolve("zq" + field + "$(touch${IFS}$PROOF)"));
    }
    String rename = "printf ') */cwd/zq*\\n' >/proc/$$/comm; echo; read line";
    Process hostile = new ProcessBuilder("sh", "-c", rename).directory(directory.toFile()).start();
    sleepers.add(hostile.toHandle());
    assertThat(hostile.getInputStream().read()).isEqualTo('\n');
    Path proof = directory.resolve("proof");
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", script(), "guard");
    builder.environment().put("MESH_GUARD", "no launch");
    builder.environment().put("PROOF", proof.toString());
    Process guard = builder.start();
    sleepers.add(guard.toHandle());

    guard.getOutputStream().close();

    Processes.awaitEnd(guard.toHandle());
    assertThat(proof).doesNotExist();
  }

  @ParameterizedTest
  @EnabledOnOs(OS.LINUX)
  @DisplayName("HA-5: no name hides a child from the guard")
  @ValueSource(strings = {"a\\nb", ") Z 1\\n) Z 1\\n", "\\377) * \\303"})
  void killsAChildWithAnyName(String name) throws Exception {
    ProcessHandle child =
        started("sh", "-c", "printf \"$0\" >/proc/$$/comm; echo; read line", name);
    ChildGuard guard = guard(Duration.ZERO);
    guard.watch("child", child);

    guard.close();

    Processes.awaitEnd(child);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("HA-5: the guard finds the session of a child that the kernel has killed first")
  void killsTheSessionOfAnExitedChild() throws Exception {
    ChildGuard guard = guard(Duration.ZERO);
    Process child = new ProcessBuilder("setsid", "sh", "-c", "sleep 600 & echo $!").start();
    long pid = Long.parseLong(child.inputReader().readLine());
    ProcessHandle unmarked = ProcessHandle.of(pid).orElseThrow();
    sleepers.add(unmarked);
    Waiting.get(child.onExit());
    guard.watch("child", child.toHandle());

    guard.close();

    Processes.awaitEnd(unmarked);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("HA-5: another user can't read a mark, and a process with a copy is left alone")
  void ignoresTheProcessesOfOtherUsers() throws Exception {
    assumeTrue(PrivateDirectory.user().equals("root"), "only root can signal other users");
    ChildGuard guard = guard(Duration.ZERO);
    String mark = guard.prepare();
    ProcessHandle shell = guard.process().orElseThrow();
    String copy = OrphanReaper.MARK + "=" + mark;
    ProcessHandle own = started("env", copy, "sh", "-c", "echo; read line");
    ProcessHandle foreign =
        started("env", copy, "setpriv", "--reuid=65534", "sh", "-c", "echo; read line");

    assertThat(Files.readString(Path.of("/proc/" + shell.pid() + "/cmdline")))
        .doesNotContain(mark.substring(0, mark.indexOf('.')));
    assertThat(Waiting.get(new OrphanReaper().find(mark))).containsExactly(own);
    guard.close();

    Processes.awaitEnd(own);
    Processes.awaitEnd(shell);
    assertThat(ProcessState.of(foreign.pid()).orElseThrow().isSuspended()).isFalse();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("HA-5: the guard finds a descendant that has neither the mark nor a child's session")
  void killsADescendantByItsParent() throws Exception {
    ProcessHandle child = started("sh", "-c", "sleep 600 & echo; wait");
    ProcessHandle descendant = child.children().findAny().orElseThrow();
    sleepers.add(descendant);
    ChildGuard guard = guard(Duration.ZERO);
    guard.watch("child", child);

    guard.close();

    Processes.awaitEnd(descendant);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("HA-5: the guard survives the signals that end its host")
  void ignoresSignals() throws Exception {
    ProcessHandle child = sleeper();
    GuardProcess guard = new GuardProcess("no launch", () -> Duration.ZERO);
    sleepers.add(guard.process().toHandle());
    Waiting.until("the start of the script", guard::hasExpired);

    Children.exitOf(
        children.sh(
            "for name in HUP INT TERM; do kill -s $name %d; done"
                .formatted(guard.process().pid())));
    guard.add(child.pid());
    guard.closeInput();

    Processes.awaitEnd(child);
    Processes.awaitEnd(guard.process().toHandle());
  }

  /** Starts a process, and waits until it has printed an empty line. */
  private ProcessHandle started(String... command) throws IOException {
    Process process = new ProcessBuilder(command).start();
    sleepers.add(process.toHandle());
    assertThat(process.getInputStream().read()).isEqualTo('\n');
    return process.toHandle();
  }

  private ChildGuard guard(Duration minLife) {
    ChildGuard guard = new ChildGuard(() -> GuardProcess.FOREVER, minLife);
    guards.add(guard);
    return guard;
  }

  private ProcessHandle sleeper() throws IOException {
    ProcessHandle sleeper = new ProcessBuilder(SLEEPER).start().toHandle();
    sleepers.add(sleeper);
    return sleeper;
  }

  private static String script() throws IOException {
    try (InputStream in = ChildGuard.class.getResourceAsStream("guard.sh")) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
