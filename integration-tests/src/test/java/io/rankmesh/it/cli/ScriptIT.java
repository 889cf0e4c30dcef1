package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.Sandbox;
import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script {@code ./mesh}, mostly with replacements for the JDK and Maven. */
class ScriptIT {

  @TempDir Path directory;

  @Test
  @Tag("faults")
  void runsThePackagedProgramWithAnArchiveThatItMakesOnce() throws Exception {
    Path home = copyOfThisBuild();
    Map<String, String> jdk = Map.of("JAVA_HOME", Distribution.javaHome().toString());
    List<String> command = List.of(home.resolve("mesh").toString(), "version");

    try (Program first = Program.start(directory, jdk, command)) {
      assertThat(first.awaitExit()).isZero();
      assertThat(first.stdout().lines().get(0)).startsWith("mesh ");
      assertThat(first.stderr().lines())
          .as(() -> log(home))
          .singleElement()
          .asString()
          .contains("fast starts");
    }
    try (Program second = Program.start(directory, jdk, command)) {
      assertThat(second.awaitExit()).isZero();
      assertThat(second.stdout().lines()).hasSize(3);
      assertThat(second.stderr().lines()).isEmpty();
    }
    assertArchiveHoldsTheLambdasOfAkka(home);
  }

  private void assertArchiveHoldsTheLambdasOfAkka(Path home) throws IOException {
    Path log = home.resolve("classes.log");
    Map<String, String> logging =
        Map.of(
            "JAVA_HOME",
            Distribution.javaHome().toString(),
            "JDK_JAVA_OPTIONS",
            "-Xlog:class+load:file=" + log + "::filecount=0");
    String mesh = home.resolve("mesh").toString();

    List<String> command = List.of(mesh, "demo", "--procs=local", "--slots=1", "mesh");
    try (Program demo = Program.start(directory, logging, command)) {
      assertThat(demo.awaitExit()).isZero();
    }

    List<String> lambdas =
        Files.readAllLines(log).stream()
            .filter(line -> line.contains("] akka.") && line.contains("$$Lambda"))
            .toList();
    assertThat(lambdas).hasSizeGreaterThan(300);
    assertThat(lambdas.stream().filter(line -> !line.contains("shared objects file")).count())
        .as("lambdas that each start generates")
        .isLessThan(lambdas.size() / 10);
  }

  /** The first commands of the README, in a copy of this checkout that was never built. */
  @Test
  @Tag("faults")
  void createsTestsAndRunsAProjectFromANewCheckout() throws Exception {
    String commands =
        """
        mkdir rankmesh
        tar -C "$CHECKOUT" --exclude=target --exclude=.git -c . | tar -C rankmesh -x
        cp -r "$INSTALLED" repository
        rm -rf repository/io/rankmesh
        cd rankmesh
        ./mesh new my-app
        cd my-app
        mvn -B test
        ../mesh run --port=0 . 1
        """;
    Map<String, String> environment =
        Map.of(
            "CHECKOUT", Distribution.script().getParent().toString(),
            "INSTALLED", System.getProperty("mesh.repository"),
            "JAVA_HOME", Distribution.javaHome().toString(),
            "MAVEN_OPTS", "-Dmaven.repo.local=" + directory.resolve("repository"));

    try (Program shell = Program.start(directory, environment, List.of("sh", "-ec", commands))) {
      assertThat(shell.awaitExit()).isZero();
      assertThat(shell.stdout().lines())
          .anyMatch(line -> line.startsWith("[INFO] Tests run: ") && line.contains("Failures: 0"))
          .last()
          .asString()
          .startsWith("round 1: 4 of 4 ranks");
      assertThat(shell.left()).isEmpty();
    }
  }

  @Test
  @Tag("faults")
  void theDistributionRunsWithoutChangingItsFiles() throws Exception {
    String name = "mesh-" + System.getProperty("mesh.version");
    Path home = Files.createDirectory(directory.resolve("a path with spaces"));
    Path archive = Distribution.directory().resolveSibling(name + ".tar.gz");
    List<String> unpack = List.of("tar", "-xzf", archive.toString(), "-C", home.toString());
    try (Program tar = Program.start(directory, Map.of(), unpack)) {
      assertThat(tar.awaitExit()).isZero();
    }
    Path distribution = home.resolve(name);
    List<Path> files = files(distribution);
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME", Distribution.javaHome().toString(),
            "XDG_CACHE_HOME", directory.resolve("cache").toString());
    List<String> command =
        List.of(distribution.resolve("bin/mesh").toString(), "demo", "--slots=1", "README.md");

