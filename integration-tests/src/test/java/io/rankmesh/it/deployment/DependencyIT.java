package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.consumer.embedding.EmbeddingProgram;
import io.rankmesh.it.consumer.embedding.PersistentProgram;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Documentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applications outside this build that add the mesh as docs/how-to/embed.md describes. */
@Tag("ecosystem")
class DependencyIT {
  private static final Path CHECKOUT = Path.of(System.getProperty("mesh.checkout"));
  private static final String MAIN = EmbeddingProgram.class.getName();
  private static final String LOGBACK = dependency("ch.qos.logback", "logback-classic", "1.2.11");
  private static final String NEW_LOGBACK =
      dependency("ch.qos.logback", "logback-classic", "1.5.18");

  private static final String BOOT_PARENT =
      """
      <parent>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-parent</artifactId>
        <version>4.2.1</version>
      </parent>
      """;

  private static final String BOOT_PLUGIN =
      """
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <configuration><mainClass>%s</mainClass></configuration>
      </plugin>
      """
          .formatted(MAIN);

  private static final String SHADE_PLUGIN =
      """
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions><execution>
          <goals><goal>shade</goal></goals>
          <configuration><transformers>
            <transformer implementation="%1$s.AppendingTransformer">
              <resource>reference.conf</resource>
            </transformer>
            <transformer implementation="%1$s.ServicesResourceTransformer"/>
            <transformer implementation="%1$s.ManifestResourceTransformer">
              <mainClass>%2$s</mainClass>
            </transformer>
          </transformers></configuration>
        </execution></executions>
      </plugin>
      """
          .formatted("org.apache.maven.plugins.shade.resource", MAIN);

  @TempDir static Path edition;
  @TempDir Path directory;

  @Test
  @DisplayName("an application keeps its logging and its Akka, even the oldest that is supported")
  void runsOnTheAkkaOfTheApplication() throws Exception {
    assertRunsOnAkka("2.6.21");
  }

  @ParameterizedTest(name = "Akka {0}")
  @Tag("nightly")
  @ValueSource(strings = {"2.8.5", "2.8.8"})
  void runsOnFurtherVersionsOfAkka(String akka) throws Exception {
    assertRunsOnAkka(akka);
  }

  private void assertRunsOnAkka(String akka) throws Exception {
    ConsumerProject project =
        new ConsumerProject(CHECKOUT, directory, documented(CHECKOUT, akka, "2.13", LOGBACK));

    List<String> jars = project.build();

    assertThat(jars)
        .filteredOn(jar -> jar.startsWith("akka-"))
        .isNotEmpty()
        .allMatch(jar -> jar.endsWith("-" + akka + ".jar"));
    assertThat(jars).anyMatch(jar -> jar.startsWith("slf4j-api-1.7."));
    assertThat(jars).noneMatch(jar -> jar.startsWith("lz4-java-1.8."));
    succeeds(project.run(MAIN));
  }

  @Test
  void runsOnPekko() throws Exception {
    assertRunsOnPekko("1.7.1", "2.13");
  }

  @Test
  @Tag("nightly")
  void runsOnTheOldestPekkoWithScala3() throws Exception {
    assertRunsOnPekko("1.1.3", "3");
  }

  private void assertRunsOnPekko(String pekko, String scala) throws Exception {
    buildEdition();
    String pom = withJackson("2.22.1", documented(edition, pekko, scala, NEW_LOGBACK));
    ConsumerProject project = new ConsumerProject(edition, directory, pom);

    assertThat(project.build())
        .filteredOn(jar -> jar.matches("(akka|pekko)-.*"))
        .isNotEmpty()
        .allMatch(
            jar -> jar.startsWith("pekko-") && jar.endsWith("_%s-%s.jar".formatted(scala, pekko)));
    succeeds(project.run(MAIN));
  }

  @Test
  void aPersistentMemberKeepsItsWritesOnTheOldestAkka() throws Exception {
    String persistence = dependency("com.typesafe.akka", "akka-persistence-typed_2.13", "2.6.21");
    assertKeepsWrites(CHECKOUT, documented(CHECKOUT, "2.6.21", "2.13", LOGBACK + persistence));
  }

  @Test
  void aPersistentMemberKeepsItsWritesOnPekko() throws Exception {
    buildEdition();
    String persistence = dependency("org.apache.pekko", "pekko-persistence-typed_2.13", "1.7.0");
    assertKeepsWrites(edition, documented(edition, "1.7.0", "2.13", NEW_LOGBACK + persistence));
  }

