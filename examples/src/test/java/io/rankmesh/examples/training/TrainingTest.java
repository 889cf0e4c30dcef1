package io.rankmesh.examples.training;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.CheckpointOption;
import io.rankmesh.compute.Compute;
import io.rankmesh.examples.training.Trainer.Outcome;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@MeshTest
@Tag("slow")
class TrainingTest {
  @TempDir private Path directory;

  @Test
  void ranksLearnWhatOneThreadLearns(TestMesh mesh) {
    Shard model = train(mesh.world("slot=3"), 50).model();

    assertThat(model.weights()).isEqualTo(sequential(50).weights());
    assertThat(model.loss()).isLessThan(sequential(0).loss() / 2);
  }

  @Test
  void aSecondRunResumesOnFewerRanksAndGivesTheSameBits(TestMesh mesh) throws IOException {
    Outcome whole = train(mesh.world("slot=4"), 120);

    Outcome resumed = train(mesh.world("slot=3"), 120);

    assertThat(resumed.firstStep()).isEqualTo(100);
    assertThat(resumed.model().weights()).isEqualTo(whole.model().weights());
    try (Checkpoint last = Checkpoint.latest(directory).orElseThrow()) {
      assertThat(Shard.read(last, 0, Shard.FEATURES).weights())
          .isEqualTo(sequential(100).weights());
    }
  }

  private Outcome train(World world, int steps) {
    Compute compute =
        Compute.on(world).withCheckpoints(directory, CheckpointOption.ALLOW_OTHER_SHAPE);
    return Waiting.get(compute.run(new Trainer(steps, 0, Optional.empty(), Optional.empty())))
        .get(0);
  }

  private static Shard sequential(int steps) {
    Shard model = Shard.initial(0, Shard.FEATURES);
    while (model.step() < steps) {
      float[] weights = model.weights();
      model =
          model.update(
              model.batch(), model.scores(model.batch()), weights[Shard.FEATURES - 1], weights[0]);
    }
    return model;
  }
}
