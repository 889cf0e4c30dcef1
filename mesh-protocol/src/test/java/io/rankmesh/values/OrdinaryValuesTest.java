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
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Status;
import io.rankmesh.protocol.proc.MeshAgentMessage.Gspawn;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.values.Application.Money;
import io.rankmesh.values.Application.Ticket;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import scala.Option;
import scala.Tuple2;
import scala.Tuple3;
import scala.collection.immutable.Nil$;
import scala.collection.immutable.Range;
import scala.concurrent.duration.FiniteDuration;
import scala.math.BigInt;
import scala.util.Left;
import scala.util.Right;

class OrdinaryValuesTest {
  record Point(int x, long y) implements MeshSerializable {}

  record Box<T>(T content) implements MeshSerializable {}

  record Letter(char letter) implements MeshSerializable {}

  record Unmarked(String text) {}

  enum Colour {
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
      Set<Unmarked> keys,
      Collection<Unmarked> values,
      Collection<Long> set,
      List<Set<Unmarked>> nested,
      Map<Unmarked, Box<Unmarked>> map,
      Optional<Unmarked> present,
      Optional<Long> missing,
      Result<Unmarked> result,
      EnumSet<Colour> colours,
      scala.collection.immutable.List<Unmarked> nil,
      scala.collection.immutable.Map<Long, Unmarked> scalaMap)
      implements MeshSerializable {}

  static Stream<Object> valuesThatKeepTheirClass() {
    return Stream.of(
        true,
        (byte) -1,
        'x',
        '\ud83d',
        "a\ud83db",
        "\ude00\ud83d",
        new Letter('\ud83d'),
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
        new BigDecimal("1.50"),
        BigInteger.TEN.pow(5000),
        new UUID(1, 2),
        Instant.ofEpochSecond(1, 2),
        Duration.ofNanos(3),
        ZoneId.of("Europe/Paris"),
        OffsetDateTime.parse("2026-01-02T03:04:05+06:00"),
        ZonedDateTime.parse("2026-01-02T03:04:05+01:00[Europe/Paris]"),
        OptionalLong.of(1),
        OptionalInt.empty(),
        OptionalDouble.of(Double.NaN),
        URI.create("akka://mesh"),
        new Date(1),
        LocalDate.of(2026, 1, 2),
        LocalDateTime.of(2026, 1, 2, 3, 4, 5, 6),
        LocalTime.NOON,
        OffsetTime.parse("03:04+05:00"),
        MonthDay.of(1, 2),
        Year.of(2026),
        YearMonth.of(2026, 1),
        Period.ofDays(1),
        BigInt.apply(BigInteger.TEN.pow(30)),
        scala.math.BigDecimal.exact("1.50"),
        FiniteDuration.fromNanos(1),
        Colour.RED,
        Colour.GREEN,
        new Point(1, 2),
        new Box<>(null),
        new Ticket("bound by the application"),
        new boolean[] {true, false},
        new byte[] {-1, 0},
        new char[] {'a', '\ud800'},
        new short[] {-1, 2},
        new int[] {Integer.MIN_VALUE, 2},
        new long[] {Long.MAX_VALUE},
        new float[] {1.5f},
        new double[0],
        new double[][] {{1}, null, {2, 3}},
        new String[] {"a", null},
        new Long[] {1L},
        new Point[] {new Point(1, 2)},
        new Object[] {1, 1L, null, 1L, "a"},
        new ArrayList<>(Arrays.asList(1L, null, 2L, 3, 4.0, 5f)),
        new LinkedList<>(List.of(1L)),
        new HashSet<>(Set.of(1L, 1)),
        new LinkedHashSet<>(List.of(2L, 1L)),
        new TreeSet<>(Set.of(1L, 2L)),
        new HashMap<>(Map.of(1L, "long", 1, "int", new Point(1, 2), "point")),
        new LinkedHashMap<>(Map.of(Colour.RED, 1L)),
        new TreeMap<>(Map.of(1.5, 'c')),
        new ConcurrentHashMap<>(Map.of("a", 1L)),
        Optional.empty(),
        Optional.of(Optional.empty()),
        Optional.of(List.of(1L)),
        Nil$.MODULE$,
        asScala(List.of(1L, 2L)).toList(),
        asScala(List.of(new Point(1, 2))).toVector(),
        asScala(List.of(1L, 2L)).toSet(),
        asScala(List.of(1.5f)).toBuffer(),
        scalaMap(1L, Option.apply(2L)),
        Option.empty(),
        new Left<>(1L),
        new Right<>(2f),
        new Tuple3<>(1L, "b", new Point(1, 2)));
  }

