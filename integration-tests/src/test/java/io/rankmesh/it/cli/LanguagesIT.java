package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles Kotlin and Scala programs, which send their values to a JVM proc with shipped code. */
@Tag("nightly")
class LanguagesIT {
  private static final Path COMPILERS = Path.of("target/compilers").toAbsolutePath();
  private static final Path SOURCES = Path.of("src/test/resources/languages").toAbsolutePath();
  private static final String UNCHANGED = "all values are unchanged";

  @TempDir private Path directory;

  @Test
  @DisplayName("VA-2: Kotlin's data classes arrive unchanged, with Jackson's module for Kotlin")
  void kotlinValuesArriveUnchanged() throws IOException {
    Path app = directory.resolve("app.jar");
    compile(
        "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
        List.of("-no-stdlib", "-no-reflect", "-jvm-target", "25", "-d", app.toString()),
        "Values.kt");
    String module = "com.fasterxml.jackson.module.kotlin.KotlinModule";
    Files.writeString(settings(), "akka.serialization.jackson.jackson-modules += " + module);
    jar("uf", app.toString(), "-C", directory.toString(), "application.conf");

    assertThat(
            run(
                app,
                "languages.ValuesKt",
                "kotlin-stdlib",
                "kotlin-reflect",
                "jackson-module-kotlin"))
        .contains(UNCHANGED);
  }

  @Test
  @DisplayName("VA-2: Scala's collections and case classes arrive unchanged")
  void scalaValuesArriveUnchanged() throws IOException {
    Path app = directory.resolve("app.jar");
    compile("scala.tools.nsc.Main", List.of("-d", app.toString()), "Values.scala");
    Files.createFile(settings());

    assertThat(run(app, "languages.Values")).contains(UNCHANGED);
  }

  private void compile(String compiler, List<String> options, String source) throws IOException {
    String jars =
        jars(COMPILERS) + File.pathSeparator + jars(Distribution.directory().resolve("lib"));
    List<String> command = new ArrayList<>();
    command.add(Distribution.javaHome().resolve("bin/java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", jars, compiler, "-classpath", jars));
    command.addAll(options);
    command.add(SOURCES.resolve(source).toString());
    try (Program program = Program.start(directory, Map.of(), command)) {
      assertThat(program.awaitExit()).as(() -> program.stderr().text()).isZero();
    }
  }

  /** The driver needs it as an option, because the tests replace its application.conf. */
  private Path settings() {
    return directory.resolve("application.conf");
  }

  private static void jar(String... arguments) {
    ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
    assertThat(jar.run(System.out, System.err, arguments)).isZero();
  }

  private static String jars(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(Path::toString)
          .filter(file -> file.endsWith(".jar"))
          .collect(Collectors.joining(File.pathSeparator));
    }
  }

  /** Runs a copy of the application with these libraries, and returns its output. */
  private String run(Path compiled, String main, String... libraries) throws IOException {
    Path home = Files.createTempDirectory(directory, "app");
    Path app = Files.copy(compiled, home.resolve("app.jar"));
    StringBuilder manifest = new StringBuilder("Class-Path: ");
    for (String library : libraries) {
      Files.copy(COMPILERS.resolve(library + ".jar"), home.resolve(library + ".jar"));
      manifest.append("\n  ").append(library).append(".jar");
    }
    Path file = Files.writeString(home.resolve("manifest"), manifest.append('\n'));
    jar("ufm", app.toString(), file.toString());
    try (Program program =
        Program.mesh(
            "run",
            "--seed",
            RunningMesh.shared().seed(),
            "--config",
            settings().toString(),
            "--main",
            main,
            app.toString())) {
      assertThat(program.awaitExit()).as(() -> program.stderr().text()).isZero();
      return program.stdout().text();
    }
  }
}
