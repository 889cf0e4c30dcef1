package io.rankmesh.examples.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@MeshTest
class TrainingTest {
  @ParameterizedTest
  @DisplayName("AM-4: training across ranks has the same loss as training in one place, to 1e-12")
  @CsvSource({"2, 4, 1000, 30", "3, 1, 100, 10", "1, 1, 50, 5", "2, 3, 4, 3"})
  void matchesSequentialTraining(int hosts, int gpus, int samples, int steps, TestMesh mesh) {
    List<Double> losses =
        Training.train(mesh.world("host=" + hosts + ",gpu=" + gpus), samples, steps);

    double sequential = Logistic.sequentialLoss(samples, steps);
    assertThat(losses).hasSize(hosts);
    assertThat(losses.stream().mapToDouble(Double::doubleValue).sum())
        .isCloseTo(sequential, within(1e-12 * sequential));
  }
}
