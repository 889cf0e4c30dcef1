package io.rankmesh.internal.compute.closure;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.compute.graph.Digests;
import java.io.File;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

/**
 * The digests of the classes of one loader, without their debug information. Each class is read
 * once, because the JVM does not reload a class when its file changes. Thread-safe; all methods may
 * block.
 */
final class ClassDigests {
  /**
   * Matches the classes that a rank does not compare with the driver's: those of the JDK, the mesh
   * and its libraries. Their versions may differ between nodes.
   */
  private static final Pattern NOT_COMPARED =
      Pattern.compile(
          "(java|akka|scala|picocli|spray|io.(rankmesh(?![.]examples)|micrometer|prometheus)|ch.qos|net.jpountz"
              + "|com.(typesafe|fasterxml)"
              + "|org.(slf4j|apache.pekko|agrona|jline|objectweb|reactivestreams|HdrHistogram))[.]");

  private static final Pattern IN_JAR = Pattern.compile("jar:file:([^!]*)!/[^!]*");
  private static final Pattern IN_DESCRIPTOR = Pattern.compile("L([\\w/$]+)[;<]");
  private static final Map<ClassLoader, Map<String, Optional<Entry>>> BY_LOADER =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final ClassLoader loader;
  private final Map<String, Optional<Entry>> entries;

  /**
   * The digest of a class, and the classes that it refers to.
   *
   * @param url of the class file; a URL object may refer to the class loader, and keep it in memory
   * @param source the bytes of the class file if JShell may redefine the class, and otherwise empty
   */
  private record Entry(
      String url, long digest, Set<String> uses, byte[] source, boolean isReplaced) {}

  ClassDigests(ClassLoader loader) {
    this.loader = loader;
    this.entries = BY_LOADER.computeIfAbsent(loader, first -> new ConcurrentHashMap<>());
  }

  static boolean isCompared(String name) {
    return !NOT_COMPARED.matcher(name).lookingAt();
  }

  /**
   * Returns whether a class belongs to the same application as {@code main}: whether their packages
   * share the first two levels, such as {@code com.acme}.
   */
  static boolean isRelated(String name, String main) {
    List<String> parts = List.of(main.split("[.]", -1));
    return parts.size() == 1
        ? !name.contains(".")
        : name.startsWith(String.join(".", parts.subList(0, Math.min(2, parts.size() - 1))) + ".");
  }

  /**
   * Returns the jar that contains a class; empty if the class is not in a jar, or the jar is
   * nested.
   */
  Optional<Path> jarOf(String name) {
    return entry(name)
        .map(entry -> IN_JAR.matcher(entry.url()))
        .filter(Matcher::matches)
        .map(jar -> new File(URLDecoder.decode(jar.group(1).replace("+", "%2B"), UTF_8)).toPath());
  }

  boolean isInJar(String name) {
    return entry(name).filter(entry -> entry.url().startsWith("jar:")).isPresent();
  }

  /** Returns the digest of a class, or empty if the loader has no file for it. */
  Optional<Long> of(String name) {
    return entry(name).map(Entry::digest);
  }

  /**
   * Returns the digests of some classes, and of all that they use directly or indirectly.
   *
   * @param isFollowed whether to follow the references of a class that is in a jar
   */
  Map<String, Long> reachableFrom(Collection<String> roots, Predicate<String> isFollowed) {
    Map<String, Long> digests = new HashMap<>();
    Set<String> seen = new HashSet<>(roots);
    Queue<String> open = new ArrayDeque<>(seen);
    for (String name = open.poll(); name != null; name = open.poll()) {
      Optional<Entry> entry = entry(name);
      if (entry.isPresent()) {
        digests.put(name, entry.get().digest());
        if (!entry.get().url().startsWith("jar:") || isFollowed.test(name)) {
          entry.get().uses().stream().filter(seen::add).forEach(open::add);
        }
      }
    }
    return digests;
  }

  /**
   * Drops the cached digests of the classes that JShell has redefined. Returns whether there were
   * any.
   */
  boolean forgetRedefined() {
    return ShellClasses.isLoaderOfShell(loader)
        && entries
            .entrySet()
            .removeIf(known ->
                ShellClasses.isOfShell(known.getKey())
                    && known.getValue().filter(old -> !isCurrent(known.getKey(), old)).isPresent());
  }

  private boolean isCurrent(String name, Entry entry) {
    return Arrays.equals(entry.source(), ClassFiles.read(loader, name))
        && entry.isReplaced() == ShellClasses.isReplaced(loader, name);
  }

  private Optional<Entry> entry(String name) {
    return entries.computeIfAbsent(name, this::read);
  }

  /**
   * Reads and digests a class. Returns empty if it is missing, part of the JDK, or specific to a
   * Java version in a multi-release jar.
   */
  private Optional<Entry> read(String name) {
    URL file = loader.getResource(name.replace('.', '/') + ".class");
    if (file == null
        || file.getProtocol().equals("jrt")
        || file.getPath().contains("META-INF/versions/")) {
      return Optional.empty();
    }
    byte[] bytes = ClassFiles.read(loader, name);
    boolean isOfShell = ShellClasses.isOfShell(name);
    boolean isReplaced = isOfShell && ShellClasses.isReplaced(loader, name);
    Set<String> uses = new HashSet<>();
    long digest = Digests.of(strip(bytes, isOfShell, uses)) + (isReplaced ? 1 : 0);
    uses.removeIf(used -> !isCompared(used));
    return Optional.of(
        new Entry(
            file.toString(),
            digest,
            Set.copyOf(uses),
            isOfShell ? bytes : new byte[0],
            isReplaced));
  }

  /**
   * Returns a class file without debug information and JShell's snippet numbers, which unrelated
   * edits change. Collects the referenced classes in {@code uses}.
   */
  private static byte[] strip(byte[] classFile, boolean isOfShell, Set<String> uses) {
    ClassWriter writer = new ClassWriter(0);
    try {
      new ClassReader(ClassFiles.forAsm(classFile)) {
        @Override
        public String readClass(int offset, char[] buffer) {
          int index = readUnsignedShort(offset);
          if (index != 0) {
            uses.add(super.readUTF8(getItem(index), buffer).replace('/', '.').intern());
          }
          return super.readClass(offset, buffer);
        }

        @Override
        public Object readConst(int index, char[] buffer) {
          Object constant = super.readConst(index, buffer);
          return isOfShell && constant instanceof String
              ? ShellClasses.withoutNumbers(super.readUTF8(getItem(index), buffer))
              : constant;
        }

        @Override
        public @Nullable String readUTF8(int offset, char[] buffer) {
          String text = super.readUTF8(offset, buffer);
          if (text != null && text.indexOf(';') > 0) {
            IN_DESCRIPTOR
                .matcher(text)
                .results()
                .forEach(type -> uses.add(type.group(1).replace('/', '.').intern()));
          }
          return text != null && isOfShell ? ShellClasses.nameWithoutNumbers(text) : text;
        }
      }.accept(writer, ClassReader.SKIP_DEBUG);
      return writer.toByteArray();
    } catch (RuntimeException unreadable) { // no error: the JVM may never load this class
      return classFile;
    }
  }
}
