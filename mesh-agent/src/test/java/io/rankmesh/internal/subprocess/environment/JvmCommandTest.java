package io.rankmesh.internal.subprocess.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.internal.subprocess.Children;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmCommandTest {
  private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

  @Test
  void putsTheOptionsOfTheWorldAfterThoseOfTheMesh() {
    JvmCommand jvm =
        new JvmCommand(
            Path.of("/jdk"), "a.jar:b.jar", "org.Main", List.of("-Xmx96m"), Optional.empty());

    assertThat(jvm.command(List.of("-Xmx1g", "-Da=b")))
        .containsExactly(
            "/jdk/bin/java",
            "-XX:+DisplayVMOutputToStderr",
            "-Xmx96m",
            "-Xmx1g",
            "-Da=b",
            "-cp",
            "a.jar:b.jar",
            "org.Main");
  }

  @Test
  @DisplayName("HA-1: a world can select another garbage collector than the mesh")
  void aWorldCanSelectAnotherCollector() {
    JvmCommand jvm =
        new JvmCommand(
            Path.of("/jdk"),
            "a.jar",
            "Main",
            List.of("-XX:+UseSerialGC", "-XX:NewRatio=3", "-Xss1m"),
            Optional.empty());

    assertThat(jvm.command(List.of("-XX:+UseParallelGC")))
        .contains("-Xss1m", "-XX:+UseParallelGC")
        .doesNotContain("-XX:+UseSerialGC", "-XX:NewRatio=3");
  }

  @Test
  @DisplayName("the JVMs of a machine divide its memory and cores")
  void dividesMemoryAndCores() {
    JvmCommand jvm = new JvmCommand(Path.of("/jdk"), "a.jar", "Main", List.of(), Optional.empty());

    assertThat(jvm.sizedFor(25, 2, 16).command(List.of()))
        .contains("-XX:MaxRAMPercentage=25.000", "-XX:+UseParallelGC", "-XX:ParallelGCThreads=8");
    assertThat(jvm.sizedFor(5, 10, 16).command(List.of()))
        .contains("-XX:MaxRAMPercentage=5.000", "-XX:+UseSerialGC");
    assertThat(jvm.sizedFor(25, 2, 16).command(List.of("-XX:+UseZGC")))
        .noneMatch(option -> option.contains("Parallel"));
    assertThat(
            jvm.sizedFor(25, 2, 16).command(List.of(), Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseZGC")))
        .noneMatch(option -> option.contains("Parallel"));
  }

  @Test
  void findsTheHeapThatTheUserHasChosen() {
    JvmCommand jvm = new JvmCommand(Path.of("/jdk"), "a.jar", "Main", List.of(), Optional.empty());
    Map<String, String> variables = Map.of("JDK_JAVA_OPTIONS", "-ea -Xmx64m");

    assertThat(jvm.chosenHeap(List.of("-Xss1m"), Map.of(), 8L << 30)).isEmpty();
    assertThat(jvm.chosenHeap(List.of(), variables, 8L << 30)).contains(64L << 20);
    assertThat(jvm.chosenHeap(List.of("-Xmx2G"), variables, 8L << 30)).contains(2L << 30);
    assertThat(jvm.chosenHeap(List.of("-XX:MaxHeapSize=9000000"), variables, 8L << 30))
        .contains(9_000_000L);
    assertThat(jvm.chosenHeap(List.of("-XX:MaxRAMPercentage=12.5"), Map.of(), 8L << 30))
        .contains(1L << 30);
  }

  @Test
  void aHeapSizeInTheVariablesOfAWorldIsNotOverridden() {
    JvmCommand jvm = new JvmCommand(Path.of("/jdk"), "a.jar", "Main", List.of(), Optional.empty());
    Map<String, String> variables = Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAMPercentage=70");

    assertThat(jvm.sizedFor(25, 2, 16).command(List.of(), variables))
        .contains("-XX:InitialRAMPercentage=1.500")
        .noneMatch(option -> option.contains("MaxRAMPercentage"));
  }

  @ParameterizedTest
  @CsvSource({
    "-XX:AOTCache=app.aot, -Xshare:auto",
    "-XX:AOTCacheOutput=app.aot, -XX:SharedArchiveFile=/p.jsa",
    "-XX:SharedArchiveFile=own.jsa, -XX:SharedArchiveFile=/p.jsa",
    "-Xshare:on, -XX:SharedArchiveFile=/p.jsa",
    "-Xss8m, -Xss512k",
    "-XX:+AggressiveHeap, -XX:+UseSerialGC",
    "-XX:+UseG1GC, -XX:+UseSerialGC"
  })
  void ourOptionGivesWayWhereverTheUserHasPutTheirs(
      String theirs, String ours, @TempDir Path directory) throws IOException {
    JvmCommand jvm =
        new JvmCommand(
                Path.of("/jdk"),
                "a.jar",
                "Main",
                List.of("-Xss512k"),
                Optional.of(Path.of("/p.jsa")))
            .sizedFor(/* heapPercentage= */ 5, /* jvms= */ 4, /* cores= */ 4);
    Path file =
        Files.writeString(directory.resolve("my options"), "# mine\r\n\"" + theirs + "\"\r\n");

    assertThat(jvm.command(List.of("-Dtext=" + theirs))).contains(ours);
    assertThat(jvm.command(List.of(theirs))).doesNotContain(ours);
    assertThat(jvm.command(List.of("@" + file))).doesNotContain(ours);
    assertThat(jvm.command(List.of(), Map.of("JDK_JAVA_OPTIONS", theirs))).doesNotContain(ours);
  }

  @Test
  void namesTheArchiveBeforeAnyOtherOption() {
    JvmCommand jvm =
        new JvmCommand(
            Path.of("/jdk"), "a.jar", "Main", List.of("-Xmx96m"), Optional.of(Path.of("/p.jsa")));

    assertThat(jvm.command(List.of()))
        .containsExactly(
            "/jdk/bin/java",
            "-XX:SharedArchiveFile=/p.jsa",
            "-Xshare:auto",
            "-Xlog:cds*=off",
            "-XX:+DisplayVMOutputToStderr",
            "-Xmx96m",
            "-cp",
            "a.jar",
            "Main");
  }

  @Test
  @DisplayName("HA-4: a JVM that can't start reports the reason")
  void aJvmThatCannotStartReportsTheReason() throws Exception {
    JvmCommand jvm =
        new JvmCommand(JAVA_HOME, "a.jar", "Main", List.of("-Xmx900000g"), Optional.empty());
    try (Children children = new Children()) {
      String[] command = jvm.command(List.of()).toArray(String[]::new);

      ProcExit exit = Children.exitOf(children.launch(Map.of(), command));

      assertThat(exit.outcome()).isEqualTo(new Exited(1));
      assertThat(String.join(" ", exit.stderrTail())).containsIgnoringCase("heap");
    }
  }

  @Test
  void startsAJvmWithAClassPathThatIsTooLongForTheSystem(@TempDir Path directory) throws Exception {
    Path jar = directory.resolve("a \"quoted\" jar \\ of it");
    String jars = (jar + File.pathSeparator).repeat(200_000 / jar.toString().length());
    JvmCommand jvm =
        new JvmCommand(
            JAVA_HOME,
            jars + System.getProperty("java.class.path"),
            PrintsClassPath.class.getName(),
            List.of(),
            Optional.empty());
    try (Children children = new Children()) {
      String[] command = jvm.command(List.of()).toArray(String[]::new);

      ProcExit exit = Children.exitOf(children.launch(Map.of(), command));

      assertThat(exit).isEqualTo(new ProcExit(new Exited(0), List.of()));
      assertThat(children.nextLine()).isEqualTo(Integer.toString(jvm.classPath().hashCode()));
    }
  }

  /** Prints the hash code of its class path. */
  static final class PrintsClassPath {
    public static void main(String[] args) {
      System.out.println(System.getProperty("java.class.path").hashCode());
    }
  }

  @Test
  void ignoresAMissingArchiveSilently(@TempDir Path directory) throws Exception {
    runsSilently(directory.resolve("missing.jsa"), List.of());
  }

  @Test
  void ignoresAnInvalidArchiveSilently(@TempDir Path directory) throws Exception {
    runsSilently(Files.writeString(directory.resolve("none.jsa"), "none"), List.of());
  }

  @Test
  void ignoresAnArchiveOfAnotherClassPathSilently(@TempDir Path directory) throws Exception {
    Path archive = directory.resolve("other.jsa");
    Path jar = directory.resolve("other.jar");
    try (Children children = new Children()) {
      String jars = JAVA_HOME.resolve("bin/jar").toString();
      String classes = System.getProperty("java.class.path").split(":")[0];
      Children.exitOf(children.launch(Map.of(), jars, "cf", jar.toString(), "-C", classes, "."));
      List<String> dump =
          new JvmCommand(
                  JAVA_HOME,
                  jar.toString(),
                  Silent.class.getName(),
                  List.of("-XX:ArchiveClassesAtExit=" + archive),
                  Optional.empty())
              .command(List.of());
      Children.exitOf(children.launch(Map.of(), dump.toArray(String[]::new)));
    }
    assertThat(archive).exists();

    runsSilently(archive, List.of());
    runsSilently(archive, List.of("-XX:-UseCompressedOops"));
  }

  /** Does nothing. */
  static final class Silent {
    public static void main(String[] args) {}
  }

  private static void runsSilently(Path archive, List<String> options) throws Exception {
    JvmCommand jvm =
        new JvmCommand(
            JAVA_HOME,
            System.getProperty("java.class.path"),
            Silent.class.getName(),
            List.of(),
            Optional.of(archive));
    try (Children children = new Children()) {
      String[] command = jvm.command(options).toArray(String[]::new);

      ProcExit exit = Children.exitOf(children.launch(Map.of(), command));

      assertThat(exit).isEqualTo(new ProcExit(new Exited(0), List.of(), Optional.empty()));
      assertThat(children.stdout()).isEmpty();
    }
  }
}
