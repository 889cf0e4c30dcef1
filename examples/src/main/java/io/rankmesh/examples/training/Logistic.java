package io.rankmesh.examples.training;

import java.util.Random;

/** Logistic regression in plain Java. The samples are random, but the same in each run. */
final class Logistic {
  private static final int FEATURES = 8;
  private static final double LEARNING_RATE = 2.0;
  private static final long SEED = 20_261_122;

  private final double[][] samples;
  private final boolean[] labels;
  private final int sampleCount;
  private final double[] weights = new double[FEATURES];

  /**
   * Creates a model that learns from the samples {@code from} (inclusive) to {@code to}
   * (exclusive), out of {@code sampleCount}.
   */
  Logistic(int from, int to, int sampleCount) {
    this.samples = new double[to - from][FEATURES];
    this.labels = new boolean[to - from];
    this.sampleCount = sampleCount;
    for (int i = 0; i < samples.length; i++) {
      Random random = new Random(SEED + from + i);
      double truth = random.nextGaussian();
      for (int j = 0; j < FEATURES; j++) {
        samples[i][j] = random.nextGaussian();
        truth += (j - 3) * samples[i][j];
      }
      labels[i] = truth > 0;
    }
  }

  /** Returns the contribution of these samples to the mean loss and its gradient. */
  Gradient gradient() {
    double loss = 0;
    double[] slope = new double[FEATURES];
    for (int i = 0; i < samples.length; i++) {
      double z = 0;
      for (int j = 0; j < FEATURES; j++) {
        z += weights[j] * samples[i][j];
      }
      double margin = labels[i] ? z : -z;
      loss += Math.log1p(Math.exp(-margin)) / sampleCount;
      double derivative = (labels[i] ? -1 : 1) / (1 + Math.exp(margin)) / sampleCount;
      for (int j = 0; j < FEATURES; j++) {
        slope[j] += derivative * samples[i][j];
      }
    }
    return new Gradient(loss, slope);
  }

  /** Takes one step of gradient descent. */
  void descend(Gradient total) {
    for (int j = 0; j < FEATURES; j++) {
      weights[j] -= LEARNING_RATE * total.slope()[j];
    }
  }

  /** Trains with all samples in the current thread, and returns the loss. */
  static double sequentialLoss(int samples, int steps) {
    Logistic model = new Logistic(0, samples, samples);
    for (int step = 0; step < steps; step++) {
      model.descend(model.gradient());
    }
    return model.gradient().loss();
  }
}
