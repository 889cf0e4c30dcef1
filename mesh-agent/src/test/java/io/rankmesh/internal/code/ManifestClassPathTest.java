package io.rankmesh.internal.code;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestClassPathTest {
  @TempDir Path directory;

  private Path jar(String name, String classPath) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
    Path jar = directory.resolve(name);
    try (OutputStream out = Files.newOutputStream(jar)) {
      new JarOutputStream(out, manifest).close();
    }
    return jar;
  }

  @Test
  void addsTheExistingFilesThatManifestsName() throws IOException {
    Path c = jar("c.jar", "a.jar missing.jar");
    Path b = jar("b.jar", "c.jar");
    Path a = jar("a.jar", "b.jar");

    assertThat(ManifestClassPath.expand(List.of(a, directory))).containsExactly(a, b, c, directory);
  }
}
