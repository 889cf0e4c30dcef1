package io.rankmesh.compute;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.compute.collective.Collective;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntConsumer;

/** An iteration whose result depends on every step of every rank. */
final class Relaxation {
  static final int SMALL = 10;
  static final int LARGE = Collective.SMALL_BYTES / 2;

  record State(int step, double[] values) implements MeshSerializable {}

  private Relaxation() {}

  /**
   * Resumes the iteration, with a checkpoint after every second step. Returns a hash of the result.
   *
   * @param length of the array that the ranks reduce in each step
   * @param beforeStep is called with the number of completed steps
   */
  static int run(RankContext rank, int length, int steps, IntConsumer beforeStep) {
    State start = rank.restore(State.class).orElseGet(() -> new State(0, new double[length]));
    double[] values = start.values();
    for (int step = start.step(); step < steps; step++) {
      beforeStep.accept(step);
      rank.allReduce(values, Op.SUM);
      for (int i = 0; i < length; i++) {
        values[i] = values[i] / rank.size() + 1.0 / (1 + i + step + rank.index());
      }
      if (step % 2 == 1) {
        rank.checkpoint(new State(step + 1, values));
      }
    }
    return Arrays.hashCode(values);
  }

  /** Blocks until the thread is interrupted, and then throws. */
  static void block() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
