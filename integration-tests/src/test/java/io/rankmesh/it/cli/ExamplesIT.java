package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples as programs, started as described in the guide. */
@Tag("faults")
class ExamplesIT {
  @Test
  void runsAsDescribedInTheReadme() throws Exception {
    String guide = Files.readString(Path.of("../docs/how-to/use-actors.md"));
    List<MatchResult> commands =
        Pattern.compile("integration-tests/target/classes \\\\\n +(io\\S+) (.+)")
            .matcher(guide)
            .results()
            .toList();
    assertThat(commands).hasSize(2);
    for (MatchResult command : commands) {
      Class<?> main = Class.forName(command.group(1));
      try (Program program = Program.example(main, command.group(2).split(" "))) {
        assertEnds(program, "RESULT (steps=100 ranks=8 loss=0.*|primes=25 last=97 .*)");
      }
    }
  }

  private static void assertEnds(Program program, String result) {
    assertThat(program.awaitExit()).isZero();
    assertThat(program.left()).isEmpty();
    assertThat(program.stdout().lines()).last().asString().matches(result);
    assertThat(program.stderr().text()).isEmpty();
  }
}
