package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.shell.JvmOptions;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The distribution's script {@code bin/mesh}, with a replacement for the JDK. */
class LauncherIT {
  @TempDir Path directory;

  @Test
  void createsAnArchiveInTheCacheOnceForTheSameJars() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    String cache = sandbox.home().resolve(".cache/rankmesh").toString();

    try (Program first = sandbox.run("version")) {
      assertThat(first.awaitExit()).isZero();
      assertThat(first.stderr().lines())
          .containsExactly(
              "mesh: creating a class data archive for Java 25.0.99 (once for this build)");
    }
    try (Program second = sandbox.run("version")) {
      assertThat(second.awaitExit()).isZero();
      assertThat(second.stderr().lines()).isEmpty();
      assertThat(second.stdout().text())
          .contains("-XX:SharedArchiveFile=" + cache, "-Dmesh.host.jvm.shared-archive=" + cache);
    }
    Files.writeString(directory.resolve("lib/mesh-agent.jar"), "another version");
    try (Program upgraded = sandbox.run("version")) {
      assertThat(upgraded.awaitExit()).isZero();
      assertThat(upgraded.stderr().text()).contains("creating a class data archive");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"system", "host"})
  void aNodeStartsBeforeItsArchiveIsComplete(String node) throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    Path gate = sandbox.home().resolve("gate");
    String wait = "until [ -e '%s' ]; do sleep 0.1; done; exit 0".formatted(gate);
    sandbox.java(Sandbox.JAVA.replace("exit 0", wait));
    Path cache = sandbox.home().resolve(".cache/rankmesh");

    try (Program program = sandbox.runPiped(node)) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text())
          .contains("Main " + node)
          .doesNotContain("-XX:SharedArchiveFile");
      assertThat(cache).isDirectoryNotContaining("glob:**.jsa");

      Files.createFile(gate);
      Waiting.untilAsserted(() ->
          assertThat(cache)
              .isDirectoryContaining("glob:**.jsa")
              .isDirectoryNotContaining("glob:**.part"));
    }
  }

  /** As with asdf, jenv, mise, or /usr/bin/java of macOS. */
  @Test
  void usesTheJavaOnThePathEvenIfThatIsAShim() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
    sandbox.java("shims", "25.0.99", "echo shim");
    sandbox.java("old/bin", "21.0.2", "echo old");

    for (String javaHome : List.of("", directory.resolve("old").toString())) {
      try (Program program = sandbox.runWith(Map.of("JAVA_HOME", javaHome), "version")) {
        assertThat(program.awaitExit()).isZero();
        assertThat(program.stdout().lines()).containsExactly("shim");
      }
    }
  }

  @Test
  void createsTheArchiveWithoutTheVariablesThatSelectAMesh() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.java("echo \"$MESH_SEED,$MESH_BIND\"");

    try (Program program =
        sandbox.runWith(Map.of("MESH_SEED", "a:1", "MESH_BIND", "b"), "version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().lines()).containsExactly("a:1,b");
    }
    assertThat(sandbox.home().resolve(".cache/rankmesh/archive.log")).hasContent(",");
  }

  @Test
  void namesTheVersionOfAJavaThatIsTooOld() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.java("shims", "1.8.0_402", "echo shim");

    try (Program program = sandbox.runWith(Map.of("JAVA_HOME", ""), "version")) {
      assertThat(program.awaitExit()).isEqualTo(1);
      assertThat(program.stderr().text()).contains("Java 25 or later", "the PATH has 1.8.0");
    }
  }

  /** As in a container image. */
  @Test
  void usesTheArchiveOfItsInstallation() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();

    try (Program program = sandbox.run("version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stderr().lines()).isEmpty();
      assertThat(program.stdout().text())
          .contains("-XX:SharedArchiveFile=" + sandbox.archive())
          .endsWith("Main version");
    }
  }

  @Test
  void continuesWithoutAnArchiveWhenNoneCanBeCreated() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.java(Sandbox.JAVA.replace("exit 0", "exit 1"));

    try (Program slower = sandbox.run("version")) {
      assertThat(slower.awaitExit()).isZero();
      assertThat(slower.stderr().text()).contains("JVMs will start more slowly");
      assertThat(slower.stdout().text()).endsWith("Main version");
    }
    assertThat(directory.resolve(".cache/rankmesh")).isDirectoryNotContaining("glob:**.jsa*");
  }

  @Test
  @Tag("faults")
  void aSignalCancelsTheCreationOfTheArchive() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.java(Sandbox.JAVA.replace("exit 0", "exec sleep 100"));

    try (Program terminated = sandbox.run("version")) {
      terminated.awaitChild("sleep 100");
      terminated.send(Signal.TERM);
      assertThat(terminated.awaitExit()).isEqualTo(Signal.TERM.exitCode());
      assertThat(terminated.left()).isEmpty();
    }
    try (Program interrupted = sandbox.run("version")) {
      interrupted.awaitChild("sleep 100");
      interrupted.pressCtrlC();
      assertThat(interrupted.awaitExit()).isEqualTo(Signal.INT.exitCode());
      assertThat(interrupted.left()).isEmpty();
    }
    assertThat(directory.resolve(".cache/rankmesh")).isDirectoryNotContaining("glob:**.jsa*");
  }

  @Test
  @Tag("ecosystem")
  void reapsOrphansAndForwardsInputAndSignalsAsTheFirstProcessOfAContainer() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
    sandbox.java(
        """
        orphan=$( (sleep 0.1 >/dev/null & echo $!) )
        while [ -e /proc/$orphan ]; do sleep 0.1; done
        read -r input
        echo reaped "$input"
        kill -TERM 1
        exec sleep 100
        """);
    try (Program container = sandbox.runAsInit("host")) {
      container.type("and read\n");
      assertThat(container.awaitExit()).isEqualTo(Signal.TERM.exitCode());
      assertThat(container.stdout().lines()).containsExactly("reaped and read");
    }
  }

  @Test
  void needsNeitherStandardStreamsNorAHomeDirectory() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
    sandbox.java("true 4<&0 5>&1 6>&2 && echo $XDG_CACHE_HOME >&3");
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
    List<String> command = List.of("sh", "-c", "bin/mesh version 3>&1 <&- >&- 2>&-");
    try (Program program = Program.start(directory, environment, command)) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).startsWith(directory + "/rankmesh-");
    }
  }

  @Test
  @Tag("ecosystem")
  void usesItsOwnDirectoryInACacheThatItCanNotWriteTo() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
    sandbox.java("echo cache $XDG_CACHE_HOME");
    Path cache = directory.resolve("cache");
    Files.createDirectories(cache.resolve("rankmesh"));
    permit("rwxr-xr-x", directory);
    permit("rwx------", cache.resolve("rankmesh"));
    permit("r-xr-xr-x", cache);
    List<String> command = new ArrayList<>(List.of("bin/mesh", "version"));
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
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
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

  private static void permit(String permissions, Path file) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
  }

  @ParameterizedTest
  @EnabledOnOs(OS.LINUX)
  @CsvSource({"C, C.UTF-8", "xx_XX.UTF-8, C.UTF-8", "C.UTF-8, C.UTF-8"})
  void usesUtf8WithoutAUsableLocale(String locale, String used) throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
    sandbox.java("echo $LC_ALL");
    try (Program program = sandbox.runWith(Map.of("LC_ALL", locale), "version")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().lines()).containsExactly(used);
    }
  }

  @Test
  void leavesTheChoiceOfAGarbageCollectorToTheEnvironment() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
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

  @ParameterizedTest
  @CsvSource({
    "-XX:AOTCache=app.aot, -Xshare:auto",
    "-XX:AOTMode=on, -XX:SharedArchiveFile=",
    "-XX:-UseCountedLoopSafepoints, -XX:LoopStripMiningIter=",
    "-XX:+AggressiveHeap, -XX:+UseSerialGC"
  })
  void ourOptionGivesWayWhereverTheUserHasPutTheirs(String theirs, String ours) throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
    Path file = Files.writeString(directory.resolve("my options"), '"' + theirs + "\"\r\n");

    assertThat(commandLine(sandbox, Map.of(), "run", "app")).contains(ours);
    assertThat(
            List.of(
                commandLine(sandbox, Map.of(), "run", "--driver-option=" + theirs, "app"),
                commandLine(sandbox, Map.of(), "run", "--driver-option=@" + file, "app"),
                commandLine(sandbox, Map.of("MESH_NODE_JAVA_OPTIONS", theirs), "host"),
                commandLine(sandbox, Map.of("JAVA_TOOL_OPTIONS", theirs), "version")))
        .noneMatch(line -> line.contains(ours));
  }

  private static String commandLine(
      Sandbox sandbox, Map<String, String> variables, String... arguments) {
    try (Program program = sandbox.runWith(variables, arguments)) {
      assertThat(program.awaitExit()).isZero();
      return program.stdout().text();
    }
  }

  @Test
  void saysWhereAnOptionOfTheJvmBelongs() throws Exception {
    try (Program program = Sandbox.distribution(directory).run("run", "-Xmx1g", "Job.java")) {
      assertThat(program.awaitExit()).isEqualTo(2);
      assertThat(program.stderr().text()).contains("--driver-option=-Xmx1g");
    }
  }

  @Test
  void letsTheUserKeepADriverWhoseHeapIsFull() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
    String option = "-XX:-ExitOnOutOfMemoryError";

    try (Program program = sandbox.run("run", "--no-prefix", "--driver-option", option, "app")) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text()).contains(option + " -cp").doesNotContain("-XX:+ExitOn");
    }
  }

  private static String words(String options) {
    return options.strip().replaceAll(" +", " ");
  }

  /** Prints the options that the JVM would get, from its variables and its arguments. */
  private static final String OPTIONS =
      "printenv JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; echo \"$*\"\n" + Sandbox.JAVA;

  @Test
  @DisplayName("SY-13: the script and JvmOptions remove the same agents from each variable")
  void keepsAgentsFromShortCommands() throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.archived();
    sandbox.java(OPTIONS);
    Path file =
        Files.writeString(
            directory.resolve("options"), "# site\n-Xrunjdwp:a\n-Dfile=\"1 #2\" # two\n");
    Map<String, String> site =
        Map.of(
            "JAVA_TOOL_OPTIONS",
            "-agentlib:jdwp=address=5005 -Xmx1g -Dcom.sun.management.jmxremote.port=9010",
            "JDK_JAVA_OPTIONS",
            "'-javaagent:/my agent.jar' -javaagent:\"/an agent.jar\"=9404 -Dmy-javaagent:a=b @"
                + file,
            "_JAVA_OPTIONS",
            "-XX:StartFlightRecording -ea \"-agentpath:/a b.so\" -XX:VMOptionsFile=" + file);
    List<String> expected =
        List.of("-Xmx1g", "-Dmy-javaagent:a=b -Dfile=\"1 #2\"", "-ea -Dfile=\"1 #2\"");

    try (Program drain = sandbox.runWith(site, "host", "drain", "a:1")) {
      assertThat(drain.awaitExit()).isZero();
      assertThat(drain.stdout().lines()).map(LauncherIT::words).containsAll(expected);
    }
    assertThat(JvmOptions.withoutAgents(site).values())
        .map(LauncherIT::words)
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "system, -Dnode, true, true",
    "host --seed a:1, -Dnode, true, true",
    "system, '', false, false",
    "host --help, -Dnode, false, false",
    "run app, -Dnode, true, false",
    "run -- program, -Dnode, false, false"
  })
  void givesAgentsToNodesAndDriversButNotToTheirHelpers(
      String command, String ofNode, boolean hasAgent, boolean hasOwnOptions) throws Exception {
    Sandbox sandbox = Sandbox.distribution(directory);
    sandbox.java(OPTIONS);
    Map<String, String> variables =
        Map.of("_JAVA_OPTIONS", "-javaagent:a.jar", "MESH_NODE_JAVA_OPTIONS", ofNode);

    try (Program program = sandbox.runWith(variables, command.split(" "))) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().text().contains("-javaagent")).isEqualTo(hasAgent);
      assertThat(program.stdout().text().contains("-Dnode")).isEqualTo(hasOwnOptions);

      // A node's warm-up runs in the background, and closing the program would kill it.
      Path log = sandbox.home().resolve(".cache/rankmesh/archive.log");
      Waiting.untilAsserted(() -> assertThat(log).content().contains("warm-up"));
      assertThat(log).content().doesNotContain("-javaagent", "-Dnode");
    }
  }

  @Test
  void findsItsHomeThroughLinks() throws Exception {
    Sandbox sandbox = Sandbox.distribution(Files.createDirectory(directory.resolve("my mesh")));
    sandbox.archived();

    try (Program linked = sandbox.runThroughLinks(directory, "version")) {
      assertThat(linked.awaitExit()).isZero();
      assertThat(linked.stdout().text()).contains("-cp " + sandbox.dist().resolve("mesh.jar"));
    }
  }
}
