package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code mesh run} gives a Java job. */
class JavaJobIT {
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

  @TempDir Path directory;

  @Test
  @DisplayName("JVM procs get files and variables, on a new and on a running mesh")
  void jvmProcsGetFilesAndVariables() throws IOException {
    assertReads("--port=0");
    try (RunningMesh mesh = new RunningMesh()) {
      assertReads("--seed=" + mesh.seed());
    }
  }

  @Test
  @DisplayName("the errors of a source file are shown as javac shows them")
  void showsCompileErrors() throws IOException {
    Path job = Files.writeString(directory.resolve("Job.java"), "class Job { Missing field; }");

    try (Program run = Program.mesh("run", "--port=0", job.toString())) {
      assertThat(run.awaitExit()).isEqualTo(1);
      assertThat(run.stderr().text())
          .contains(job + ":1: error: cannot find symbol", job + " can't be compiled");
    }
  }

  private void assertReads(String mesh) throws IOException {
    Path model = Files.writeString(directory.resolve("model.txt"), "weights");
    Path job = Files.writeString(directory.resolve("Job.java"), JOB);

    try (Program run =
        Program.mesh("run", mesh, "--file=" + model, "--env=LR=0.1", job.toString())) {
      assertThat(run.awaitExit()).isZero();
      assertThat(run.stdout().text())
          .contains(
              "w[0] | weights 0.1",
              "IllegalArgumentException: w[0] has no file named other.txt; its files are [model.txt]");
    }
  }
}
