package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Maven project outside this build. Gets the libraries as they are published: from a repository
 * with the jars and POMs of this checkout.
 */
public final class ConsumerProject {
  /** Artery's warning when a peer stops its TCP actors before they have closed a connection. */
  static final String RESET_BY_EXITING_PEER =
      "Upstream failed, cause: StreamTcpException: The connection closed with error";

  private static final String VERSION = System.getProperty("mesh.version");
  private static final String SOURCES = "integration-tests/src/test/java/io/rankmesh/it/consumer";
  private static final List<String> MODULES =
      List.of(
          ".",
          "mesh-bom",
          "mesh-protocol",
          "mesh-agent",
          "mesh-system",
          "mesh-cluster",
          "mesh-testkit",
          "mesh-compute",
          "mesh-http",
          "mesh-bootstrap");
  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");
  private static final Pattern OWN_ARTIFACT =
      Pattern.compile("^  <artifactId>(.*)</artifactId>", Pattern.MULTILINE);

  /**
   * The projects of one fork share the libraries that Maven copies, because that takes most of the
   * time. Forks run side by side, and would delete the jars of each other's builds.
   */
  private static final Path LOCAL_REPOSITORY = Path.of(System.getProperty("mesh.forkRepository"));

  private static final String SETTINGS =
      """
      <settings>
        <profiles>
          <profile>
            <id>published</id>
            <repositories>%1$s</repositories>
            <pluginRepositories>%2$s</pluginRepositories>
          </profile>
        </profiles>
        <activeProfiles><activeProfile>published</activeProfile></activeProfiles>
      </settings>
      """;

