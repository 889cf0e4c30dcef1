package io.rankmesh.cli.application;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;
import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.error.Throwables;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Compiles source files, and the ones that they refer to, into a directory. */
final class Javac implements AutoCloseable {
  /** The oldest Java on which a host can run. */
  private static final int OLDEST_JAVA = 25;

  private static final List<String> FIXED_OPTIONS =
      List.of(
          "-g",
          "-parameters",
          "-proc:none",
          "-Xprefer:source",
          "-Xdiags:verbose",
          "-Xlint:deprecation,unchecked,-options");

  private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
  private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
  private final Launch launch;
  private final Path classes;
  private final List<String> options = new ArrayList<>(FIXED_OPTIONS);

  /** The outcome of a compilation, with the compiler's errors and warnings. */
  record Result(boolean isCompiled, List<Diagnostic<? extends JavaFileObject>> messages) {}

  Javac(Launch launch, Path classes) {
    this.launch = launch;
    this.classes = classes;
    for (String name :
        List.of("--add-exports", "--patch-module", "--upgrade-module-path", "--limit-modules")) {
      launch.valuesOf(name).forEach(value -> options.add(name + "=" + value));
    }
    launch.valuesOf("--module-path", "-p").forEach(path -> options.add("--module-path=" + path));
    launch.valuesOf("--add-modules").stream()
        .flatMap(modules -> List.of(modules.split(",")).stream())
        .filter(module -> !module.equals("ALL-DEFAULT")) // the compiler does not know this name
        .forEach(module -> options.add("--add-modules=" + module));
  }

  /** Says where the compiler finds other source files, and classes besides the mesh's. */
  void search(List<Path> sourcePath, List<Path> classPath) throws IOException {
    files.setLocationFromPaths(StandardLocation.SOURCE_PATH, sourcePath);
    List<Path> all = new ArrayList<>(ClassPath.ofThisJvm());
    all.add(classes);
    all.addAll(classPath);
    files.setLocationFromPaths(StandardLocation.CLASS_PATH, all);
  }

  /** Lets a module use the class path, where the mesh is. */
  void letReadClassPath(String module) {
    options.add("--add-reads=" + module + "=ALL-UNNAMED");
  }

  /** Returns the syntax of a file, as far as it has no errors. */
  CompilationUnitTree parse(SourceText source) throws IOException {
    source.getCharContent(false); // the compiler would take an unreadable file for an empty one
    var task = compiler.getTask(Writer.nullWriter(), files, _ -> {}, null, null, List.of(source));
    return ((JavacTask) task).parse().iterator().next();
  }

  /**
   * Compiles files. Writes no class if there are errors, and never replaces one. The classes run on
   * every host, unless they need a newer Java.
   *
   * @throws IllegalArgumentException if an option or the encoding of a file is invalid
   */
  Result compile(List<SourceText> sources) throws IOException {
    boolean isPreview = launch.jvmOptions().contains("--enable-preview");
    int current = Runtime.version().feature();
    List<String> language = new ArrayList<>();
    launch.release().ifPresent(release -> language.add("--release=" + release));
    if (language.isEmpty() && !isPreview && current > OLDEST_JAVA) {
      Result portable = compile(sources, List.of("--release=" + OLDEST_JAVA));
      if (portable.isCompiled()) {
        return portable;
      }
    }
    if (isPreview) {
      // Unlike --release, --source allows --add-exports.
      language.addAll(language.isEmpty() ? List.of("--source=" + current) : List.of());
      language.add("--enable-preview");
    }
    return compile(sources, language);
  }

  private Result compile(List<SourceText> sources, List<String> language) throws IOException {
    List<String> all = new ArrayList<>(options);
    all.addAll(language);
    DiagnosticCollector<JavaFileObject> messages = new DiagnosticCollector<>();
    InMemory output = new InMemory();
    boolean isCompiled;
    try {
      isCompiled = compiler.getTask(null, output, messages, all, null, sources).call();
    } catch (RuntimeException e) {
      // The compiler wraps what a SourceText throws.
      throw e.getCause() instanceof IllegalArgumentException refusal ? refusal : e;
    }
    if (isCompiled) {
      try {
        output.write();
      } catch (IOException e) {
        throw new IOException(Throwables.message(e) + "; set TMPDIR to another directory", e);
      }
    }
    return new Result(isCompiled, messages.getDiagnostics());
  }

  @Override
  public void close() throws IOException {
    files.close();
  }

  /** Gives the compiler each source file as a {@link SourceText}, and collects the classes. */
  private final class InMemory extends ForwardingJavaFileManager<StandardJavaFileManager> {
    private final Map<String, ByteArrayOutputStream> compiled = new HashMap<>();

    InMemory() {
      super(files);
    }

    @Override
    public Iterable<JavaFileObject> list(
        Location location, String name, Set<JavaFileObject.Kind> kinds, boolean recurse)
        throws IOException {
      List<JavaFileObject> found = new ArrayList<>();
      super.list(location, name, kinds, recurse).forEach(file -> found.add(wrap(file)));
      return found;
    }

    private JavaFileObject wrap(JavaFileObject file) {
      return file.getKind() == JavaFileObject.Kind.SOURCE
          ? new SourceText(files.asPath(file), false)
          : file;
    }

    @Override
    public @Nullable JavaFileObject getJavaFileForInput(
        Location location, String name, JavaFileObject.Kind kind) throws IOException {
      JavaFileObject file = super.getJavaFileForInput(location, name, kind);
      return file == null ? null : wrap(file);
    }

    @Override
    public String inferBinaryName(Location location, JavaFileObject file) {
      if (file instanceof SourceText source) {
        Path root = files.getLocationAsPaths(location).iterator().next();
        return root.relativize(source.file())
            .toString()
            .replaceFirst("\\.java$", "")
            .replace('/', '.');
      }
      return super.inferBinaryName(location, file);
    }

    @Override
    public boolean contains(Location location, FileObject file) throws IOException {
      return file instanceof SourceText
          ? location == StandardLocation.SOURCE_PATH
          : super.contains(location, file);
    }

    @Override
    public boolean isSameFile(FileObject one, FileObject other) {
      return one.toUri().equals(other.toUri());
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
      return new SimpleJavaFileObject(URI.create("memory:/class"), kind) {
        @Override
        public OutputStream openOutputStream() {
          return compiled.computeIfAbsent(name, _ -> new ByteArrayOutputStream());
        }
      };
    }

    void write() throws IOException {
      for (Map.Entry<String, ByteArrayOutputStream> type : compiled.entrySet()) {
        Path file = classes.resolve(type.getKey().replace('.', '/') + ".class");
        if (Files.notExists(file)) {
          Files.createDirectories(file.getParent());
          FileErrors.naming(file, () -> Files.write(file, type.getValue().toByteArray()));
        }
      }
    }
  }
}