    try (Program demo = Program.start(distribution, environment, command)) {
      assertThat(demo.awaitExit()).isZero();
      assertThat(demo.stdout().lines()).last().asString().startsWith("RESULT words=");
    }
    assertThat(files(distribution)).isEqualTo(files);
    assertThat(directory.resolve("cache/rankmesh")).isNotEmptyDirectory();
  }

  /** As in a container image: with a JRE, an archive in the distribution, and no place to write. */
  @Test
  void aDistributionRunsWithAJreAndItsOwnArchive() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    Files.delete(directory.resolve("jdk/bin/javac"));
    Path distribution = directory.resolve("distribution");
    Path script = distribution.resolve("bin/mesh");
    Files.createDirectories(script.getParent());
    Files.copy(Distribution.script(), script);
    Files.createFile(distribution.resolve("mesh.jar"));
    Path archive = Files.createFile(distribution.resolve("mesh-17.0.99.jsa"));

    try (Program program = sandbox.run(script, "version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stderr().lines()).isEmpty();
      assertThat(program.stdout().text())
          .contains("-XX:SharedArchiveFile=" + archive.toRealPath())
          .endsWith("Main version");
    }
  }

  /** Returns a home directory with the script and its programs, without an archive. */
  private Path copyOfThisBuild() throws IOException {
    Path home = directory.toRealPath();
    Files.copy(Distribution.script(), home.resolve("mesh"));
    copy(Distribution.directory(), home.resolve("mesh-cli/target/dist"));
    return home;
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted().toList();
    }
  }

  @Test
  void buildsOnceAndReportsItsProgress() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);

    try (Program first = sandbox.run("demo", "a path")) {
      assertThat(first.awaitExit()).isZero();
      assertThat(first.stderr().lines())
          .satisfiesExactly(
              line -> assertThat(line).startsWith("mesh: building with JDK 17.0.99, once"),
              line -> assertThat(line).matches("mesh: built in \\d+ s"),
              line -> assertThat(line).startsWith("mesh: preparing fast starts for JDK 17.0.99"));
      assertThat(first.stdout().text()).endsWith("io.rankmesh.cli.Main demo a path");
    }
    assertThat(sandbox.archives()).containsExactly("mesh-17.0.99.jsa");

    try (Program second = sandbox.run("version")) {
      assertThat(second.awaitExit()).isZero();
      assertThat(second.stderr().lines()).isEmpty();
      assertThat(second.stdout().text())
          .contains("-XX:SharedArchiveFile=" + sandbox.dist() + "/mesh-17.0.99.jsa")
          .contains("-Dmesh.home=" + sandbox.home());
    }
    assertThat(sandbox.builds()).isEqualTo(1);
  }

  @Test
  void buildsAgainWhenASourceIsNewerThanTheBuild() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(-60);

    try (Program upToDate = sandbox.run("version")) {
      assertThat(upToDate.awaitExit()).isZero();
      assertThat(sandbox.builds()).isZero();
    }
    sandbox.source("Changed.java", -30);
    try (Program outOfDate = sandbox.run("version")) {
      assertThat(outOfDate.awaitExit()).isZero();
      assertThat(outOfDate.stderr().text()).contains("building", "preparing fast starts");
    }
    assertThat(sandbox.builds()).isEqualTo(1);
  }

  @Test
  void preparesFastStartsAgainAfterABuildWithMaven() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(-60);
    Files.createFile(sandbox.dist().resolve("rebuilt.jar"));

    try (Program first = sandbox.run("version")) {
      assertThat(first.awaitExit()).isZero();
      assertThat(first.stderr().lines()).singleElement().asString().contains("fast starts");
    }
    try (Program second = sandbox.run("version")) {
      assertThat(second.awaitExit()).isZero();
      assertThat(second.stderr().lines()).isEmpty();
    }
    assertThat(sandbox.builds()).isZero();
  }

  @Test
  void installsTheLibrariesOnceForCommandsThatNeedThem() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(-60);
    Files.createDirectories(directory.resolve("app"));
    Files.createFile(directory.resolve("app/pom.xml"));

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
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.maven(
        "i=0; while [ $((i += 1)) -le 50 ]; do echo line $i; done; echo 'no such artifact'; exit 1");

    try (Program failing = sandbox.run("demo")) {
      assertThat(failing.awaitExit()).isEqualTo(1);
      assertThat(failing.stderr().lines()).doesNotContain("line 31").contains("line 32");
      assertThat(failing.stderr().text())
          .contains("no such artifact\nmesh: the build failed; all it said is in ")
          .endsWith("/target/mesh-build.log");
      assertThat(failing.stdout().lines()).isEmpty();
    }
  }

  @Test
  void continuesWithoutAnArchiveWhenNoneCanBeCreated() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(-60);
    Files.delete(sandbox.dist().resolve("mesh-17.0.99.jsa"));
    sandbox.jdk(
        Sandbox.VERSION, "case $* in *warm-up) echo part >half; exit 1 ;; esac; echo \"ran $*\"");

    try (Program slower = sandbox.run("version")) {
      assertThat(slower.awaitExit()).isZero();
      assertThat(slower.stderr().text()).contains("JVMs will start more slowly");
      assertThat(slower.stdout().text()).startsWith("ran ").endsWith(" version");
    }
    assertThat(sandbox.archives()).isEmpty();
  }

  @Test
  @Tag("faults")
  void endsTheBuildWhenItIsEndedItself() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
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
    Sandbox sandbox = Sandbox.in(directory);
    Path gate = Files.createFile(directory.resolve("gate"));
    sandbox.maven(
        """
        echo build >>"$HOME/built"
        while [ -e "$HOME/gate" ]; do sleep 0.1; done
        mkdir -p "$HOME/mesh-cli/target/dist"
        : >"$HOME/mesh-cli/target/dist/mesh.jar"
        """);

    try (Program first = sandbox.run("one")) {
      first.stderr().awaitLine("building");
      try (Program second = sandbox.run("two")) {
        second.stderr().awaitLine("waiting for another mesh command that is building");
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
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.maven("exec sleep 100");
    try (Program killed = sandbox.run("demo")) {
      killed.awaitChild("sleep 100");
      killed.send(Signal.KILL);
      assertThat(killed.awaitExit()).isEqualTo(Signal.KILL.exitCode());
    }
    sandbox.built(0);
    Files.delete(sandbox.dist().resolve("mesh-17.0.99.jsa"));

    try (Program next = sandbox.run("demo")) {
      assertThat(next.awaitExit()).isZero();
    }
  }

  @Test
  @Tag("faults")
  void reapsOrphansAndPassesSignalsOnAsTheFirstProcessOfAContainer() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(0);
    sandbox.jdk(
        Sandbox.VERSION,
        """
        orphan=$( (sleep 0.1 >/dev/null & echo $!) )
        while [ -e /proc/$orphan ]; do sleep 0.1; done
        echo reaped
        kill -TERM 1
        exec sleep 100
        """);
    try (Program container = sandbox.runAsInit("host")) {
      assertThat(container.awaitExit()).isEqualTo(Signal.TERM.exitCode());
      assertThat(container.stdout().lines()).containsExactly("reaped");
    }
  }

  @Test
  void needsNeitherStandardStreamsNorAHomeDirectory() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(0);
    sandbox.jdk(Sandbox.VERSION, "true 4<&0 5>&1 6>&2 && echo $XDG_CACHE_HOME >&3");
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME",
            directory.resolve("jdk").toString(),
            "HOME",
            "/dev/null",
            "XDG_CACHE_HOME",
            "",
            "TMPDIR",
            directory.toString());
    List<String> command = List.of("sh", "-c", "./mesh version 3>&1 <&- >&- 2>&-");
    try (Program program = Program.start(directory, environment, command)) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).startsWith(directory + "/rankmesh-");
    }
  }

  @Test
  @Tag("faults")
  void usesItsOwnDirectoryInACacheThatItCanNotWriteTo() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(0);
    sandbox.jdk(Sandbox.VERSION, "echo cache $XDG_CACHE_HOME");
    Path cache = directory.resolve("cache");
    Files.createDirectories(cache.resolve("rankmesh"));
    permit("rwxr-xr-x", directory);
    permit("rwx------", cache.resolve("rankmesh"));
    permit("r-xr-xr-x", cache);
    List<String> command = new ArrayList<>(List.of("./mesh", "version"));
    if (System.getProperty("user.name").equals("root")) { // root can write to every directory
      command.addAll(0, List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
      Files.setAttribute(cache.resolve("rankmesh"), "unix:uid", 65534);
    }
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME",
            directory.resolve("jdk").toString(),
            "XDG_CACHE_HOME",
            cache.toString(),
            "TMPDIR",
            cache.resolve("rankmesh").toString());

    try (Program program = Program.start(directory, environment, command)) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).isEqualTo("cache " + cache);
    }
    permit("rwxr-xr-x", cache); // so that it can be deleted
  }

  @Test
  @DisplayName("SY-10: the script refuses a cache that another user can have filled")
  void refusesACacheThatOthersControl() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(0);
    Path cache = Files.createDirectory(directory.resolve("rankmesh"));
    permit("rwxrwxrwx", cache);
    assertRefuses(sandbox, directory.toString(), cache);

    Path temporary = directory.resolve("rankmesh-" + Files.getAttribute(directory, "unix:uid"));
    Files.move(cache, temporary);
    assertRefuses(sandbox, "/dev/null", temporary);

    Files.delete(temporary);
    Files.createSymbolicLink(temporary, directory);
    assertRefuses(sandbox, "/dev/null", temporary);
  }

  private void assertRefuses(Sandbox sandbox, String cacheHome, Path refused) {
    Map<String, String> variables =
        Map.of("XDG_CACHE_HOME", cacheHome, "TMPDIR", directory.toString());
    try (Program program = sandbox.runWith(variables, "version")) {
      assertThat(program.awaitExit()).isEqualTo(1);
      assertThat(program.stderr().text()).startsWith("mesh: " + refused).contains("other users");
    }
  }

  @Test
  @DisplayName("SY-10: a checkout does not run a mesh.jar of its parent directory")
  void ignoresAJarBesideTheCheckout() throws Exception {
    Sandbox sandbox = Sandbox.in(Files.createDirectory(directory.resolve("checkout")));
    sandbox.built(0);
    Files.createFile(directory.resolve("mesh.jar"));

    try (Program program = sandbox.run("version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).contains("/mesh-cli/target/dist/mesh.jar");
    }
  }

  private static void permit(String permissions, Path file) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
  }

  @Test
  void runsFromADirectoryThatItCanNotWriteTo() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(0);
    Files.delete(sandbox.dist().resolve("mesh-17.0.99.jsa"));
    Files.createFile(
        directory.resolve("target")); // not even root can create a file inside a regular file
    try (Program program = sandbox.run("version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).endsWith("Main version");
      assertThat(program.stderr().lines()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"C, C.UTF-8", "xx_XX.UTF-8, C.UTF-8", "C.UTF-8, C.UTF-8"})
  void usesUtf8WithoutAUsableLocale(String locale, String used) throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(0);
    sandbox.jdk(Sandbox.VERSION, "echo $LC_ALL");
    try (Program program = sandbox.runWith(Map.of("LC_ALL", locale), "version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().lines()).containsExactly(used);
    }
  }

  @Test
  void leavesTheChoiceOfAGarbageCollectorToTheEnvironment() throws Exception {
    Sandbox sandbox = Sandbox.in(directory);
    sandbox.built(0);
    try (Program program = sandbox.run("version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).contains("-XX:+UseSerialGC");
    }
    Map<String, String> g1 = Map.of("JAVA_TOOL_OPTIONS", "-Xmx1g -XX:+UseG1GC");
    try (Program program = sandbox.runWith(g1, "version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).doesNotContain("UseSerialGC");
    }
  }

  @Test
  void findsItsHomeThroughLinks() throws Exception {
    Sandbox sandbox = Sandbox.in(Files.createDirectory(directory.resolve("home of mesh")));
    sandbox.built(0);
    Path absolute =
        Files.createSymbolicLink(directory.resolve("absolute"), sandbox.home().resolve("mesh"));
    Path relative = Files.createSymbolicLink(directory.resolve("relative"), absolute.getFileName());

    try (Program linked = sandbox.run(relative, "version")) {
      assertThat(linked.awaitExit()).isZero();
      assertThat(linked.stdout().text()).contains("-Dmesh.home=" + sandbox.home().toRealPath());
    }
  }

  private static String log(Path home) {
    try {
      return Files.readString(home.resolve("target/mesh-archive.log"));
    } catch (IOException e) {
      return "no log: " + e;
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(name -> name.toString().endsWith(".jar")).toList()) {
        Path copy = to.resolve(from.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
  }
}
