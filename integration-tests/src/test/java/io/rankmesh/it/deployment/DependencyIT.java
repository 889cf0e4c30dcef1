package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.consumer.GreetingProgram;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Documentation;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Projects outside this build that depend on mesh-cluster, with and without other libraries. */
@Tag("ecosystem")
class DependencyIT {
  private static final String MESH = dependency("io.rankmesh", "mesh-cluster", "@VERSION@");
  private static final String TESTKIT =
      dependency("com.typesafe.akka", "akka-actor-testkit-typed_2.13", "2.8.5");

  @TempDir Path directory;

  @Test
  void aProjectNeedsNoOtherDependencyAndGetsNoUnusedOne() throws Exception {
    assertThat(runs("", dependencies(MESH)).classPath())
        .contains("/at/yawk/lz4/")
        .doesNotContain("lz4-java-1.8", "/org/lmdbjava/", "/com/github/jnr/", "/org/ow2/asm/");
  }

  @Test
  void akkasTestkitCanPrecedeTheMesh() throws Exception {
    runs("", dependencies(TESTKIT + MESH));
  }

  @Test
  void aProjectCanUseOlderVersionsOfJacksonAndSlf4j() throws Exception {
    String slf4j = dependency("com.typesafe.akka", "akka-slf4j_2.13", "2.8.5");
    runs("", bom("com.fasterxml.jackson", "jackson-bom", "2.18.2") + dependencies(slf4j + MESH));
  }

  @Test
  void aProjectWithAJacksonThatIsTooOldLearnsHowToReplaceIt() throws Exception {
    String old = dependency("com.typesafe.akka", "akka-serialization-jackson_2.13", "2.8.5");
    ConsumerProject project = new ConsumerProject(directory, "", dependencies(old + MESH));
    try (Program program = project.run(GreetingProgram.class)) {
      assertThat(program.awaitExit()).isNotZero();
      assertThat(program.stderr().text())
          .contains("Rankmesh needs Jackson 2.18 or later, found 2.13.5; import", "mesh-bom");
    }
  }

  @Test
  void theMeshRunsInASpringBootProject() throws Exception {
    String parent =
        """
        <parent>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-starter-parent</artifactId>
          <version>4.2.0</version>
        </parent>
        """;
    String starter =
        """
        <dependency>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-starter</artifactId>
        </dependency>
        """;
    runs(parent, dependencies(starter + MESH));
  }

  @Test
  void meshBomSetsTheVersionsAsDocumented() throws Exception {
    String documented = Documentation.blocks("docs/how-to/embed.md", "xml").get(0);
    String withoutVersion = TESTKIT.replaceAll("<version>[^<]*</version>", "");
    int end = documented.lastIndexOf("</dependencies>");
    runs("", documented.substring(0, end) + withoutVersion + documented.substring(end));
  }

  @Test
  void meshBomReplacesTheLz4OfAkkasSerializer() throws Exception {
    String serializer = dependency("com.typesafe.akka", "akka-serialization-jackson_2.13", "2.8.5");
    String pom = bom("io.rankmesh", "mesh-bom", "@VERSION@") + dependencies(serializer + MESH);
    assertThat(classPath(pom)).contains("/at/yawk/lz4/").doesNotContain("lz4-java-1.8");
  }

  private String classPath(String pom) throws Exception {
    return new ConsumerProject(directory, "", pom).classPath();
  }

  private ConsumerProject runs(String parent, String rest) throws Exception {
    ConsumerProject project = new ConsumerProject(directory, parent, rest);
    try (Program program = project.run(GreetingProgram.class)) {
      assertThat(program.awaitExit()).isZero();
      assertThat(program.stdout().lines()).contains("Hi Ann from 0", "Hi Ann from 1");
    }
    return project;
  }

  private static String dependencies(String all) {
    return "<dependencies>" + all + "</dependencies>";
  }

  private static String bom(String group, String artifact, String version) {
    String imported =
        dependency(group, artifact, version)
            .replace("</version>", "</version><type>pom</type><scope>import</scope>");
    return "<dependencyManagement>" + dependencies(imported) + "</dependencyManagement>";
  }

  private static String dependency(String group, String artifact, String version) {
    return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>"
        .formatted(group, artifact, version);
  }
}
