package io.rankmesh.it.job;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import io.rankmesh.topology.ValueMesh;
import java.nio.file.Files;
import java.nio.file.Path;

/** Counts steps in a sum over two ranks, until the file {@code finish} is in its directory. */
public final class ResumableProgram {
  record Model(int step, long sum) implements MeshSerializable {}

  private ResumableProgram() {}

  public static void main(String[] args) {
    String directory = args[0];
    try (Mesh mesh = Mesh.connect()) {
      WorldSpec spec =
          WorldSpec.named("train").withShape("host=2,slot=1").withJvmProcs().withRespawn();
      World world = mesh.createWorld(spec).join();

      ValueMesh<Model> models =
          Compute.on(world)
              .withCheckpoints(Path.of(directory))
              .run(rank -> {
                Model model = rank.restore(Model.class).orElse(new Model(0, 0));
                System.out.println("starting at step " + model.step());
                while (!isFinished(rank, directory)) {
                  model = step(rank, model);
                  if (model.step() % 100 == 0) {
                    rank.checkpoint(model);
                  }
                }
                return model;
              })
              .join();
      Model model = models.get(0);
      System.out.println("sum per step: " + (double) model.sum() / model.step());
    }
  }

  private static Model step(RankContext rank, Model model) {
    return new Model(model.step() + 1, model.sum() + rank.allReduce(rank.index() + 1, Op.SUM));
  }

  private static boolean isFinished(RankContext rank, String directory) {
    return rank.allReduce(Files.exists(Path.of(directory, "finish")) ? 1 : 0, Op.SUM) > 0;
  }
}
