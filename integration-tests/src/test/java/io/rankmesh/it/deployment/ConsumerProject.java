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
import java.util.stream.Stream;

/**
 * A Maven project outside this build. Gets the libraries as they are published: from a repository
 * with the jars and POMs of this checkout.
 */
public final class ConsumerProject {
  private static final String VERSION = System.getProperty("mesh.version");
  private static final Path CHECKOUT = Path.of(System.getProperty("mesh.checkout"));

  /** All projects share the libraries that Maven copies, because that takes most of the time. */
  private static final Path LOCAL_REPOSITORY =
      Path.of(System.getProperty("mesh.scratch"), "consumer-repository").toAbsolutePath();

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
        %s
        <groupId>com.example</groupId>
        <artifactId>consumer</artifactId>
        <version>1</version>
        %s
      </project>
      """;

  private final Path directory;

  /**
   * Creates a project.
   *
   * @param parent the {@code parent} element of its POM, or nothing
   * @param rest the other elements of its POM; {@code @VERSION@} is the version of the mesh
   */
  ConsumerProject(Path directory, String parent, String rest) throws IOException {
    this.directory = directory;
    Files.writeString(
        directory.resolve("pom.xml"), POM.formatted(parent, rest.replace("@VERSION@", VERSION)));
    forgetPublished();
    Path published = directory.resolve("published");
    publish(published, "rankmesh", CHECKOUT);
    for (String module :
        List.of(
            "mesh-bom",
            "mesh-protocol",
            "mesh-agent",
            "mesh-system",
            "mesh-cluster",
            "mesh-testkit")) {
      publish(published, module, CHECKOUT.resolve(module));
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
  private static void publish(Path repository, String artifact, Path module) throws IOException {
    Path target = repository.resolve("io/rankmesh").resolve(artifact).resolve(VERSION);
    Files.createDirectories(target);
    String name = artifact + "-" + VERSION;
    Files.copy(module.resolve("pom.xml"), target.resolve(name + ".pom"));
    Path jar = module.resolve("target").resolve(name + ".jar");
    if (Files.exists(jar)) {
      Files.copy(jar, target.resolve(name + ".jar"));
    }
  }

  /** Runs a program that was compiled with this build on the class path of the project. */
  Program run(Class<?> main) throws IOException {
    Path classes = directory.resolve("classes");
    copyPackage(main, classes);
    String classPath = classes + File.pathSeparator + classPath();
    String java = Distribution.javaHome().resolve("bin/java").toString();
    List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1"));
    command.addAll(Distribution.timeouts());
    command.addAll(List.of("-cp", classPath, main.getName()));
    return Program.start(directory, Map.of(), command);
  }

  /** Returns the class path that Maven resolves for tests of the project. */
  String classPath() throws IOException {
    Path result = directory.resolve("class-path");
    maven(
        "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath",
        "-Dmdep.outputFile=" + result);
    return Files.readString(result);
  }

  /** Runs Maven in the directory of the project. */
  private void maven(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("mesh.maven"), "bin/mvn").toString());
    command.addAll(List.of("-B", "-gs", "settings.xml"));
    command.add("-Dmaven.repo.local=" + LOCAL_REPOSITORY);
    command.addAll(List.of(arguments));
    Map<String, String> jdk = Map.of("JAVA_HOME", Distribution.javaHome().toString());
    try (Program program = Program.start(directory, jdk, command)) {
      assertThat(program.awaitExit()).isZero();
    }
  }

  /** Copies the classes of a package of the tests. */
  public static void copyPackage(Class<?> main, Path classes) throws IOException {
    Path source = Path.of(System.getProperty("mesh.testClasses"));
    Path directory = source.resolve(main.getPackageName().replace('.', '/'));
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(file -> copy(file, classes.resolve(source.relativize(file).toString())));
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
