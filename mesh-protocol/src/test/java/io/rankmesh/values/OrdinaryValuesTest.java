package io.rankmesh.values;

import static io.rankmesh.values.Application.CODEC;
import static io.rankmesh.values.Application.sent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static scala.jdk.javaapi.CollectionConverters.asScala;

import akka.actor.typed.ActorRef;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Status;
import io.rankmesh.protocol.proc.MeshAgentMessage.Gspawn;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.ValueMesh.Run;
import io.rankmesh.values.Application.Money;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class OrdinaryValuesTest {
  record Point(int x, long y) implements MeshSerializable {}

  record Box<T>(T content) implements MeshSerializable {}

  record Unmarked(String text) {}

  enum Colour implements MeshSerializable {
    RED,
    GREEN {
      @Override
      public String toString() {
        return "a subclass";
      }
    }
  }

  sealed interface Result<T> {}

  record Ok<T>(T value) implements Result<T> {}

  record Problem<T>(String type) implements Result<T> {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Cat.class))
  interface Animal {}

  record Cat(double[] weights) implements Animal {}

  static class Base implements MeshSerializable {
    final List<Long> numbers;

    Base(List<Long> numbers) {
      this.numbers = numbers;
    }

    public List<String> getDerived() {
      return List.of("not a field");
    }
  }

  /** The declared types tell the classes, so they need no marker. */
  record Declared(
      Set<Unmarked> set,
      Map<Long, Box<Unmarked>> map,
      Optional<Unmarked> present,
      Optional<Long> missing,
      List<Result<Long>> results,
      EnumSet<Colour> colours,
      ZonedDateTime time,
      BigDecimal amount,
      scala.collection.immutable.List<Unmarked> scalaList)
      implements MeshSerializable {}

  static Stream<Object> values() {
    return Stream.of(
        true,
        (byte) -1,
        'x',
        (short) 2,
        3,
        4L,
        5.5f,
        6.5,
        Float.NaN,
        Double.NEGATIVE_INFINITY,
        -0.0,
        "",
        "gr\u00fc\u00df \ud83d\ude00",
        Colour.RED,
        Colour.GREEN,
        new Point(1, 2),
        new boolean[] {true, false},
        new byte[] {-1, 0},
        new char[] {'a', '\ud800'},
        new short[] {-1, 2},
        new int[] {Integer.MIN_VALUE, 2},
        new long[] {Long.MAX_VALUE},
        new float[] {1.5f},
        new double[0]);
  }

  record Any(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object content)
      implements MeshSerializable {}

  @ParameterizedTest(name = "VA-2: {0}")
  @MethodSource("values")
  void arrivesUnchangedAloneAndInAFieldWithTypeInformation(Object value) {
    assertThat(List.of(sent(value), sent(new Any(value)).content()))
        .allSatisfy(each -> assertThat(each).isEqualTo(value).hasSameClassAs(value));
  }

  @Test
  void aReplyTypeMayBeAPrimitive() {
    assertThat(CODEC.decode(CODEC.encode(1L), long.class)).isEqualTo(1L);
  }

  @Test
  @DisplayName("VA-2: floating-point numbers keep their bits")
  void keepsTheBitsOfNaN() {
    long bits = 0x7ff8_0000_dead_beefL;
    double[] doubles = new double[20_000];
    doubles[0] = Double.longBitsToDouble(bits);
    float[] floats = {Float.intBitsToFloat(0x7fc0_beef)};

    assertThat(Double.doubleToRawLongBits(sent(doubles)[0])).isEqualTo(bits);
    assertThat(Double.doubleToRawLongBits(sent(doubles[0]))).isEqualTo(bits);
    assertThat(Float.floatToRawIntBits(sent(floats)[0])).isEqualTo(0x7fc0_beef);
  }

  @Test
  @DisplayName("VA-2: the declared types of fields and their elements need no marker")
  void declaredTypesNeedNoMarker() {
    Unmarked one = new Unmarked("one");
    Declared declared =
        new Declared(
            Set.of(one),
            Map.of(1L, new Box<>(one)),
            Optional.of(one),
            Optional.empty(),
            List.of(new Ok<>(1L), new Problem<>("Ok")),
            EnumSet.of(Colour.GREEN),
            ZonedDateTime.parse("2026-01-02T03:04:05+01:00[Europe/Paris]"),
            new BigDecimal("1.50"),
            asScala(List.of(one)).toList());

    assertThat(sent(declared)).isEqualTo(declared);
  }

  record OfTheMesh(
      ActorRef<String> replyTo, MeshName name, Shape shape, Status status, ValueMesh<Long> values)
      implements MeshSerializable {}

  @Test
  void referencesAndTheTypesOfTheMeshCanBeFields() {
    ActorRef<String> ref = Application.someone();
    OfTheMesh value =
        new OfTheMesh(
            ref,
            ProcId.parse("train[3]"),
            Shape.of(2),
            new Status.Failed("why"),
            new ValueMesh<>(List.of(new Run<>(0, 2, 7L))));

    assertThat(sent(value)).isEqualTo(value);
    assertThat(sent(ref)).isEqualTo(ref);
  }

  record Text(@JsonValue String text) {}

  record Annotated(Animal animal, List<Animal> animals, Text text, Base base, Class<?> type)
      implements MeshSerializable {}

  @Test
  void plainClassesAndJacksonsAnnotationsWork() {
    Cat cat = new Cat(new double[] {4.5});
    Annotated value =
        new Annotated(
            cat, List.of(cat), new Text("x".repeat(70_000)), new Base(List.of(1L)), int[].class);

    assertThat(sent(value)).usingRecursiveComparison().isEqualTo(value);
  }

  record Floats(float[] weights) implements MeshSerializable {}

  record Doubles(double[] weights) implements MeshSerializable {}

  record Bytes(byte[] weights) implements MeshSerializable {}

  @ParameterizedTest(name = "VA-2: an array of {0} elements is never read as another type")
  @ValueSource(ints = {4, 100_000})
  void anArrayOfAnotherTypeIsAnErrorThatNamesTheField(int length) {
    Payload floats = CODEC.encode(new Floats(new float[length]));
    Payload doubles = CODEC.encode(new Doubles(new double[length]));
    Payload bytes = CODEC.encode(new Bytes(new byte[length]));

    assertThatThrownBy(() -> CODEC.decode(renamed(floats, doubles), Doubles.class))
        .hasMessageContaining("field weights: written as float[], but declared as double[]");
    assertThatThrownBy(() -> CODEC.decode(renamed(floats, bytes), Bytes.class))
        .hasMessageContaining("field weights: written as float[], but declared as byte[]");
    assertThatThrownBy(() -> CODEC.decode(renamed(bytes, floats), Floats.class))
        .hasMessageContaining("field weights: written as byte[], but declared as float[]");
  }

  record Before(String text) implements MeshSerializable {}

  record After(String text, Optional<Long> added) implements MeshSerializable {}

  @Test
  @DisplayName("SY-7: a user's record can gain an Optional field")
  void aRecordCanGainAnOptionalField() {
    Payload before = CODEC.encode(new Before("a"));
    Payload after = CODEC.encode(new After("a", Optional.of(1L)));

    assertThat(CODEC.decode(renamed(before, after), After.class))
        .isEqualTo(new After("a", Optional.empty()));
    assertThat(CODEC.decode(renamed(after, before), Before.class)).isEqualTo(new Before("a"));
  }

  private static Payload renamed(Payload payload, Payload other) {
    return new Payload(payload.serializerId(), other.manifest(), payload.bytes());
  }

  record Numbers(Map<String, List<Number>> byName) implements MeshSerializable {}

  record Failed(Exception failure) implements MeshSerializable {}

  record Task(Runnable code) implements MeshSerializable {}

  record Chain(List<Chain> next) implements MeshSerializable {}

  sealed interface Twins {
    record Same() implements Twins {}
  }

  record Same() implements Twins {}

  record Ambiguous(Twins twin) implements MeshSerializable {}

  record Grid(List<Map<Point, String>> layers) implements MeshSerializable {}

  record Paths(Map<List<Integer>, String> labels) implements MeshSerializable {}

  /** Jackson would write a key with toString, and pass all of that to the constructor. */
  record Index(Map<Unmarked, Long> counts) implements MeshSerializable {}

  record Linked(@JsonDeserialize(as = LinkedHashMap.class) Map<Point, Long> counts)
      implements MeshSerializable {}

  record Top(Map.Entry<Unmarked, Long> entry) implements MeshSerializable {}

  record Counts(@JsonValue Map<Unmarked, Long> counts) implements MeshSerializable {}

  record Cell(int x, int y) {
    Cell(String text) {
      this(Integer.parseInt(text.split(",")[0]), Integer.parseInt(text.split(",")[1]));
    }

    @JsonValue
    String text() {
      return x + "," + y;
    }
  }

  record Board(Map<Cell, String> pieces) implements MeshSerializable {}

  @Test
  void aKeyMayBeARecordWithATextAndAConstructorForIt() {
    Board board = new Board(Map.of(new Cell(1, 2), "king"));

    assertThat(sent(board)).isEqualTo(board);
  }

  record Keys(Map<Text, Map<Colour, Map<Duration, Map<ProcId, Map<BigDecimal, Long>>>>> nested)
      implements MeshSerializable {}

  @Test
  void aKeyMayBeAnyValueThatJacksonCanReadFromText() {
    var byProc = Map.of(ProcId.parse("train[3]"), Map.of(BigDecimal.TEN, 1L));
    Keys keys = new Keys(Map.of(new Text("a"), Map.of(Colour.RED, Map.of(Duration.ZERO, byProc))));

    assertThat(sent(keys)).isEqualTo(keys);
  }

  static Stream<Arguments> unsupported() {
    Chain cycle = new Chain(new ArrayList<>());
    cycle.next().add(cycle);
    String wrap = " has no serializer; send it in a field of a record";
    return Stream.of(
        Arguments.of(
            new Unmarked(""), "has no serializer; implement io.rankmesh.actor.MeshSerializable"),
        Arguments.of(new ArrayList<>(), "ArrayList" + wrap),
        Arguments.of(new double[0][], "double[][]" + wrap),
        Arguments.of(Thread.State.NEW, "State" + wrap),
        Arguments.of(new IllegalStateException(), "has no serializer; send its text"),
        Arguments.of(new Box<>(1L), "the field content of"),
        Arguments.of(new Numbers(Map.of()), "the field byName of"),
        Arguments.of(new Failed(new IllegalStateException()), "would lose its class"),
        Arguments.of(new Ambiguous(new Same()), "the same name"),
        Arguments.of("a\ud83db", "surrogate"),
        Arguments.of(new Task(() -> {}), "contains a lambda"),
        Arguments.of(new Grid(List.of(Map.of(new Point(1, 2), ""))), "the field layers of"),
        Arguments.of(new Paths(Map.of(List.of(1), "")), "the field labels of"),
        Arguments.of(new Index(Map.of(new Unmarked("a"), 1L)), "would change as a key"),
        Arguments.of(new Top(Map.entry(new Unmarked("a"), 1L)), "would change as a key"),
        Arguments.of(new Counts(Map.of(new Unmarked("a"), 1L)), "would change as a key"),
        Arguments.of(new Linked(Map.of(new Point(1, 2), 1L)), "the field counts of"),
        Arguments.of(cycle, "contains itself"));
  }

  @ParameterizedTest(name = "VA-2: {1}")
  @MethodSource("unsupported")
  void anUnsupportedValueIsRefusedAtTheSender(Object value, String reason) {
    assertThatThrownBy(() -> CODEC.encode(value))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("cannot serialize " + value.getClass().getTypeName())
        .hasMessageContaining(reason);
  }

  @Test
  @DisplayName("the application's serializer wins, and its bindings stay as they are")
  void theApplicationsSerializerWins() {
    Stack<String> stack = new Stack<>();
    stack.push("top");
    Serialization akka = SerializationExtension.get(Application.SYSTEM);

    assertThat(CODEC.encode(stack).serializerId()).isEqualTo(Application.OWN_SERIALIZER);
    assertThat(sent(stack)).isEqualTo(stack);
    assertThat(akka.serialize(new ArrayList<>()).isFailure()).isTrue();
    assertThat(akka.serialize(new double[0]).isFailure()).isTrue();
  }

  record Price(Money money, Duration validity) implements MeshSerializable {}

  @Test
  @DisplayName("the Jackson modules in Akka's settings are used")
  void usesTheConfiguredModules() {
    Price price = sent(new Price(new Money(1, 50), Duration.ofDays(1)));

    assertThat(price.money().cents).isEqualTo(150);
    assertThat(price.validity()).isEqualTo(Duration.ofDays(1));
  }

  @Test
  @DisplayName("Jackson modules do not change the mesh's own messages")
  void modulesDoNotChangeTheProtocol() {
    Gspawn spawn =
        new Gspawn(
            "type",
            "name",
            CODEC.encode(1),
            Shape.of(1),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Application.someone());

    assertThat(sent(spawn)).isEqualTo(spawn);
  }
}
