package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.Fact.Static;
import io.rankmesh.internal.compute.closure.Reach.Assignment;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The parsed classes of an application, without those of its libraries and of JShell. Each class
 * and method is read once. Not thread-safe.
 */
final class OwnClasses {
  static final String INITIALIZER = "<clinit>()V";

  private static final Pattern FUNCTIONAL =
      Pattern.compile("java.(lang.Runnable|util.concurrent.Callable|util.function..*)");

  private final Class<?> main;
  private final List<String> callers =
      StackWalker.getInstance()
          .walk(frames -> frames.map(StackWalker.StackFrame::getClassName).distinct().toList());
  private final ClassDigests digests;
  private final Optional<Path> ownJar;
  private final Map<String, Optional<Parsed>> parsed = new HashMap<>();
  private final Map<String, Set<String>> supertypes = new HashMap<>();
  private final Map<Code, List<Fact>> facts = new HashMap<>();
  private final Set<String> indexed = new HashSet<>();
  private final Map<Static, List<Assignment>> assignments = new HashMap<>();
  private boolean isIndexComplete;
  private @Nullable Sides sides;
  private @Nullable Set<String> all; // null until it is needed

  /** A method of the application. */
  record Code(String owner, String signature) {}

  private record Parsed(ClassModel model, Map<String, MethodModel> methods) {}

  /**
   * @param main the class that defines the functions
   */
  OwnClasses(Class<?> main) {
    this.main = main;
    this.digests = new ClassDigests(main.getClassLoader());
    this.ownJar = digests.jarOf(main.getName()).filter(OwnClasses::isThin);
  }

  Class<?> main() {
    return main;
  }

  boolean contains(String name) {
    return parse(name).isPresent();
  }

  private Optional<Parsed> parse(String name) {
    return parsed.computeIfAbsent(name, this::read);
  }

  private Optional<Parsed> read(String name) {
    if (!ClassDigests.isCompared(name)
        || ShellClasses.isOfShell(name)
        || digests.of(name).isEmpty()
        || isOfLibrary(name)) {
      return Optional.empty();
    }
    try {
      ClassModel model = ClassFile.of().parse(ClassFiles.read(main.getClassLoader(), name));
      Map<String, MethodModel> methods = new HashMap<>();
      model.methods().forEach(method -> methods.put(MethodScanner.signature(method), method));
      return Optional.of(new Parsed(model, methods));
    } catch (IllegalArgumentException unreadable) { // no error: the JVM may never load this class
      return Optional.empty();
    }
  }

  private boolean isOfLibrary(String name) {
    return digests.isInJar(name)
        && !ClassDigests.isRelated(name, main.getName())
        && (ownJar.isEmpty() || !ownJar.equals(digests.jarOf(name)));
  }

