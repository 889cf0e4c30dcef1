package io.rankmesh.internal.os;

import static io.rankmesh.internal.subprocess.Children.exitOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.rankmesh.admin.ProcExit.Outcome.OutOfMemory;
import io.rankmesh.admin.ProcExit.Outcome.Signaled;
import io.rankmesh.internal.subprocess.ChildProcess;
import io.rankmesh.internal.subprocess.Children;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OomKillsTest {
  private static final String LIMIT_BYTES = String.valueOf(32 << 20);

  @Test
  @DisplayName("HA-4: each kill by the kernel explains the end of one process")
  void explainsOneProcessPerKill(@TempDir Path directory) throws IOException {
    Path events = directory.resolve("memory.events");
    Files.writeString(events, "oom 5\noom_kill 1\noom_group_kill 0\n");
    OomKills kills = new OomKills(events);
    long before = kills.count();
    assertThat(kills.explains(before)).isFalse();

    Files.writeString(events, "oom 7\noom_kill 3\noom_group_kill 0\n");

    assertThat(kills.explains(before)).isTrue();
    assertThat(kills.explains(before)).isTrue();
    assertThat(kills.explains(before)).isFalse();
    assertThat(new OomKills(directory.resolve("none")).count()).isZero();
  }

  @Test
  @Tag("faults") // other tests would take this kill for the cause of their own SIGKILL
  @DisplayName("HA-4: a process that exceeds the memory of its cgroup was killed for memory")
  void reportsAProcessThatWasKilledForMemory() throws Exception {
    Path cgroup = cgroupWithLimit();
    try (Children children = new Children()) {
      ChildProcess child =
          children.sh("echo $$ > " + cgroup.resolve("cgroup.procs") + " && exec tail /dev/zero");
      assertThat(exitOf(child).outcome()).isEqualTo(new OutOfMemory());

      ChildProcess killed = children.sh("kill -KILL $$");
      assertThat(exitOf(killed).outcome()).isEqualTo(new Signaled(9));
    } finally {
      Files.delete(cgroup);
    }
  }

  /** Creates a cgroup below that of this JVM, in version 2 or 1. Aborts the test if it can't. */
  private static Path cgroupWithLimit() throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
      String[] entry = line.split(":", 3);
      boolean isVersion2 = entry[1].isEmpty();
      Path parent = Path.of("/sys/fs/cgroup", isVersion2 ? "" : entry[1], entry[2]);
      Path limit = Path.of(isVersion2 ? "memory.max" : "memory.limit_in_bytes");
      if ((isVersion2 || entry[1].equals("memory")) && Files.isWritable(parent)) {
        Path cgroup = parent.resolve("rankmesh-test-" + ProcessHandle.current().pid());
        try {
          Files.createDirectory(cgroup);
          if (Files.exists(cgroup.resolve(limit))) {
            Files.writeString(cgroup.resolve(limit), LIMIT_BYTES);
            return cgroup;
          }
          Files.delete(cgroup);
        } catch (IOException e) {
          abort("no cgroup can be created: " + e);
        }
      }
    }
    return abort("there is no cgroup with a memory limit");
  }
}
