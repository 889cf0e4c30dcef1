package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checkout's script {@code ./mesh}, mostly with replacements for the JDK and Maven. */
class WrapperIT {
  @TempDir Path directory;

  /** The first commands of the README, in a copy of this checkout that was never built. */
  @Test
  @Tag("nightly")
  void createsTestsAndRunsAProjectFromANewCheckout() throws Exception {
    shell(
        """
        mkdir rankmesh
        tar -C "$CHECKOUT" --exclude=target --exclude=.git -c . | tar -C rankmesh -x
        cp -r "$INSTALLED" repository
        rm -rf repository/io/rankmesh
        """);

    shell("cd rankmesh; ./mesh new my-app");

    shell("cd rankmesh; ./mesh new --actor my-actor");

    for (String project : List.of("my-app", "my-actor")) {
      assertThat(shell("cd rankmesh/" + project + "; mvn -B test"))
          .anyMatch(line -> line.startsWith("[INFO] Tests run: ") && line.contains("Failures: 0"));
    }
    assertThat(shell("cd rankmesh/my-app; ../mesh run --port=0 ."))
        .anyMatch(line -> line.startsWith("pi is about 3.14159"));
    assertThat(shell("cd rankmesh/my-actor; ../mesh run --port=0 . 1"))
        .last()
        .asString()
        .startsWith("round 1: 4 of 4 ranks");
  }

  /** Runs commands that must succeed, with a Maven repository of their own. Returns the output. */
  private List<String> shell(String commands) {
    Map<String, String> environment =
        Map.of(
            "CHECKOUT", Distribution.wrapper().getParent().toString(),
            "INSTALLED", System.getProperty("mesh.repository"),
            "JAVA_HOME", Distribution.javaHome().toString(),
            "MAVEN_OPTS", "-Dmaven.repo.local=" + directory.resolve("repository"));

    try (Program shell = Program.start(directory, environment, List.of("sh", "-ec", commands))) {
      assertThat(shell.awaitExit()).isZero();
      assertThat(shell.left()).isEmpty();
      return shell.stdout().lines();
    }
  }

