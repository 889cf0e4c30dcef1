package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands of examples/README.md. Each rank is a process. */
@Tag("faults")
class ExamplesIT {
  @ParameterizedTest
  @DisplayName("AM-4, SH-5, RT-5: the examples compute their results on separate processes")
  @CsvSource({
    "WordCount,  RESULT words=\\d+ distinct=\\d+ ranks=4 hosts=2",
    "Training,   RESULT steps=100 ranks=4 loss=0.*",
    "PrimeSieve, RESULT primes=25 last=97 ranks=4 stopped=25"
  })
  void runsAsTheReadmeDescribes(String mainClass, String result) throws Exception {
    String command =
        Files.readAllLines(Path.of("../examples/README.md")).stream()
            .filter(line -> line.startsWith("$mesh run") && line.contains(mainClass + " $jar"))
            .findFirst()
            .orElseThrow();
    Map<String, String> replacements =
        Map.of("$jar", Distribution.examples().toString(), "README.md", "../README.md");
    String[] arguments = command.replace("$mesh run", "run --port=0").split(" ");
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = replacements.getOrDefault(arguments[i], arguments[i]);
    }

    try (Program program = Program.mesh(arguments)) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.left()).isEmpty();
      assertThat(program.stdout().lines()).last().asString().matches(result);
      assertThat(program.stderr().lines())
          .allMatch(line -> line.matches("mesh run: starting .*|.* is live"));
    }
  }
}