  /** Returns whether a jar has no sign of bundled libraries. */
  private static boolean isThin(Path jar) {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return !MeshFiles.isBundledIn(zip)
          && zip.stream().filter(entry -> entry.getName().endsWith("/pom.properties")).count() <= 1;
    } catch (IOException unreadable) {
      return false;
    }
  }

  List<Fact> facts(Code code) {
    return facts.computeIfAbsent(
        code,
        _ ->
            parse(code.owner())
                .map(type -> type.methods().get(code.signature()))
                .map(method -> MethodScanner.scan(code.owner(), method, this::hasCode))
                .orElse(List.of()));
  }

  /** Returns the assignments of a field in its own class, and in those of the driver. */
  List<Assignment> assignments(Static field) {
    if (!isIndexComplete && !isFinal(field)) {
      ofDriver().forEach(this::index);
      isIndexComplete = true;
    }
    index(field.owner());
    return List.copyOf(assignments.getOrDefault(field, List.of()));
  }

  private boolean hasCode(String owner, String signature) {
    return resolve(owner, signature).isPresent();
  }

  private boolean isFinal(Static field) {
    return parse(field.owner()).stream()
        .flatMap(type -> type.model().fields().stream())
        .anyMatch(
            it -> it.fieldName().equalsString(field.name()) && it.flags().has(AccessFlag.FINAL));
  }

  /** Reads the whole application at the first call. */
  Sides sides() {
    if (sides == null) {
      sides = new Sides(this);
    }
    return sides;
  }

  private void index(String type) {
    if (indexed.add(type)) {
      for (Code method : methods(type)) {
        for (Fact fact : facts(method)) {
          if (fact instanceof Fact.Write write) {
            resolve(write.field())
                .map(field -> assignments.computeIfAbsent(field, _ -> new ArrayList<>()))
                .ifPresent(known -> known.add(new Assignment(method, write)));
          }
        }
      }
    }
  }

  List<Code> methods(String name) {
    return parse(name).stream()
        .flatMap(type -> type.methods().keySet().stream())
        .map(signature -> new Code(name, signature))
        .toList();
  }

  /** Returns a class, its superclasses and then its interfaces, up to the first foreign ones. */
  Set<String> supertypes(String name) {
    Set<String> known = supertypes.get(name);
    if (known != null) {
      return known;
    }
    Set<String> found = new LinkedHashSet<>(List.of(name));
    parse(name).stream()
        .map(Parsed::model)
        .flatMap(type -> Stream.concat(type.superclass().stream(), type.interfaces().stream()))
        .forEach(parent -> found.addAll(supertypes(MethodScanner.nameOf(parent))));
    supertypes.put(name, found);
    return found;
  }

  /** Returns the classes that extend or implement one, among those of the driver. */
  List<String> subtypes(String name) {
    if (parse(name).filter(type -> type.model().flags().has(AccessFlag.FINAL)).isPresent()) {
      return List.of();
    }
    return ofDriver().stream().filter(other -> supertypes(other).contains(name)).toList();
  }

  /** Returns whether a call on this type may run a method of an item, such as a Callable. */
  boolean mayBeImplemented(String name) {
    return contains(name) || FUNCTIONAL.matcher(name).matches();
  }

  /** Returns the classes that the main class uses, or its callers in the driver. */
  Set<String> ofDriver() {
    if (all == null) {
      List<String> roots = new ArrayList<>(callers);
      roots.removeIf(caller -> !contains(caller));
      roots.add(main.getName());
      all = digests.reachableFrom(roots, this::contains).keySet();
    }
    return all;
  }

  /** Returns the method that runs for an instance of this class, if it is the application's. */
  Optional<Code> resolve(String name, String signature) {
    return supertypes(name).stream()
        .filter(owner ->
            parse(owner)
                .map(type -> type.methods().get(signature))
                .flatMap(MethodModel::code)
                .isPresent())
        .findFirst()
        .map(owner -> new Code(owner, signature));
  }

  /** Returns a field by the class that declares it, if that is the application's. */
  Optional<Static> resolve(Static field) {
    return supertypes(field.owner()).stream()
        .filter(owner ->
            parse(owner).stream()
                .flatMap(type -> type.model().fields().stream())
                .anyMatch(declared -> declared.fieldName().equalsString(field.name())))
        .findFirst()
        .map(owner -> new Static(owner, field.name()));
  }

  /** Returns the methods of a class that the JDK or a library may call, such as toString. */
  List<Code> callbacks(String name) {
    List<String> foreign = new ArrayList<>();
    for (String parent : supertypes(name)) {
      if (!contains(parent)) {
        foreign.addAll(methodNames(parent));
      }
    }
    return supertypes(name).stream()
        .flatMap(owner -> methods(owner).stream())
        .filter(code -> foreign.contains(code.signature().split("[(]", 2)[0]))
        .toList();
  }

  private List<String> methodNames(String name) {
    try {
      Class<?> type = Class.forName(name, false, main.getClassLoader());
      return Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
          .map(Method::getName)
          .toList();
    } catch (ClassNotFoundException | LinkageError onlyOnTheHosts) {
      return List.of();
    }
  }
}
