package io.rankmesh.it;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.MeshSerializable;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Compares all messages between nodes and all stored records with those of the last release, so
 * that nobody changes them without a decision about {@code mesh.protocol}.
 */
class ProtocolTest {
  /**
   * The messages of the last release. A line that begins with {@code +} is new since then, and one
   * that begins with {@code -} has been removed.
   */
  private static final Path FILE = Path.of("src/test/resources/protocol.txt");

  /** The test classes of other modules, once they are packaged. */
  private static final String TEST_JAR = "-tests.jar";

  private static final String NEW = "+ ";
  private static final String REMOVED = "- ";
  private static final String ROOT = "io.rankmesh.";

  /** Messages with a format of their own, in which all properties are required. */
  private static final String LINK = "internal.link.";

  @Test
  @DisplayName("SY-7: nodes with the same protocol understand each other")
  void incompatibleChangesRaiseTheProtocolOnce() throws IOException {
    List<String> file = Files.readAllLines(FILE);
    Set<String> released = withoutMark(file, NEW, REMOVED);
    int last = protocol(released);
    int current = ConfigFactory.defaultReference().getInt("mesh.protocol");
    Set<String> now = shapes();
    now.add("PROTOCOL " + current);

    assertThat(current)
        .as("mesh.protocol; one increase covers all changes since the last release")
        .isBetween(last, last + 1);
    if (current == last) {
      assertThat(incompatible(released, now))
          .as(
              """
              Nodes of the last release can't work with this version, because of the changes below.
              Keep the old form: add properties only as Optional, and remove nothing. If that is impossible,
              set mesh.protocol = %s in mesh-cluster/src/main/resources/reference.conf. This one increase
              covers all changes until the next release.""",
              last + 1)
          .isEmpty();
    }

    switch (System.getProperty("protocol", "compare")) {
      case "renew" -> Files.write(FILE, marked(released, now));
      case "release" -> Files.write(FILE, now);
      default ->
          assertThat(changes(withoutMark(file, REMOVED, NEW), now))
              .as(
                  """
                  The messages between nodes have changed as below. Run this command, and commit protocol.txt:

                  mvn test -pl integration-tests -am -Dtest=ProtocolTest -Dsurefire.failIfNoSpecifiedTests=false -Dprotocol=renew

                  %s""",
                  current > last
                      ? "mesh.protocol was already raised since the last release. Do not raise it again."
                      : "Raise mesh.protocol to "
                          + (last + 1)
                          + " only if a node of the last release may receive a new message, variant or constant.")
              .isEmpty();
    }
  }

  @Test
  @DisplayName("SY-7: only optional properties and new types keep the protocol")
  void knowsIncompatibleChanges() {
    Set<String> before = Set.of("Join", "Join.rank: int", "Mode.FAST", LINK + "Frame");

    assertThat(
            incompatible(
                before,
                Set.of(
                    "Join",
                    "Join.rank: int",
                    "Join.zone: Optional<String>",
                    "Leave",
                    "Leave.rank: int",
                    "Mode.FAST",
                    "Mode.SLOW",
                    LINK + "Frame")))
        .isEmpty();
    assertThat(
            incompatible(
                before,
                Set.of(
                    "Join", "Join.rank: long", LINK + "Frame", LINK + "Frame.a: Optional<Long>")))
        .containsExactly(
            "- Join.rank: int",
            "+ Join.rank: long",
            "- Mode.FAST",
            "+ internal.link.Frame.a: Optional<Long>");
  }

  @Test
  @DisplayName("SY-7: the file has the messages of the last release and those of today")
  void marksTheChangesSinceTheLastRelease() {
    Set<String> released = Set.of("Join", "Leave");
    Set<String> now = Set.of("Join", "Move");

    List<String> file = marked(released, now);

    assertThat(file).containsExactly("Join", "- Leave", "+ Move");
    assertThat(withoutMark(file, NEW, REMOVED)).isEqualTo(released);
    assertThat(withoutMark(file, REMOVED, NEW)).isEqualTo(now);
  }

