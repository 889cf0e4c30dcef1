package io.rankmesh.it.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.deployment.ConsumerProject;
import io.rankmesh.it.program.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Marker;

/** Runs a jar that has a logback.xml and contains an old SLF4J, and classes without the file. */
@Tag("ecosystem")
class LoggingIT {
  private static final String LOGBACK_XML =
      """
      <configuration>
        <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
          <encoder class="%s"/>
        </appender>
        <logger name="app.silenced" level="OFF"/>
        <root level="DEBUG"><appender-ref ref="OUT"/></root>
      </configuration>
      """
          .formatted(LoggingProgram.OwnEncoder.class.getName());

  @TempDir Path directory;
  private String jar;

  @BeforeEach
  void buildJar() throws IOException {
    Path classes = directory.resolve("classes");
    ConsumerProject.copyPackage(LoggingProgram.class, classes);
    Files.writeString(classes.resolve("logback.xml"), LOGBACK_XML);
    Path metadata = Files.createDirectories(classes.resolve("META-INF/maven/org.slf4j/slf4j-api"));
    Files.writeString(metadata.resolve("pom.properties"), "artifactId=slf4j-api\nversion=1.7.36");
    try (InputStream library = Marker.class.getResourceAsStream("Marker.class")) {
      Files.copy(
          library, Files.createDirectories(classes.resolve("org/slf4j")).resolve("Marker.class"));
    }
    jar = directory.resolve("app.jar").toString();
    jar("cfe", jar, LoggingProgram.class.getName(), "-C", classes.toString(), ".");
  }

  private static void jar(String... arguments) {
    assertThat(ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  @Test
  @DisplayName("the file applies to the driver and all procs, but Akka stays quiet")
  void appliesOnANewMesh() {
    try (Program run = Program.mesh("run", "--port=0", jar, "local", "jvm")) {
      assertThat(run.awaitExit()).isZero();
      assertThat(withoutProgress(run))
          .containsExactlyInAnyOrder("<app> in driver", "<app> in local", "jvm[0] | <app> in jvm");
      assertThat(run.stderr().text()).containsOnlyOnce("instead of 1.7.36");
    }
  }

  @Test
  @DisplayName(
      "an application's Log4j 2 takes the place of Logback, in the driver and in JVM procs")
  void keepsAnotherProvider() throws IOException {
    Path classes = directory.resolve("with-log4j");
    ConsumerProject.copyPackage(LoggingProgram.class, classes);
    Files.writeString(
        classes.resolve("log4j2.xml"),
        """
        <Configuration>
          <Appenders><Console name="out"><PatternLayout pattern="log4j: %m%n"/></Console></Appenders>
          <Loggers>
            <Root level="off"/>
            <Logger name="app" level="error"><AppenderRef ref="out"/></Logger>
          </Loggers>
        </Configuration>
        """);
    String libraries =
        PrivateDirectory.list(Path.of("target/log4j").toAbsolutePath(), "*.jar").stream()
            .map(library -> library.toUri().toString())
            .collect(Collectors.joining("\n  "));
    Path manifest =
        Files.writeString(directory.resolve("manifest"), "Class-Path: " + libraries + "\n");
    jar("cfm", jar, manifest.toString(), "-C", classes.toString(), ".");

    try (Program run = Program.mesh("run", "--port=0", jar, "jvm")) {
      assertThat(run.awaitExit()).isZero();
      assertThat(run.stdout().lines())
          .containsExactly("log4j: in driver", "jvm[0] | log4j: in jvm");
      assertThat(run.stderr().text()).doesNotContain("SLF4J");
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("the file applies to procs with shipped code")
  void appliesOnARunningMesh() {
    RunningMesh mesh = RunningMesh.shared();
    try (Program run = Program.mesh("run", "--seed", mesh.seed(), jar, "jvm")) {
      assertThat(run.awaitExit()).isZero();
      assertThat(withoutProgress(run))
          .containsExactlyInAnyOrder("<app> in driver", "jvm[0] | <app> in jvm");
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("without the file, INFO events of the application are shown, and no others")
  void showsInfoByDefault() throws IOException {
    Path classes = directory.resolve("plain");
    ConsumerProject.copyPackage(LoggingProgram.class, classes);

    try (Program run = Program.mesh("run", "--port=0", classes.toString(), "local", "jvm")) {
      assertThat(run.awaitExit()).isZero();
      assertThat(run.stderr().lines())
          .filteredOn(line -> line.matches(".* (INFO|DEBUG) .*") && !line.contains("not live yet"))
          .map(line -> line.substring(line.lastIndexOf(" in ") + 1))
          .containsExactlyInAnyOrder("in driver", "in local", "in jvm");
    }
  }

  /** A slow machine makes the driver report the progress of a world. */
  private static List<String> withoutProgress(Program run) {
    return run.stdout().lines().stream()
        .filter(line -> !line.startsWith("<io.rankmesh.progress>") && !line.startsWith(" "))
        .toList();
  }
}
