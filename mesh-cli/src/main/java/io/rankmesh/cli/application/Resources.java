package io.rankmesh.cli.application;

import static io.rankmesh.cli.application.Mentions.COMPUTED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the files beside a source file that its ranks on other machines may look up. The
 * directory may be a home directory, so a file is selected only if the program has the beginning of
 * its name, and a hidden one only if the program looks up that very name.
 */
final class Resources {
  private static final List<String> OF_LIBRARIES =
      List.of(
          "application.conf",
          "application.json",
          "application.properties",
          "reference.conf",
          "logback.xml");

  /** An include of HOCON that finds its file beside the including one, or on the class path. */
  private static final Pattern INCLUDE =
      Pattern.compile("\\binclude\\s+(?:required\\(\\s*)?(classpath\\(\\s*)?\"([^\"]+)\"");

  /** What {@code String.format} replaces. */
  private static final Pattern PLACEHOLDER = Pattern.compile("%[\\d$]*[sd]");

  /** A directory or an extension tells the name of a file from other computed texts. */
  private static final Pattern LIKE_A_FILE = Pattern.compile(".+/.+|.+\\.\\w+");

  private Resources() {}

  /** Returns the files in a directory that the JDK and the mesh's libraries look up. */
  static List<Path> ofLibraries(Path root) throws IOException {
    List<Path> files = readable(entries(root.resolve("META-INF/services")).stream());
    files.addAll(readable(OF_LIBRARIES.stream().map(root::resolve)));
    for (int i = 0; i < files.size(); i++) {
      for (Path included : includedBy(files.get(i), root)) {
        if (!files.contains(included)) {
          files.add(included);
        }
      }
    }
    return files;
  }

  private static List<Path> includedBy(Path file, Path root) throws IOException {
    List<Path> included = new ArrayList<>();
    for (Matcher include = INCLUDE.matcher(Files.readString(file, ISO_8859_1)); include.find(); ) {
      String name = include.group(2);
      Path from = include.group(1) != null || name.startsWith("/") ? root : file.getParent();
      for (String extension : List.of("", ".conf", ".json", ".properties")) {
        included.add(new File(String.valueOf(from), name + extension).toPath().normalize());
      }
    }
    return readable(included.stream().filter(path -> path.startsWith(root)));
  }

  /** Returns the entries of a directory, or none if it can't be listed. */
  static List<Path> entries(Path directory) {
    File[] entries = directory.toFile().listFiles();
    return entries == null ? List.of() : Stream.of(entries).map(File::toPath).sorted().toList();
  }

  /**
   * Copies the files of a directory that a program looks up, unless the target has them. Returns
   * their names.
   */
  static Set<String> copy(Mentions program, Path root, Path target) throws IOException {
    List<Path> files = ofLibraries(root);
    for (Mentions.Resource lookup : program.resourceLookups().stream().distinct().toList()) {
      for (String name : namesOf(lookup, program)) {
        files.addAll(matching(root, name, program.strings()));
        files.addAll(matching(root, lookup.directory() + "/" + name, program.strings()));
      }
    }
    Set<String> copied = new TreeSet<>();
    for (Path file : files) {
      Path copy = target.resolve(root.relativize(file));
      if (Files.notExists(copy)) {
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
        copied.add(root.relativize(file).toString());
      }
    }
    return copied;
  }

  /** A name of which nothing is known at its lookup comes from elsewhere in the program. */
  private static List<String> namesOf(Mentions.Resource lookup, Mentions program) {
    if (!lookup.name().replace("/", "").replace(COMPUTED, "").isEmpty()) {
      return List.of(lookup.name());
    }
    return program.strings().stream()
        .filter(text -> !("/" + text).contains("/."))
        .map(text -> PLACEHOLDER.matcher(text).replaceAll(COMPUTED))
        .filter(text -> !text.contains(COMPUTED) || LIKE_A_FILE.matcher(text).matches())
        .toList();
  }

  /**
   * Returns the files with a name, in which a computed part matches any part of one segment. If the
   * name begins with such a part, those of its first segment match only the strings.
   */
  private static List<Path> matching(Path root, String name, Collection<String> strings) {
    List<String> segments = Stream.of(name.split("/")).filter(part -> !part.isEmpty()).toList();
    List<Path> found = List.of(root);
    for (int i = 0; i < segments.size(); i++) {
      String segment = segments.get(i);
      String computed =
          i == 0 && segment.startsWith(COMPUTED)
              ? strings.stream().map(Pattern::quote).collect(joining("|", "(?:", "|)"))
              : ".*";
      found = found.stream().flatMap(parent -> matching(parent, segment, computed)).toList();
    }
    return readable(found.stream());
  }

  private static Stream<Path> matching(Path directory, String segment, String computed) {
    if (!segment.contains(COMPUTED)) {
      File entry = new File(directory.toFile(), segment);
      return entry.exists() && !segment.equals("..") ? Stream.of(entry.toPath()) : Stream.empty();
    }
    Pattern pattern = Mentions.pattern(segment, computed);
    return entries(directory).stream()
        .filter(entry -> !entry.getFileName().toString().startsWith("."))
        .filter(entry -> pattern.matcher(entry.getFileName().toString()).matches());
  }

  private static List<Path> readable(Stream<Path> files) {
    return new ArrayList<>(
        files.filter(file -> Files.isRegularFile(file) && Files.isReadable(file)).toList());
  }
}
