package io.rankmesh.examples.training;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import io.rankmesh.compute.RankFunction;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The function that runs on each rank. After a lost rank, it is called again on all of them.
 *
 * @param pauseMillis makes each step slower, so that there is time to disturb the job
 * @param killAt the step at which the JVM of the last rank dies, in the first attempt
 */
record Trainer(int steps, int pauseMillis, Optional<Integer> killAt)
    implements RankFunction<Trainer.Outcome> {
  private static final int STEPS_PER_CHECKPOINT = 100;

  /** The trained model, the attempt that finished it, and the step at which that one started. */
  record Outcome(Model model, int attempt, int firstStep) implements MeshSerializable {}

  @Override
  public Outcome apply(RankContext rank) {
    Model model = rank.restore(Model.class).orElseGet(Model::initial);
    int firstStep = model.step();
    while (model.step() < steps) {
      killIfDue(rank, model.step());
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
      float[] gradient = model.gradient(rank.index(), rank.size());
      rank.allReduce(gradient, Op.SUM);
      model = model.update(gradient);
      if (model.step() % STEPS_PER_CHECKPOINT == 0) {
        rank.checkpoint(model);
      }
    }
    return new Outcome(model, rank.attempt(), firstStep);
  }

  private void killIfDue(RankContext rank, int step) {
    if (killAt.equals(Optional.of(step))
        && rank.attempt() == 1
        && rank.index() == rank.size() - 1) {
      Runtime.getRuntime().halt(1); // as in a crash, no shutdown hook runs
    }
  }
}