  @Test
  void buildsOnceAndReportsItsProgress() throws Exception {
    Sandbox sandbox = Sandbox.checkout(directory);

    try (Program first = sandbox.run("demo", "a path")) {
      assertThat(first.awaitExit()).isZero();
      assertThat(first.stderr().lines())
          .satisfiesExactly(
              line -> assertThat(line).startsWith("mesh: building"),
              line -> assertThat(line).matches("mesh: built in \\d+ s"),
              line -> assertThat(line).startsWith("mesh: creating a class data archive"));
      assertThat(first.stdout().text()).endsWith("io.rankmesh.cli.Main demo a path");
    }

    try (Program second = sandbox.run("version")) {
      assertThat(second.awaitExit()).isZero();
      assertThat(second.stderr().lines()).isEmpty();
      assertThat(second.stdout().text()).contains("-XX:SharedArchiveFile=" + sandbox.archive());
    }
    assertThat(sandbox.builds()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mesh-agent/src/main/A.java", "examples/src/main/A.java", "pom.xml"})
  void rebuildsWhenASourceIsNewerThanTheBuild(String source) throws Exception {
    Sandbox sandbox = Sandbox.checkout(directory);
    sandbox.source(source, -120);
    sandbox.built(-60);

    try (Program upToDate = sandbox.run("version")) {
      assertThat(upToDate.awaitExit()).isZero();
      assertThat(sandbox.builds()).isZero();
    }
    sandbox.source(source, -30);
    try (Program outOfDate = sandbox.run("version")) {
      assertThat(outOfDate.awaitExit()).isZero();
      assertThat(outOfDate.stderr().text()).contains("building", "creating a class data archive");
    }
    assertThat(sandbox.builds()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pom.xml", "build.gradle", "settings.gradle.kts"})
  void installsTheLibrariesOnceForCommandsThatNeedThem(String buildFile) throws Exception {
    Sandbox sandbox = Sandbox.checkout(directory);
    sandbox.built(-60);
    Files.createDirectories(directory.resolve("app"));
    Files.createFile(directory.resolve("app/" + buildFile));

    try (Program jar = sandbox.run("run", "app.jar")) {
      assertThat(jar.awaitExit()).isZero();
      assertThat(sandbox.builds()).isZero();
    }
    try (Program project = sandbox.run("run", "--hosts", "3", "app")) {
      assertThat(project.awaitExit()).isZero();
      assertThat(project.stderr().text()).contains("into the local Maven repository");
    }
    try (Program next = sandbox.run("new", "other")) {
      assertThat(next.awaitExit()).isZero();
      assertThat(next.stderr().lines()).isEmpty();
    }
    assertThat(Files.readString(directory.resolve("built"))).contains("-am install ");
    assertThat(sandbox.builds()).isEqualTo(1);
  }

  @Test
  void showsTheEndOfTheLogWhenTheBuildFails() throws Exception {
    Sandbox sandbox = Sandbox.checkout(directory);
    sandbox.maven(
        "i=0; while [ $((i += 1)) -le 50 ]; do echo line $i; done; echo 'no such artifact'; exit 1");

    try (Program failing = sandbox.run("demo")) {
      assertThat(failing.awaitExit()).isEqualTo(1);
      assertThat(failing.stderr().lines()).doesNotContain("line 31").contains("line 32");
      assertThat(failing.stderr().text())
          .contains("no such artifact\nmesh: the build failed; see ")
          .endsWith("/target/mesh-build.log");
      assertThat(failing.stdout().lines()).isEmpty();
    }
  }

  @Test
  @Tag("faults")
  void aSignalCancelsTheBuild() throws Exception {
    Sandbox sandbox = Sandbox.checkout(directory);
    sandbox.maven("echo started >>\"$HOME/started\"; exec sleep 100");

    try (Program terminated = sandbox.run("demo")) {
      terminated.awaitChild("sleep 100");
      terminated.send(Signal.TERM);
      assertThat(terminated.awaitExit()).isEqualTo(Signal.TERM.exitCode());
      assertThat(terminated.left()).isEmpty();
    }
    try (Program interrupted = sandbox.run("demo")) {
      interrupted.awaitChild("sleep 100");
      interrupted.pressCtrlC();
      assertThat(interrupted.awaitExit()).isEqualTo(Signal.INT.exitCode());
      assertThat(interrupted.left()).isEmpty();
    }
  }

  @Test
  @Tag("faults")
  void waitsForTheBuildOfAnotherScript() throws Exception {
    Sandbox sandbox = Sandbox.checkout(directory);
    Path gate = Files.createFile(directory.resolve("gate"));
    sandbox.maven("while [ -e \"$HOME/gate\" ]; do sleep 0.1; done\n" + Sandbox.MAVEN);

    try (Program first = sandbox.run("one")) {
      first.stderr().awaitLine("building");
      try (Program second = sandbox.run("two")) {
        second.stderr().awaitLine("waiting for another build");
        Files.delete(gate);
        assertThat(first.awaitExit()).isZero();
        assertThat(second.awaitExit()).isZero();
        assertThat(second.stdout().text()).endsWith("Main two");
      }
    }
    assertThat(sandbox.builds()).isEqualTo(1);
  }

  @Test
  @Tag("faults")
  void doesNotWaitForAKilledScript() throws Exception {
    Sandbox sandbox = Sandbox.checkout(directory);
    sandbox.maven("exec sleep 100");
    try (Program killed = sandbox.run("demo")) {
      killed.awaitChild("sleep 100");
      killed.send(Signal.KILL);
      assertThat(killed.awaitExit()).isEqualTo(Signal.KILL.exitCode());
    }
    sandbox.maven(Sandbox.MAVEN);

    try (Program next = sandbox.run("demo")) {
      assertThat(next.awaitExit()).isZero();
    }
  }

  @Test
  @DisplayName("SY-10: a checkout does not run a mesh.jar of its parent directory")
  void ignoresAJarBesideTheCheckout() throws Exception {
    Sandbox sandbox = Sandbox.checkout(Files.createDirectory(directory.resolve("checkout")));
    sandbox.built(0);
    Files.createFile(directory.resolve("mesh.jar"));

    try (Program program = sandbox.run("version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).contains("/mesh-cli/target/dist/mesh.jar");
    }
  }

  @Test
  void runsFromACheckoutThatItCannotWriteTo() throws Exception {
    Sandbox sandbox = Sandbox.checkout(directory);
    sandbox.built(0);
    // Not even root can create a file inside a regular file.
    Files.createFile(directory.resolve("target"));

    try (Program program = sandbox.run("version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).endsWith("Main version");
      assertThat(program.stderr().lines()).isEmpty();
    }
    sandbox.source("pom.xml", 60);
    try (Program program = sandbox.run("version")) {
      assertThat(program.awaitExit()).isEqualTo(1);
      assertThat(program.stderr().text()).contains("/target is not writable");
    }
  }

  @Test
  void findsItsCheckoutThroughLinks() throws Exception {
    Sandbox sandbox = Sandbox.checkout(Files.createDirectory(directory.resolve("a checkout")));
    sandbox.built(0);

    try (Program linked = sandbox.runThroughLinks(directory, "version")) {
      assertThat(linked.awaitExit()).isZero();
      assertThat(linked.stdout().text()).contains("-cp " + sandbox.dist().resolve("mesh.jar"));
    }
  }
}
