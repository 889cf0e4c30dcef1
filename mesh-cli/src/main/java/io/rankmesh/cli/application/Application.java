package io.rankmesh.cli.application;

import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.shell.LaunchPaths;
import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A user's Java application. */
public final class Application {
  private static final List<BuildTool> BUILD_TOOLS = List.of(new Maven(), new Gradle());

  private static final String HOW_TO_RUN_ANY_PROGRAM = "; to run any program on the ranks: ";

  private static final int MAX_LISTED = 20;

  private final Code code;
  private final String mainClass;

  Application(Code code, String mainClass) {
    this.code = code;
    this.mainClass = mainClass;
  }

  /**
   * Loads the application from a jar, a directory of classes, or a source file or a Maven or Gradle
   * project, which it compiles.
   *
   * @throws IllegalArgumentException if the program can't be run; the message gives the reason
   */
  public static Application of(Launch launch) throws IOException {
    Code code = Build.isDone() ? Build.result() : build(launch);
    try (MainClasses classes = new MainClasses(launch.path().toAbsolutePath().normalize(), code)) {
      Optional<String> named = launch.mainClass().or(code::mainClass);
      String main = named.isPresent() ? named.get() : classes.choose();
      classes.check(main);
      return new Application(code, main);
    }
  }

  /**
   * If bin/mesh has started this JVM only to build the application, does so for the JVM that will
   * run it, and returns true. Only that JVM has the options with which the classes can be loaded.
   */
  public static boolean buildIfDue(Launch launch) throws IOException {
    if (Build.isDue()) {
      Build.handOver(build(launch));
    }
    return Build.isDue();
  }

  private static Code build(Launch launch) throws IOException {
    Path path = launch.path();
    if (!Files.exists(path)) {
      throw new IllegalArgumentException(path + " does not exist" + adviceForMissing(path));
    }
    Code code;
    List<Path> libraries = new ArrayList<>();
    if (!Files.isDirectory(path) && SourceFile.isOne(launch)) {
      code = SourceFile.compile(launch, Build.directory(), System.err::println);
      libraries.addAll(code.libraries());
    } else {
      code =
          Files.isDirectory(path)
              ? codeInDirectory(path.toAbsolutePath().normalize())
              : codeInJar(path);
      libraries.addAll(code.libraries());
      libraries.addAll(librariesOf(launch, System.err::println));
    }
    MeshLibraries provided = MeshLibraries.ofDistribution();
    libraries.removeIf(file -> code.own().contains(file) || provided.has(file));
    return new Code(
        code.own(), libraries.stream().distinct().toList(), code.mainClass(), code.source());
  }

  /**
   * Returns the class path beside a jar or project. An empty entry comes from an unset variable.
   */
  private static List<Path> librariesOf(Launch launch, Consumer<String> messages) {
    List<String> entries =
        launch.namedClassPaths().stream()
            .flatMap(text -> Stream.of(text.split(File.pathSeparator)))
            .filter(entry -> !entry.isEmpty())
            .toList();
    return ClassPath.parse(entries, messages);
  }

  private static String adviceForMissing(Path path) {
    if (Files.exists(Path.of(path + ".java"))) {
      return "; did you mean " + path + ".java?";
    }
    return path.toString().matches(".*\\.(java|jar)")
        ? ""
        : HOW_TO_RUN_ANY_PROGRAM + MeshCommands.DEFAULTS.line("run", "--", path);
  }

  /** Returns the jars and directories, without the libraries that the mesh provides. */
  public List<Path> classPath() {
    return code.classPath();
  }

  /** Returns the binary name of the class with the main method. */
  public String mainClass() {
    return mainClass;
  }

  /**
   * Returns the class path of ranks on other machines. It includes the resources beside a source
   * file, and this JVM's module path.
   *
   * @param messages learns which resources were selected
   * @throws IllegalArgumentException if the class path would send the current directory
   */
  public List<Path> codeToShip(Launch launch, Consumer<String> messages) throws IOException {
    Path current = Path.of("").toAbsolutePath();
    for (Path library : librariesOf(launch, _ -> {})) {
      if (current.startsWith(library) && code.libraries().contains(library)) {
        throw new IllegalArgumentException(
            "--class-path would send all files in "
                + library
                + " to the hosts; put the classes and resources in a directory of their own");
      }
    }
    List<Path> files = new ArrayList<>(code.own());
    if (!code.searched().isEmpty()) {
      Mentions program = Mentions.in(code.own().getFirst());
      Path resources = Build.directory().resolve("resources");
      List<String> names = new ArrayList<>();
      for (Path directory : code.searched()) {
        names.addAll(Resources.copy(program, directory, resources));
      }
      if (!names.isEmpty() || !program.resourceLookups().isEmpty()) {
        messages.accept(describeResources(names));
      }
      Stream.of(resources).filter(Files::exists).forEach(files::add);
    }
    files.addAll(code.libraries());
    files.addAll(LaunchPaths.modulePath().toList());
    return files;
  }

