package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.rankmesh.cli.MainInThisJvm.Ran;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.consumer.GreetingProgram;
import io.rankmesh.it.deployment.ConsumerProject;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands show of worlds that no longer exist. */
@Tag("faults")
class FinishedWorldsIT {
  @AutoClose private static RunningMesh mesh;

  @BeforeAll
  static void start() {
    mesh = new RunningMesh("mesh.system.world-eviction-timeout=1s");
  }

  private static String text(String... command) {
    return String.join("\n", mesh.run(command).succeeds().stdout());
  }

  @Test
  @DisplayName("an evicted world stays visible with its cause")
  void showsAnEvictedWorld() {
    Ran created = mesh.run("world", "create", "job", "--shape=slot=1", "--procs=jvm", "--json");
    ProcessHandle.of(created.json().at("/procs/0/pid").asLong()).orElseThrow().destroyForcibly();
    Waiting.until("the eviction", () -> !text("world", "list").contains("job"));

    assertThat(text("world", "show", "job"))
        .startsWith("world job has finished: EVICTED")
        .contains("FIRST FAILURE", "job[0] was killed by signal 9");
    assertThat(text("top", "--once")).containsPattern("job +EVICTED .* killed by signal 9");
    assertThat(mesh.run("stacks", "job").stderr())
        .singleElement()
        .asString()
        .contains("mesh world show job", "It was evicted: proc job[0] was killed by signal 9");
  }

  @Test
  @Tag("nightly")
  @DisplayName("a job that has failed fast keeps its cause, exits and output")
  void showsAFailedJob() {
    String script = "echo rank $RANK; [ $RANK = 0 ] && exec sleep 600; echo no data >&2; exit 3";
    String[] run = {
      "run", "--seed", mesh.seed(), "--fail-fast", "-n", "2", "--", "sh", "-c", script
    };
    try (Program job = Program.mesh(run)) {
      assertThat(job.awaitExit()).as(job.stderr()::text).isEqualTo(3);
    }
    String name = mesh.run("top", "--json").json().at("/finished/0/name").asText();
    JsonNode failed = mesh.run("world", "show", name, "--json").json();
    assertThat(failed.get("outcome").asText()).isEqualTo("FAILED");
    assertThat(failed.at("/problems/causes").findValuesAsText("ranks")).containsExactly("1");
    assertThat(failed.get("exits").findValuesAsText("text")).contains("exited with code 3");
    assertThat(text("logs", name + "[1]")).isEqualTo("rank 1");

    mesh.run("world", "create", name, "--shape=slot=1").succeeds();
    String id = failed.get("id").asText();
    assertThat(text("world", "show", name)).startsWith("world " + name + " is LIVE").contains(id);
    assertThat(text("world", "show", name, "--id", id)).contains(name + "[1] exited with code 3");
  }

  @Test
  @Tag("nightly")
  @DisplayName("the worlds of a driver that fails have failed")
  void showsAFailedDriver(@TempDir Path classes) throws IOException {
    ConsumerProject.copyPackage(GreetingProgram.class, classes);
    try (Program job = Program.mesh("run", "--seed", mesh.seed(), classes.toString(), "--fail");
        Program second = Program.mesh("host", "--seed", mesh.seed())) {
      RunningMesh.addressOf("host", second);
      assertThat(job.awaitExit()).isEqualTo(1);
    }
    Waiting.until( // or the next test may place its world there
        "the removal of the killed host",
        () -> mesh.run("top", "--json").json().at("/hosts/count").asInt() == 1);

    Waiting.untilAsserted(() ->
        assertThat(text("world", "show", "hello"))
            .startsWith("world hello has finished: FAILED")
            .contains("CAUSE  its driver exited with code 1"));
  }
}
