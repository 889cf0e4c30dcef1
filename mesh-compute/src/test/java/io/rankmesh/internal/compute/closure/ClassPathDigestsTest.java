package io.rankmesh.internal.compute.closure;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.internal.launch.LocalMesh;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An application with a plugin that only reflection finds, a resource, and a library. */
class ClassPathDigestsTest {
  @TempDir Path directory;
  private int builds;

  private static void run(String tool, Object... arguments) {
    String[] texts = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, texts))
        .isZero();
  }

  /** Each build has other line numbers in the application, and another manifest. */
  private List<Path> build(boolean isJar, int own, int resource, int library) throws IOException {
    Path root = Files.createDirectory(directory.resolve("build-" + ++builds));
    Path app = root.resolve("app");
    Path manifest = Files.writeString(root.resolve("manifest"), "Build: " + builds + "\n");
    String libraryCode =
        "package org.lib; public class Api { Deep deep; } class Deep { int f() { return %d; } }";
    Path api = Files.writeString(root.resolve("Api.java"), libraryCode.formatted(library));
    String appCode =
        """
        package com.acme; %s
        class Main implements java.io.Serializable { org.lib.Api api; Helper helper; }
        class Helper { Object f() { return new Inner(); } }
        class Inner { int f() { return %2$d; } }
        class Plugin { int f() { return %2$d; } }
        """;
    Path main =
        Files.writeString(root.resolve("Main.java"), appCode.formatted("\n".repeat(builds), own));
    run("javac", "-proc:none", "-d", root.resolve("lib"), api);
    run("javac", "-proc:none", "-cp", root.resolve("lib"), "-d", app, main);
    Files.writeString(app.resolve("app.conf"), "rate = " + resource);
    run("jar", "cfm", root.resolve("lib.jar"), manifest, "-C", root.resolve("lib"), ".");
    run("jar", "cfm", root.resolve("app.jar"), manifest, "-C", app, ".");
    return List.of(isJar ? root.resolve("app.jar") : app, root.resolve("lib.jar"));
  }

  private static URLClassLoader loader(List<Path> path) throws IOException {
    return new URLClassLoader(new URL[] {path.get(0).toUri().toURL(), path.get(1).toUri().toURL()});
  }

  private static Map<String, Long> digests(List<Path> classPath) throws Exception {
    try (URLClassLoader loader = loader(classPath)) {
      return ClassPathDigests.of(classPath, loader.loadClass("com.acme.Main")).byInput();
    }
  }

  private static List<String> changes(Map<String, Long> before, Map<String, Long> after) {
    assertThat(after.keySet()).isEqualTo(before.keySet());
    return before.keySet().stream().filter(key -> !before.get(key).equals(after.get(key))).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("CO-22: a rebuild changes no digest, and an edit changes the one that names it")
  void namesWhatHasChanged(boolean isJar) throws Exception {
    Map<String, Long> first = digests(build(isJar, 1, 1, 1));

    assertThat(changes(first, digests(build(isJar, 1, 1, 1)))).isEmpty();
    assertThat(changes(first, digests(build(isJar, 2, 2, 2))))
        .containsExactlyInAnyOrder(
            "class com.acme.Inner",
            "class com.acme.Plugin",
            isJar ? "jar app.jar" : "resource app.conf",
            "jar lib.jar");
    assertThat(first).doesNotContainKey("class org.lib.Api");
  }

  @Test
  void followsNoUseWithinALibrary() throws IOException {
    try (URLClassLoader loader = loader(build(true, 1, 1, 1))) {
      ClassDigests classes = new ClassDigests(loader);
      List<String> main = List.of("com.acme.Main");

      assertThat(classes.reachableFrom(main, name -> ClassDigests.isRelated(name, main.get(0))))
          .containsOnlyKeys("com.acme.Main", "com.acme.Helper", "com.acme.Inner", "org.lib.Api");
      assertThat(classes.reachableFrom(main, name -> true)).containsKey("org.lib.Deep");
    }
  }

  @Test
  @DisplayName("CO-23: a rank refuses a class whose helper's helper differs, even within a library")
  void aRankRefusesAnotherVersion() throws Exception {
    List<Path> first = build(false, 1, 1, 1);
    List<Path> edited = build(false, 2, 1, 2);
    try (URLClassLoader ofRank = loader(first);
        LocalMesh local = meshWith(ofRank)) {
      World world = get(local.mesh().createWorld(WorldSpec.named("w").withShape("slot=1")));

      assertThat(loadOnRank(world, first).getClassLoader()).isSameAs(ofRank);
      assertThatThrownBy(() -> loadOnRank(world, List.of(edited.get(0), first.get(1))))
          .hasMessageContaining("another version of com.acme.Inner");
      assertThatThrownBy(() -> loadOnRank(world, List.of(first.get(0), edited.get(1))))
          .hasMessageContaining("another version of org.lib.Deep");
    }
  }

  @Test
  @DisplayName(
      "CO-23: a class is compared even if its package contains the name of an exempt library")
  void comparesPackagesThatResembleALibrary() {
    assertThat(List.of("com.acme.scala.Job", "scalable.Job", "io.rankmesh.examples.Job"))
        .allMatch(ClassDigests::isCompared);
  }

  @Test
  @DisplayName("CO-22: the checksum of a jar covers the names and contents of its service files")
  void aJarDiffersByItsServices() throws IOException {
    assertThat(
            List.of(
                checksumOfService("A", 1), checksumOfService("A", 2), checksumOfService("B", 1)))
        .doesNotHaveDuplicates();
  }

  @Test
  @DisplayName("CO-22: the jars of Rankmesh are left out, but not one of the user with such a name")
  void leavesOutTheJarsOfTheMesh() throws IOException {
    List<Path> classPath =
        List.of(
            jar("mesh-compute-0.2.0.jar", Map.of("io/rankmesh/compute/Compute.class", "")),
            jar("org.ow2.asm.asm-9.jar", Map.of("org/objectweb/asm/Type.class", "")),
            jar("config-1.0.jar", Map.of("com/acme/Config.class", "")),
            jar("scala-xml_2.13-2.0.jar", Map.of("scala/xml/Node.class", "")));

    assertThat(ClassPathDigests.of(classPath, getClass()).byInput())
        .containsOnlyKeys("jar config-1.0.jar", "jar scala-xml_2.13-2.0.jar");
  }

  @ParameterizedTest
  @CsvSource({
    "io/rankmesh/compute/Compute.class, new, false",
    "META-INF/versions/21/com/fasterxml/jackson/Fast.class, new, false",
    "META-INF/services/io.rankmesh.actor.ActorTypeProvider, new, false",
    "mesh-embedded.conf, new, false",
    "reference.conf, 'mesh.a = 2, acme.rate = 1', false",
    "reference.conf, 'mesh.a = 1, acme.rate = 2', true",
    "mesh.conf, new, true",
    "org/lib/Api.class, new, true",
    "META-INF/services/org.lib.Api, new, true"
  })
  @DisplayName("CO-22: only the program's part of a fat jar counts")
  void leavesTheMeshOutOfAFatJar(String file, String content, boolean counts) throws IOException {
    Map<String, String> files = new HashMap<>();
    files.put("io/rankmesh/compute/Compute.class", "old");
    files.put("reference.conf", "mesh.a = 1, acme.rate = 1");
    Path first = jar("app.jar", files);
    files.put(file, content);

    ClassPathDigests before = ClassPathDigests.of(List.of(first), getClass());
    ClassPathDigests after = ClassPathDigests.of(List.of(jar("app.jar", files)), getClass());

    assertThat(changes(before.byInput(), after.byInput())).hasSize(counts ? 1 : 0);
    assertThat(before.wholeJars()).containsEntry("jar app.jar", ClassPathDigests.checksum(first));
  }

  private Path jar(String name, Map<String, String> files) throws IOException {
    Path jar = Files.createDirectory(directory.resolve("build-" + ++builds)).resolve(name);
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
    return jar;
  }

  private static LocalMesh meshWith(ClassLoader loader) {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(loader);
    try {
      return LocalMesh.start(1, ConfigFactory.parseResources("long-timeouts.conf"));
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  private static Class<?> loadOnRank(World world, List<Path> ofDriver) throws Exception {
    try (URLClassLoader loader = loader(ofDriver)) {
      var main = loader.loadClass("com.acme.Main").getDeclaredConstructor();
      main.setAccessible(true);
      Closure function =
          CodeServer.get(world.system())
              .prepare(main.newInstance(), world, Map.of(), false)
              .closure();
      return new DriverClassLoader(world.system(), function).loadClass("com.acme.Main");
    }
  }

  private long checksumOfService(String name, int content) throws IOException {
    Path jar = directory.resolve(name + content + ".jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      zip.putNextEntry(new ZipEntry("META-INF/services/" + name));
      zip.write(content);
    }
    return ClassPathDigests.checksum(jar);
  }
}
