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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares all messages between nodes and all stored records with {@code protocol.txt}, so that
 * nobody changes them without a decision about {@code mesh.protocol}.
 */
class ProtocolTest {
  private static final Path FILE = Path.of("src/test/resources/protocol.txt");

  private static final Path REFERENCE =
      Path.of("../mesh-cluster/src/main/resources/reference.conf");

  /** The test classes of other modules, once they are packaged. */
  private static final String TEST_JAR = "-tests.jar";

  private static final String ROOT = "io.rankmesh.";

  @Test
  void theFileListsAllMessages() throws IOException {
    Set<String> now = shapes();
    now.add("PROTOCOL " + ConfigFactory.defaultReference().getInt("mesh.protocol"));
    if ("renew".equals(System.getProperty("protocol"))) {
      Files.write(FILE, now);
      String setting = "  messages = \"" + checksum(now) + '"';
      Files.writeString(
          REFERENCE, Files.readString(REFERENCE).replaceFirst("(?m)^  messages = .*", setting));
    }

    assertThat(changes(new TreeSet<>(Files.readAllLines(FILE)), now))
        .as(
            """
            The messages between nodes have changed as below. CONTRIBUTING.md says when that requires a new
            mesh.protocol. Run this command, and commit its changes:

            mvn test -pl integration-tests -am -Dtest=ProtocolTest -Dsurefire.failIfNoSpecifiedTests=false -Dprotocol=renew
            """)
        .isEmpty();
    assertThat(REFERENCE).content().contains("messages = \"" + checksum(now) + '"');
  }

  private static String checksum(Set<String> shapes) {
    return "%08x".formatted(String.join("\n", shapes).hashCode());
  }

  /** Returns the removed and the added lines, as in a diff. */
  private static List<String> changes(Set<String> before, Set<String> now) {
    return Stream.concat(
            before.stream().filter(line -> !now.contains(line)).map(line -> "- " + line),
            now.stream().filter(line -> !before.contains(line)).map(line -> "+ " + line))
        .toList();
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
                    .or(assignableTo(ROOT + "internal.protocol.StoredData"))
                    .or(assignableTo(ROOT + "internal.link.LinkMessage")))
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
