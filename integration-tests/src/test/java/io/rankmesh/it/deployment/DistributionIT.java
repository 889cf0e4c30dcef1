package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The unpacked {@code mesh-VERSION.tar.gz}. */
class DistributionIT {
  private static final String VERSION = System.getProperty("mesh.version");
  private static final Pattern LICENCE_ROW = Pattern.compile("(\\S+)\\* .* (\\S+)");

  @TempDir static Path directory;
  private static Path home;

  @BeforeAll
  static void unpack() throws IOException {
    Path parent = Files.createDirectory(directory.resolve("a path with spaces"));
    Path tar = Distribution.directory().resolveSibling("mesh-" + VERSION + ".tar.gz");
    List<String> command = List.of("tar", "-xzf", tar.toString(), "-C", parent.toString());
    try (Program unpacking = Program.start(directory, Map.of(), command)) {
      assertThat(unpacking.awaitExit()).isZero();
    }
    home = parent.resolve("mesh-" + VERSION);
  }

  @Test
  void everyThirdPartyJarIsIdenticalToThePublishedOne() throws IOException {
    Map<Path, List<Path>> published =
        jars(Path.of(System.getProperty("mesh.repository"))).stream()
            .collect(Collectors.groupingBy(Path::getFileName));

    assertThat(jars(home))
        .filteredOn(jar -> !isOurs(jar))
        .isNotEmpty()
        .allSatisfy(jar ->
            assertThat(published.get(jar.getFileName()))
                .anySatisfy(original -> assertThat(Files.mismatch(jar, original)).isEqualTo(-1)));
  }

  @Test
  void everyThirdPartyJarHasALicence() throws IOException {
    List<String> prefixes = new ArrayList<>();
    for (String line : Files.readAllLines(home.resolve("licenses/INDEX.txt"))) {
      Matcher row = LICENCE_ROW.matcher(line);
      if (row.matches()) {
        prefixes.add(row.group(1));
        assertThat(home.resolve(row.group(2))).isNotEmptyFile();
      }
    }

    assertThat(
            jars(home).stream()
                .filter(jar -> !isOurs(jar))
                .map(jar -> jar.getFileName().toString()))
        .isNotEmpty()
        .filteredOn(jar -> prefixes.stream().noneMatch(jar::startsWith))
        .as("jars without a row in mesh-cli/src/main/distribution/licenses/INDEX.txt")
        .isEmpty();
  }

  @Test
  void libHasExactlyTheJarsOnTheClassPath() throws IOException {
    try (JarFile main = new JarFile(home.resolve("mesh.jar").toFile());
        Stream<Path> lib = Files.list(home.resolve("lib"))) {
      String classPath =
          main.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);

      assertThat(lib.filter(Files::isRegularFile).map(jar -> home.relativize(jar).toString()))
          .containsExactlyInAnyOrder(classPath.split(" "));
    }
  }

  /** The tests get these libraries from mesh-cli, and so without those that it excludes. */
  @Test
  void writesMetricsWithoutTheProtobufFormat() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    registry.counter("casts").increment();

    assertThat(registry.scrape()).contains("casts_total 1.0");
  }

  /** Finding a module fails if its jar declares a service provider that it does not contain. */
  @Test
  void ourJarsAreNamedModulesWithoutSplitPackages() throws IOException {
    List<Path> ours = new ArrayList<>(jars(home).stream().filter(DistributionIT::isOurs).toList());
    ours.add(
        Path.of(System.getProperty("mesh.checkout"))
            .resolve("mesh-testkit/target/mesh-testkit-" + VERSION + ".jar"));

    List<ModuleDescriptor> modules =
        ModuleFinder.of(ours.toArray(Path[]::new)).findAll().stream()
            .map(ModuleReference::descriptor)
            .toList();

    assertThat(modules)
        .hasSameSizeAs(ours)
        .allSatisfy(module -> assertThat(module.name()).startsWith("io.rankmesh."));
    assertThat(modules.stream().flatMap(module -> module.packages().stream()))
        .doesNotHaveDuplicates();
  }

  @Test
  @Tag("nightly")
  void runsWithAnArchiveInTheCacheAndWithoutChangingItsFiles() throws IOException {
    List<Path> files = files(home);
    String mesh = home.resolve("bin/mesh").toString();
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME", Distribution.javaHome().toString(),
            "XDG_CACHE_HOME", directory.resolve("cache").toString());

    try (Program first = Program.start(home, environment, List.of(mesh, "version"))) {
      assertThat(first.awaitExit()).isZero();
      assertThat(first.stderr().lines()).singleElement().asString().contains("class data archive");
    }
    String demo =
        """
        timeouts='-Dmesh.host.proc-start-timeout=5m -Dmesh.client.attach-timeout=2m'
        export JDK_JAVA_OPTIONS="$timeouts -Xlog:class+load:file=$XDG_CACHE_HOME/classes-%p.log"
        "$0" demo --slots=1 README.md
        """;
    try (Program second = Program.start(home, environment, List.of("sh", "-c", demo, mesh))) {
      assertThat(second.awaitExit()).isZero();
      assertThat(second.stdout().text()).contains("The most frequent of");
    }

    assertThat(files(home)).isEqualTo(files);
    // "top" is the created archive; the base is the JDK's own.
    assertThat(classLoadingLogs())
        .as("the command and two procs")
        .hasSize(3)
        .allSatisfy(log -> assertThat(log).content().contains("shared objects file (top)"));
  }

  private static List<Path> classLoadingLogs() throws IOException {
    return files(directory.resolve("cache")).stream()
        .filter(file -> file.getFileName().toString().startsWith("classes-"))
        .toList();
  }

  private static boolean isOurs(Path jar) {
    return jar.getFileName().toString().startsWith("mesh");
  }

  private static List<Path> jars(Path root) throws IOException {
    return files(root).stream().filter(file -> file.toString().endsWith(".jar")).toList();
  }

  private static List<Path> files(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.sorted().toList();
    }
  }
}
