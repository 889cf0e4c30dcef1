package io.rankmesh.cli.application;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An application that starts from a source file, by the rules of {@code java Main.java}. */
final class SourceFile {
  private static final int LONGEST_SHEBANG_BYTES = 512;

  private SourceFile() {}

  /** Returns whether {@code java} would compile the file, or its own first line says so. */
  static boolean isOne(Launch launch) throws IOException {
    if (launch.release().isPresent() || launch.path().toString().endsWith(".java")) {
      return true;
    }
    try (InputStream in = Files.newInputStream(launch.path())) {
      return new String(in.readNBytes(LONGEST_SHEBANG_BYTES), ISO_8859_1)
          .matches("#!.*java .*--source(?s:.*)");
    }
  }

  /**
   * Compiles a file and the neighbours that it needs, into a new subdirectory of {@code build}.
   *
   * @param messages receives the compiler's errors and warnings, and the command's own warnings
   * @throws IllegalArgumentException if there is no compiler, or the program has errors
   */
  static Code compile(Launch launch, Path build, Consumer<String> messages) throws IOException {
    Path file = launch.path().toAbsolutePath().normalize();
    if (ModuleLayer.boot().findModule("jdk.compiler").isEmpty()) {
      throw new IllegalArgumentException(
          launch.path() + ": this Java has no compiler; set JAVA_HOME to a JDK");
    }
    // getOrCreateWorld compares the name of this directory, so it must be the same in each run.
    Path classes = Files.createDirectory(build.resolve("classes"));
    try (Javac javac = new Javac(launch, classes)) {
      List<SourceText> sources = new ArrayList<>(List.of(new SourceText(file, true)));
      CompilationUnitTree syntax = javac.parse(sources.getFirst());
      Path root = root(file, packageOf(syntax));
      List<Path> libraries = new ArrayList<>(ClassPath.parse(classPaths(launch), messages));
      List<Path> searched = searched(root, libraries);
      libraries.removeAll(searched);
      searched = searched.stream().filter(ClassPath::canList).toList();
      // A script stands alone, because its directory is one of unrelated commands.
      boolean hasNeighbours = file.toString().endsWith(".java") || !isScript(file);
      javac.search(
          hasNeighbours ? List.of(root) : List.of(),
          Stream.concat(searched.stream(), libraries.stream()).toList());
      SourceText module = new SourceText(root.resolve("module-info.java"), false);
      if (hasNeighbours && Files.exists(module.file())) {
        sources.add(module);
        Optional.ofNullable(javac.parse(module).getModule())
            .ifPresent(declared -> javac.letReadClassPath(declared.getName().toString()));
      }
      report(launch, javac.compile(sources), messages);
      List<String> declared = classesOf(syntax);
      if (declared.isEmpty()) {
        throw new IllegalArgumentException(launch.path() + " has no class and no main method");
      }
      if (hasNeighbours) {
        warnOf(new Neighbours(javac, root, searched, classes).addTo(file), messages);
      }
      Code.Source source = new Code.Source(file, declared, searched, dissolveModule(classes));
      return new Code(List.of(classes), libraries, Optional.empty(), Optional.of(source));
    }
  }

  private static boolean isScript(Path file) throws IOException {
    return Files.readString(file).startsWith("#!");
  }

  private static List<String> classPaths(Launch launch) {
    return launch.namedClassPaths().isEmpty()
        ? List.of(Objects.requireNonNullElse(System.getenv("CLASSPATH"), "."))
        : launch.namedClassPaths();
  }

  /**
   * Returns the root, and those directories of the class path that hold the root or the current
   * directory. They may hold anything else too, so they are never shipped whole.
   */
  private static List<Path> searched(Path root, List<Path> classPath) {
    Path current = Path.of("").toAbsolutePath();
    return Stream.concat(
            Stream.of(root),
            classPath.stream().filter(entry -> root.startsWith(entry) || current.startsWith(entry)))
        .distinct()
        .toList();
  }

  static String packageOf(CompilationUnitTree syntax) {
    return Objects.toString(syntax.getPackageName(), "");
  }

  /** Returns the directory of the unnamed package. A file need not lie in that of its package. */
  private static Path root(Path file, String packageName) {
    Path directory = requireNonNull(file.getParent());
    Path root = directory;
    for (String part : List.of(packageName.split("\\.")).reversed()) {
      if (!root.endsWith(part)) {
        return directory;
      }
      root = requireNonNull(root.getParent());
    }
    return root;
  }

  private static List<String> classesOf(CompilationUnitTree syntax) {
    String prefix = packageOf(syntax).isEmpty() ? "" : packageOf(syntax) + ".";
    return syntax.getTypeDecls().stream()
        .filter(ClassTree.class::isInstance)
        .map(type -> prefix + ((ClassTree) type).getSimpleName())
        .toList();
  }

  private static void report(Launch launch, Javac.Result result, Consumer<String> messages) {
    result.messages().stream()
        .filter(message -> !String.valueOf(message.getCode()).startsWith("compiler.note.preview"))
        .forEach(message -> messages.accept(message.toString()));
    if (!result.isCompiled()) {
      throw new IllegalArgumentException(
          launch.path() + " can't be compiled" + CompileAdvice.about(result.messages()));
    }
  }

  private static void warnOf(List<String> broken, Consumer<String> messages) {
    if (!broken.isEmpty()) {
      messages.accept(
          "warning: the program can't load these files by name, because they can't be compiled: "
              + String.join(", ", broken));
    }
  }

  /**
   * Turns a module into classes for a class path, which is all that ranks have. Returns the modules
   * that it requires.
   */
  private static List<String> dissolveModule(Path classes) throws IOException {
    Path file = classes.resolve("module-info.class");
    if (Files.notExists(file)) {
      return List.of();
    }
    ModuleDescriptor module = ModuleDescriptor.read(ByteBuffer.wrap(Files.readAllBytes(file)));
    Files.delete(file);
    for (ModuleDescriptor.Provides provided : module.provides()) {
      Path services = Files.createDirectories(classes.resolve("META-INF/services"));
      Files.write(services.resolve(provided.service()), provided.providers());
    }
    return module.requires().stream()
        .map(ModuleDescriptor.Requires::name)
        .filter(name -> ModuleLayer.boot().findModule(name).isEmpty())
        .sorted()
        .toList();
  }
}
