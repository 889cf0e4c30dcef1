package io.rankmesh.examples.training;

import io.rankmesh.World;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import java.nio.file.Path;

/** The computation of the README. */
final class ReadmeExample {
  private ReadmeExample() {}

  static double train(World world, Path directory) {
    return Compute.on(world).withCheckpoints(directory).run(rank -> descend(rank)).join().get(0);
  }

  static double descend(RankContext rank) {
    Model model = rank.restore(Model.class).orElseGet(Model::initial);
    while (model.step() < 1000) {
      float[] gradient = model.gradient(rank.index(), rank.size()); // of this rank's samples
      model = model.update(rank.allReduce(gradient, Op.SUM));
      if (model.step() % 100 == 0) {
        rank.checkpoint(model);
      }
    }
    return model.loss();
  }
}
