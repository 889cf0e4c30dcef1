package io.rankmesh.internal.launch;

import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the exit of a proc's JVM. If an actor or thread has called System.exit, prints to stderr
 * which one: the host reports that text with the exit code, which alone does not identify the
 * actor. If a signal terminates the JVM, stops the actors first.
 */
final class ExitWatch {
  private ExitWatch() {}

  /**
   * @param stopActors stops the actors of the proc, and blocks until they have stopped. Not called
   *     after a call of System.exit, because the JVM must then exit immediately.
   */
  static void start(ActorSystem<?> system, ProcId proc, Runnable stopActors) {
    LocalProcs procs = LocalProcs.get(system);
    Thread hook =
        new Thread(
            () -> {
              List<String> callers = callers(procs, proc);
              callers.forEach(System.err::println);
              if (callers.isEmpty()) {
                stopActors.run();
              }
            },
            "exit-watch");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  private static List<String> callers(LocalProcs procs, ProcId proc) {
    List<String> callers = new ArrayList<>();
    for (Map.Entry<Thread, StackTraceElement[]> each : Thread.getAllStackTraces().entrySet()) {
      Thread thread = each.getKey();
      Optional<StackTraceElement> call = callOf(each.getValue());
      if (call.isPresent()) {
        String other = "proc " + proc + ": thread " + thread.getName();
        String who = procs.actorOn(thread).map(ActorId::toString).orElse(other);
        String at = call.get().getClassName() + "." + call.get().getMethodName();
        callers.add(who + " called System.exit, at " + at + ":" + call.get().getLineNumber());
      }
    }
    return callers;
  }

  /**
   * Returns the caller of System.exit in this stack, unless the mesh itself terminated the proc.
   */
  private static Optional<StackTraceElement> callOf(StackTraceElement[] stack) {
    for (int caller = stack.length - 1; caller > 0; caller--) {
      String called = stack[caller - 1].getClassName() + "." + stack[caller - 1].getMethodName();
      if (called.equals("java.lang.System.exit") || called.equals("java.lang.Runtime.exit")) {
        return Optional.of(stack[caller])
            .filter(where -> !where.getClassName().equals(ProcMain.class.getName()));
      }
    }
    return Optional.empty();
  }
}
