package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.rankmesh.admin.Environment;
import io.rankmesh.testing.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes of the control plane keep the code of worlds. */
class CodeOfWorldsTest {
  private static final WorldSpec JVM = WorldSpec.named("train").withJvmProcs();

  @TempDir Path directory;
  private Nodes nodes;
  private Outside outside;
  private ActorSystem<Void> first;
  private Mesh client;
  private Path classes;

  @BeforeEach
  void start() throws IOException {
    classes = Files.createDirectory(directory.resolve("classes"));
    Files.writeString(classes.resolve("code.txt"), "the code of the world");
    nodes =
        new Nodes(Nodes.NO_DOWNING + "mesh.code.cache-directory = " + directory.resolve("cache"));
    first = nodes.control();
    Nodes.join(first);
    outside = new Outside();
    client = Waiting.get(Mesh.attach(outside.client("remote"), List.of(Nodes.address(first))));
  }

  @AfterEach
  void stop() {
    outside.close();
    nodes.close();
  }

  /** Returns the names of the jars on all nodes. */
  private List<String> stored() {
    return jars(directory.resolve("cache").toFile()).toList();
  }

  /** Unlike {@link Files#walk}, tolerates files that are renamed meanwhile. */
  private static Stream<String> jars(File file) {
    File[] children = file.listFiles();
    return children == null
        ? Stream.of(file.getName()).filter(name -> name.endsWith(".jar"))
        : Stream.of(children).flatMap(CodeOfWorldsTest::jars);
  }

  @Test
  @Tag("slow")
  void aNodeThatJoinsLaterGetsTheCodeOfExistingWorlds() {
    Waiting.get(client.requestWorld(JVM.withCode(classes)));
    assertThat(stored()).hasSize(1);
    outside.close();

    Nodes.joinTo(Nodes.address(first), nodes.control());

    Waiting.until("the code on two nodes", () -> stored().size() == 2);
    assertThat(stored().get(0)).isEqualTo(stored().get(1));
  }

  @Test
  @Tag("slow")
  @DisplayName("SY-11: a node keeps shipped code in its store, and the files of ranks elsewhere")
  void theCodeIsKeptWithTheStore() throws IOException {
    Path store = directory.resolve("store");
    Path report = directory.resolve("report");
    try (Nodes stored = new Nodes("mesh.store.directory = \"" + store + '"')) {
      ActorSystem<Void> node = stored.node(MeshRoles.SYSTEM, MeshRoles.HOST);
      Nodes.join(node);
      WorldSpec spec =
          WorldSpec.named("train")
              .withShape("slot=1")
              .withProgram("sh", "-c", "test -d classes && pwd -P >" + report)
              .withFile(classes);

      Waiting.get(Waiting.get(Mesh.get(node).createWorld(spec)).exits());
    }

    assertThat(jars(store.toFile())).hasSize(1);
    assertThat(report).content().isNotBlank().doesNotStartWith(store.toRealPath().toString());
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-19: a client can send code while the control plane moves")
  void theControlPlaneMovesWhileCodeIsSent() {
    ActorSystem<Void> second = nodes.control();
    Nodes.join(first, second);
    Mesh attached =
        Waiting.get(
            Mesh.attach(
                outside.client("remote", Nodes.QUICK_RETRY), List.of(Nodes.address(second))));

    CoordinatedShutdown.get(first).runAll(CoordinatedShutdown.clusterLeavingReason());

    Waiting.get(attached.requestWorld(JVM.withCode(classes)));
    assertThat(stored()).isNotEmpty();
  }

  private void isRefused(WorldSpec spec, String why) {
    CompletableFuture<World> world = client.createWorld(spec);
    assertThatThrownBy(() -> Waiting.get(world)).hasStackTraceContaining(why);
  }

  @Test
  @DisplayName("a world of local procs with files or variables is refused with the remedy")
  void localProcsGetNoFilesOrVariables() {
    WorldSpec local = JVM.withLocalProcs();

    isRefused(
        local.withFile(classes), "cannot get the files [" + classes + "]; add withJvmProcs()");
    isRefused(local.withVariable("A", "b"), "cannot get the variables [A]; add withJvmProcs()");
  }

  @Test
  @Tag("slow")
  void codeIsRefusedIfTheProcsCannotUseIt() {
    isRefused(
        JVM.withLocalProcs().withCode(classes),
        "world train: its procs run inside their hosts' JVMs");
    isRefused(JVM.withProgram("python3").withCode(classes), "ship their files with withFile(..)");
    WorldSpec program = JVM.withProgram("python3").withFile(classes);
    isRefused(program.withFile(classes), "program python3: two files are named classes");
    isRefused(
        program.withEnvironment(new Environment.Exec("python3", List.of()).withDirectory("/tmp")),
        "program python3: shipped files are placed in a new directory, so it cannot run in /tmp");
    isRefused(JVM.withCode(Path.of("missing.jar")), "/missing.jar does not exist");
    assertThat(directory.resolve("cache")).doesNotExist();
  }
}
