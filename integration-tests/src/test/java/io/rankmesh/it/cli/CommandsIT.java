package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.databind.JsonNode;
import io.rankmesh.cli.MainInThisJvm;
import io.rankmesh.cli.MainInThisJvm.Ran;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for a running mesh. Each test stops its own worlds. */
class CommandsIT {
  private static final String NOBODY = "akka://mesh@127.0.0.1:1";

  private static final String JOB =
      """
      import io.rankmesh.*;
      import io.rankmesh.actor.*;
      import java.nio.file.*;

      public class Job {
        record Params() implements MeshSerializable {}

        static final ActorType<String, Params> READER =
            ActorType.of("reader", String.class, Params.class, (where, params) -> {
              System.out.println(read(where.runtime(), "model.txt") + " " + System.getenv("LR"));
              System.out.println(read(where.runtime(), "other.txt"));
              return %s.ignore();
            });

        static String read(ActorRuntime runtime, String name) {
          try {
            return Files.readString(runtime.file(name));
          } catch (Exception e) {
            return e.toString();
          }
        }

        public static void main(String[] args) {
          try (Mesh mesh = Mesh.connect()) {
            World world = mesh.createWorld(WorldSpec.named("w").withJvmProcs()).join();
            world.spawn("reader", READER, new Params()).join();
          }
        }
      }
      """
          .formatted(Behaviors.class.getName());

  private static RunningMesh mesh;
  private static List<String> earlierErrors;

  @BeforeAll
  static void start() {
    mesh = RunningMesh.shared();
    earlierErrors = mesh.system().stderr().lines();
  }

  @AfterEach
  void controlPlanePrintsNoError() {
    assertThat(mesh.system().stderr().lines()).isEqualTo(earlierErrors);
  }

  @Test
  @DisplayName("SA-8, SA-16: a world is created, shown, refused twice, stopped")
  void managesAWorld() {
    Ran created = mesh.run("world", "create", "train", "--shape", "slot=1", "--label=team=a");
    assertThat(created.succeeds().stdout().get(0)).isEqualTo("world train is LIVE");
    assertThat(created.stderr())
        .containsExactly("creating world train, shape slot=1", "world train: 1 of 1 proc joined");

    assertThat(mesh.run("world", "list").stdout())
        .containsExactly(
            "WORLD  STATUS  SHAPE   HOSTS  PROCS  LABELS",
            "train  LIVE    slot=1      1  1/1    team=a");

    Ran refused = mesh.run("world", "create", "train", "--shape", "slot=1");
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.stderr())
        .last()
        .isEqualTo(
            "mesh world create: world train: it already exists; choose another name, or stop it"
                + " if nothing uses it");
    mesh.run("world", "stop", "train", "plane")
        .fails("mesh world stop: world plane: there is no such world; existing worlds: train");

