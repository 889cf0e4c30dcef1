package io.rankmesh.internal.launch;

import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the exit of a JVM that runs procs. If an actor or thread has called System.exit, prints
 * to stderr which one: the host reports that text with the exit code, which alone does not identify
 * the actor. If a signal terminates a proc's JVM, stops the actors first.
 */
final class ExitWatch {
  private ExitWatch() {}

  /**
   * Installs the shutdown hook of a proc's JVM.
   *
   * @param stopActors stops the actors of the proc, and blocks until they have stopped. Not called
   *     after a call of System.exit, because the JVM must then exit immediately.
   */
  static void start(ActorSystem<?> system, ProcId proc, Runnable stopActors) {
    LocalProcs procs = LocalProcs.get(system);
    Runnable hook =
        () -> {
          if (!printCallers(procs, Optional.of(proc))) {
            stopActors.run();
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(hook, "exit-watch"));
  }

  /**
   * Installs a shutdown hook that prints which actor of a LOCAL proc has called System.exit in its
   * host's JVM.
   */
  static void startForHost(ActorSystem<?> system) {
    LocalProcs procs = LocalProcs.get(system);
    Thread hook = new Thread(() -> printCallers(procs, Optional.empty()), "exit-watch");
    Runtime.getRuntime().addShutdownHook(hook);
    Background.fromAkka(system.getWhenTerminated()).thenRun(() -> removeHook(hook));
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is already exiting.
    }
  }

  /**
   * Prints each thread that is inside System.exit, and returns whether there was one.
   *
   * @param owner the proc that all threads belong to; if empty, only actors are named
   */
  private static boolean printCallers(LocalProcs procs, Optional<ProcId> owner) {
    List<String> callers = new ArrayList<>();
    for (Map.Entry<Thread, StackTraceElement[]> each : Thread.getAllStackTraces().entrySet()) {
      Thread thread = each.getKey();
      Optional<StackTraceElement> call = callOf(each.getValue());
      Optional<String> who =
          procs
              .actorOn(thread)
              .map(ActorId::toString)
              .or(() -> owner.map(proc -> "proc " + proc + ": thread " + thread.getName()));
      if (call.isPresent() && who.isPresent()) {
        String at = call.get().getClassName() + "." + call.get().getMethodName();
        callers.add(who.get() + " called System.exit, at " + at + ":" + call.get().getLineNumber());
      }
    }
    callers.forEach(System.err::println);
    return !callers.isEmpty();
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
