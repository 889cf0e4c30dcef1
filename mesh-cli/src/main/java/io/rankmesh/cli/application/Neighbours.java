package io.rankmesh.cli.application;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.lang.model.SourceVersion;

/**
 * Adds the classes beside a source file that the compiler has not seen it use. {@code java}
 * compiles such a class when it is first loaded, but a rank has neither the source nor a compiler.
 * The directory may also hold other programs, so a program gets only those whose names it has or
 * may compute.
 */
final class Neighbours {
  /** What surrounds the name of a class in a list of services, in settings and in XML. */
  private static final Pattern AROUND_NAME = Pattern.compile("[\"'\\n=:,#\\[\\]]");

  private final Javac javac;
  private final Path root;
  private final List<Path> searched;
  private final Path classes;
  private final Set<Path> tried = new HashSet<>();
  private final List<String> broken = new ArrayList<>();

  /**
   * @param root the directory of the unnamed package
   * @param searched directories that may have compiled classes
   * @param classes has the classes of the program so far
   */
  Neighbours(Javac javac, Path root, List<Path> searched, Path classes) {
    this.javac = javac;
    this.root = root;
    this.searched = searched;
    this.classes = classes;
  }

  /** Adds the classes, and returns the files that are left out because they have errors. */
  List<String> addTo(Path program) throws IOException {
    tried.add(program);
    int before;
    do {
      before = tried.size();
      for (String name : wanted(Mentions.in(classes))) {
        add(name);
      }
    } while (tried.size() > before);
    return broken;
  }

  private Set<String> wanted(Mentions mentions) throws IOException {
    List<String> texts = new ArrayList<>(mentions.strings());
    for (Path file : Resources.ofLibraries(root)) {
      texts.add(Files.readString(file, ISO_8859_1));
    }
    Set<String> names = new TreeSet<>(mentions.classes());
    texts.stream().flatMap(AROUND_NAME::splitAsStream).map(String::strip).forEach(names::add);
    List<Pattern> computed =
        mentions.classLookups().stream()
            .filter(name -> name.contains(Mentions.COMPUTED))
            .map(name -> Mentions.pattern(name.replaceFirst("\\$.*", ""), ".*"))
            .toList();
    if (!computed.isEmpty()) {
      Set<String> all = new TreeSet<>();
      addAll(root, "", all);
      all.stream()
          .filter(name -> computed.stream().anyMatch(it -> it.matcher(name).matches()))
          .forEach(names::add);
    }
    names.removeIf(name -> !SourceVersion.isName(name));
    // The JVM loads the annotations of a package by name.
    mentions.classes().stream()
        .filter(SourceVersion::isName)
        .forEach(name -> names.add(name.substring(0, name.lastIndexOf('.') + 1) + "package-info"));
    return names;
  }

  private static void addAll(Path directory, String prefix, Set<String> names) {
    for (Path entry : Resources.entries(directory)) {
      String name = entry.getFileName().toString();
      if (name.endsWith(".java")) {
        names.add(prefix + name.substring(0, name.length() - ".java".length()));
      } else if (SourceVersion.isIdentifier(name)
          && Files.isDirectory(entry)
          && !Files.isSymbolicLink(entry)) {
        addAll(entry, prefix + name + ".", names);
      }
    }
  }

  private void add(String name) throws IOException {
    String path = name.replace('.', File.separatorChar);
    // Unlike Path, File accepts names that the locale can't encode.
    File source = new File(root.toFile(), path.split("\\$", 2)[0] + ".java");
    if (new File(classes.toFile(), path + ".class").exists()) {
      return;
    }
    if (source.isFile()) {
      if (tried.add(source.toPath())) {
        compile(source.toPath());
      }
      return;
    }
    for (Path directory : searched) {
      File compiled = new File(directory.toFile(), path + ".class");
      if (compiled.isFile() && tried.add(compiled.toPath())) {
        Path copy = classes.resolve(path + ".class");
        Files.createDirectories(copy.getParent());
        Files.copy(compiled.toPath(), copy);
        return;
      }
    }
  }

  private void compile(Path file) throws IOException {
    SourceText source = new SourceText(file, false);
    String directory = root.relativize(requireNonNull(file.getParent())).toString();
    try {
      // A file of another package belongs to another tree of sources, such as src/main/java.
      if (Files.isReadable(file)
          && SourceFile.packageOf(javac.parse(source)).equals(directory.replace('/', '.'))
          && !javac.compile(List.of(source)).isCompiled()) {
        broken.add(source.getName());
      }
    } catch (IllegalArgumentException notUtf8) {
      broken.add(source.getName());
    }
  }
}