    Ran stopped = mesh.run("world", "stop", "train", "--json");
    assertThat(stopped.succeeds().json().get("stopped")).hasSize(1);
  }

  @Test
  @Tag("slow")
  @DisplayName("SA-8: a world as JSON is one line on stdout")
  void showsAWorldAsJson() {
    mesh.run("world", "create", "red", "--shape", "slot=1", "--label", "colour=red").succeeds();
    mesh.run("world", "create", "blue", "--shape=slot=1", "--label=colour=blue", "--no-wait");

    Ran shown = mesh.run("world", "show", "red", "--json");
    assertThat(shown.succeeds().stderr()).isEmpty();
    assertThat(shown.json().at("/procs/0/labels/gpu").asText()).isEqualTo("h1");
    assertThat(shown.json().at("/procs/0/health").asText()).isEqualTo("ALIVE");

    mesh.run("world", "stop", "red", "blue").succeeds();
    assertThat(mesh.run("world", "show", "red").succeeds().stdout().get(0))
        .startsWith("world red has finished: STOPPED");
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-18: watch prints the current state, then every event, until Ctrl-C")
  void watchesUntilCtrlC() {
    try (Program watch = mesh.start("watch", "--json", "--world", "seen", "--label", "team=a")) {
      watch.stdout().awaitLine("\"event\":\"current\"");
      mesh.run("world", "create", "seen", "--shape", "slot=1", "--label", "team=a").succeeds();
      mesh.run("world", "stop", "seen").succeeds();
      watch.stdout().awaitLine("\"event\":\"stopped\"");

      watch.pressCtrlC();

      assertThat(watch.awaitExit()).isEqualTo(Signal.INT.exitCode());
      assertThat(watch.stdout().lines())
          .extracting(line -> MainInThisJvm.json(line).get("event").asText())
          .startsWith("current", "created")
          .filteredOn(event -> !event.equals("current"))
          .containsExactly("created", "procJoined", "live", "stopped");
      assertThat(watch.stderr().lines()).isEmpty();
    }
  }

  @Test
  @DisplayName("SA-18: watch with a time limit ends by itself")
  void watchesForATime() {
    Ran watched = mesh.run("watch", "--for", "300ms", "--world", "nobody");

    assertThat(watched.succeeds().stdout()).allMatch(line -> line.endsWith("there are no worlds"));
    assertThat(watched.stderr()).isEmpty();
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-18: watch ends when its output is closed")
  void endsWhenItsOutputIsClosed() {
    try (Program watch = mesh.startPiped("head -n 1", "watch")) {
      assertThat(watch.awaitExit()).isZero();
      assertThat(watch.stdout().lines()).hasSize(1);
    }
  }

  @Test
  @Tag("faults")
  @DisplayName("a host reports why its seed does not answer, and continues to try")
  void reportsASeedThatDoesNotAnswer() {
    String otherName = mesh.seed().replace("//mesh@", "//other@");
    try (Program host = Program.mesh("host", "--seed", otherName)) {
      host.stderr()
          .awaitLine(
              "host: waiting for %s, whose node has a different address; use %s"
                  .formatted(otherName, mesh.seed()));
      assertThat(host.stdout().lines()).singleElement().asString().contains("joining " + otherName);
    }
  }

  @Test
  @DisplayName("one seed that answers is enough")
  void triesEverySeed() {
    mesh.run("world", "list", "--seed", NOBODY).succeeds();
  }

  @Test
  @Tag("faults")
  @DisplayName("the creation of a world continues after Ctrl-C, and the command says so")
  void reportsThatAnInterruptedCreationContinues() {
    try (Program create = mesh.start("world", "create", "half", "--shape=host=2,slot=1")) {
      create.stderr().awaitLine("world half: 1 of 2 procs joined");
      create.pressCtrlC();

      assertThat(create.awaitExit()).isEqualTo(Signal.INT.exitCode());
      assertThat(create.stderr().lines())
          .anyMatch(line ->
              line.startsWith(
                  "interrupted; the creation of world half continues: see `mesh world show half --seed "));
    }
    assertThat(mesh.run("world", "show", "half").stdout())
        .anyMatch(line -> line.startsWith("half[1]  waiting for a host"));
    mesh.run("world", "stop", "half", "--grace", "1s").succeeds();
  }

  @Test
  @Tag("slow")
  @DisplayName("PA-16: ps has a row per proc with its host, process, uptime and actors")
  void listsProcs() {
    createTrain();
    Ran listed = mesh.run("ps", "train");
    assertThat(listed.exitCode()).isZero();
    assertThat(listed.stderr()).isEmpty();
    assertThat(listed.stdout()).filteredOn(line -> !line.startsWith("* ")).hasSize(3);
    assertThat(listed.stdout().get(0))
        .matches("PROC +HOST +PID +UPTIME +CPU +MEMORY +ACTORS +STATUS");
    assertThat(listed.stdout().get(2))
        .matches("train\\[1]  127\\.0\\.0\\.1:\\d+ +\\d+  (\\d+m )?\\d+s +.* \\d.* +READY");

    JsonNode first = mesh.run("ps", "--json").json().at("/procs/0");
    assertThat(first.get("proc").asText()).isEqualTo("train[0]");
    assertThat(first.get("state").asText()).isEqualTo("READY");
    assertThat(first.get("replied").asBoolean()).isTrue();
    assertThat(first.get("uptimeMs").asLong()).isPositive();
    assertThat(first.get("pid").asLong()).isEqualTo(mesh.host().pid());

    assertThat(mesh.run("ps", "train[slot=1]").stdout())
        .filteredOn(line -> !line.startsWith("* "))
        .hasSize(2)
        .element(1)
        .asString()
        .startsWith("train[1]");

    mesh.run("ps", "plane")
        .fails("mesh ps: world plane: there is no such world; existing worlds: train");
    mesh.run("world", "stop", "train").succeeds();
  }

  @Test
  @Tag("slow")
  @DisplayName(
      "HA-4: a world whose proc exits fails with the rank and the exit code, and its log "
          + "can be read")
  void reportsWhyAWorldCouldNotBeCreated() {
    Ran failed = create("dies", "echo one; echo two >&2; echo three; exit 3", "--ready=never");
    assertThat(failed.exitCode()).isEqualTo(1);
    assertThat(failed.stdout()).isEmpty();
    assertThat(failed.stderr())
        .anyMatch(line ->
            line.startsWith("mesh world create: world dies: proc dies[0] exited with code 3"));

    Ran all = mesh.run("logs", "dies[0]");
    assertThat(all.exitCode()).isZero();
    assertThat(all.stdout()).containsExactly("one", "three");
    assertThat(all.stderr()).containsExactly("two");

    Ran last = mesh.run("logs", "dies[0]", "--lines", "1", "--json");
    assertThat(last.json().get("proc").asText()).isEqualTo("dies[0]");
    assertThat(last.json().get("stream").asText() + " " + last.json().get("text").asText())
        .isIn("stdout three", "stderr two"); // the host reads the streams independently
  }

  @Test
  @Tag("faults")
  @DisplayName("HA-4: following a log prints new lines, and ends when the proc has ended")
  void followsALogToItsEnd(@TempDir Path directory) throws IOException {
    Path gate = Files.createFile(directory.resolve("gate"));
    create(
        "goes", "echo begin; while [ -e " + gate + " ]; do sleep 0.1; done; echo end", "--no-wait");
    try (Program logs = mesh.start("logs", "goes[0]", "--follow")) {
      logs.stdout().awaitLine("begin");
      Files.delete(gate);

      assertThat(logs.awaitExit()).isZero();
      assertThat(logs.stdout().lines()).containsExactly("begin", "end");
      assertThat(logs.stderr().lines()).isEmpty();
    }
    mesh.run("world", "stop", "goes").succeeds();
  }

  @Test
  @Tag("faults")
  @DisplayName("HA-4: logs reports a proc without output, and ends when its own output is closed")
  void reportsAProcWithoutOutput() {
    create("silent", "exec sleep 600").succeeds();
    Ran logs = mesh.run("logs", "silent[0]");
    assertThat(logs.succeeds().stdout()).isEmpty();
    assertThat(logs.stderr()).containsExactly("silent[0] has not printed anything");

    try (Program unread = mesh.startPiped("exit", "logs", "silent[0]", "--follow")) {
      assertThat(unread.awaitExit()).isZero();
    }
    mesh.run("world", "stop", "silent", "--grace", "1s").succeeds();
  }

  @Test
  @Tag("faults")
  @DisplayName("HA-4: following a log continues until Ctrl-C")
  void followsALogUntilCtrlC() {
    create("stays", "echo begin; exec sleep 600", "--no-wait");
    try (Program logs = mesh.start("logs", "stays[0]", "--follow")) {
      logs.stdout().awaitLine("begin");
      logs.pressCtrlC();

      assertThat(logs.awaitExit()).isEqualTo(Signal.INT.exitCode());
      assertThat(logs.stderr().lines()).isEmpty();
    }
    mesh.run("world", "stop", "stays", "--grace", "1s").succeeds();
  }

  @Test
  @Tag("faults")
  @DisplayName("logs prints the output of all ranks until their world ends")
  void printsTheOutputOfAllRanks() {
    String script = "echo same; [ $RANK = 0 ] || echo own $RANK; exec sleep 600";
    mesh.run(
            "world", "create", "many", "--shape=slot=3", "--exec=sh", "--arg=-c", "--arg=" + script)
        .succeeds();
    try (Program logs = mesh.start("logs", "many", "--follow")) {
      logs.stdout().awaitLine("| own 1");
      logs.stdout().awaitLine("| own 2");
      mesh.run("world", "stop", "many", "--grace", "1s").succeeds();

      assertThat(logs.awaitExit()).isZero();
      assertThat(logs.stdout().lines())
          .containsExactlyInAnyOrder(
              "many[0] | same",
              "many[1] | same",
              "many[2] | same",
              "many[1] | own 1",
              "many[2] | own 2");
    }
    Ran one = mesh.run("logs", "many[1]", "--lines", "1").succeeds();
    assertThat(one.stdout()).containsExactly("own 1");
  }

  @Test
  @Tag("slow")
  @DisplayName("logs fails for a LOCAL proc, and the error contains the reason")
  void explainsAMissingLog() {
    mesh.run("world", "create", "inside", "--shape", "slot=1").succeeds();

    Ran logs = mesh.run("logs", "inside[0]");
    assertThat(logs.exitCode()).isEqualTo(1);
    assertThat(logs.stdout()).isEmpty();
    assertThat(logs.stderr())
        .singleElement()
        .asString()
        .startsWith("mesh logs: the ranks of inside are LOCAL procs")
        .contains("akka://mesh@");

    mesh.run("world", "stop", "inside").succeeds();
  }

  @Test
  @DisplayName("run compiles a Java job, whose JVM procs get its code, files and variables")
  void runsAJavaJob(@TempDir Path directory) throws IOException {
    Path model = Files.writeString(directory.resolve("model.txt"), "weights");
    Path job = Files.writeString(directory.resolve("Job.java"), JOB);

    try (Program run =
        Program.mesh(
            "run", "--seed=" + mesh.seed(), "--file=" + model, "--env=LR=0.1", job.toString())) {
      assertThat(run.awaitExit()).isZero();
      assertThat(run.stdout().text())
          .contains(
              "w[0] | weights 0.1",
              "IllegalArgumentException: w[0] has no file named other.txt; its files are [model.txt]");
    }
  }

  @Test
  @Tag("slow")
  @DisplayName("run shows the errors of a source file as javac shows them")
  void showsCompileErrors(@TempDir Path directory) throws IOException {
    Path job = Files.writeString(directory.resolve("Job.java"), "class Job { Missing field; }");

    try (Program run = Program.mesh("run", "--port=0", job.toString())) {
      assertThat(run.awaitExit()).isEqualTo(1);
      assertThat(run.stderr().text())
          .contains(job + ":1: error: cannot find symbol", job + " can't be compiled");
    }
  }

  private static void createTrain() {
    mesh.run("world", "create", "train", "--shape", "slot=2").succeeds();
  }

  private static Ran create(String world, String script, String... options) {
    List<String> all =
        new ArrayList<>(List.of("world", "create", world, "--shape=slot=1", "--exec=sh"));
    all.addAll(List.of("--arg=-c", "--arg=" + script, "--json"));
    all.addAll(List.of(options));
    return mesh.run(all.toArray(String[]::new));
  }
}
