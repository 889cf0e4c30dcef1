package io.rankmesh.internal.os;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Scans {@code /proc} for the processes that this JVM may have started. Processes that are older
 * than the JVM, such as kernel threads, are read only once. Not thread-safe.
 */
public final class ProcessTable {
  /**
   * The length of the kernel's clock tick. USER_HZ is 100 on all architectures that Java supports.
   */
  private static final long TICK_NANOS = 10_000_000;

  // Positions in /proc/PID/stat after the name.
  private static final int PARENT = 1;
  private static final int SESSION = 3;
  private static final int OWN_TIMES = 11;
  private static final int REAPED_TIMES = 13;
  private static final int RESIDENT_PAGES = 21;

  private final long pageBytes = pageBytes();
  private final long ownStart = read(ProcessHandle.current().pid()).map(Entry::start).orElse(0L);
  private Map<Long, Long> starts = Map.of(); // start times in the previous scan, by pid

  /**
   * A process. Times are in nanoseconds.
   *
   * @param start its start time since boot
   * @param ownCpu CPU time of its threads
   * @param reapedCpu CPU time of the children that it has reaped, and of those that they had reaped
   */
  public record Entry(
      long pid,
      long parent,
      long session,
      long start,
      long ownCpu,
      long reapedCpu,
      long residentBytes) {}

  /**
   * The result of a scan; it has no processes if the system has no {@code /proc}.
   *
   * @param nanos when it began, as a value of {@link System#nanoTime}
   * @param uptime the time since boot
   */
  public record Scan(long nanos, Duration uptime, List<Entry> processes) {}

  /**
   * Reads the processes, the oldest first. A child that is reaped during the scan is therefore
   * never counted twice, as itself and in its parent.
   */
  public Scan scan() {
    long nanos = System.nanoTime();
    Duration uptime = uptime();
    Map<Long, Long> seen = new HashMap<>();
    List<Entry> processes = new ArrayList<>();
    for (long pid : oldestFirst()) {
      if (startOf(pid) < ownStart) {
        seen.put(pid, startOf(pid));
      } else {
        read(pid).ifPresent(processes::add);
      }
    }
    processes.forEach(process -> seen.put(process.pid(), process.start()));
    starts = seen;
    return new Scan(nanos, uptime, processes);
  }

  private long startOf(long pid) {
    return starts.getOrDefault(pid, Long.MAX_VALUE);
  }

  private List<Long> oldestFirst() {
    return Stream.ofNullable(new File("/proc").list())
        .flatMap(Arrays::stream)
        .filter(name -> Character.isDigit(name.charAt(0)))
        .map(Long::valueOf)
        .sorted(Comparator.comparingLong(this::startOf))
        .toList();
  }

  /** Reads one process; empty if it has exited. */
  public Optional<Entry> read(long pid) {
    return ProcessState.fields(pid)
        .map(fields ->
            new Entry(
                pid,
                Long.parseLong(fields[PARENT]),
                Long.parseLong(fields[SESSION]),
                nanos(fields[ProcessState.START]),
                nanos(fields[OWN_TIMES]) + nanos(fields[OWN_TIMES + 1]),
                nanos(fields[REAPED_TIMES]) + nanos(fields[REAPED_TIMES + 1]),
                Long.parseLong(fields[RESIDENT_PAGES]) * pageBytes));
  }

  private static long nanos(String ticks) {
    return Long.parseLong(ticks) * TICK_NANOS;
  }

  private static Duration uptime() {
    try {
      String seconds = Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0];
      return Duration.ofMillis(Math.round(1000 * Double.parseDouble(seconds)));
    } catch (IOException noProcDirectory) {
      return Duration.ZERO;
    }
  }

  private static long pageBytes() {
    long usual = 4096;
    try (Stream<String> lines = Files.lines(Path.of("/proc/self/smaps"), ISO_8859_1)) {
      return lines
          .filter(line -> line.startsWith("MMUPageSize:"))
          .findFirst()
          .map(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
          .orElse(usual);
    } catch (IOException | UncheckedIOException noProcDirectory) {
      return usual;
    }
  }
}
