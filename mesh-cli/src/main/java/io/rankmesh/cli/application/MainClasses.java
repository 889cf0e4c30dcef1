package io.rankmesh.cli.application;

import io.rankmesh.internal.error.MissingOption;
import io.rankmesh.internal.error.Throwables;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** Finds and checks the main class of an application, without running any of its code. */
final class MainClasses implements AutoCloseable {
  private static final String CLASS = ".class";
  private static final int MAJOR_VERSION_OFFSET = 6;
  private static final List<String> MAIN_TYPES = List.of("()V", "([Ljava/lang/String;)V");

  private final Path application;
  private final Code code;
  private final URLClassLoader loader;

  /**
   * @param application names the application in errors
   */
  MainClasses(Path application, Code code) {
    this.application = application;
    this.code = code;
    this.loader = ClassPath.loader(code.classPath());
  }

  /**
   * Returns the class that {@code java} would run of a source file, which is its first one or the
   * one with its name. Otherwise returns the only class with a main method.
   *
   * @throws IllegalArgumentException if there are none or several
   */
  String choose() throws IOException {
    List<String> found = new ArrayList<>(findAll());
    if (code.source().isPresent()) {
      Code.Source source = code.source().get();
      for (String name : source.classes()) {
        String file = name.substring(name.lastIndexOf('.') + 1) + ".java";
        boolean isPreferred =
            name.equals(source.classes().getFirst()) || source.file().endsWith(file);
        if (isPreferred && found.contains(name)) {
          return name;
        }
      }
      // The main method of a neighbour is that of another program.
      found.removeIf(name ->
          source.classes().stream().noneMatch(outer -> (name + "$").startsWith(outer + "$")));
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(application + ": no class has a main method");
    }
    if (found.size() > 1) {
      throw new IllegalArgumentException(
          "%s: several classes have a main method; choose one with --main: %s"
              .formatted(application, String.join(", ", found)));
    }
    return found.get(0);
  }

  /**
   * Loads and links a class, as the JVM does before it calls the main method.
   *
   * @throws IllegalArgumentException if that fails; the message gives the cause and the remedy
   */
  void check(String name) throws IOException {
    try {
      Class<?> type = Class.forName(name, false, loader);
      Method main =
          mainMethod(type)
              .orElseThrow(() ->
                  new IllegalArgumentException(application + ": " + name + " has no main method"));
      if (!Modifier.isStatic(main.getModifiers()) && !canBeCreated(type)) {
        throw new IllegalArgumentException(
            ("%s: the main method of %s is not static, so the class needs a constructor without"
                    + " parameters that is not private")
                .formatted(application, name));
      }
    } catch (ClassNotFoundException e) {
      List<String> found = findAll();
      String choice =
          found.isEmpty() ? "" : "; choose one with --main: " + String.join(", ", found);
      throw new IllegalArgumentException(application + ": there is no class " + name + choice, e);
    } catch (LinkageError e) {
      throw new IllegalArgumentException(application + ": " + name + " " + explain(e), e);
    }
  }

  private static boolean canBeCreated(Class<?> type) {
    return Stream.of(type.getDeclaredConstructors())
        .anyMatch(it -> it.getParameterCount() == 0 && !Modifier.isPrivate(it.getModifiers()));
  }

  private static String explain(LinkageError error) {
    Optional<String> option = MissingOption.of(error);
    if (option.isPresent()) {
      return "can't be loaded; add --driver-option=" + option.get();
    }
    if (error.getCause() instanceof ClassNotFoundException missing) {
      return ("needs the class %s, which is missing; name its library with --class-path, or add"
              + " it to the project's runtime dependencies")
          .formatted(missing.getMessage());
    }
    return "can't be loaded: " + Throwables.describe(error);
  }

  private List<String> findAll() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path location : code.own()) {
      for (String file : classFilesIn(location)) {
        String name = file.substring(0, file.length() - CLASS.length()).replace('/', '.');
        if (hasMain(name, file)) {
          found.add(name);
        }
      }
    }
    return found.stream().distinct().sorted().toList();
  }

  /**
   * Lists the class files in a jar or directory, without the multi-release variants under META-INF.
   */
  private static List<String> classFilesIn(Path location) throws IOException {
    List<String> files;
    if (Files.isDirectory(location)) {
      try (Stream<Path> all = Files.walk(location)) {
        files = all.map(file -> location.relativize(file).toString()).toList();
      }
    } else {
      try (JarFile jar = new JarFile(location.toFile())) {
        files = jar.stream().map(JarEntry::getName).toList();
      }
    }
    return files.stream()
        .filter(file -> file.endsWith(CLASS) && !file.endsWith("-info.class"))
        .filter(file -> !file.startsWith("META-INF/"))
        .toList();
  }

  /**
   * Returns the method with which {@code java} would start a class. It need not be public or
   * static, and may lack the parameter.
   */
  static Optional<Method> mainMethod(Class<?> type) {
    boolean isAbstract = Modifier.isAbstract(type.getModifiers());
    Stream<Method> declared =
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
            .flatMap(owner -> Stream.of(owner.getDeclaredMethods()));
    return Stream.concat(declared, Stream.of(type.getMethods()))
        .filter(method -> method.getName().equals("main") && method.getReturnType() == void.class)
        .filter(method -> !Modifier.isPrivate(method.getModifiers()))
        .filter(method -> !isAbstract || Modifier.isStatic(method.getModifiers()))
        .filter(method ->
            method.getParameterCount() == 0
                || Arrays.equals(method.getParameterTypes(), new Class<?>[] {String[].class}))
        .max(Comparator.comparingInt(Method::getParameterCount));
  }

  private boolean hasMain(String name, String file) throws IOException {
    try {
      return mainMethod(Class.forName(name, false, loader)).isPresent();
    } catch (ReflectiveOperationException e) {
      return false;
    } catch (LinkageError e) {
      return declaresMain(file);
    }
  }

  /** Finds a main class that can't be loaded, so that the command can report why. */
  private boolean declaresMain(String file) throws IOException {
    try (InputStream in = loader.getResourceAsStream(file)) {
      byte[] content = in.readAllBytes();
      // The JDK parses no class of a later version, although its methods are listed alike.
      ByteBuffer.wrap(content)
          .putShort(MAJOR_VERSION_OFFSET, (short) ClassFile.latestMajorVersion());
      return ClassFile.of().parse(content).methods().stream()
          .filter(method -> method.methodName().equalsString("main"))
          .anyMatch(method -> MAIN_TYPES.contains(method.methodType().stringValue()));
    } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }
}
