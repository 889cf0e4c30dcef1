package io.rankmesh.internal.code;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.shell.NestedJars;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplicationClassPathTest {
  private static final ClassLoader TESTS = ApplicationClassPathTest.class.getClassLoader();

  @TempDir Path directory;

  @Test
  void keepsTheClassPathOfAPlainJvmSoThatItsArchiveFits() throws IOException {
    assertThat(files(ClassLoader.getSystemClassLoader()))
        .map(Path::toString)
        .containsExactly(System.getProperty("java.class.path").split(File.pathSeparator));
  }

  @Test
  @DisplayName("a JVM proc gets the files of every class loader of its host")
  void listsTheFilesOfParentsFirst() throws IOException {
    Path library = directory.resolve("a library+.jar");
    Path classes = directory.resolve("100% classes");
    ClassLoader libraries = loader(TESTS, library.toUri().toURL());
    ClassLoader delegating = new ClassLoader(libraries) {};
    ClassLoader application = loader(delegating, url("file:" + classes.toUri().getPath()));

    assertThat(files(application)).containsAll(files(TESTS)).endsWith(library, classes);
  }

  @Test
  void leavesOutTheLauncherBehindAFilter() throws IOException {
    Path jar = directory.resolve("app.jar");
    ClassLoader filter =
        new ClassLoader(TESTS) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            return getPlatformClassLoader().loadClass(name);
          }
        };

    assertThat(files(loader(filter, jar.toUri().toURL()))).containsExactly(jar);
  }

  @ParameterizedTest
  @DisplayName("a JVM proc gets the classes and libraries in a Spring Boot jar")
  @CsvSource({
    "file:%s!/BOOT-INF/classes!/, file:%s!/BOOT-INF/lib/a.jar!/",
    "nested:%s/!BOOT-INF/classes/!/, nested:%s/!BOOT-INF/lib/a.jar!/"
  })
  void unpacksNestedJarsOnce(String classes, String library) throws IOException {
    byte[] inner = zip(Map.of("a.txt", "a".getBytes(UTF_8)));
    byte[] none = {};
    Path jar =
        Files.write(
            directory.resolve("my app.jar"),
            zip(
                Map.of(
                    "BOOT-INF/classes/", none,
                    "BOOT-INF/classes/shop/", none,
                    "BOOT-INF/classes/shop/App.class", none,
                    "BOOT-INF/lib/a.jar", inner)));
    String at = jar.toUri().getRawPath();
    ClassLoader boot = loader(null, inJar(classes.formatted(at)), inJar(library.formatted(at)));

    List<Path> files = files(boot);

    try (ZipFile unpacked = new ZipFile(files.get(0).toFile())) {
      assertThat(unpacked.stream().map(ZipEntry::getName))
          .containsExactlyInAnyOrder("shop/", "shop/App.class");
    }
    assertThat(files.get(1)).hasBinaryContent(inner);
    assertThat(files(boot)).hasSize(2).isEqualTo(files);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void unpacksAJarAgainAfterTheCacheWasDeleted() throws IOException {
    Path unpacked = files(nestedLibrary()).get(0);
    ProgramFiles.delete(directory.resolve("cache"));

    assertThat(files(loader(null, unpacked.toUri().toURL()))).containsExactly(unpacked);
    assertThat(unpacked).exists();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void theResourcesOfADeletedJarStayReadable() throws IOException {
    Path jar = Files.write(directory.resolve("a.jar"), zip(Map.of("a.txt", "a".getBytes(UTF_8))));
    ClassLoader loader = loader(null, jar.toUri().toURL());

    ApplicationClassPath.keepOpen(loader, List.of(directory, jar));
    Files.delete(jar);

    assertThat(loader.getResourceAsStream("a.txt")).hasContent("a");
  }

  @Test
  void deletesUnpackedFilesThatWereNotUsedForAMonth() throws IOException {
    Path used = unpacked("1a2b", "used.jar");
    Path old = unpacked("3c4d", "old.jar");
    Files.setLastModifiedTime(used, FileTime.from(Instant.now().minus(Duration.ofDays(29))));
    Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofDays(31))));

    files(nestedLibrary());

    assertThat(used).exists();
    assertThat(old.getParent()).doesNotExist();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  @DisplayName("SY-10: nothing is unpacked into a cache that other users can write to")
  void refusesACacheOfOtherUsers() throws IOException {
    Path cache = Files.createDirectory(directory.resolve("cache"));
    Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rwxrwxrwx"));

    assertThatIOException()
        .isThrownBy(() -> files(nestedLibrary()))
        .withMessageContainingAll("writable by other users", "mesh.code.cache-directory");
  }

  @Test
  @DisplayName("a host refuses JVM procs if its code is not in files")
  void refusesCodeThatIsNotInFiles() throws IOException {
    ClassLoader remote = loader(TESTS, url("http://example.com/app.jar"));
    ClassLoader inMemory =
        new ClassLoader(TESTS) {
          {
            definePackage("shop", null, null, null, null, null, null, null);
          }
        };

    assertThatIOException()
        .isThrownBy(() -> files(remote))
        .withMessageContainingAll("http://example.com/app.jar", "use local procs");
    assertThatIOException()
        .isThrownBy(() -> files(inMemory))
        .withMessageContainingAll(inMemory.getClass().getName(), "use local procs");
  }

  private List<Path> files(ClassLoader loader) throws IOException {
    return new ApplicationClassPath(loader, new NestedJars(directory.resolve("cache"))).files();
  }

  private Path unpacked(String version, String name) throws IOException {
    Path parent = directory.resolve(Path.of("cache", "unpacked", version));
    PrivateDirectory.create(parent);
    return Files.createFile(parent.resolve(name));
  }

  private ClassLoader nestedLibrary() throws IOException {
    Path jar = Files.write(directory.resolve("app.jar"), zip(Map.of("a.jar", zip(Map.of()))));
    return loader(null, inJar(jar.toUri() + "!/a.jar!/"));
  }

  private static ClassLoader loader(ClassLoader parent, URL... urls) {
    return new URLClassLoader(urls, parent);
  }

  /** The JDK's parser knows no nested jars. */
  @SuppressWarnings("deprecation")
  private static URL inJar(String file) throws IOException {
    return new URL("jar", "", -1, file);
  }

  @SuppressWarnings("deprecation") // a URI must be encoded
  private static URL url(String text) throws IOException {
    return new URL(text);
  }

  private static byte[] zip(Map<String, byte[]> entries) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(entry.getValue());
      }
    }
    return bytes.toByteArray();
  }
}
