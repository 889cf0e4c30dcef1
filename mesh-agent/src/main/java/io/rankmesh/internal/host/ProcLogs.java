package io.rankmesh.internal.host;

import io.rankmesh.admin.ProcLog;
import io.rankmesh.internal.host.core.Child;
import io.rankmesh.internal.process.output.OutputLog;
import io.rankmesh.internal.process.output.OutputLog.Line;
import io.rankmesh.protocol.host.HostMessage.HostLog;
import io.rankmesh.protocol.host.HostMessage.LogPosition;
import io.rankmesh.protocol.host.HostMessage.ReadLog;
import io.rankmesh.protocol.host.HostMessage.ReadLogs;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.WorldId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * The recent output of a host's processes. Each start of a proc has its own log. The host forgets
 * exited procs after a while, but the latest output of each rank is kept until shortly after the
 * stop of its world, so that clients can read the output of many ranks that exit at the same time.
 */
final class ProcLogs {
  /**
   * Maximum number of characters in a reply. At 3 bytes per character, a reply still fits in an
   * Akka frame.
   */
  static final int MAX_CHARS = 64 * 1024;

  /** Space for the name of a proc and the other fields before its lines, in characters. */
  private static final int HEADER_CHARS = 40;

  private final String node;
  private final int lines;
  private final AtomicLong places = new AtomicLong(); // numbers the lines of all logs
  private final Map<ProcStart, OutputLog> logs = new HashMap<>();
  private final Map<ProcStart, Line> withoutOutput = new HashMap<>();
  private final Set<WorldId> worlds = new HashSet<>(); // until their output is removed
  private final Set<WorldId> stopped = new HashSet<>(); // the next start belongs to a new world
  private final Map<WorldId, Long> begins = new HashMap<>(); // of worlds that replace a stopped one
  private final Map<ProcId, ProcStart> forgotten = new HashMap<>(); // of these worlds

  /**
   * The lines of a proc that a client has not read, oldest first.
   *
   * @param hasOutput false if the only line is the reason why the proc has no output
   */
  private record Unread(ProcId proc, Deque<Line> lines, boolean hasOutput) {
    long place() {
      return lines.element().place();
    }

    ProcLog log(Line first, List<String> part) {
      return hasOutput
          ? new ProcLog.Lines(proc, first.number(), part, false, false)
          : new ProcLog.None(proc, first.text());
    }
  }

  ProcLogs(String node, int lines) {
    this.node = node;
    this.lines = lines;
  }

  OutputLog begin(ProcStart proc) {
    onBegin(proc);
    OutputLog log = new OutputLog(lines, places);
    logs.put(proc, log);
    if (lines == 0) {
      hasNoOutput(proc, "this host keeps no output: mesh.host.log-lines = 0");
    }
    return log;
  }

  /** Handles the start of a proc inside this JVM. */
  void beginInHost(ProcStart proc) {
    onBegin(proc);
    hasNoOutput(proc, "it runs inside the JVM of host " + node + ", whose output it shares");
  }

  private void onBegin(ProcStart proc) {
    WorldId world = proc.proc().world();
    if (worlds.add(world) | stopped.remove(world)) {
      begins.put(world, places.get());
    }
  }

  private void hasNoOutput(ProcStart proc, String why) {
    withoutOutput.put(proc, new Line(places.incrementAndGet(), 0, why));
  }

  /** Closes the log of a proc. Its lines remain readable. */
  void exited(ProcStart proc) {
    Optional.ofNullable(logs.get(proc)).ifPresent(OutputLog::close);
  }

  OutputLog of(ProcStart proc) {
    return logs.get(proc);
  }

  /** Called when the host has forgotten an exited proc. */
  void forget(ProcStart proc) {
    if (!worlds.contains(proc.proc().world())) {
      remove(proc);
    } else if (logs.containsKey(proc) || withoutOutput.containsKey(proc)) {
      Optional.ofNullable(forgotten.put(proc.proc(), proc)).ifPresent(this::remove);
    }
  }

  private void remove(ProcStart proc) {
    logs.remove(proc);
    withoutOutput.remove(proc);
  }

  /** Handles the request to stop a world. A later world of this name has its own output. */
  void stopped(WorldId world) {
    if (worlds.contains(world)) {
      stopped.add(world);
    }
  }

