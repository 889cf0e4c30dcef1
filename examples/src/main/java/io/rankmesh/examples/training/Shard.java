package io.rankmesh.examples.training;

import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.RankContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Consecutive weights of a logistic regression, after some steps of stochastic gradient descent.
 * The step determines the next batch of samples, so this is all that a checkpoint needs.
 *
 * @param first the feature of the first weight
 */
record Shard(int step, int first, float[] weights) {
  static final int FEATURES = 64;

  private static final int BATCH_SIZE = 128;
  private static final int TEST_SAMPLES = 1000;
  private static final float LEARNING_RATE = 0.5f;

  /** The strength of the penalty on the difference between neighbouring weights. */
  private static final float SMOOTHING = 0.001f;

  /** Scores are fixed-point numbers, whose sum does not depend on the number of ranks. */
  private static final double UNIT = 0x1p32;

  /** The state of a rank in a checkpoint. Its weights are in a file. */
  private record Saved(int step, int first, int end, String file) {}

  /** A synthetic sample, which depends only on its number. Its label is 1 or -1. */
  record Sample(float[] features, int label) {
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

  /** Returns the untrained weights of the features from {@code first} up to {@code end}. */
  static Shard initial(int first, int end) {
    return new Shard(0, first, new float[end - first]);
  }

  /** Writes a checkpoint, together with the other ranks. */
  void save(RankContext rank) {
    String file = "weights-" + rank.index();
    ByteBuffer bytes = ByteBuffer.allocate(weights.length * Float.BYTES);
    bytes.asFloatBuffer().put(weights);
    rank.checkpoint(
        new Saved(step, first, first + weights.length, file),
        directory -> Files.write(directory.resolve(file), bytes.array()));
  }

  /** Reads the weights from {@code first} up to {@code end}, whichever ranks have saved them. */
  static Shard read(Checkpoint checkpoint, int first, int end) throws IOException {
    float[] weights = new float[end - first];
    for (int index = 0; index < checkpoint.size(); index++) {
      Saved old = checkpoint.state(index, Saved.class);
      int from = Math.max(first, old.first());
      int count = Math.min(end, old.end()) - from;
      if (count > 0) {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(checkpoint.file(old.file())));
        bytes.asFloatBuffer().get(from - old.first(), weights, from - first, count);
      }
    }
    return new Shard(checkpoint.state(0, Saved.class).step(), first, weights);
  }

  /** Returns the samples of the next step. */
  List<Sample> batch() {
    long start = (long) step * BATCH_SIZE;
    return LongStream.range(start, start + BATCH_SIZE).mapToObj(Sample::numbered).toList();
  }

  /** Returns what these weights contribute to the score of each sample. */
  long[] scores(List<Sample> samples) {
    return samples.stream().mapToLong(this::score).toArray();
  }

  private long score(Sample sample) {
    return IntStream.range(0, weights.length)
        .mapToLong(i -> Math.round(UNIT * weights[i] * sample.features()[first + i]))
        .sum();
  }

  /**
   * Takes one step.
   *
   * @param scores the sum of the {@link #scores} of all shards
   * @param before the weight before this shard; the features form a ring
   * @param after the weight after this shard
   */
  Shard update(List<Sample> batch, long[] scores, float before, float after) {
    float[] gradient = new float[weights.length];
    for (int i = 0; i < weights.length; i++) {
      float left = i == 0 ? before : weights[i - 1];
      float right = i == weights.length - 1 ? after : weights[i + 1];
      gradient[i] = SMOOTHING * (2 * weights[i] - left - right);
    }
    for (int position = 0; position < batch.size(); position++) {
      Sample sample = batch.get(position);
      double margin = sample.label() * scores[position] / UNIT;
      // Unlike Math, StrictMath gives the same bits in every JVM.
      float slope = (float) (-sample.label() / (1 + StrictMath.exp(margin)));
      for (int i = 0; i < weights.length; i++) {
        gradient[i] += slope * sample.features()[first + i] / BATCH_SIZE;
      }
    }
    float[] updated = new float[weights.length];
    for (int i = 0; i < weights.length; i++) {
      updated[i] = weights[i] - LEARNING_RATE * gradient[i];
    }
    return new Shard(step + 1, first, updated);
  }

  /** Returns the mean loss of a whole model on the samples that no batch contains. */
  double loss() {
    return LongStream.range(-TEST_SAMPLES, 0)
        .mapToObj(Sample::numbered)
        .mapToDouble(test -> StrictMath.log1p(StrictMath.exp(-test.label() * score(test) / UNIT)))
        .average()
        .orElseThrow();
  }

  /** Describes a whole model. */
  String summary() {
    return "steps=%s loss=%s weights=%08x".formatted(step, loss(), Arrays.hashCode(weights));
  }
}