  @ParameterizedTest(name = "VA-2: {0}")
  @MethodSource("valuesThatKeepTheirClass")
  void arrivesUnchangedAloneInARecordAndInAList(Object value) {
    List<Object> arrived =
        List.of(
            CODEC.decode(CODEC.encode(value), value.getClass()),
            sent(new Box<>(value)).content(),
            sent(List.of(value, value)).get(1));

    assertThat(arrived).allSatisfy(each -> assertThat(each).isEqualTo(value).hasSameClassAs(value));
  }

  static Stream<Object> valuesThatKeepTheirInterface() {
    return Stream.of(
        List.of(),
        List.of("a"),
        List.of(new Point(1, 2), new Point(3, 4)),
        Arrays.asList(1L, 2L).subList(0, 1),
        Set.of(1L),
        EnumSet.of(Colour.RED),
        new HashMap<>(Map.of(1L, 2L)).keySet(),
        Map.of(List.of(1L), Set.of(2.0)),
        new EnumMap<>(Map.of(Colour.RED, 1L)),
        Map.entry("a", 1L),
        new Range.Exclusive(0, 3, 1));
  }

  @ParameterizedTest(name = "VA-2: {0}")
  @MethodSource("valuesThatKeepTheirInterface")
  void arrivesAsAnEqualCollection(Object value) {
    assertThat(sent(value)).isEqualTo(value);
    assertThat(sent(new Box<>(value))).isEqualTo(new Box<>(value));
  }

  @Test
  void aReplyTypeMayBeAnInterfaceOrAPrimitive() {
    List<?> arrays = CODEC.decode(CODEC.encode(List.of(new double[] {1})), List.class);

    assertThat(arrays.toArray()).isEqualTo(new Object[] {new double[] {1}});
    assertThat(CODEC.decode(CODEC.encode(1L), long.class)).isEqualTo(1L);
  }

