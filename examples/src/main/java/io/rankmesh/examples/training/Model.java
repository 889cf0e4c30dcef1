package io.rankmesh.examples.training;

import io.rankmesh.actor.MeshSerializable;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * A logistic regression after some steps of stochastic gradient descent. The step determines the
 * next batch of samples, so this is all that a checkpoint needs.
 */
record Model(int step, float[] weights) implements MeshSerializable {
  private static final int FEATURES = 64;
  private static final int BATCH_SIZE = 128;
  private static final int TEST_SAMPLES = 1000;
  private static final float LEARNING_RATE = 0.5f;

  /** A synthetic sample, which depends only on its number. Its label is 1 or -1. */
  private record Sample(float[] features, int label) {
    static Sample numbered(long number) {
      SplittableRandom random = new SplittableRandom(number);
      float[] features = new float[FEATURES];
      double score = random.nextDouble() - 0.5; // noise
      for (int i = 0; i < FEATURES; i++) {
        features[i] = (float) (2 * random.nextDouble() - 1);
        score += features[i] * i / FEATURES;
      }
      return new Sample(features, score > 0 ? 1 : -1);
    }
  }

  static Model initial() {
    return new Model(0, new float[FEATURES]);
  }

  /** Returns what one shard of the next batch contributes to the gradient of the loss. */
  float[] gradient(int shard, int shards) {
    float[] gradient = new float[FEATURES];
    for (int position = shard; position < BATCH_SIZE; position += shards) {
      Sample sample = Sample.numbered((long) step * BATCH_SIZE + position);
      // Unlike Math, StrictMath gives the same bits in every JVM.
      float slope = (float) (-sample.label() / (1 + StrictMath.exp(margin(sample))));
      for (int i = 0; i < FEATURES; i++) {
        gradient[i] += slope * sample.features()[i] / BATCH_SIZE;
      }
    }
    return gradient;
  }

  /** Takes one step, given the gradient of the whole batch. */
  Model update(float[] gradient) {
    float[] updated = new float[FEATURES];
    for (int i = 0; i < FEATURES; i++) {
      updated[i] = weights[i] - LEARNING_RATE * gradient[i];
    }
    return new Model(step + 1, updated);
  }

  /** Returns the mean loss on the samples with negative numbers, which no batch contains. */
  double loss() {
    return LongStream.range(-TEST_SAMPLES, 0)
        .mapToObj(Sample::numbered)
        .mapToDouble(sample -> StrictMath.log1p(StrictMath.exp(-margin(sample))))
        .average()
        .orElseThrow();
  }

  private double margin(Sample sample) {
    double score = 0;
    for (int i = 0; i < FEATURES; i++) {
      score += weights[i] * sample.features()[i];
    }
    return sample.label() * score;
  }
}
