package io.rankmesh.internal.controlplane.core.service.model;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Knows the phase that a plan is in, and can undo the decisions of a search that has failed. */
public final class Journal {
  private final Deque<Runnable> undo = new ArrayDeque<>();
  private Phase phase = Phase.RETIRE;

  public void begin(Phase next) {
    phase = next;
    undo.clear();
  }

  public Phase phase() {
    return phase;
  }

  /** Returns whether an attempt has succeeded. If it has not, its decisions are undone. */
  public boolean attempt(BooleanSupplier attempt) {
    int before = undo.size();
    boolean hasSucceeded = attempt.getAsBoolean();
    if (!hasSucceeded) {
      undoTo(before);
    }
    return hasSucceeded;
  }

  /** Returns the answer to a question that takes decisions, and undoes these. */
  public <T> T query(Supplier<T> question) {
    int before = undo.size();
    T answer = question.get();
    undoTo(before);
    return answer;
  }

  /** Repeats a search until it takes no decision. */
  public void exhaust(Runnable search) {
    for (int before = -1; undo.size() > before; search.run()) {
      before = undo.size();
    }
  }

  void record(Runnable inverse) {
    undo.push(inverse);
  }

  private void undoTo(int size) {
    while (undo.size() > size) {
      undo.pop().run();
    }
  }
}
