package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.compute.Compute;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The README shows {@link Greeter}, {@link Sum} and {@link GreeterTest}. */
@MeshTest
class ReadmeTest {
  @Test
  void showsTheCodeThatIsTested() {
    Path sources = Path.of("src/test/java/com/example");

    Documentation.assertJavaIsPartOf(
        "README.md",
        sources.resolve("Greeter.java"),
        sources.resolve("Sum.java"),
        sources.resolve("GreeterTest.java"));
  }

  @Test
  void everyRankOfTheJobGetsTheSum(TestMesh mesh) {
    Compute compute = Compute.on(mesh.world("host=2,slot=2"));

    assertThat(Waiting.get(compute.run(Sum::addRanks)).values()).containsExactly(6, 6, 6, 6);
  }
}
