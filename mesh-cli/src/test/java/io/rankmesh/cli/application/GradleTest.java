package io.rankmesh.cli.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles a project with the installed Gradle, without a network. */
@Tag("nightly")
class GradleTest {
  private static final String MAIN = "public static void main(String[] args) {}";

  @TempDir Path directory;

  @Test
  @DisplayName("the root of a Gradle build yields its application, with its dependencies")
  void compilesTheApplicationOfABuildWithSeveralProjects() throws Exception {
    Path gradle = Prerequisites.program("gradle", "too old; install Gradle 7.3 or later");
    Path home = directory.resolve("home");
    write("gradlew", "exec '%s' --offline --gradle-user-home '%s' \"$@\"".formatted(gradle, home));
    write(
        "gradle.properties",
        "org.gradle.configuration-cache=true\norg.gradle.jvmargs=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    write("settings.gradle", "include 'app', 'model', 'broken'");
    write("broken/build.gradle", "plugins { id 'java' }");
    write("broken/src/main/java/Broken.java", "the application does not depend on this");
    write("model/build.gradle", "plugins { id 'java-library' }");
    write("model/src/main/java/Model.java", "public class Model {}");
    write(
        "app/build.gradle",
        """
        plugins { id 'application' }
        dependencies { implementation project(':model') }
        application { mainClass = 'Train' }
        """);
    write("app/src/main/java/Train.java", "public class Train extends Model { " + MAIN + " }");
    write("app/src/main/java/Tool.java", "public class Tool { " + MAIN + " }");
    write("app/src/main/resources/weights.txt", "1 2 3");

    Application application =
        Application.of(
            new Launch(
                directory.resolve("a build"),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                List.of()));

    assertThat(application.mainClass()).isEqualTo("Train");
    assertThat(application.classPath()).allMatch(Files::exists);
    try (URLClassLoader loader = ClassPath.loader(application.classPath())) {
      assertThat(loader.loadClass("Train").getSuperclass().getName()).isEqualTo("Model");
      assertThat(loader.getResourceAsStream("weights.txt")).hasContent("1 2 3");
    }
    Waiting.until("the exit of Gradle's daemon", () -> !hasDaemon(home));
  }

  /** The log of a daemon is named after its PID. */
  private static boolean hasDaemon(Path home) {
    try (Stream<Path> files = Files.walk(home.resolve("daemon"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("daemon-\\d+\\.out\\.log"))
          .flatMap(name -> ProcessHandle.of(Long.parseLong(name.replaceAll("\\D", ""))).stream())
          .anyMatch(daemon -> daemon.info().command().isPresent()); // a zombie has none
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(String name, String content) throws IOException {
    Path file = directory.resolve("a build").resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
  }
}
