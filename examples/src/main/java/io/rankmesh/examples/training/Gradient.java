package io.rankmesh.examples.training;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Reducer;

/** The contribution of some samples to the mean loss and its gradient. */
record Gradient(double loss, double[] slope) implements MeshSerializable {
  /** Adds gradients. The mesh runs it on the ranks' nodes, which reduces traffic. */
  record Sum() implements Reducer<Gradient> {
    @Override
    public Gradient identity() {
      return new Gradient(0, new double[0]);
    }

    @Override
    public Gradient combine(Gradient left, Gradient right) {
      double[] slope = new double[Math.max(left.slope.length, right.slope.length)];
      for (int i = 0; i < slope.length; i++) {
        slope[i] = at(left, i) + at(right, i);
      }
      return new Gradient(left.loss + right.loss, slope);
    }

    private static double at(Gradient gradient, int i) {
      return i < gradient.slope.length ? gradient.slope[i] : 0;
    }
  }
}
