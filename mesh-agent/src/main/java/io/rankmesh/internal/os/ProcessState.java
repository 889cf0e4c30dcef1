package io.rankmesh.internal.os;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the kernel reports about a process in {@code /proc}. Unless a method says otherwise, it does
 * not block while the process hangs.
 *
 * @param pid process ID of the process or, if it waits for its only child, of that child
 * @param command name of its program
 * @param state the kernel's letter for its state
 * @param ticks CPU time that it has used, in clock ticks
 */
public record ProcessState(long pid, String command, char state, long ticks) {
  private static final int MAX_DEPTH = 10;

  // Positions in /proc/PID/stat after the name, which may contain spaces.
  private static final int STATE = 0;
  private static final int GROUP = 2;
  private static final int USER_TIME = 11;
  private static final int SYSTEM_TIME = 12;
  private static final int THREADS = 17;
  static final int START = 19;

  /** System calls whose first argument is a file, by number: those of x86-64, then of AArch64. */
  private static final Map<String, String> ON_FILES =
      "aarch64".equals(System.getProperty("os.arch"))
          ? Map.of(
              "63", "reads", "64", "writes", "67", "reads", "68", "writes", "32", "locks", "207",
              "reads", "206", "writes")
          : Map.of(
              "0", "reads", "1", "writes", "17", "reads", "18", "writes", "73", "locks", "45",
              "reads", "44", "writes");

  /** What the kernel's functions in {@code wchan} mean, by a pattern of their names. */
  private static final Map<String, String> WAITS =
      Map.of(
          ".*nanosleep.*", "sleeps",
          ".*futex.*", "waits for a lock or another thread",
          "do_wait", "waits for a child process",
          "wait_for_partner|fifo_open", "waits for the other end of a named pipe",
          "inet_csk_accept", "waits for a connection");

  /** Returns the state of a process; empty if it has exited or the system has no {@code /proc}. */
  public static Optional<ProcessState> of(long pid) {
    return of(pid, MAX_DEPTH);
  }

  /** Like {@link #of}, but never substitutes a child for the process. */
  public static Optional<ProcessState> ofOnly(long pid) {
    return of(pid, 0);
  }

  /** Returns a process and its descendants, in breadth-first order. */
  public static List<Long> tree(long root) {
    List<Long> tree = new ArrayList<>(List.of(root));
    for (int i = 0; i < tree.size(); i++) {
      long pid = tree.get(i);
      String[] threads = new File("/proc/" + pid + "/task").list();
      Stream.of(threads == null ? new String[0] : threads)
          .flatMap(thread -> Stream.of(read(pid, "task/" + thread + "/children").split(" ")))
          .filter(child -> !child.isEmpty())
          .forEach(child -> tree.add(Long.parseLong(child)));
    }
    return tree;
  }

  /** Returns the file name of the program that a process runs, or else the name of the process. */
  public static String executable(long pid) {
    return link(pid, "exe")
        .map(path -> new File(path).getName().replace(" (deleted)", ""))
        .orElseGet(() -> read(pid, "comm"));
  }

  /**
   * Returns the directory through which a program was started, such as that of a virtual
   * environment, and that of its executable. May block.
   */
  public static List<String> programDirectories(long pid) {
    String started = read(pid, "cmdline").split("\0", 2)[0];
    Optional<String> absolute =
        started.startsWith("/")
            ? Optional.of(started)
            : link(pid, "cwd").filter(any -> started.contains("/")).map(cwd -> cwd + "/" + started);
    return Stream.concat(absolute.stream(), link(pid, "exe").stream())
        .map(path -> path.substring(0, path.lastIndexOf('/') + 1))
        .toList();
  }

  /** Returns a variable from the initial environment of a process. May block. */
  public static Optional<String> variable(long pid, String name) {
    return Stream.of(read(pid, "environ").split("\0"))
        .filter(variable -> variable.startsWith(name + "="))
        .map(variable -> variable.substring(name.length() + 1))
        .findFirst();
  }

