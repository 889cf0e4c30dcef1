package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The project in examples/kmeans. */
@Tag("ecosystem")
class KMeansIT {
  @Test
  void findsTheCentresOfThePointsOnAllRanks(@TempDir Path directory) throws IOException {
    Path checkout = Path.of(System.getProperty("mesh.checkout"));
    ConsumerProject project = ConsumerProject.copyOf(checkout, "examples/kmeans", directory);
    project.build();

    try (Program program = project.run("com.example.kmeans.KMeans", "-Duser.language=en")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().lines())
          .containsSubsequence("centre 10.0 20.0", "centre 20.0 40.0", "centre 30.0 60.0");
    }
  }
}
