package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.DependentRanks;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Waiting;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes that fail because one of them has failed. */
@Tag("faults")
class ProblemsIT {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String CAUSE = "java.lang.IllegalStateException: bad record 4711";
  private static final String PLACE = "io.rankmesh.it.program.DependentRanks.load";

  @Test
  @DisplayName("mesh run names the rank that failed first, and where in its code")
  void aRunNamesTheCause() {
    try (Program run =
        Program.mesh(
            "run",
            "--shape=host=2,slot=3",
            "--env=CLASSPATH=" + CLASS_PATH,
            "--",
            "java",
            DependentRanks.class.getName())) {
      assertThat(run.awaitExit()).isEqualTo(1);

      List<String> stderr = run.stderr().lines();
      int report = stderr.indexOf("mesh run: 6 of 6 ranks have failed");
      assertThat(report).as("report in %s", stderr).isNotNegative();
      assertThat(stderr.get(report + 1))
          .startsWith("FIRST FAILURE")
          .contains("java[3] (host=1,slot=0) on 127.0.0.1:");
      assertThat(stderr.get(report + 2)).contains(CAUSE + " at " + PLACE);
      assertThat(stderr).anyMatch(line -> line.startsWith("  then 5 more ranks within "));
    }
  }

  @Test
  @DisplayName("mesh world show names the rank that failed first, and counts the others")
  void aWorldShowsTheCause() throws Exception {
    RunningMesh mesh = RunningMesh.shared();
    mesh.run(
            "world",
            "create",
            "job",
            "--no-wait",
            "--shape=slot=5",
            "--exec=java",
            "--env=CLASSPATH=" + CLASS_PATH,
            "--arg=" + DependentRanks.class.getName())
        .succeeds();

    Waiting.until(
        "the end of the world",
        () -> mesh.run("world", "show", "job").stdout().get(0).startsWith("world job is FAILED"));

    JsonNode problems =
        new ObjectMapper()
            .readTree(mesh.run("world", "show", "job", "--json").stdout().get(0))
            .get("problems");
    assertThat(problems.at("/causes")).hasSize(1);
    assertThat(problems.at("/causes/0/proc").asText()).isEqualTo("job[3]");
    assertThat(problems.at("/causes/0/error").asText()).isEqualTo(CAUSE);
    assertThat(problems.at("/causes/0/followed/0/ranks").asText()).isEqualTo("0-2, 4");
  }
}