  private static final String REPOSITORY =
      """
      <%1$s>
        <id>%2$s</id>
        <url>%3$s</url>
        <releases><enabled>%4$s</enabled><checksumPolicy>ignore</checksumPolicy></releases>
        <snapshots><enabled>%5$s</enabled><checksumPolicy>ignore</checksumPolicy></snapshots>
      </%1$s>
      """;

  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>com.example</groupId>
        <artifactId>consumer</artifactId>
        <version>1</version>
        %s
        <properties><maven.compiler.release>25</maven.compiler.release></properties>
        <build><plugins>
          <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
          <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
          <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
          <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
          %s
        </plugins></build>
      </project>
      """;

  private final Path checkout;
  private final Path directory;

  /**
   * Creates a project with the programs of {@code io.rankmesh.it.consumer}.
   *
   * @param checkout a built checkout
   * @param dependencies the elements of the POM that declare its parent and its dependencies
   */
  ConsumerProject(Path checkout, Path directory, String dependencies, String... plugins)
      throws IOException {
    this(checkout, directory);
    Files.writeString(
        directory.resolve("pom.xml"), POM.formatted(dependencies, String.join("", plugins)));
    addSource("embedding/EmbeddingProgram.java");
    addSource("GreetingProgram.java");
  }

  /** Copies a project of a built checkout, such as {@code examples/shop}. */
  static ConsumerProject copyOf(Path checkout, String project, Path directory) throws IOException {
    Path source = checkout.resolve(project);
    try (Stream<Path> files = Files.walk(source.resolve("src"))) {
      Stream.concat(files.filter(Files::isRegularFile), Stream.of(source.resolve("pom.xml")))
          .forEach(file -> copy(file, directory.resolve(source.relativize(file).toString())));
    }
    return new ConsumerProject(checkout, directory);
  }

  private ConsumerProject(Path checkout, Path directory) throws IOException {
    this.checkout = checkout;
    this.directory = directory;
    forgetPublished();
    Path published = directory.resolve("published");
    for (String module : MODULES) {
      publish(published, checkout.resolve(module));
    }
    Path installed = Path.of(System.getProperty("mesh.repository"));
    Files.writeString(
        directory.resolve("settings.xml"),
        SETTINGS.formatted(
            repository("repository", "published", published, false, true)
                + repository("repository", "installed", installed, true, false),
            repository("pluginRepository", "installed", installed, true, false)));
  }

  /** Maven does not replace a snapshot that it has copied today. */
  private static void forgetPublished() throws IOException {
    Path copies = LOCAL_REPOSITORY.resolve("io/rankmesh");
    if (Files.exists(copies)) {
      try (Stream<Path> files = Files.walk(copies)) {
        files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
      }
    }
  }

  private static String repository(
      String element, String id, Path files, boolean hasReleases, boolean hasSnapshots) {
    return REPOSITORY.formatted(element, id, files.toUri(), hasReleases, hasSnapshots);
  }

  /** Adds the POM of a module and its jar, if it has one, to a repository. */
  private static void publish(Path repository, Path module) throws IOException {
    String artifact = artifact(module);
    Path target = repository.resolve("io/rankmesh").resolve(artifact).resolve(VERSION);
    Files.createDirectories(target);
    String name = artifact + "-" + VERSION;
    Files.copy(module.resolve("pom.xml"), target.resolve(name + ".pom"));
    Path jar = module.resolve("target").resolve(name + ".jar");
    if (Files.exists(jar)) {
      Files.copy(jar, target.resolve(name + ".jar"));
    }
  }

  /** Returns the artifact ids of a checkout's parent POM and modules. */
  static List<String> artifacts(Path checkout) throws IOException {
    List<String> artifacts = new ArrayList<>(List.of(artifact(checkout)));
    Matcher modules = MODULE.matcher(Files.readString(checkout.resolve("pom.xml")));
    while (modules.find()) {
      artifacts.add(artifact(checkout.resolve(modules.group(1))));
    }
    return artifacts;
  }

  private static String artifact(Path module) throws IOException {
    String pom = Files.readString(module.resolve("pom.xml"));
    return OWN_ARTIFACT.matcher(pom).results().findFirst().orElseThrow().group(1);
  }

  /** Generates the Pekko edition of a checkout, and builds the libraries that a project needs. */
  static void buildPekkoEdition(Path checkout, Path edition) {
    await(
        Program.start(
            checkout,
            Map.of(),
            List.of(
                java(),
                "-XX:TieredStopAtLevel=1",
                "scripts/PekkoEdition.java",
                ".",
                edition.toString())));
    maven(
        edition,
        "-Dmaven.repo.local=" + System.getProperty("mesh.repository"),
        "-DskipTests",
        "-Dmaven.test.skip",
        "-pl",
        "mesh-compute",
        "-am",
        "package");
  }

  /** Adds a file of {@code io.rankmesh.it.consumer}. */
  void addSource(String source) {
    copy(
        checkout.resolve(SOURCES).resolve(source),
        directory.resolve("src/main/java").resolve(source));
  }

  /** Builds the project, and returns the file names of its dependencies. */
  List<String> build() throws IOException {
    maven(
        directory,
        "-gs",
        "settings.xml",
        "-Dmaven.repo.local=" + LOCAL_REPOSITORY,
        "package",
        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies");
    try (Stream<Path> jars = Files.list(directory.resolve("target/dependency"))) {
      return jars.map(jar -> jar.getFileName().toString()).toList();
    }
  }

  Program run(String mainClass, String... options) {
    String classPath = "target/classes" + File.pathSeparator + "target/dependency/*";
    return start(
        Stream.concat(Stream.of(options), Stream.of("-cp", classPath, mainClass))
            .toArray(String[]::new));
  }

  /**
   * Runs a main class with arguments, on the libraries that the project has put into a directory.
   */
  Program run(String libraries, List<String> command) {
    String classPath = "target/classes" + File.pathSeparator + libraries + "/*";
    return start(
        Stream.concat(Stream.of("-cp", classPath), command.stream()).toArray(String[]::new));
  }

  Program runJar() {
    return start("-jar", "target/consumer-1.jar");
  }

  private Program start(String... arguments) {
    List<String> command = new ArrayList<>(List.of(java(), Distribution.ALLOW_UNSAFE));
    command.addAll(Distribution.quickStart());
    command.addAll(List.of(arguments));
    return Program.start(directory, Map.of(), command);
  }

  private static String java() {
    return Distribution.javaHome().resolve("bin/java").toString();
  }

  private static void maven(Path directory, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("mesh.maven"), "bin/mvn").toString());
    command.add("-B");
    command.addAll(List.of(arguments));
    Map<String, String> variables =
        Map.of(
            "JAVA_HOME",
            Distribution.javaHome().toString(),
            "MAVEN_OPTS",
            String.join(" ", Distribution.QUICK_START)
                + " "
                + System.getenv().getOrDefault("MAVEN_OPTS", ""));
    await(Program.start(directory, variables, command));
  }

  private static void await(Program started) {
    try (Program program = started) {
      assertThat(program.awaitExit()).as(program::toString).isZero();
    }
  }

  /** Copies the classes of a package of the tests. */
  public static void copyPackage(Class<?> main, Path classes) throws IOException {
    Path source = Path.of(System.getProperty("mesh.testClasses"));
    Path directory = source.resolve(main.getPackageName().replace('.', '/'));
    try (Stream<Path> files = Files.list(directory)) {
      files
          .filter(Files::isRegularFile)
          .forEach(file -> copy(file, classes.resolve(source.relativize(file).toString())));
    }
  }

  private static void copy(Path from, Path to) {
    try {
      Files.createDirectories(to.getParent());
      Files.copy(from, to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
