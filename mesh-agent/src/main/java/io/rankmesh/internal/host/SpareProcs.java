package io.rankmesh.internal.host;

import io.rankmesh.admin.Environment;
import io.rankmesh.internal.process.ChildProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * JVMs that have started but belong to no proc yet, so that the next procs of the host start
 * immediately. They have the options and code of the JVM proc that the host started most recently.
 * Thread-safe.
 */
final class SpareProcs {
  private final int count;
  private final Function<Template, CompletableFuture<ChildProcess>> launcher;
  private final List<Spare> spares = new ArrayList<>();
  private Template template = new Template(new Environment.Jvm(List.of()), List.of());
  private boolean isStarting;
  private boolean isClosed;

  /**
   * What the JVM of a proc needs before it knows its rank.
   *
   * @param jars the code of its world on this host
   */
  record Template(Environment.Jvm environment, List<Path> jars) {}

  private record Spare(Template template, ChildProcess process) {}

  /**
   * @param count number of spares to keep
   * @param launcher launches a spare
   */
  SpareProcs(int count, Function<Template, CompletableFuture<ChildProcess>> launcher) {
    this.count = count;
    this.launcher = launcher;
  }

  /** Returns a spare for a proc. Later spares are for procs like this one. */
  synchronized Optional<ChildProcess> take(Template wanted) {
    template = wanted;
    Iterator<Spare> all = spares.iterator();
    while (all.hasNext()) {
      Spare spare = all.next();
      if (spare.template().equals(wanted) && spare.process().isAlive()) {
        all.remove();
        return Optional.of(spare.process());
      }
    }
    return Optional.empty();
  }

  /**
   * Starts the next spare if one is missing, and terminates spares that are no longer needed. Call
   * this when no proc is starting.
   */
  synchronized void replenish() {
    for (Spare spare : List.copyOf(spares)) {
      if (!spare.template().equals(template) || !spare.process().isAlive()) {
        spares.remove(spare);
        spare.process().kill();
      }
    }
    if (!isClosed && !isStarting && spares.size() < count) {
      isStarting = true;
      Template next = template;
      launcher
          .apply(next)
          .thenAccept(process -> started(new Spare(next, process)))
          .exceptionally(
              failure -> {
                ready();
                return null;
              });
    }
  }

  private synchronized void started(Spare spare) {
    spares.add(spare);
    spare.process().exit().thenRun(() -> exited(spare));
    if (isClosed) {
      close();
    }
  }

  private synchronized void exited(Spare spare) {
    if (spares.remove(spare)) { // it exited before a proc took it
      isStarting = false;
    }
  }

  /** Records that the spare that was started last is ready, so that the next one can start. */
  synchronized void ready() {
    isStarting = false;
  }

  synchronized void close() {
    isClosed = true;
    spares.forEach(spare -> spare.process().kill());
    spares.clear();
  }
}
