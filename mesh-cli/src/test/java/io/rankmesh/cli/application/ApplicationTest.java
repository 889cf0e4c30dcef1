package io.rankmesh.cli.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplicationTest {
  @TempDir Path directory;

  /** A program. */
  public static final class First {
    public static void main(String[] args) {}
  }

  /** Another program. */
  public static final class Second {
    public static void main(String[] args) {}
  }

  @Test
  void findsTheOnlyClassWithAMainMethod() throws IOException {
    copy(First.class);
    copy(ApplicationTest.class);

    assertThat(Application.of(directory, Optional.empty()).mainClass())
        .isEqualTo(First.class.getName());
  }

  @Test
  void needsAChoiceAmongSeveralMainMethods() throws IOException {
    copy(First.class);
    copy(Second.class);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Application.of(directory, Optional.empty()))
        .withMessageContainingAll("--main", First.class.getName(), Second.class.getName());
    assertThat(Application.of(directory, Optional.of("chosen")).mainClass()).isEqualTo("chosen");
  }

  @Test
  void runsTheMainClassOfAJar() throws IOException {
    Path jar = jar("app.jar", Map.of("Main-Class", "com.example.Job"), Map.of());

    assertThat(Application.of(jar, Optional.empty()).mainClass()).isEqualTo("com.example.Job");
  }

  /** A program that needs a library. */
  public static final class Dependent {
    public static void main(String[] args) {
      args[0] = new Library().toString();
    }
  }

  /** The library. */
  public static final class Library {
    @Override
    public String toString() {
      return "from " + Library.class.getProtectionDomain().getCodeSource().getLocation();
    }
  }

  @Test
  void aJarCanReferToOtherJarsInItsManifest() throws Exception {
    jar("lib/needed.jar", Map.of(), Map.of("", Library.class));
    Path jar =
        jar(
            "app.jar",
            Map.of("Main-Class", Dependent.class.getName(), "Class-Path", "lib/needed.jar no.jar"),
            Map.of("", Dependent.class));

    assertThat(run(Application.of(jar, Optional.empty()))).endsWith("/lib/needed.jar");
    assertThat(ClassPath.parse(List.of(jar.toString())))
        .containsExactly(jar, directory.resolve("lib/needed.jar"));
  }

  @Test
  void anExecutableJarOfSpringBootIsUnpackedOnce() throws Exception {
    Path library = jar("needed.jar", Map.of(), Map.of("", Library.class));
    Path jar =
        jar(
            "boot.jar",
            Map.of("Main-Class", "no.Launcher", "Start-Class", Dependent.class.getName()),
            Map.of("BOOT-INF/classes/", Dependent.class, "BOOT-INF/lib/needed.jar", library));

    Application application = Application.of(jar, Optional.empty());

    assertThat(run(application)).endsWith("/needed.jar").doesNotContain(directory.toString());
    assertThat(application.classPath()).hasSize(2).doesNotContain(jar);
    assertThat(ClassPath.parse(List.of(jar.toString()))).isEqualTo(application.classPath());
  }

  @Test
  void deletesUnpackedFilesThatWereNotUsedForAMonth() throws IOException {
    Path used = jar("1a2b/used.jar", Map.of(), Map.of());
    Path old = jar("3c4d/old.jar", Map.of(), Map.of());
    Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofDays(31))));

    ApplicationJar.deleteOld(directory);

    assertThat(used).exists();
    assertThat(old.getParent()).doesNotExist();
  }

  @Test
  void refusesAFileThatIsNoJar() throws IOException {
    Path text = Files.writeString(directory.resolve("app.txt"), "text");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Application.of(text, Optional.empty()))
        .withMessageStartingWith(text + ": can't be read as a jar")
        .withMessageEndingWith("; to run any program on the ranks: mesh run -- " + text);
  }

  /** Runs a program without the classes of the tests. */
  private static String run(Application application) throws Exception {
    URL[] urls = new URL[application.classPath().size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = application.classPath().get(i).toUri().toURL();
    }
    String[] result = {""};
    try (URLClassLoader loader = new URLClassLoader(urls, null)) {
      loader
          .loadClass(application.mainClass())
          .getMethod("main", String[].class)
          .invoke(null, (Object) result);
    }
    return result[0];
  }

  /**
   * Creates a jar.
   *
   * @param content classes by their directory, and files by their name
   */
  private Path jar(String name, Map<String, String> attributes, Map<String, Object> content)
      throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.forEach(manifest.getMainAttributes()::putValue);
    Path jar = directory.resolve(name);
    Files.createDirectories(jar.getParent());
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
      for (Map.Entry<String, Object> entry : content.entrySet()) {
        if (entry.getValue() instanceof Class<?> type) {
          String file = type.getName().replace('.', '/') + ".class";
          out.putNextEntry(new JarEntry(entry.getKey() + file));
          type.getClassLoader().getResourceAsStream(file).transferTo(out);
        } else {
          out.putNextEntry(new JarEntry(entry.getKey()));
          Files.copy((Path) entry.getValue(), out);
        }
      }
    }
    return jar;
  }

  private void copy(Class<?> type) throws IOException {
    String name = type.getName().replace('.', '/') + ".class";
    Path target = directory.resolve(name);
    Files.createDirectories(target.getParent());
    Files.copy(type.getClassLoader().getResourceAsStream(name), target);
  }
}