  /** The mesh stops and replaces a member through internal API, which any version may change. */
  private void assertKeepsWrites(Path checkout, String pom) throws Exception {
    ConsumerProject project = new ConsumerProject(checkout, directory, pom);
    project.addSource("embedding/PersistentProgram.java");
    project.build();

    try (Program program = project.run(PersistentProgram.class.getName())) {
      assertThat(program.awaitExit()).as(program::toString).isZero();
      assertThat(program.stdout().text())
          .contains("after a restart: 100 events", "after a bad message: 102 events");
    }
  }

  @Test
  @Tag("nightly")
  void theEditionsShareNoArtifact() throws Exception {
    buildEdition();
    assertThat(ConsumerProject.artifacts(edition))
        .hasSameSizeAs(ConsumerProject.artifacts(CHECKOUT))
        .doesNotContainAnyElementsOf(ConsumerProject.artifacts(CHECKOUT));
  }

  private static void buildEdition() {
    if (!Files.exists(edition.resolve("pom.xml"))) {
      ConsumerProject.buildPekkoEdition(CHECKOUT, edition);
    }
  }

  @Test
  @Tag("nightly")
  void runsFromASpringBootJar() throws Exception {
    String starter = dependency("org.springframework.boot", "spring-boot-starter", "4.2.1");
    String pom = BOOT_PARENT + documented(CHECKOUT, "2.8.5", "2.13", starter);
    ConsumerProject project = new ConsumerProject(CHECKOUT, directory, pom, BOOT_PLUGIN);

    project.build();

    succeeds(project.runJar());
  }

  @Test
  @Tag("nightly")
  void runsFromAShadedJarWithTheOldestJackson() throws Exception {
    String pom = withJackson("2.18.2", documented(CHECKOUT, "2.8.5", "2.13", LOGBACK));
    ConsumerProject project = new ConsumerProject(CHECKOUT, directory, pom, SHADE_PLUGIN);

    assertThat(project.build()).contains("jackson-databind-2.18.2.jar");
    succeeds(project.runJar());
  }

  @Test
  @Tag("nightly")
  void anApplicationWithAJacksonThatIsTooOldLearnsHowToReplaceIt() throws Exception {
    String pom = withJackson("2.13.5", documented(CHECKOUT, "2.8.5", "2.13", LOGBACK));
    ConsumerProject project = new ConsumerProject(CHECKOUT, directory, pom);
    project.build();

    try (Program program = project.run(MAIN)) {
      assertThat(program.awaitExit()).isNotZero();
      assertThat(program.stderr().text())
          .contains("Rankmesh needs Jackson 2.18 or later, found 2.13.5; import", "mesh-bom");
    }
  }

  private static void succeeds(Program started) {
    try (Program program = started) {
      assertThat(program.awaitExit()).isZero();
      String log = program.stdout().text() + program.stderr().text();
      assertThat(log)
          .contains("local: Hi Ann from 1, sums [3, 3]", "jvm: Hi Ann from 1, sums [3, 3]");
      assertThat(log.lines()).filteredOn(DependencyIT::isNoise).isEmpty();
    }
  }

  /**
   * Akka itself warns of late heartbeats on a busy machine, of any peer that has exited 3 s before
   * the shutdown, and in 2.8.8 of a missing licence key.
   */
  private static boolean isNoise(String line) {
    return line.matches(".*(WARN|ERROR|rankmesh.*dead letters).*")
        && !line.contains(ConsumerProject.RESET_BY_EXITING_PEER)
        && !line.matches(".*(heartbeat|after shutdown.*StopQuarantinedSignal|Dev use only).*");
  }

  /** Returns the documented elements of a POM, with {@code mesh-compute} and further libraries. */
  private static String documented(Path checkout, String akka, String scala, String libraries) {
    return Documentation.blocks(checkout.resolve("docs/how-to/embed.md").toString(), "xml")
        .get(0)
        .replaceAll("\\$\\{(akka|pekko)\\.version}", akka)
        .replace("${scala.binary.version}", scala)
        .replace("mesh-cluster", "mesh-compute")
        .replaceFirst("</dependencies>\\s*$", libraries + "</dependencies>");
  }

  /** The first BOM of a POM takes precedence. */
  private static String withJackson(String version, String pom) {
    String bom =
        dependency("com.fasterxml.jackson", "jackson-bom", version)
            .replace("</version>", "</version><type>pom</type><scope>import</scope>");
    return pom.replaceFirst("<dependencies>", "<dependencies>" + bom);
  }

  private static String dependency(String group, String artifact, String version) {
    return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>"
        .formatted(group, artifact, version);
  }
}
