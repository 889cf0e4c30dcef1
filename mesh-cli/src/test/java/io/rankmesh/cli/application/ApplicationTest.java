package io.rankmesh.cli.application;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    assertThat(load(directory, Optional.empty()).mainClass()).isEqualTo(First.class.getName());
  }

  @Test
  @DisplayName("a source file is compiled against the mesh's libraries")
  void compilesASourceFile() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("Job.java"),
            "class Job { io.rankmesh.Mesh mesh; public static void main(String[] args) {} }");

    Application application = load(file, Optional.empty());

    assertThat(application.mainClass()).isEqualTo("Job");
    assertThat(application.classPath().get(0).resolve("Job.class")).exists();
    assertThat(directory).isDirectoryNotContaining("glob:**.class");
    Path classes = application.classPath().get(0);
    for (Path built : List.of(classes.resolve("Job.class"), classes, classes.getParent())) {
      Files.delete(built);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "void main() {}",
        "class Job { static void main(String[] args) {} }",
        "class Job { void main() {} class Helper { private void main() {} } interface Step { void main(); } }"
      })
  void findsEachMainMethodThatJavaAccepts(String source) throws IOException {
    Path file = Files.writeString(directory.resolve("Job.java"), source);
    Code code = SourceFile.compile(launch(file, Optional.empty()), directory, _ -> {});

    assertThat(load(code.classPath().getFirst(), Optional.empty()).mainClass()).isEqualTo("Job");
  }

  @Test
  void needsAChoiceAmongSeveralMainMethods() throws IOException {
    copy(First.class);
    copy(Second.class);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> load(directory, Optional.empty()))
        .withMessageContainingAll("--main", First.class.getName(), Second.class.getName());
    assertThat(load(directory, Optional.of(Second.class.getName())).mainClass())
        .isEqualTo(Second.class.getName());
  }

  @Test
  @DisplayName("a main class that does not exist is named, with those that do")
  void namesAMainClassThatDoesNotExist() throws IOException {
    copy(First.class);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> load(directory, Optional.of("Frist")))
        .withMessageEndingWith(
            "there is no class Frist; choose one with --main: " + First.class.getName());
  }

  /** A program that can't be loaded without its library. */
  public static final class Derived extends Base {
    public static void main(String[] args) {}
  }

  /** A class of that library. */
  public static class Base {}

  @Test
  @DisplayName("a missing dependency is named, however the main class is chosen")
  void namesAMissingDependency() throws IOException {
    Path file = copyToOtherPackage(Derived.class);
    String name = inOtherPackage(Derived.class.getName());
    Path jar =
        jar("app.jar", Map.of("Main-Class", name), Map.of(directory.relativize(file) + "", file));

    String message = "%s needs the class %s,".formatted(name, inOtherPackage(Base.class.getName()));
    for (Path application : List.of(directory, jar)) {
      for (Optional<String> main : List.of(Optional.<String>empty(), Optional.of(name))) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> load(application, main))
            .withMessageContaining(message);
      }
    }
  }

  @Test
  @DisplayName("a class for a newer Java is named, with the version that it needs")
  void namesAClassForANewerJava() throws IOException {
    Path file = copyToOtherPackage(First.class);
    byte[] content = Files.readAllBytes(file);
    content[7] = (byte) (99 + 44); // the major version
    Files.write(file, content);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> load(directory, Optional.empty()))
        .withMessageContaining(
            inOtherPackage(First.class.getName()) + " was compiled for Java 99; set JAVA_HOME");
  }

  @ParameterizedTest
  @CsvSource({"pom.xml, .mvn/, mvnw, Maven", "build.gradle.kts, settings.gradle, gradlew, Gradle"})
  @DisplayName("the wrapper at the root of a build runs without input, even if not executable")
  void runsTheWrapperOfABuild(String buildFile, String rootFile, String wrapper, String tool)
      throws IOException {
    Path project = Files.createDirectories(directory.resolve("modules/app"));
    Files.createFile(project.resolve(buildFile));
    if (rootFile.endsWith("/")) {
      Files.createDirectory(directory.resolve(rootFile));
    } else {
      Files.createFile(directory.resolve(rootFile));
    }
    Files.writeString(directory.resolve(wrapper), "cat >input; exit 1");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> load(project, Optional.empty()))
        .withMessage(project + ": " + tool + " can't compile the project");
    assertThat(project.resolve("input")).isEmptyFile();
  }

  @Test
  @DisplayName("one warning names the libraries of which the mesh has another version")
  void warnsOfHiddenLibrariesInSeparateAndMergedJars() throws IOException {
    jar("lib/json-core-2.2.jar", Map.of(), Map.of("", First.class));
    jar("lib/actors_2.13-1.1.jar", Map.of(), Map.of("", Second.class));
    jar("lib/config-1.4.jar", Map.of(), Map.of("", Library.class));
    MeshLibraries mesh = new MeshLibraries(directory.resolve("lib"));
    Path separate = jar("actors_2.13-1.0-M1.jar", Map.of(), Map.of("", Second.class));
    Path merged = mergedJar("json-core", "2.9", "");
    Path sameVersion = mergedJar("json-core", "2.2", "");
    Path relocated = mergedJar("json-core", "2.1", "shaded/");
    Path sameName = jar("config-0.1.jar", Map.of(), Map.of("", Dependent.class));

    assertThat(mesh.warningAbout(List.of(directory, merged, separate)).orElseThrow())
        .contains(": actors_2.13 1.1 instead of 1.0-M1, json-core 2.2 instead of 2.9. Build it");
    assertThat(mesh.warningAbout(List.of(sameVersion, relocated, sameName))).isEmpty();
  }

  private Path mergedJar(String library, String version, String prefix) throws IOException {
    Path pom =
        Files.writeString(
            directory.resolve("pom.properties"),
            "artifactId=%s\nversion=%s".formatted(library, version));
    return jar(
        version + "/app.jar",
        Map.of(),
        Map.of(prefix, First.class, "META-INF/maven/org/" + library + "/pom.properties", pom));
  }

  @Test
  void runsTheMainClassOfAJar() throws IOException {
    Path jar =
        jar("app.jar", Map.of("Main-Class", Second.class.getName()), Map.of("", First.class));

    assertThat(load(jar, Optional.empty()).mainClass()).isEqualTo(Second.class.getName());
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

    assertThat(run(load(jar, Optional.empty()))).endsWith("/lib/needed.jar");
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

    Application application = load(jar, Optional.empty());

    assertThat(run(application)).endsWith("/needed.jar").doesNotContain(directory.toString());
    assertThat(application.classPath()).hasSize(2).doesNotContain(jar);
    assertThat(ClassPath.parse(List.of(jar.toString()))).isEqualTo(application.classPath());
  }

  @Test
  void refusesAFileThatIsNoJar() throws IOException {
    Path text = Files.writeString(directory.resolve("app.txt"), "text");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> load(text, Optional.empty()))
        .withMessageStartingWith(text + ": can't be read as a jar")
        .withMessageEndingWith("; to run any program on the ranks: mesh run -- " + text);
  }

  private static Application load(Path path, Optional<String> mainClass) throws IOException {
    return Application.of(launch(path, mainClass));
  }

  private static Launch launch(Path path, Optional<String> mainClass) {
    return new Launch(path, mainClass, List.of(), Optional.empty(), List.of());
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

  /** Copies a class so that the class path of the tests has neither it nor what it refers to. */
  private Path copyToOtherPackage(Class<?> type) throws IOException {
    String name = type.getName().replace('.', '/') + ".class";
    Path target = directory.resolve(inOtherPackage(name));
    Files.createDirectories(target.getParent());
    byte[] content = type.getClassLoader().getResourceAsStream(name).readAllBytes();
    return Files.writeString(target, inOtherPackage(new String(content, ISO_8859_1)), ISO_8859_1);
  }

  private static String inOtherPackage(String text) {
    return text.replace("rankmesh", "somebody");
  }

  private void copy(Class<?> type) throws IOException {
    String name = type.getName().replace('.', '/') + ".class";
    Path target = directory.resolve(name);
    Files.createDirectories(target.getParent());
    Files.copy(type.getClassLoader().getResourceAsStream(name), target);
  }
}
