package io.rankmesh.examples.training;

import io.rankmesh.compute.Blocks;
import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import io.rankmesh.compute.RankFunction;
import io.rankmesh.examples.training.Shard.Sample;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The function that runs on each rank. After a lost rank, it is called again on all of them.
 *
 * @param pauseMillis makes each step slower, so that there is time to disturb the job
 * @param killAt the step at which the JVM of the last rank dies, in the first attempt
 * @param hangAt the step at which the last rank blocks for ever, in the first attempt
 */
record Trainer(int steps, int pauseMillis, Optional<Integer> killAt, Optional<Integer> hangAt)
    implements RankFunction<Trainer.Outcome> {
  private static final int STEPS_PER_CHECKPOINT = 100;

  /** The trained model, the attempt that finished it, and the step at which that one started. */
  record Outcome(Shard model, int attempt, int firstStep) {}

  @Override
  public Outcome apply(RankContext rank) throws IOException {
    // A model on GPUs would be placed on the device with the number rank.localRank().
    int first = Blocks.start(Shard.FEATURES, rank.size(), rank.index());
    int end = Blocks.start(Shard.FEATURES, rank.size(), rank.index() + 1);
    Optional<Checkpoint> last = rank.lastCheckpoint();
    Shard shard = last.isPresent() ? Shard.read(last.get(), first, end) : Shard.initial(first, end);
    int firstStep = shard.step();
    while (shard.step() < steps) {
      disturb(rank, shard.step());
      shard = step(rank, shard);
      if (shard.step() % STEPS_PER_CHECKPOINT == 0) {
        shard.save(rank);
      }
    }
    Shard model = new Shard(shard.step(), 0, Blocks.concat(rank.allGather(shard.weights())));
    return new Outcome(model, rank.attempt(), firstStep);
  }

  private static Shard step(RankContext rank, Shard shard) {
    int next = (rank.index() + 1) % rank.size();
    int previous = (rank.index() + rank.size() - 1) % rank.size();
    float[] weights = shard.weights();
    float before = rank.sendReceive(weights[weights.length - 1], next, Float.class, previous);
    float after = rank.sendReceive(weights[0], previous, Float.class, next);
    List<Sample> batch = shard.batch();
    return shard.update(batch, rank.allReduce(shard.scores(batch), Op.SUM), before, after);
  }

  private void disturb(RankContext rank, int step) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
    if (rank.attempt() == 1 && rank.index() == rank.size() - 1) {
      if (killAt.equals(Optional.of(step))) {
        Runtime.getRuntime().halt(1); // as in a crash, no shutdown hook runs
      } else if (hangAt.equals(Optional.of(step))) {
        new Semaphore(0).acquireUninterruptibly();
      }
    }
  }
}
