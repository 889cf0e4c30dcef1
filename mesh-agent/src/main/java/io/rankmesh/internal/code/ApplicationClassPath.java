package io.rankmesh.internal.code;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.shell.LaunchPaths;
import io.rankmesh.internal.shell.NestedJars;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The code of a host as a plain class path, with which its JVM procs start. It is derived from the
 * class loader of the ActorSystem, because {@code java.class.path} holds only the launcher under
 * Spring Boot, Maven or sbt. The methods read files, and are thread-safe.
 */
public final class ApplicationClassPath {
  /**
   * An entry of a jar: {@code jar:file:/app.jar!/lib/a.jar!/}, or since Spring Boot 3.2 {@code
   * jar:nested:/app.jar/!lib/a.jar!/}.
   */
  private static final Pattern IN_JAR =
      Pattern.compile("jar:(?:file|nested):(?<jar>.+?)(?:!/|/!)(?<entry>.*?)/?(?:!/)?");

  private final ClassLoader application;
  private final NestedJars nested;
  private Optional<Set<String>> hashes = Optional.empty();

  public ApplicationClassPath(ClassLoader application, NestedJars nested) {
    this.application = application;
    this.nested = nested;
  }

  /**
   * Returns the jars and directories. Those of a parent loader come first.
   *
   * @throws IOException if a loader does not reveal its files, or they can't be unpacked; the
   *     message states the remedy
   */
  public List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    for (ClassLoader loader = application; loader != null; loader = loader.getParent()) {
      if (loader instanceof URLClassLoader listed) {
        files.addAll(0, filesOf(listed));
      } else if ("app".equals(loader.getName())) { // the JDK's loader of the class path
        files.addAll(0, ofJvm());
      } else if (!seesTheMesh(loader)) {
        break; // the JDK, or a filter that hides a launcher's own libraries, as in sbt
        // A loader that has defined no package only delegates, and needs no files.
      } else if (loader.getDefinedPackages().length > 0) {
        throw unknown("its class loader " + loader.getClass().getName() + " lists no files");
      }
    }
    return files;
  }

  /**
   * Returns the existing {@link #files} that consist of the application. That leaves out the {@link
   * LaunchPaths#SEARCHED} directories.
   */
  public List<Path> code() throws IOException {
    List<String> searched =
        List.of(System.getProperty(LaunchPaths.SEARCHED, "").split(File.pathSeparator));
    return files().stream()
        .filter(file -> !file.isAbsolute() || !searched.contains(file.toString()))
        .filter(Files::exists)
        .toList();
  }

  /** Returns whether a jar has the same content as one of the files. */
  synchronized boolean contains(CodeJar jar) throws IOException {
    if (hashes.isEmpty()) {
      try (ClassPathJars own = ClassPathJars.of(ManifestClassPath.expand(code()))) {
        hashes = Optional.of(own.jars().stream().map(CodeJar::sha256).collect(Collectors.toSet()));
      }
    }
    return hashes.get().contains(jar.sha256());
  }

  /**
   * Keeps the resources in this JVM's jars readable after the jars are deleted. The JDK opens a jar
   * by name once more when it reads the first resource, and then keeps it open.
   */
  public static void keepOpen() {
    keepOpen(ClassLoader.getSystemClassLoader(), ofJvm());
  }

  static void keepOpen(ClassLoader loader, List<Path> classPath) {
    Set<String> opened = new HashSet<>();
    for (Path file : classPath) {
      try (JarFile jar = new JarFile(file.toFile())) {
        Optional<String> resource = jar.stream().findFirst().map(JarEntry::getName);
        if (resource.isPresent() && opened.add(resource.get())) {
          for (URL url : Collections.list(loader.getResources(resource.get()))) {
            url.openStream().close();
          }
        }
      } catch (IOException e) {
        // A directory, or a file that the class loader skips too.
      }
    }
  }

  /** Returns the class path of this JVM, and then its module path. */
  private static List<Path> ofJvm() {
    return Stream.concat(
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.isEmpty() || System.getProperty("jdk.module.main") == null)
                .map(Path::of),
            LaunchPaths.modulePath())
        .toList();
  }

  private List<Path> filesOf(URLClassLoader loader) throws IOException {
    List<Path> files = new ArrayList<>();
    for (URL url : loader.getURLs()) {
      Matcher inJar = IN_JAR.matcher(url.toString());
      if (url.getProtocol().equals("file")) {
        files.add(NestedJars.restore(path(url.toString().substring("file:".length()))));
      } else if (inJar.matches()) {
        Path jar = path(inJar.group("jar"));
        files.add(inJar.group("entry").isEmpty() ? jar : nested.unpack(jar, inJar.group("entry")));
      } else {
        throw unknown(url + " is not a file");
      }
    }
    return files;
  }

  private static Path path(String ofUrl) {
    try {
      return Path.of(new URI("file:" + ofUrl));
    } catch (URISyntaxException | IllegalArgumentException e) {
      return new File(ofUrl).toPath(); // a URL that was not encoded
    }
  }

  private static boolean seesTheMesh(ClassLoader loader) {
    try {
      return loader.loadClass(ApplicationClassPath.class.getName()) == ApplicationClassPath.class;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  private static IOException unknown(String why) {
    return new IOException(
        "the host can't pass its code to a JVM, because "
            + why
            + "; start the host with `java -cp` or `java -jar`, or use local procs");
  }
}