  /** Returns whether a process runs as the user of this JVM; false without {@code /proc}. */
  public static boolean isOwn(long pid) {
    try {
      return Files.getAttribute(Path.of("/proc/" + pid), "unix:uid")
          .equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns whether a process is in this process group; false without {@code /proc}. */
  public static boolean isInGroup(long pid, long group) {
    return field(pid, GROUP).equals(Long.toString(group));
  }

  /**
   * Returns whether a process has exited, but has not been reaped; false without {@code /proc}. The
   * state alone is only that of its first thread.
   */
  static boolean isZombie(long pid) {
    return fields(pid)
        .filter(all -> all[STATE].equals("Z") && Integer.parseInt(all[THREADS]) <= 1)
        .isPresent();
  }

  static String field(long pid, int position) {
    return fields(pid).map(fields -> fields[position]).orElse("");
  }

  /** Returns the fields of /proc/PID/stat after the name; empty if the process has exited. */
  static Optional<String[]> fields(long pid) {
    String stat = read(pid, "stat");
    int nameEnd = stat.lastIndexOf(')');
    return nameEnd < 0 ? Optional.empty() : Optional.of(stat.substring(nameEnd + 2).split(" "));
  }

  private static Optional<ProcessState> of(long pid, int depth) {
    String stat = read(pid, "stat");
    int nameEnd = stat.lastIndexOf(')');
    if (nameEnd < 0) {
      return Optional.empty();
    }
    String[] rest = stat.substring(nameEnd + 2).split(" ", -1);
    char state = rest[STATE].charAt(0);
    String children = read(pid, "task/" + pid + "/children");
    if (state == 'S'
        && depth > 0
        && children.matches("\\d+")
        && read(pid, "wchan").equals("do_wait")) {
      Optional<ProcessState> child = of(Long.parseLong(children), depth - 1);
      if (child.isPresent()) {
        return child;
      }
    }
    return Optional.of(
        new ProcessState(
            pid,
            stat.substring(stat.indexOf('(') + 1, nameEnd),
            state,
            Long.parseLong(rest[USER_TIME]) + Long.parseLong(rest[SYSTEM_TIME])));
  }

  /**
   * Describes what the process is doing.
   *
   * @param earlier an earlier probe, which shows whether the process uses CPU time
   */
  public String doing(Optional<ProcessState> earlier) {
    boolean isRunning =
        state == 'R'
            || earlier.filter(before -> before.pid == pid && before.ticks < ticks).isPresent();
    if (isRunning) {
      return "uses CPU time";
    }
    return switch (state) {
      case 'T' -> "is stopped by a signal";
      case 't' -> "is stopped by a debugger";
      case 'Z' -> "has exited, but its parent has not reaped it";
      case 'D' ->
          "waits for a disk or network file system" + onFile().map(" and "::concat).orElse("");
      default -> onFile().orElseGet(this::sleeping);
    };
  }

  /** Returns whether a signal or debugger has stopped the process. */
  public boolean isSuspended() {
    return state == 'T' || state == 't';
  }

  /** Returns whether the process waits for an event, other than a timer or the end of a child. */
  public boolean isBlocked() {
    return state == 'S' && !read(pid, "wchan").matches(".*nanosleep.*|do_wait");
  }

  private Optional<String> onFile() {
    String[] call = read(pid, "syscall").split(" ", -1);
    if (call.length < 2 || !ON_FILES.containsKey(call[0])) {
      return Optional.empty();
    }
    return link(pid, "fd/" + Long.parseUnsignedLong(call[1].substring("0x".length()), 16))
        .map(name -> name.contains(NamedPipes.DIRECTORY_PREFIX) ? "pipe" : name)
        .map(name -> ON_FILES.get(call[0]) + " " + name.replaceFirst(":\\[\\d+\\]$", ""));
  }

  private String sleeping() {
    String function = read(pid, "wchan");
    return WAITS.entrySet().stream()
        .filter(entry -> function.matches(entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("waits");
  }

  static Optional<String> link(long pid, String file) {
    try {
      Path link = Path.of("/proc", Long.toString(pid), file);
      return Optional.of(Files.readSymbolicLink(link).toString());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static String read(long pid, String file) {
    try {
      // Files.readString would fail on a name that the kernel has cut inside a character.
      byte[] bytes = Files.readAllBytes(Path.of("/proc", Long.toString(pid), file));
      return new String(bytes, StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
