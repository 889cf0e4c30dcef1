package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.internal.code.ClassPathJars;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.code.CodeSettings;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.protocol.CodeMessage;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs whose world has files that their host lacks. */
class FilesOfProgramsTest {
  private static final ProcId PROC = TestHost.TRAIN.proc(0);

  private ActorTestKit kit;
  private TestProbe<CodeMessage> keeper;
  private TestHost host;
  private ClassPathJars files;

  @TempDir Path directory;

  @BeforeEach
  void createFiles() throws IOException {
    String script =
        "find . | sort; cat library/deep/text; echo more >> library/deep/text; rm no-text";
    Files.writeString(directory.resolve("run.sh"), "#!/bin/sh\n" + script);
    Files.createFile(directory.resolve("no-text"));
    Path deep = Files.createDirectories(directory.resolve("library/deep"));
    Files.writeString(deep.resolve("text"), "original");
    Files.createFile(deep.resolve("empty"));
    files =
        ClassPathJars.of(
            Stream.of("run.sh", "no-text", "library").map(directory::resolve).toList());
  }

  private void start(String acceptCode) {
    kit =
        TestKits.create(
            ConfigFactory.parseMap(
                    Map.of(
                        "mesh.host.accept-code",
                        acceptCode,
                        "mesh.code.rank-directory",
                        directory.resolve("ranks").toString()))
                .withFallback(TestHost.config()));
    keeper = kit.createTestProbe(CodeMessage.class);
    CodeSettings settings =
        new CodeSettings(directory.resolve("cache"), 1_000_000, Duration.ofHours(1));
    ActorRef<CodeAgent.Command> agent =
        kit.spawn(
            CodeAgent.create(
                settings, InstantSource.system(), () -> List.of(keeper.getRef().path().toString())),
            MeshProps.BLOCKING);
    host = new TestHost(kit, TestHost.LONG, Duration.ZERO, agent);
  }

  @AfterEach
  void stop() throws IOException {
    host.close();
    kit.shutdownTestKit();
    files.close();
  }

  private void serveFiles() throws IOException {
    for (int i = 0; i < 2; i++) { // an empty file is not sent
      CodeMessage.Read read = keeper.expectMessageClass(CodeMessage.Read.class);
      read.replyTo().tell(CodeAgent.piece(read, files.file(read.jar())));
    }
  }

  private void runs(int rank) {
    host.spawn(new Exec("./run.sh", List.of()).withFiles(files.jars()), TestHost.TRAIN, rank);
    host.exits.expectMessage(TestHost.exited(TestHost.TRAIN.proc(rank), new Exited(0)));
    assertThat(Stream.generate(host.lines::receiveMessage).limit(8).map(TestHost.Line::text))
        .containsExactly(
            ".",
            "./library",
            "./library/deep",
            "./library/deep/empty",
            "./library/deep/text",
            "./no-text",
            "./run.sh",
            "original");
    assertThat(directory.resolve("cache/0")).isDirectoryNotContaining("glob:**/*.copies");
  }

  @Test
  @DisplayName("each program runs in a new directory with its own files")
  void eachProgramHasItsOwnFiles() throws IOException {
    start("on");
    host.spawn(new Exec("true", List.of()).withFiles(files.jars()), TestHost.TRAIN, 2);
    serveFiles();
    host.exits.expectMessage(TestHost.exited(TestHost.TRAIN.proc(2), new Exited(0)));
    assertThat(directory.resolve("ranks")).isEmptyDirectory();

    runs(0);
    runs(1);
  }

  @Test
  @DisplayName("HA-42: a file that a program has written survives it, and the host says where")
  void whatAProgramHasWrittenSurvivesIt() throws IOException {
    start("on");
    host.spawn(TestHost.sh("echo weights >model.txt").withFiles(files.jars()), TestHost.TRAIN, 0);
    serveFiles();
    host.exits.expectMessage(TestHost.exited(PROC, new Exited(0)));

    String warning = host.warnings.receiveMessage().warning();
    Path kept = PrivateDirectory.list(directory.resolve("ranks"), "train-rank0-*").getFirst();
    assertThat(PrivateDirectory.list(kept, "*")).containsExactly(kept.resolve("model.txt"));
    assertThat(kept.resolve("model.txt")).hasContent("weights");
    assertThat(warning).startsWith("has left model.txt in " + kept + " on host ");
  }

  @Test
  @DisplayName("a host that accepts no code refuses files")
  void aHostCanRefuseFiles() {
    start("off");
    host.spawn(new Exec("true", List.of()).withFiles(files.jars()), TestHost.TRAIN, 0);

    host.exits.expectMessage(
        TestHost.exited(
            PROC,
            TestHost.notStarted(
                "the host refuses programs, because mesh.host.accept-code is off; set"
                    + " mesh.host.accept-code = on if everyone who can connect to the node may run"
                    + " commands on it")));
  }
}