  @Test
  void collectionsKeepTheirOrder() {
    Set<Long> set = new LinkedHashSet<>(List.of(3L, 1L, 2L));

    assertThat(sent(Collections.unmodifiableSet(set))).containsExactly(3L, 1L, 2L);
    assertThat(sent(new ArrayDeque<>(set))).containsExactly(3L, 1L, 2L);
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
    Map<Unmarked, Unmarked> map = new HashMap<>(Map.of(one, one));
    Declared declared =
        new Declared(
            map.keySet(),
            map.values(),
            Set.of(1L),
            List.of(map.keySet()),
            Map.of(one, new Box<>(one)),
            Optional.of(one),
            null,
            new Ok<>(one),
            EnumSet.noneOf(Colour.class),
            scala.collection.immutable.List$.MODULE$.empty(),
            scalaMap(1L, one));

    Declared arrived = sent(declared);

    assertThat(arrived).usingRecursiveComparison().ignoringFields("values").isEqualTo(declared);
    assertThat(arrived.values()).containsExactly(one);
    assertThat(arrived.set()).isEqualTo(Set.of(1L));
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
    assertThat(sent(List.of(ref))).containsExactly(ref);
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

  record ByColour(EnumMap<Colour, Number> numbers, EnumMap<Colour, List<Object>> lists)
      implements MeshSerializable {}

  @Test
  @DisplayName("VA-2: the elements of an EnumMap keep their types")
  void anEnumMapKeepsItsElements() {
    ByColour full =
        new ByColour(
            new EnumMap<>(Map.of(Colour.GREEN, 1L)),
            new EnumMap<>(Map.of(Colour.RED, List.of(new Point(1, 2)))));
    ByColour empty = new ByColour(new EnumMap<>(Colour.class), null);

    assertThat(sent(full)).isEqualTo(full);
    assertThat(sent(empty)).isEqualTo(empty);
  }

  static final class Profile implements MeshSerializable {
    private String nick;
    private List<Object> tags;
    private int age;

    public Optional<String> getNick() {
      return Optional.ofNullable(nick);
    }

    public Optional<List<Object>> getTags() {
      return Optional.ofNullable(tags);
    }

    public Number getAge() {
      return age;
    }
  }

  @Test
  @DisplayName("VA-2: a getter may have another type than its field")
  void aGetterMayHaveAnotherTypeThanItsField() {
    Profile profile = new Profile();
    profile.nick = "nick";
    profile.tags = List.of("a", 1L);
    profile.age = 7;

    assertThat(sent(profile)).usingRecursiveComparison().isEqualTo(profile);
    assertThat(sent(new Profile()).getNick()).isEmpty();
  }

  static final class Rejected extends RuntimeException implements MeshSerializable {
    private static final long serialVersionUID = 1L;
    private long code;

    Rejected(String message) {
      super(message);
    }
  }

  record Failed(Exception failure) implements MeshSerializable {}

  @Test
  @DisplayName("VA-2: an exception with the marker keeps its message, fields, cause and stack")
  void aMarkedExceptionArrives() {
    Rejected failure = new Rejected("why");
    failure.code = 7;
    failure.initCause(new Rejected("cause"));

    Rejected arrived = (Rejected) sent(new Failed(failure)).failure();

    assertThat(arrived).hasMessage("why").hasCause(failure.getCause());
    assertThat(arrived.code).isEqualTo(7);
    assertThat(arrived.getStackTrace()).hasSameSizeAs(failure.getStackTrace());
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

  static final class NoCreator implements MeshSerializable {
    NoCreator(int a, int b) {}

    NoCreator(String a, String b) {}
  }

  record Typed(Number number, Runnable task, AtomicReference<Object> reference, Unfinished base)
      implements MeshSerializable {}

  record OfTheJdk(
      BitSet bits, Path path, Queue<Long> queue, CopyOnWriteArrayList<List<Number>> lists)
      implements MeshSerializable {}

  static class Tagged extends ArrayList<Long> {
    private static final long serialVersionUID = 1L;
    public String tag;
  }

  static final class Bag extends Tagged implements MeshSerializable {
    private static final long serialVersionUID = 1L;
  }

  static class Unfinished {}

  static final class Finished extends Unfinished {}

  static Stream<Arguments> unsupported() {
    Runnable lambda = () -> {};
    List<Object> cycle = new ArrayList<>();
    cycle.add(cycle);
    String noSerializer = " has no serializer; implement io.rankmesh.actor.MeshSerializable";
    String sendContent = " has no serializer; send its content";
    String sendText = "Exception has no serializer; send its text";
    Rejected suppressing = new Rejected("why");
    suppressing.addSuppressed(new Rejected("other"));
    return Stream.of(
        Arguments.of(new OfTheJdk(new BitSet(), null, null, null), "BitSet" + sendContent),
        Arguments.of(new OfTheJdk(null, Path.of("a"), null, null), "Path" + sendContent),
        Arguments.of(new OfTheJdk(null, null, new ConcurrentLinkedQueue<>(), null), "ArrayDeque"),
        Arguments.of(new OfTheJdk(null, null, null, new CopyOnWriteArrayList<>()), "their types"),
        Arguments.of(new Bag(), "Bag would lose its field tag"),
        Arguments.of(new Box<>(new Tagged()), "Tagged would lose its field tag"),
        Arguments.of(new Failed(new Exception()), sendText),
        Arguments.of(new Failed(new IllegalStateException()), sendText),
        Arguments.of(new IllegalStateException(), sendText),
        Arguments.of(suppressing, "suppressed exceptions"),
        Arguments.of(List.of(new Unmarked("")), "Unmarked" + noSerializer),
        Arguments.of(new Box<>(new Unmarked("")), "Unmarked" + noSerializer),
        Arguments.of(new Unmarked[0], "Unmarked[]" + noSerializer),
        Arguments.of(new Object(), "java.lang.Object" + sendContent),
        Arguments.of(new StringBuilder(), "StringBuilder" + sendContent),
        Arguments.of(new Typed(new AtomicLong(), null, null, null), "AtomicLong" + sendContent),
        Arguments.of(new Typed(null, lambda, null, null), "a lambda of type java.lang.Runnable"),
        Arguments.of(Path.of("a"), "send its content as a string"),
        Arguments.of(new Typed(null, null, new AtomicReference<>(1L), null), "lose their types"),
        Arguments.of(new Typed(null, null, null, new Finished()), "Finished" + noSerializer),
        Arguments.of(new NoCreator(1, 2), "make it a record"),
        Arguments.of(new TreeSet<Long>(Comparator.reverseOrder()), "comparator of a java.util"),
        Arguments.of(new ConcurrentLinkedQueue<>(), "copy it to an ArrayDeque"),
        Arguments.of(new Box<>(cycle), "nest"));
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
  @DisplayName("Jackson modules on the class path are used, and broken ones are reported")
  void usesTheModulesOnTheClassPath() {
    Price price = sent(new Price(new Money(1, 50), Duration.ofDays(1)));

    assertThat(price.money().cents).isEqualTo(150);
    assertThat(price.validity()).isEqualTo(Duration.ofDays(1));
    assertThat(Application.warnings())
        .satisfiesExactly(
            missing -> assertThat(missing).contains("com.example.MissingModule"),
            broken -> assertThat(broken).contains("IncompatibleModule", "addMagic", "Jackson 2."));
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

  private static <K, V> scala.collection.immutable.Map<K, V> scalaMap(K key, V value) {
    return scala.collection.immutable.Map$.MODULE$.from(asScala(List.of(new Tuple2<>(key, value))));
  }
}
