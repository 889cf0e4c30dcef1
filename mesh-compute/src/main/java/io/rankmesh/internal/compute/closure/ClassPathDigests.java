package io.rankmesh.internal.compute.closure;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.compute.graph.Digests;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The digests of all that is on a class path, by a description such as {@code class Train} or
 * {@code jar guava-33.0.jar}. They stay the same when unchanged sources are built again. All
 * methods may block.
 *
 * <p>Each class of the application has a digest of its own. A library has one checksum, which is
 * computed from the directory of its jar, without reading any class. The {@link MeshFiles} are left
 * out.
 */
final class ClassPathDigests {
  private static final String CLASS = ".class";

  /** The files that digests ignore, because build tools write times and revisions into them. */
  private static final Pattern OF_THE_BUILD =
      Pattern.compile(
          "META-INF/(MANIFEST[.]MF|maven/.*|sbom/.*|build-info[.]properties|[^/]*[.](SF|RSA|DSA|EC))"
              + "|(.*/)?git[.]properties");

  /**
   * The checksum of each jar, computed once. A JVM keeps using an open jar even if its file is
   * replaced.
   */
  private static final Map<Path, Long> CHECKSUMS = new ConcurrentHashMap<>();

  private final ClassDigests classes;
  private final Map<String, Long> digests = new HashMap<>();
  private final Map<String, Long> wholeJars = new HashMap<>();

  private ClassPathDigests(ClassDigests classes) {
    this.classes = classes;
  }

  /**
   * Returns the digests of the class path of a program. Its own classes are those in directories,
   * and the {@linkplain ClassDigests#isRelated related} ones in the jar of {@code main}.
   */
  static ClassPathDigests of(List<Path> classPath, Class<?> main) throws IOException {
    ClassDigests classes = new ClassDigests(main.getClassLoader());
    Optional<Path> ownJar = classes.jarOf(main.getName());
    Predicate<String> isOwn =
        file -> file.endsWith(CLASS) && ClassDigests.isRelated(className(file), main.getName());
    ClassPathDigests all = new ClassPathDigests(classes);
    for (Path entry : classPath) {
      if (Files.isDirectory(entry)) {
        all.addDirectory(entry);
      } else if (ownJar.isPresent() && Files.isSameFile(ownJar.get(), entry)) {
        Predicate<String> isRest = name -> !(isOwn.test(name) && all.add(name));
        all.addJar(entry, checksum(entry, isRest), isRest);
      } else if (!isOfMesh(entry)) {
        all.addJar(entry, checksum(entry), name -> true);
      }
    }
    return all;
  }

  Map<String, Long> byInput() {
    return digests;
  }

  /** Returns the checksums of the fat jars with the Rankmesh that they contain. */
  Map<String, Long> wholeJars() {
    return wholeJars;
  }

  private static boolean isOfMesh(Path jar) {
    String name = String.valueOf(jar.getFileName());
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return MeshFiles.isJar(name, zip);
    } catch (IOException deleted) {
      return MeshFiles.isJarName(name);
    }
  }

  /**
   * @param whole the checksum of the entries that {@code covers} accepts
   */
  private void addJar(Path jar, long whole, Predicate<String> covers) {
    String input = "jar " + jar.getFileName();
    Optional<Long> withoutMesh = withoutMesh(jar, covers);
    digests.merge(input, withoutMesh.orElse(whole), Long::sum);
    withoutMesh.ifPresent(part -> wholeJars.merge(input, whole, Long::sum));
  }

  /** Returns the checksum of the program's part of a fat jar; empty for any other jar. */
  private static Optional<Long> withoutMesh(Path jar, Predicate<String> covers) {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      if (!MeshFiles.isBundledIn(zip)) {
        return Optional.empty();
      }
      long files =
          checksum(
              jar, covers.and(name -> !MeshFiles.isFile(name) && !name.equals(MeshFiles.DEFAULTS)));
      return Optional.of(files + Digests.of(MeshFiles.otherDefaults(zip).getBytes(UTF_8)));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** Adds the digest of a file if it is a class, and returns whether it is. */
  private boolean add(String file) {
    Optional<Long> digest = file.endsWith(CLASS) ? classes.of(className(file)) : Optional.empty();
    digest.ifPresent(value -> digests.put("class " + className(file), value));
    return digest.isPresent();
  }

  private static boolean isOfTheBuild(String file) {
    return !file.endsWith(CLASS) && OF_THE_BUILD.matcher(file).matches();
  }

  private static String className(String file) {
    return file.substring(0, file.length() - CLASS.length()).replace('/', '.');
  }

  /**
   * Adds the classes and resources under {@code root}. Skips the resources if {@code root} contains
   * the working directory, where they may be logs and results.
   */
  private void addDirectory(Path root) throws IOException {
    boolean hasResources = !Path.of("").toRealPath().startsWith(root.toRealPath());
    Files.walkFileTree(
        root,
        Set.of(FileVisitOption.FOLLOW_LINKS),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            String name = root.relativize(file).toString().replace('\\', '/');
            if (attributes.isRegularFile() && !add(name) && hasResources && !isOfTheBuild(name)) {
              digests.putIfAbsent("resource " + name, Digests.of(file));
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException unreadable) {
            return FileVisitResult.CONTINUE; // the program can't read this file either
          }
        });
  }

  /** Returns the checksum of a jar, or 0 if it has no content that this JVM can read. */
  static long checksum(Path jar) {
    return CHECKSUMS.computeIfAbsent(jar, first -> checksum(jar, name -> true));
  }

  /**
   * Returns a checksum of the names and CRCs of the jar entries that {@code covers} accepts. Their
   * times and order have no effect.
   */
  private static long checksum(Path jar, Predicate<String> covers) {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      StringBuilder files = new StringBuilder();
      zip.stream()
          .filter(entry -> !entry.isDirectory())
          .filter(entry -> !isOfTheBuild(entry.getName()))
          .filter(entry -> covers.test(entry.getName()))
          .sorted(Comparator.comparing(ZipEntry::getName))
          .forEach(entry -> files.append(entry.getName()).append(' ').append(entry.getCrc()));
      return files.isEmpty() ? 0 : Digests.of(files.toString().getBytes(UTF_8));
    } catch (IOException unreadable) {
      return 0;
    }
  }
}
