package io.rankmesh.internal.compute.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.TestKits;
import java.io.IOException;
import java.io.Serializable;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class GraphCodecTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create(ConfigFactory.empty());

  private final GraphCodec codec = GraphCodec.of(KIT.system());

  @TempDir Path directory;

  private record Pair(Object first, Object second) {}

  @Test
  void copiesOrdinaryValues() {
    List<Object> values =
        List.of(
            "\ud800",
            'c',
            -0.0f,
            7L,
            true,
            new double[] {Double.NaN},
            new int[][] {{1}, {}},
            Path.of("a", "b"),
            Optional.of(new Pair(1, null)),
            OptionalInt.empty(),
            OptionalLong.of(1),
            OptionalDouble.of(2),
            new TreeMap<>(Map.of("a", new Pair(List.of(1), Set.of(2)))),
            KIT.createTestProbe().ref());

    assertThat(values).allSatisfy(value -> assertThat(copy(value)).isEqualTo(value));
    assertThat(copy(new Random(1)).nextLong()).isEqualTo(new Random(1).nextLong());
  }

  @Test
  @DisplayName("references that were shared stay shared")
  void keepsSharedReferences() {
    Pair inner = new Pair(new float[1], null);

    Pair copy = copy(new Pair(inner, List.of(inner, inner.first())));

    assertThat((List<?>) copy.second())
        .satisfiesExactly(
            first -> assertThat(first).isSameAs(copy.first()),
            second -> assertThat(second).isSameAs(((Pair) copy.first()).first()));
  }

  static class Base {
    int steps;
  }

  private static final class Model extends Base implements Serializable {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void refusesAnObjectThatWouldLoseTheStateOfItsSuperclass() {
    Model model = new Model();
    assertThat(copy(model).steps).isZero();
    model.steps = 42;

    assertThatIllegalArgumentException()
        .isThrownBy(() -> copy(model))
        .withMessageContaining("steps");
  }

  private record Edge(Vertex from) implements Serializable {}

  private static final class Vertex implements Serializable {
    private static final long serialVersionUID = 1L;
    private Edge edge;
  }

  private record Resolved(Object written2nd, Object written1st) implements Serializable {
    private Object readResolve() {
      return this;
    }
  }

  static Stream<Function<Object, Object>> immutableHolders() {
    return Stream.of(list -> new Pair(1, list), Optional::of, list -> new Resolved(list, 1));
  }

  @ParameterizedTest
  @MethodSource("immutableHolders")
  @DisplayName("the writer refuses a record or an Optional that is reachable from itself")
  void refusesACycleThatCannotBeRead(Function<Object, Object> holding) {
    List<Object> list = new ArrayList<>();
    Object holder = holding.apply(list);
    list.add(holder);

    for (Object value : List.of(holder, new Object[] {new Pair(1, 2), holder})) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> codec.serialize(value))
          .withMessageContaining(holder.getClass().getName());
    }
  }

  @Test
  @DisplayName("a cycle is judged in the order in which the JDK writes the fields of a record")
  void followsTheOrderOfTheJdk() {
    List<Object> list = new ArrayList<>();
    Pair pair = new Pair(list, 1);
    list.add(pair);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.serialize(new Resolved(list, pair)));
    Resolved copy = copy(new Resolved(pair, list));
    assertThat(((List<?>) copy.written1st()).get(0)).isSameAs(copy.written2nd());
  }

  @Test
  void copiesARecordThatRefersBackToAnEnclosingObject() {
    Vertex vertex = new Vertex();
    vertex.edge = new Edge(vertex);

    Vertex copy = copy(vertex);

    assertThat(copy.edge.from()).isSameAs(copy);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          record S(float[] w) { public S() { this(null); } } | record S(double[] w) {}  | double[] w
          record S(int a) { public S() { this(1); } }        | record S(int b) {}       | int a
          class S implements Serializable { float[] w; }     | class S implements Serializable { double[] w; } | float[] w
          class S implements Serializable { int a; static final long serialVersionUID = 1; } | class S implements Serializable { int a, b; static final long serialVersionUID = 1; } | int b
          class S implements Serializable { static final long serialVersionUID = 1; } | class S extends P { static final long serialVersionUID = 1; } class P implements Serializable { int p; } | int p
          class S implements Serializable { static final long serialVersionUID = 1; } | class S implements Serializable { static final long serialVersionUID = 2; } | serialVersionUID
          class S implements Serializable { } | class S implements Serializable { private void writeObject(java.io.ObjectOutputStream out) {} } | writeObject()
          """)
  @DisplayName("CO-32: a class whose fields have changed is refused, and the field is named")
  void refusesChangedClasses(String before, String after, String field) throws Exception {
    try (URLClassLoader writer = compile("before", before);
        URLClassLoader reader = compile("after", after)) {
      byte[] bytes = codec.serialize(writer.loadClass("S").getConstructor().newInstance());

      assertThat(codec.withLoader(writer).deserialize(bytes, Object.class)).isNotNull();
      assertThatIllegalArgumentException()
          .isThrownBy(() -> codec.withLoader(reader).deserialize(bytes, Object.class))
          .withMessageContaining(field);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "public String toString() { return \"\"; }",
        "static final long serialVersionUID = 1;"
      })
  @DisplayName("CO-32: a value stays readable and keeps its digest while its fields are the same")
  void acceptsOtherMembers(String member) throws Exception {
    String source =
        """
        class S extends P {
          int[] a = {7};
          java.util.Set<P> set = new java.util.HashSet<>();
          { for (int i = 0; i < 20; i++) { P p = new P(); p.b = i; set.add(p); } }
          %1$s
        }
        class P implements Serializable { long b; %1$s }
        """;
    try (URLClassLoader before = compile("before", source.formatted(""));
        URLClassLoader after = compile("after", source.formatted(member))) {
      Object value = before.loadClass("S").getConstructor().newInstance();
      byte[] bytes = codec.serialize(value);

      Object copy = codec.withLoader(after).deserialize(bytes, Object.class);

      assertThat(copy).isInstanceOf(after.loadClass("S")).extracting("a").isEqualTo(new int[] {7});
      assertThat(Digests.ofValue(copy, codec.serialize(copy), codec))
          .isEqualTo(Digests.ofValue(value, bytes, codec));
    }
  }

  @Test
  @DisplayName("CO-32: a new superclass is noticed even if another object has had it before")
  void refusesAClassThatHasMovedInItsHierarchy() throws Exception {
    String classes =
        "class S implements Serializable { Object p = new P(), q = new Q(); }"
            + " class P implements Serializable { int steps; } class Q %s {}";
    try (URLClassLoader flat = compile("flat", classes.formatted("implements Serializable"));
        URLClassLoader deep =
            compile("deep", classes.formatted("extends P implements Serializable"))) {
      for (List<URLClassLoader> pair : List.of(List.of(flat, deep), List.of(deep, flat))) {
        byte[] bytes = codec.serialize(pair.get(0).loadClass("S").getConstructor().newInstance());

        assertThatIllegalArgumentException()
            .isThrownBy(() -> codec.withLoader(pair.get(1)).deserialize(bytes, Object.class))
            .withMessageContaining("int steps");
      }
    }
  }

  @Test
  void saysWhyAClassIsMissing() throws Exception {
    ClassLoader silent =
        new ClassLoader() {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            throw new ClassNotFoundException("the driver is silent");
          }
        };
    try (URLClassLoader writer = compile("only", "record S() {}")) {
      byte[] bytes = codec.serialize(writer.loadClass("S").getConstructor().newInstance());

      assertThatIllegalArgumentException()
          .isThrownBy(() -> codec.withLoader(silent).deserialize(bytes, Object.class))
          .withMessageContaining("the driver is silent");
    }
  }

  @Test
  @DisplayName("CO-33: a node that does not accept code can't read a graph")
  void needsPermission() {
    ActorTestKit refusing =
        TestKits.create(ConfigFactory.parseString("mesh.host.accept-code = off"));
    try {
      assertThatIllegalStateException()
          .isThrownBy(() -> GraphCodec.of(refusing.system()))
          .withMessageContaining("mesh.host.accept-code");
    } finally {
      refusing.shutdownTestKit();
    }
  }

  @Test
  @DisplayName("CO-22: a digest covers keys, values, elements, types and any defined order")
  void differentValuesHaveDifferentDigests() {
    List<Object> values =
        List.of(
            Map.of("a", 1),
            Map.of("a", 2),
            Map.of("b", 1),
            Set.of(1),
            Set.of(2),
            List.of(1, 2),
            List.of(2, 1),
            List.of(0),
            List.of(0f),
            new LinkedHashSet<>(List.of(1, 2)),
            new LinkedHashSet<>(List.of(2, 1)));

    assertThat(values)
        .extracting(value -> Digests.ofValue(value, codec.serialize(value), codec))
        .doesNotHaveDuplicates();
  }

  private URLClassLoader compile(String version, String source) throws IOException {
    Path file = Files.createDirectory(directory.resolve(version)).resolve("S.java");
    Files.writeString(file, "import java.io.Serializable; public " + source);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", file.toString()))
        .isZero();
    return new URLClassLoader(new URL[] {file.getParent().toUri().toURL()});
  }

  @SuppressWarnings("unchecked")
  private <T> T copy(T value) {
    return (T) codec.deserialize(codec.serialize(value), Object.class);
  }
}