  /** Removes the logs of the forgotten procs of a stopped world. */
  void remove(WorldId world) {
    stopped.remove(world);
    begins.remove(world);
    if (worlds.remove(world)) {
      List<ProcStart> ofWorld =
          forgotten.values().stream().filter(proc -> proc.proc().world().equals(world)).toList();
      ofWorld.forEach(this::remove);
      forgotten.values().removeAll(ofWorld);
    }
  }

  ProcLog read(ReadLog request, Optional<Child> child) {
    ProcId proc = request.proc().proc();
    Optional<OutputLog> log = Optional.ofNullable(logs.get(request.proc()));
    if (withoutOutput.containsKey(request.proc())) {
      return new ProcLog.None(proc, withoutOutput.get(request.proc()).text());
    }
    if (log.isEmpty()) {
      return new ProcLog.None(proc, "no such proc was started on this host");
    }
    boolean hasExited = child.isEmpty() || child.get().state().isOver();
    OutputLog.Part part = log.get().read(request.from(), MAX_CHARS);
    return new ProcLog.Lines(proc, part.first(), part.lines(), part.hasMore(), hasExited);
  }

  /**
   * Reads the output of several ranks, in the order in which it arrived.
   *
   * @param running the procs that have not exited
   */
  HostLog read(ReadLogs request, List<ProcStart> running) {
    LogPosition from = request.from();
    long newest = places.get();
    long start = from.start() < 0 ? newest : from.start();
    PriorityQueue<Unread> unread = unread(request, newest, start);
    List<ProcLog> read = new ArrayList<>();
    long after = newest;
    int chars = 0;
    while (!unread.isEmpty() && chars < MAX_CHARS) {
      Unread oldest = unread.remove();
      List<String> part = new ArrayList<>();
      Line first = oldest.lines().element();
      long other = unread.isEmpty() ? Long.MAX_VALUE : unread.element().place();
      while (!oldest.lines().isEmpty() && oldest.place() < other && chars < MAX_CHARS) {
        Line line = oldest.lines().remove();
        part.add(line.text());
        after = line.place();
        chars += line.text().length() + 1;
      }
      chars += HEADER_CHARS;
      read.add(oldest.log(first, part));
      if (!oldest.lines().isEmpty()) {
        unread.add(oldest);
      }
    }
    boolean hasMore = !unread.isEmpty();
    return new HostLog(
        read,
        new LogPosition(hasMore ? after : newest, start, from.last()),
        hasMore,
        running.stream().anyMatch(proc -> isOf(request, proc)));
  }

  /** Returns the lines of each proc that the client has not read, beginning with the oldest. */
  private PriorityQueue<Unread> unread(ReadLogs request, long newest, long start) {
    LogPosition from = request.from();
    long after =
        Math.max(
            from.after() > newest ? 0 : from.after(), // the host was restarted
            begins.getOrDefault(request.world(), 0L));
    Map<ProcId, List<ProcStart>> ranks =
        logs.keySet().stream()
            .filter(proc -> isOf(request, proc))
            .collect(Collectors.groupingBy(ProcStart::proc));
    PriorityQueue<Unread> unread = new PriorityQueue<>(Comparator.comparingLong(Unread::place));
    for (List<ProcStart> starts : ranks.values()) {
      long first = from.last() == 0 || after >= start ? after : skip(starts, start, from.last());
      for (ProcStart proc : starts) {
        List<Line> lines = logs.get(proc).between(Math.max(first, after), newest, MAX_CHARS);
        if (!lines.isEmpty()) {
          unread.add(new Unread(proc.proc(), new ArrayDeque<>(lines), true));
        }
      }
    }
    withoutOutput.forEach(
        (proc, reason) -> {
          if (isOf(request, proc) && reason.place() > after) {
            unread.add(new Unread(proc.proc(), new ArrayDeque<>(List.of(reason)), false));
          }
        });
    return unread;
  }

  /** Returns the position after which the last lines of a rank begin, for a client's first read. */
  private long skip(List<ProcStart> starts, long start, int last) {
    long[] all =
        starts.stream()
            .flatMapToLong(proc -> Arrays.stream(logs.get(proc).placesUntil(start)))
            .sorted()
            .toArray();
    return all.length > last ? all[all.length - last - 1] : 0;
  }

  private static boolean isOf(ReadLogs request, ProcStart proc) {
    return proc.proc().world().equals(request.world())
        && request.ranks().contains(proc.proc().rank().value());
  }
}