  /** Returns the lines without those that have one mark, and without the other mark. */
  private static Set<String> withoutMark(List<String> file, String excluded, String mark) {
    return file.stream()
        .filter(line -> !line.startsWith(excluded))
        .map(line -> line.startsWith(mark) ? line.substring(mark.length()) : line)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the lines of the file, in the order of their names. */
  private static List<String> marked(Set<String> released, Set<String> now) {
    return Stream.concat(released.stream(), now.stream())
        .distinct()
        .sorted()
        .map(
            line ->
                !released.contains(line) ? NEW + line : now.contains(line) ? line : REMOVED + line)
        .toList();
  }

  private static List<String> changes(Set<String> before, Set<String> now) {
    return marked(before, now).stream()
        .filter(line -> line.startsWith(NEW) || line.startsWith(REMOVED))
        .toList();
  }

  private static int protocol(Set<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith("PROTOCOL "))
        .mapToInt(line -> Integer.parseInt(line.substring("PROTOCOL ".length())))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the changes that make nodes with these messages refuse those of the others. */
  private static List<String> incompatible(Set<String> before, Set<String> now) {
    return changes(before, now).stream()
        .filter(
            change -> {
              String line = change.substring(NEW.length());
              return change.startsWith(REMOVED)
                  || before.contains(typeOf(line)) && !mayBeMissing(line);
            })
        .toList();
  }

  /** Returns the type that has the property in this line; the line itself if it has none. */
  private static String typeOf(String line) {
    int colon = line.indexOf(": ");
    return colon < 0 ? line : line.substring(0, line.lastIndexOf('.', colon));
  }

  /** A missing list of a stored world is empty. */
  private static boolean mayBeMissing(String line) {
    return line.contains(": Optional<") && !line.startsWith(LINK)
        || line.contains(": List<") && line.startsWith("protocol.system.WorldRecord$");
  }

  /**
   * Returns a line for each type, property and constant, such as {@code protocol.Epoch.value:
   * long}.
   */
  private static Set<String> shapes() {
    Set<String> lines = new TreeSet<>();
    Set<Type> seen = new HashSet<>();
    new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains(TEST_JAR))
            .importPackages(ROOT + "actor", ROOT + "admin", ROOT + "protocol", ROOT + "internal")
            .that(
                assignableTo(MeshSerializable.class)
                    .or(assignableTo(ROOT + "internal.store.StoredData"))
                    .or(assignableTo(ROOT + LINK + "LinkMessage")))
            .stream()
            .map(JavaClass::reflect)
            .forEach(type -> collect(type, seen, lines));
    return lines;
  }

  private static void collect(Type type, Set<Type> seen, Set<String> lines) {
    if (type instanceof ParameterizedType generic) {
      collect(generic.getRawType(), seen, lines);
      Arrays.stream(generic.getActualTypeArguments()).forEach(each -> collect(each, seen, lines));
    } else if (type instanceof Class<?> plain
        && plain.getName().startsWith(ROOT)
        && seen.add(plain)) {
      String name = plain.getName().substring(ROOT.length());
      if (plain.isEnum()) {
        Arrays.stream(plain.getEnumConstants())
            .forEach(constant -> lines.add(name + "." + ((Enum<?>) constant).name()));
      } else if (plain.isSealed()) {
        Arrays.stream(plain.getPermittedSubclasses()).forEach(each -> collect(each, seen, lines));
      } else if (plain.isRecord()) {
        lines.add(name);
        for (RecordComponent component : plain.getRecordComponents()) {
          String kind = component.getGenericType().getTypeName().replaceAll("\\b[a-z0-9]+\\.", "");
          lines.add(name + "." + component.getName() + ": " + kind);
          collect(component.getGenericType(), seen, lines);
        }
      }
    }
  }
}
