package io.rankmesh.internal.subprocess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.contentOf;

import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The guard enforces a lease alone. Like a paused host, these tests stop renewing it. */
@EnabledOnOs(OS.LINUX)
class LeasePeriodTest {
  private static final Duration LONG = Duration.ofHours(1);
  private static final Duration SHORT = Duration.ofMillis(30);
  private static final String SLEEP = "exec sleep 600";

  /** Prints the IDs of an orphan and of a descendant without the mark. */
  private static final String FAMILY =
      "trap '' TERM; (sleep 600 & echo $!); env -i sleep 600 & echo $!; wait";

  private volatile Duration remaining = LONG;
  private final LeasePeriod period = new LeasePeriod(() -> remaining);
  private final Children children = new Children();

  @AfterEach
  void leaveNoProcessBehind() {
    children.close();
    period.close();
  }

  @Test
  @DisplayName("HA-16: the guard kills leased processes and their descendants, and no others")
  void killsLeasedProcesses() throws IOException {
    ChildProcess unleased = children.sh(SLEEP);
    ChildProcess leased = children.sh(period, FAMILY);
    List<ProcessHandle> family = List.of(children.nextProcess(), children.nextProcess());
    ProcessHandle guard = guard();

    renewForTheLastTime();

    assertThat(Children.exitOf(leased).code()).isEqualTo(137);
    family.forEach(Processes::awaitEnd);
    Processes.awaitEnd(guard);
    assertThat(unleased.isAlive()).isTrue();
  }

  @Test
  @DisplayName("HA-16: nothing starts in a period that the guard has found expired")
  void expiryIsFinal() throws IOException {
    ChildProcess child = children.sh(period, SLEEP);
    renewForTheLastTime();
    Children.exitOf(child);

    remaining = LONG;

    assertThatIOException()
        .isThrownBy(() -> children.sh(period, SLEEP))
        .withMessageContaining("lease expired");
  }

  @Test
  @DisplayName("HA-16: a late renewal does not revive a period that the host has found expired")
  void aLateRenewalRevivesNothing() {
    remaining = Duration.ZERO;
    assertThat(period.isHeld()).isFalse();

    remaining = LONG;
    assertThat(period.isHeld()).isFalse();
  }

  @Test
  @DisplayName("HA-16: the guard kills a child that was forked but never registered")
  void killsAnUnregisteredChild() throws IOException {
    ProcessBuilder builder = new ProcessBuilder("sleep", "600");
    builder.environment().put(OrphanReaper.MARK, period.guard().prepare());
    Process child = builder.start();
    try {
      renewForTheLastTime();

      Processes.awaitEnd(child.toHandle());
    } finally {
      child.destroyForcibly();
    }
  }

  @Test
  @DisplayName("HA-16: leased processes get no grace period after the exit of their host")
  void expiresWithTheHost() throws IOException {
    ChildProcess child = children.sh(period, SLEEP);
    ProcessHandle guard = guard();

    period.close();

    assertThat(Children.exitOf(child).code()).isEqualTo(137);
    Processes.awaitEnd(guard);
  }

  @Test
  @DisplayName("HA-16: the replacement of a killed guard enforces the lease")
  void aReplacedGuardHasTheDeadline() throws IOException {
    ChildProcess child = children.sh(period, SLEEP);
    ProcessHandle first = guard();
    remaining = SHORT;

    first.destroyForcibly();

    Waiting.until(
        "another guard",
        () -> {
          period.renew();
          return period.guard().process().filter(first::equals).isEmpty();
        });
    assertThat(Children.exitOf(child).code()).isEqualTo(137);
  }

  @Test
  @DisplayName("HA-16: a paused guard does not block its host")
  void aPausedGuardDoesNotBlock() throws IOException {
    children.sh(period, SLEEP);
    ProcessHandle guard = guard();
    Children.exitOf(children.sh("kill -STOP " + guard.pid()));
    try {
      Waiting.get(
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 10_000; i++) { // more than a pipe holds
              remaining = LONG.plusSeconds(i);
              period.renew();
            }
          }));
    } finally {
      guard.destroyForcibly();
    }
  }

  @Test
  @DisplayName("HA-16: the guard has its own process group, so it is not paused with its host's")
  void theGuardLeavesTheGroupOfItsHost() {
    period.guard().prepare();
    long pid = guard().pid();

    Waiting.until("a new process group", () -> ProcessState.isInGroup(pid, pid));
  }

  @Test
  @DisplayName("HA-16: the guard's deadline is the end of the lease, on the kernel's clock")
  void theDeadlineIsTheEndOfTheLease() throws IOException {
    Duration earliest = uptime().plus(LONG);
    period.guard().prepare();
    Duration latest = uptime().plus(LONG);
    File commandLine = new File("/proc/" + guard().pid() + "/cmdline");

    // The command line is incomplete while the process starts.
    Waiting.untilAsserted(() -> {
      String centiseconds = contentOf(commandLine).replaceFirst("(?s).*mesh-guard", "").trim();
      assertThat(centiseconds).containsOnlyDigits();
      assertThat(Duration.ofMillis(10 * Long.parseLong(centiseconds))).isBetween(earliest, latest);
    });
  }

  private static Duration uptime() throws IOException {
    return Duration.parse("PT" + Files.readString(Path.of("/proc/uptime")).split(" ")[0] + "S");
  }

  private ProcessHandle guard() {
    return period.guard().process().orElseThrow();
  }

  private void renewForTheLastTime() {
    remaining = SHORT;
    period.renew();
  }
}
