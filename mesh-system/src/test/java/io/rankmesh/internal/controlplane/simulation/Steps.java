package io.rankmesh.internal.controlplane.simulation;

import java.util.TreeMap;

/**
 * Runs tasks between two steps of a control plane: an input, a write, or an effect. Random times
 * would rarely hit these short intervals.
 */
final class Steps {
  private final TreeMap<Long, Runnable> tasks = new TreeMap<>();
  private long count;

  void after(long steps, Runnable task) {
    long at = count + steps + 1;
    while (tasks.putIfAbsent(at, task) != null) {
      at++;
    }
  }

  void next() {
    Runnable task = tasks.remove(++count);
    if (task != null) {
      task.run();
    }
  }

  void cancel() {
    tasks.clear();
  }
}
