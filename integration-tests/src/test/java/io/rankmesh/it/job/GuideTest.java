package io.rankmesh.it.job;

import io.rankmesh.testing.Documentation;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class GuideTest {
  @Test
  void showsTheProgramThatIsTested() {
    Documentation.assertJavaIsPartOf(
        "docs/how-to/checkpoint.md",
        Path.of("src/test/java/io/rankmesh/it/job/ResumableProgram.java"),
        Path.of("../mesh-compute/src/test/java/io/rankmesh/compute/SavedModelTest.java"));
  }
}
