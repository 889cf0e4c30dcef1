package io.rankmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import io.rankmesh.testing.Documentation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewCommandTest {
  @TempDir Path directory;

  @Test
  void createsAProjectWithItsName() throws IOException {
    Path project = directory.resolve("pi-job");

    assertThat(Main.run("new", project.toString())).isZero();

    assertThat(project.resolve("src/test/java/com/example/AppTest.java")).exists();
    assertThat(Files.readString(project.resolve("pom.xml")))
        .contains("<artifactId>pi-job</artifactId>")
        .as("another Logback than that of the mesh would cause a warning")
        .contains("<version>" + Logger.class.getPackage().getImplementationVersion() + "</version>")
        .doesNotContain("@VERSION@");
    assertThat(Files.readString(project.resolve("src/main/java/com/example/App.java")))
        .contains("named(\"pi-job\")");
  }

  @Test
  @DisplayName("a new project is a job, or an actor on request")
  void createsAJobOrAnActor() throws IOException {
    String sources = "src/main/java/com/example";
    Path job = directory.resolve("job");
    Path actor = directory.resolve("actor");

    Main.run("new", job.toString());
    Main.run("new", "--actor", actor.toString());

    assertThat(job.resolve(sources).toFile().list()).containsExactly("App.java");
    assertThat(Files.readAllLines(job.resolve(sources + "/App.java")))
        .filteredOn(line -> line.startsWith("import"))
        .allMatch(line -> line.matches("import io\\.rankmesh(\\.compute)?\\.\\w+;"));
    assertThat(actor.resolve(sources).toFile().list()).containsOnly("App.java", "Sampler.java");
  }

  @Test
  void leavesAnExistingDirectoryAsItIs() {
    assertThat(Main.run("new", directory.toString())).isNotZero();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theCodeInItsDocumentationIsThatOfTheProject() throws IOException {
    Main.run("new", directory.resolve("my-app").toString());
    Main.run("new", "--actor", directory.resolve("my-actor").toString());
    try (Stream<Path> files = Files.walk(directory)) {
      Documentation.assertJavaIsPartOf(
          "docs/tutorial/first-program.md",
          files.filter(Files::isRegularFile).toArray(Path[]::new));
    }
  }
}
