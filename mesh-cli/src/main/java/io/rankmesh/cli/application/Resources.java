package io.rankmesh.cli.application;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the files beside a source file that its ranks on other machines may look up. The
 * directory may be a home directory, so it is never shipped whole.
 */
final class Resources {
  private Resources() {}

  /** Returns the files in a directory that the JDK and the mesh's libraries look up. */
  static List<Path> ofLibraries(Path root) {
    return Stream.concat(
            entries(root.resolve("META-INF/services")).stream(),
            Stream.of("application.conf", "reference.conf", "logback.xml").map(root::resolve))
        .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
        .toList();
  }

  /** Returns the entries of a directory, or none if it can't be listed. */
  static List<Path> entries(Path directory) {
    File[] entries = directory.toFile().listFiles();
    return entries == null ? List.of() : Stream.of(entries).map(File::toPath).sorted().toList();
  }

  /** Copies the files of a directory that a program looks up, unless the target has them. */
  static void copy(Mentions program, Path root, Path target) throws IOException {
    List<Path> files = new ArrayList<>(ofLibraries(root));
    for (Mentions.Resource lookup : program.resourceLookups().stream().distinct().toList()) {
      // A name of which nothing is known at its lookup comes from elsewhere in the program.
      List<String> names =
          lookup.name().replace("/", "").replace(Mentions.COMPUTED, "").isEmpty()
              ? program.strings().stream()
                  .filter(text -> !text.startsWith(Mentions.COMPUTED))
                  .toList()
              : List.of(lookup.name());
      for (String name : names) {
        files.addAll(matching(root, name));
        files.addAll(matching(root, lookup.directory() + "/" + name));
      }
    }
    for (Path file : files) {
      Path copy = target.resolve(root.relativize(file));
      if (Files.notExists(copy)) {
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
  }

  /** Returns the files with a name, in which a computed part matches any part of one segment. */
  private static List<Path> matching(Path root, String name) {
    List<String> segments = Stream.of(name.split("/")).filter(part -> !part.isEmpty()).toList();
    if (segments.stream().allMatch(part -> part.replace(Mentions.COMPUTED, "").isEmpty())) {
      return List.of();
    }
    List<Path> found = List.of(root);
    for (String segment : segments) {
      found = found.stream().flatMap(directory -> matchingSegment(directory, segment)).toList();
    }
    return found.stream()
        .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
        .toList();
  }

  private static Stream<Path> matchingSegment(Path directory, String segment) {
    if (!segment.contains(Mentions.COMPUTED)) {
      File entry = new File(directory.toFile(), segment);
      return entry.exists() && !segment.equals("..") ? Stream.of(entry.toPath()) : Stream.empty();
    }
    Pattern pattern =
        Pattern.compile(
            Stream.of(segment.split(Mentions.COMPUTED, -1))
                .map(Pattern::quote)
                .collect(joining(".*")));
    return entries(directory).stream()
        .filter(entry -> pattern.matcher(entry.getFileName().toString()).matches());
  }
}
