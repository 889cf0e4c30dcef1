package io.rankmesh.internal.stacks;

import io.rankmesh.admin.StackTrace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Formats the stacks of this JVM's threads for reports, and finds the user's own code in them. */
public final class ThreadStacks {
  private static final int MAX_FRAMES = 64;

  private ThreadStacks() {}

  /**
   * Returns the frames of the user's code, innermost first. The method that this code has called
   * comes before them, because it often shows what the code waits for.
   */
  public static List<String> frames(StackTraceElement[] all) {
    List<StackTraceElement> stack = visible(all);
    List<String> frames = new ArrayList<>();
    for (int i = 0; i < stack.size() && frames.size() < MAX_FRAMES; i++) {
      if (isUsers(stack.get(i))) {
        if (frames.isEmpty() && i > 0) {
          frames.add(StackTrace.format(stack.get(i - 1)));
        }
        frames.add(StackTrace.format(stack.get(i)));
      }
    }
    return frames;
  }

  /**
   * Returns the frames of a stack that has the user's code in it, and none of any other.
   *
   * @param allFrames whether to include those of the JDK, Akka and the mesh
   */
  public static List<String> frames(StackTraceElement[] all, boolean allFrames) {
    List<String> users = frames(all);
    return allFrames && !users.isEmpty()
        ? visible(all).stream().map(StackTrace::format).toList()
        : users;
  }

  /**
   * Returns a stack without the frames of hidden classes, such as those of lambdas. Their names
   * contain addresses, so the same stack would differ from one JVM to the next.
   */
  public static List<StackTraceElement> visible(StackTraceElement[] stack) {
    return Stream.of(stack).filter(frame -> !frame.getClassName().contains("/")).toList();
  }

  /** Returns the threads that keep this JVM from exiting, by name. */
  public static List<Thread> nonDaemonThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !thread.isDaemon())
        .filter(thread -> !thread.getName().equals("DestroyJavaVM")) // only waits for the others
        .sorted(Comparator.comparing(Thread::getName))
        .toList();
  }

  /** Lists each distinct stack of the {@link #nonDaemonThreads} once, with their names. */
  public static String ofNonDaemonThreads() {
    Map<List<String>, List<String>> names = new LinkedHashMap<>();
    for (Thread thread : nonDaemonThreads()) {
      names
          .computeIfAbsent(frames(thread.getStackTrace()), same -> new ArrayList<>())
          .add('"' + thread.getName() + '"');
    }
    List<String> lines = new ArrayList<>();
    names.forEach((frames, threads) -> {
      String idle = frames.isEmpty() ? " runs none of your code, as an idle pool does" : "";
      lines.add("thread " + String.join(", ", threads) + ":" + idle);
      frames.forEach(frame -> lines.add("    at " + frame));
    });
    return String.join("\n", lines);
  }

  private static boolean isUsers(StackTraceElement frame) {
    return StackTrace.isUserCode(frame.getClassName());
  }
}