  private static String describeResources(List<String> names) {
    List<String> listed = names.subList(0, Math.min(names.size(), MAX_LISTED));
    int others = names.size() - listed.size();
    return "resources for the ranks: %s%s; if they need others, put those in a directory of their own on --class-path"
        .formatted(
            names.isEmpty() ? "none" : String.join(", ", listed),
            others > 0 ? " and " + others + " more" : "");
  }

  /** Deletes what was built for this JVM, as far as possible. */
  public static void deleteBuild() {
    Build.delete();
  }

  /** Throws IllegalStateException unless bin/mesh has put the application on the class path. */
  public void requireOnClassPath() throws IOException {
    for (Path entry : ClassPath.ofThisJvm()) {
      if (Files.exists(entry) && Files.isSameFile(entry, classPath().get(0))) {
        return;
      }
    }
    throw new IllegalStateException(
        classPath().get(0)
            + " is not on the class path of this JVM; start the command with bin/mesh");
  }

  /** Calls the main method on the current thread, and throws what it throws. */
  public void callMain(List<String> arguments) throws Throwable {
    try {
      invokeMain(arguments);
    } catch (Throwable e) {
      dropOwnFrames(e, Collections.newSetFromMap(new IdentityHashMap<>()));
      throw e;
    }
  }

  /** Makes the stack traces end at the main method, as they do under {@code java}. */
  private static void dropOwnFrames(Throwable failure, Set<Throwable> seen) {
    if (seen.add(failure)) {
      failure.setStackTrace(
          Stream.of(failure.getStackTrace())
              .takeWhile(frame -> !frame.getClassName().equals(Application.class.getName()))
              .toArray(StackTraceElement[]::new));
      Stream.concat(Stream.ofNullable(failure.getCause()), Stream.of(failure.getSuppressed()))
          .forEach(other -> dropOwnFrames(other, seen));
    }
  }

  private void invokeMain(List<String> arguments) throws Throwable {
    Class<?> type = Class.forName(mainClass, true, ClassLoader.getSystemClassLoader());
    Method main =
        MainClasses.mainMethod(type)
            .orElseThrow(() -> new IllegalArgumentException(mainClass + " has no main method"));
    main.setAccessible(true);
    MethodHandle call = MethodHandles.lookup().unreflect(main).asFixedArity();
    if (!Modifier.isStatic(main.getModifiers())) {
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      call = call.bindTo(MethodHandles.lookup().unreflectConstructor(constructor).invoke());
    }
    if (main.getParameterCount() == 1) {
      call = call.bindTo(arguments.toArray(String[]::new));
    }
    call.invoke();
  }

  /** Returns a warning if the mesh has other versions of the application's libraries. */
  public Optional<String> hiddenLibraries() throws IOException {
    return MeshLibraries.ofDistribution().warningAbout(classPath());
  }

  private static Code codeInDirectory(Path directory) throws IOException {
    for (BuildTool tool : BUILD_TOOLS) {
      if (tool.isProject(directory)) {
        return tool.compile(directory);
      }
    }
    return new Code(List.of(directory), List.of(), Optional.empty());
  }

  private static Code codeInJar(Path path) throws IOException {
    try (ApplicationJar jar = open(path)) {
      List<Path> files = List.copyOf(jar.classPath());
      return new Code(files.subList(0, 1), files.subList(1, files.size()), jar.mainClass());
    }
  }

  private static ApplicationJar open(Path path) {
    if (path.toString().endsWith(".class")) {
      throw new IllegalArgumentException(
          path + " is one class; name its source file, or the directory of all classes");
    }
    try {
      return new ApplicationJar(path.toAbsolutePath().normalize());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage() + HOW_TO_RUN_ANY_PROGRAM + MeshCommands.DEFAULTS.line("run", "--", path),
          e);
    }
  }
}
