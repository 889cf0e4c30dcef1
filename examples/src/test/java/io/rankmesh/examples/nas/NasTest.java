package io.rankmesh.examples.nas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.compute.Compute;
import io.rankmesh.examples.nas.Benchmark.ProblemClass;
import io.rankmesh.examples.nas.Benchmark.Result;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@MeshTest
@Tag("slow")
class NasTest {
  @Test
  void epComputesThePublishedSums(TestMesh mesh) {
    assertThat(new Ep().run(Compute.on(mesh.world("slot=7")), ProblemClass.S))
        .hasSize(2)
        .allMatch(Result::isCorrect);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void cgComputesThePublishedEigenvalue(int ranks, TestMesh mesh) {
    assertThat(new Cg().run(Compute.on(mesh.world("slot=" + ranks)), ProblemClass.S))
        .singleElement()
        .matches(Result::isCorrect);
  }

  @ParameterizedTest
  @CsvSource({"8.05, 0", "8.2, 1", "7.8, 1", "NaN, 1"})
  void exitsWithOneIfAnyResultIsOutsideItsTolerance(double value, int exitCode) {
    List<Result> results = List.of(new Result("a", 1, 1, 0), new Result("b", value, 8, 0.1));
    var output = new ByteArrayOutputStream();

    assertThat(new Cg().report(results, 1, 0, new PrintStream(output, true, UTF_8)))
        .isEqualTo(exitCode);
    assertThat(output.toString(UTF_8)).contains("verified=" + (exitCode == 0));
  }
}
