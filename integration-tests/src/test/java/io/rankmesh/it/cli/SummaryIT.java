package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.cli.MainInThisJvm;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands name as the cause, and what they suggest, on a mesh of processes. */
@Tag("faults")
class SummaryIT {
  /** Rank 1 has thrown and never exits; the others fail because of it. */
  private static final String CASCADE =
      """
      if [ "$RANK" = 1 ]; then
        printf 'java.lang.Error: bad shard\\n\\tat a.B.c(B.java:1)\\n' >&2
        touch "$0.thrown"
        exec sleep 600
      fi
      until [ -e "$0.thrown" ]; do sleep 0.1; done
      echo 'Connection reset by peer' >&2
      exit 7
      """;

  @Test
  @Tag("nightly")
  @DisplayName("--fail-fast and the finished world name the rank that has thrown")
  void aVictimIsNotBlamed(@TempDir Path directory) throws IOException {
    Path script = Files.writeString(directory.resolve("cascade.sh"), CASCADE);
    try (RunningMesh mesh = new RunningMesh()) {
      mesh.run("stacks").fails("mesh stacks: no worlds exist");
      try (Program run =
          Program.mesh(
              "run",
              "--seed",
              mesh.seed(),
              "--fail-fast",
              "--shape=slot=3",
              "--",
              "sh",
              script.toString())) {
        assertThat(run.awaitExit()).isEqualTo(1);
        assertThat(run.stderr().lines())
            .anyMatch(line -> line.matches("FIRST FAILURE .* cascade-\\w+\\[1].*"));
      }

      assertThat(mesh.run("world", "show").succeeds().stdout())
          .anyMatch(line -> line.matches("FIRST FAILURE .* cascade-\\w+\\[1].*"))
          .contains(
              "  was stopped after printing an exception: java.lang.Error: bad shard at a.B.c(B.java:1)");
      assertThat(mesh.run("logs").exitCode()).isZero();
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("a killed host is named, and keeps its ranks in the overview")
  void aLostHostIsNamed() throws IOException {
    try (RunningMesh mesh = new RunningMesh();
        Program second = mesh.start("host")) {
      String host = mesh.awaitHost(second).replace("akka://mesh@", "");
      mesh.run(
              "world",
              "create",
              "job",
              "--shape=host=2,slot=2",
              "--recovery=respawn",
              "--exec=sleep",
              "--arg=600")
          .succeeds();
      assertThat(mesh.run("stacks").succeeds().stdout().toString()).contains("job[");

      second.send(Signal.KILL);

      Waiting.untilAsserted(() ->
          assertThat(mesh.run("world", "show").stdout())
              .anyMatch(line -> line.matches("  host " + host + " was lost with ranks (0-1|2-3)")));
      JsonNode world =
          new ObjectMapper().readTree(mesh.run("top", "--json").stdout().get(0)).at("/worlds/0");
      assertThat(world.get("hosts"))
          .hasSize(2)
          .filteredOn(row -> row.get("lost").asBoolean())
          .singleElement()
          .satisfies(row -> assertThat(row.get("node").asText()).endsWith(host))
          .satisfies(row -> assertThat(row.get("states").asText()).isEqualTo("××"));
      MainInThisJvm.run(world.at("/commands/show").asText().substring("mesh ".length()).split(" "))
          .succeeds();

      mesh.run("world", "create", "other", "--shape=slot=1").succeeds();
      mesh.run("stacks")
          .fails("mesh stacks: there are several worlds; name one of them: job, other");
    }
  }
}
