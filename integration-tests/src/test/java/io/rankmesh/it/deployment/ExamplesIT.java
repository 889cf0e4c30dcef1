package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands and projects of examples/README.md, whose ranks run in JVMs of their own. */
@Tag("nightly")
class ExamplesIT {
  @TempDir private Path directory;

  @Test
  void conjugateGradientVerifiesOnSeparateProcesses() throws IOException {
    try (Program program = run("Cg $jar")) {
      assertThat(output(program))
          .last()
          .asString()
          .matches("RESULT class=S ranks=4 seconds=\\S+ verified=true");
      assertThat(program.stderr().lines())
          .allMatch(line -> line.matches("mesh run: other commands find .*|.* is live"));
    }
  }

  @Test
  void trainingGivesTheSameBitsOnFewerRanksWithOneKilled() throws IOException {
    String result;
    try (Program program = run("Training $jar undisturbed")) {
      List<String> lines = output(program);
      assertThat(lines).hasSize(2).startsWith("attempt 1 started at step 0 on 4 ranks");
      result = lines.get(1);
    }
    assertThat(result).startsWith("RESULT steps=1000 loss=0.");

    try (Program program = run("Training $jar killed")) {
      assertThat(output(program)).endsWith("attempt 2 started at step 500 on 3 ranks", result);
    }
    try (Program program = run("Evaluation $jar killed")) {
      assertThat(output(program)).containsExactly(result);
    }
  }

  @Test
  void kMeansFindsTheCentresOfThePointsOnAllRanks() throws IOException {
    Path checkout = Path.of(System.getProperty("mesh.checkout"));
    ConsumerProject project = ConsumerProject.copyOf(checkout, "examples/kmeans", directory);
    project.build();

    try (Program program = project.run("com.example.kmeans.KMeans", "-Duser.language=en")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().lines())
          .containsSubsequence("centre 10.0 20.0", "centre 20.0 40.0", "centre 30.0 60.0");
    }
  }

  /** Starts the command that contains a text. */
  private Program run(String text) throws IOException {
    String command =
        Files.readAllLines(Path.of("../examples/README.md")).stream()
            .filter(line -> line.startsWith("$mesh run") && line.contains(text))
            .findFirst()
            .orElseThrow();
    Map<String, String> replacements =
        Map.of(
            "$jar", Distribution.examples().toString(),
            "undisturbed", directory.resolve("undisturbed").toString(),
            "killed", directory.resolve("killed").toString());
    return Program.mesh(
        Stream.of(command.replace("$mesh run", "run --port=0").split(" "))
            .map(argument -> replacements.getOrDefault(argument, argument))
            .toArray(String[]::new));
  }

  private static List<String> output(Program program) {
    assertThat(program.awaitExit()).isZero();
    assertThat(program.left()).isEmpty();
    return program.stdout().lines();
  }
}
