package io.rankmesh.internal.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.rankmesh.admin.CodeJar;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassPathJarsTest {
  @TempDir Path directory;

  private Path classes(String name, String... files) throws IOException {
    Path classes = directory.resolve(name);
    for (String file : files) {
      Path path = classes.resolve(file);
      Files.createDirectories(path.getParent());
      Files.writeString(path, "content of " + file);
      Files.setLastModifiedTime(path, FileTime.fromMillis(name.hashCode()));
    }
    return classes;
  }

  @Test
  void directoriesWithTheSameContentHaveTheSameHash() throws IOException {
    Path first = classes("first", "com/B.class", "com/A.class");
    Path second = classes("second", "com/A.class", "com/B.class");
    Path other = classes("other", "com/A.class");

    try (ClassPathJars jars = ClassPathJars.of(List.of(first, second, other))) {
      List<String> hashes = jars.jars().stream().map(CodeJar::sha256).toList();
      assertThat(hashes.get(0)).isEqualTo(hashes.get(1)).isNotEqualTo(hashes.get(2));
    }
  }

  @Test
  void aClassLoaderFindsTheFilesAndPackagesOfADirectory() throws IOException {
    Path classes = classes("classes", "com/example/A.txt");

    try (ClassPathJars jars = ClassPathJars.of(List.of(classes))) {
      URL url = jars.file(jars.jars().get(0)).toUri().toURL();
      try (URLClassLoader loader = new URLClassLoader(new URL[] {url}, null)) {
        assertThat(loader.getResourceAsStream("com/example/A.txt"))
            .hasContent("content of com/example/A.txt");
        assertThat(loader.getResource("com/example/")).isNotNull();
      }
    }
  }

  @Test
  void refusesAMissingFileByName() {
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> ClassPathJars.of(List.of(directory.resolve("missing.jar"))))
        .withMessageEndingWith("missing.jar does not exist");
  }

  @Test
  void writesADeletedTemporaryJarAgain() throws IOException {
    try (ClassPathJars jars = ClassPathJars.of(List.of(classes("classes", "A.class")))) {
      CodeJar jar = jars.jars().get(0);
      Files.delete(jars.file(jar));

      assertThat(ContentStore.hash(jars.file(jar))).isEqualTo(jar.sha256());
    }
  }
}
