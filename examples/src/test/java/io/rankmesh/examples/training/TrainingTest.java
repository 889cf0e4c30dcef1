package io.rankmesh.examples.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rankmesh.World;
import io.rankmesh.compute.Compute;
import io.rankmesh.examples.training.Trainer.Outcome;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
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
    Model model = train(mesh.world("slot=3"), "ranks", 50).model();

    assertThat(model.weights()).containsExactly(sequential(50).weights(), within(1e-5f));
    assertThat(model.loss()).isLessThan(Model.initial().loss() / 2);
  }

  @Test
  void aSecondRunResumesAtTheLastCheckpointAndGivesTheSameBits(TestMesh mesh) {
    World world = mesh.world("slot=3");
    Outcome whole = train(world, "twice", 120);

    Outcome resumed = train(world, "twice", 120);

    assertThat(resumed.firstStep()).isEqualTo(100);
    assertThat(resumed.model().weights()).isEqualTo(whole.model().weights());
  }

  private Outcome train(World world, String checkpoints, int steps) {
    Compute compute = Compute.on(world).withCheckpoints(directory.resolve(checkpoints));
    return Waiting.get(compute.run(new Trainer(steps, 0, Optional.empty()))).get(0);
  }

  private static Model sequential(int steps) {
    Model model = Model.initial();
    while (model.step() < steps) {
      model = model.update(model.gradient(0, 1));
    }
    return model;
  }
}
