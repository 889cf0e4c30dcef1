package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.TlsKeys;
import io.rankmesh.WorldSpec;
import io.rankmesh.it.Client;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.consumer.GreetingProgram;
import io.rankmesh.it.deployment.ConsumerProject;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mesh run} and {@code mesh new}. */
@Tag("ecosystem")
class RunIT {
  @TempDir Path directory;

  @BeforeEach
  void copyProgram() throws IOException {
    ConsumerProject.copyPackage(GreetingProgram.class, directory.resolve("classes"));
  }

  private Program run(int port) {
    String classes = directory.resolve("classes").toString();
    return Program.mesh("run", "--port=" + port, classes, "--jvm", "--fail");
  }

  @Test
  void printsTheOutputAndExitCodeOfTwoProgramsThatWantTheSamePort() {
    int port = ReservedPorts.next();
    try (Program one = run(port);
        Program other = run(port)) {
      for (Program program : List.of(one, other)) {
        assertThat(program.awaitExit()).isEqualTo(1);
        assertThat(program.stdout().lines()).contains("Hi Ann from 0", "Hi Ann from 1");
        assertThat(ranksThatPrinted("greeting Ann", program)).containsExactlyInAnyOrder("0", "1");
        assertThat(program.stderr().text()).contains("fails as requested");
        assertThat(program.left()).isEmpty();
      }
    }
  }

  @Test
  void namesTheDirectoryOfAnEmptyKeyFile() throws IOException {
    Path keys = TlsKeys.create(directory.resolve("keys")).directory();
    Files.write(keys.resolve("mesh.p12"), new byte[0]);

    try (Program program = Program.mesh("run", "--port=0", "--tls=" + keys, "--", "true")) {
      assertThat(program.awaitExit()).isEqualTo(1);
      assertThat(program.stderr().text()).contains(keys.toString());
    }
  }

  @Test
  void givesTheDriverItsOwnOptions() {
    String classes = directory.resolve("classes").toString();
    try (Program program = Program.mesh("run", "--port=0", "--driver-option=-XX:Absent", classes)) {
      assertThat(program.awaitExit()).isEqualTo(1);
      assertThat(program.stderr().text()).contains("VM option 'Absent'");
    }
  }

  @Test
  void aNewHostStartsALostRankWithItsCodeAfterTheSenderIsGone() throws IOException {
    Path otherMachine = directory.resolve("other-machine.conf");
    Files.writeString(
        otherMachine, "mesh.code.cache-directory = \"" + directory.resolve("cache") + '"');
    try (RunningMesh mesh = new RunningMesh()) {
      try (Client sender = Client.of(mesh.seed())) {
        sender.world(
            WorldSpec.named("hello")
                .withJvmProcs()
                .withRespawn()
                .withCode(directory.resolve("classes")));
      }
      try (Program spare =
          Program.mesh("host", "--seed", mesh.seed(), "--config", otherMachine.toString())) {
        RunningMesh.addressOf("host", spare);
        mesh.host().send(Signal.KILL);
        spare.awaitChild(directory.resolve("cache").toString());

        try (Client client = Client.attached(mesh.seed())) {
          Waiting.until(
              "an actor of the sent code",
              () ->
                  Waiting.get(
                      client
                          .find("hello")
                          .thenCompose(GreetingProgram::spawn)
                          .handle((actors, failure) -> failure == null)));
        }
      }
    }
  }

  @Test
  @DisplayName("programs on a running mesh get their files, and rank 0 the input")
  void sendsFilesAndInputToARunningMesh() throws IOException {
    Path script = Files.writeString(directory.resolve("sum.sh"), "#!/bin/sh\nsha256sum - data/*");
    Path data = Files.createDirectory(directory.resolve("data"));
    Path zeros = Files.write(data.resolve("zeros"), new byte[1_000_000]);
    String hash = "d29751f2649b32ff572b5e0a9f541ea660a50f94ff0beedfb0b692b924cc8025";
    String ofNothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
    RunningMesh mesh = RunningMesh.shared();
    try (Program program =
        Program.meshReading(
            zeros,
            ("run --seed %s --shape slot=2 --stdin --file %s --file %s -- ./sum.sh"
                    .formatted(mesh.seed(), script, data))
                .split(" "))) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text())
          .contains("[0] | " + hash + "  -", "[1] | " + ofNothing + "  -", hash + "  data/zeros");
      assertThat(mesh.run("world", "list").stdout()).containsExactly("there are no worlds");
    }
  }

  /** Returns the ranks that have printed a line; equal lines may have been folded into one. */
  private static List<String> ranksThatPrinted(String line, Program program) {
    return program.stdout().lines().stream()
        .filter(printed -> printed.startsWith("hello[") && printed.endsWith("] | " + line))
        .map(printed -> printed.replaceAll("hello\\[(.*)] .*", "$1").replace("0-1", "0, 1"))
        .flatMap(ranks -> Stream.of(ranks.split(", ")))
        .toList();
  }
}
