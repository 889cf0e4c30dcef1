package io.rankmesh.internal.subprocess;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.internal.subprocess.environment.JvmCommand;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveOnThisJdkTest {
  /** Serves as a proc's main class. */
  static final class Idle {
    public static void main(String[] args) {}
  }

  @Test
  void aProcLoadsItsClassesFromTheArchive(@TempDir Path directory) throws Exception {
    Path javaHome = Path.of(System.getProperty("java.home"));
    String jar = jarOf(Idle.class, directory).toString();
    Path archive = directory.resolve("archive.jsa");
    List<String> dump =
        new JvmCommand(javaHome, jar, Idle.class.getName(), List.of(), Optional.empty())
            .command(List.of("-XX:ArchiveClassesAtExit=" + archive));
    List<String> proc =
        new JvmCommand(javaHome, jar, Idle.class.getName(), List.of(), Optional.of(archive))
            .command(List.of("-Xlog:class+load"));
    try (Children children = new Children()) {
      assertThat(run(children, dump).isClean()).isTrue();
      assertThat(run(children, proc).isClean()).isTrue();

      assertThat(children.stdout())
          .anySatisfy(
              line -> assertThat(line).contains(Idle.class.getName(), "shared objects file"));
    }
  }

  private static ProcExit run(Children children, List<String> command) throws Exception {
    return Children.exitOf(children.launch(Map.of(), command.toArray(String[]::new)));
  }

  private static Path jarOf(Class<?> type, Path directory) throws Exception {
    String entry = type.getName().replace('.', '/') + ".class";
    Path jar = directory.resolve("proc.jar");
    try (InputStream in = type.getClassLoader().getResourceAsStream(entry);
        OutputStream out = Files.newOutputStream(jar);
        JarOutputStream jars = new JarOutputStream(out)) {
      jars.putNextEntry(new JarEntry(entry));
      in.transferTo(jars);
    }
    return jar;
  }
}
