package io.rankmesh.internal.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Detects processes that the kernel's OOM killer has killed. The kernel only counts such kills: per
 * cgroup including its descendants, or else for the whole machine. Each kill accounts for the death
 * of one process. Thread-safe.
 */
public final class OomKills {
  private static final String COUNT = "oom_kill ";

  private final Path counter;
  private long explained;

  /**
   * @param counter a file with the line {@code oom_kill N}
   */
  OomKills(Path counter) {
    this.counter = counter;
  }

  /** Uses the counter of this JVM's cgroup, to which its children belong. */
  public static OomKills ofThisCgroup() {
    Path ofCgroup =
        lines(Path.of("/proc/self/cgroup")).stream()
            .filter(line -> line.startsWith("0::/"))
            .map(line -> Path.of("/sys/fs/cgroup" + line.substring(3), "memory.events"))
            .filter(Files::isReadable)
            .findFirst()
            .orElse(Path.of("/proc/vmstat"));
    return new OomKills(ofCgroup);
  }

  /** Returns the number of kills so far; 0 if the kernel does not count them. */
  public long count() {
    return lines(counter).stream()
        .filter(line -> line.startsWith(COUNT))
        .mapToLong(line -> Long.parseLong(line.substring(COUNT.length()).trim()))
        .sum();
  }

  /**
   * Returns whether a process that has died of SIGKILL was probably killed by the OOM killer: the
   * kernel has counted a kill since its start that no other process has been matched with.
   *
   * @param before the number of kills when the process was started
   */
  public synchronized boolean explains(long before) {
    explained = Math.max(explained, before);
    boolean isKill = count() > explained;
    explained += isKill ? 1 : 0;
    return isKill;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of(); // systems other than Linux have no such file
    }
  }
}
