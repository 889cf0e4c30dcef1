package io.rankmesh.values;

import static io.rankmesh.values.Application.CODEC;
import static io.rankmesh.values.Application.sent;
import static java.lang.String.CASE_INSENSITIVE_ORDER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import akka.Done;
import akka.pattern.StatusReply;
import akka.util.ByteString;
import com.fasterxml.jackson.annotation.*;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.*;
import com.fasterxml.jackson.databind.annotation.*;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.values.RandomValues.Discount;
import io.rankmesh.values.RandomValues.Price;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Values that Jackson alone would change, or that the receiver could not read. */
class ChangedValuesTest {
  /** A subclass declares the type of the field. */
  abstract static class Holder<T> implements MeshSerializable {
    T it;

    Holder<T> with(T value) {
      it = value;
      return this;
    }
  }

  static final class OfPrice extends Holder<Price> {}

  static final class OfPrices extends Holder<Map<String, List<Optional<Price>>>> {}

  record Wrapped(@JsonValue List<Price> prices) implements MeshSerializable {}

  interface Open {}

  record Closed(int x) implements Open {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Cat.class))
  static class Pet {}

  static class Cat extends Pet {
    int lives = 9;
  }

  static class Dog extends Pet {}

  record Pets(List<Pet> pets, Pet[] more, Optional<Pet> best) implements MeshSerializable {}

  record Any(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) List<Object> it)
      implements MeshSerializable {}

  record OfOpen(Open it) implements MeshSerializable {}

  record OfSet(Set<String> it) implements MeshSerializable {}

  record OfMap(Map<String, Integer> it) implements MeshSerializable {}

  record OfSorted(SortedSet<String> it) implements MeshSerializable {}

  record OfQueue(BlockingQueue<String> it) implements MeshSerializable {}

  record OfOptional(Optional<String> it, OptionalLong number, Optional<String> last)
      implements MeshSerializable {}

  record OfOptionals(List<Optional<String>> it) implements MeshSerializable {}

  record OfBuffer(ByteBuffer it) implements MeshSerializable {}

  record OfPattern(Pattern it) implements MeshSerializable {}

  record OfFloats(FloatBuffer it) implements MeshSerializable {}

  record OfBits(BitSet it) implements MeshSerializable {}

  record OfRandom(Random it) implements MeshSerializable {}

  record OfAdder(LongAdder it) implements MeshSerializable {}

  record OfStream(Stream<Integer> it) implements MeshSerializable {}

  record OfIterator(Iterator<Integer> it) implements MeshSerializable {}

  record OfFailure(IOException it) implements MeshSerializable {}

  record OfDone(Done it) implements MeshSerializable {}

  record OfStatus(StatusReply<String> it) implements MeshSerializable {}

  record OfByteString(ByteString it) implements MeshSerializable {}

  record OfText(String it) implements MeshSerializable {}

  static class Tags extends ArrayList<String> implements MeshSerializable {
    String owner = "me";
  }

  static class Seeded extends Random implements MeshSerializable {}

  static class Hiding extends Price implements MeshSerializable {
    int cents = 5;
  }

  static class TwoConstructors implements MeshSerializable {
    final int x;

    TwoConstructors(int x, int y) {
      this.x = x + y;
    }

    TwoConstructors(long x, long y) {
      this.x = 0;
    }
  }

  static class OtherNames implements MeshSerializable {
    final int sum;

    public OtherNames(int x, int y) {
      this.sum = x + y;
    }
  }

  class Inner implements MeshSerializable {
    int x;
  }

  record Doubling(int x) implements MeshSerializable {
    @Override
    public int x() {
      return 2 * x;
    }
  }

  static class Masking implements MeshSerializable {
    private String secret = "a";

    public String getSecret() {
      return "***";
    }

    Masking with(String secret) {
      this.secret = secret;
      return this;
    }
  }

  record OfParts(Map<Boolean, List<Integer>> it) implements MeshSerializable {}

  record OfCollection(Collection<String> it) implements MeshSerializable {}

  record OfEntry(Map.Entry<String, Object> it) implements MeshSerializable {}

  record OfIterable(List<Iterable<?>> it) implements MeshSerializable {}

  static class Timeout implements MeshSerializable {
    long millis;

    Timeout with(long millis) {
      this.millis = millis;
      return this;
    }

    public long getSeconds() {
      return millis / 1000;
    }

    public void setSeconds(long seconds) {
      millis = seconds * 1000;
    }
  }

  static class MendedTimeout extends Timeout {
    @JsonIgnore
    @Override
    public long getSeconds() {
      return super.getSeconds();
    }
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  static class Titled implements MeshSerializable {
    String title = "none";

    Titled with(String title) {
      this.title = title;
      return this;
    }
  }

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  record Sparse(int count, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> words)
      implements MeshSerializable {}

  record Counted(String word, @JsonIgnore int count) implements MeshSerializable {}

  record Money(@JsonValue BigDecimal amount) implements MeshSerializable {
    @JsonCreator
    Money {}
  }

  @JsonFormat(shape = JsonFormat.Shape.OBJECT)
  enum Shaped {
    ONE
  }

  enum Coded {
    OLD,
    NEW;

    @JsonValue
    int code() {
      return 1;
    }
  }

  record OfEnums(Shaped shaped, Coded coded) implements MeshSerializable {}

  record Login(
      @JsonProperty(access = JsonProperty.Access.READ_ONLY) String id,
      @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String password)
      implements MeshSerializable {}

  static class Ones extends AbstractList<Integer> implements MeshSerializable {
    @Override
    public Integer get(int index) {
      return 1;
    }

    @Override
    public int size() {
      return 1;
    }
  }

  static class WithHeader extends ArrayList<String> implements MeshSerializable {
    WithHeader() {
      add("header");
    }
  }

  static class Index extends TreeMap<String, String> implements MeshSerializable {
    Index() {
      super(Comparator.comparing(String::length));
    }

    Index(Comparator<String> order) {
      super(order);
    }
  }

  record OfProperties(Properties it) implements MeshSerializable {}

  record OfReference(AtomicReference<String> it) implements MeshSerializable {}

  record OfFloatKeys(Map<Float, Integer> it) implements MeshSerializable {}

  record OfJson(JsonNode it) implements MeshSerializable {}

  record OfFrame(StackTraceElement it) implements MeshSerializable {}

  record OfSocket(InetSocketAddress it) implements MeshSerializable {}

  record Sum(long total, int count) implements MeshSerializable {
    public long getMean() {
      return total / count;
    }
  }

  static Stream<Arguments> refused() {
    SortedSet<String> byLength = new TreeSet<>(Comparator.comparing(String::length));
    Properties withNumber = new Properties();
    withNumber.put("a", 1L);
    String subclass = "$Discount would lose its class";
    return Stream.of(
        arguments(new OfPrice().with(new Discount()), "field it: ", subclass),
        arguments(new OfPrice().with(new Price() {}), "field it: ", "top-level or static class"),
        arguments(
            new OfPrices().with(Map.of("a", List.of(Optional.of(new Discount())))),
            "field it.a.0: ",
            subclass),
        arguments(new Wrapped(List.of(new Discount())), "field ", subclass),
        arguments(new OfOpen(new Closed(1)), "field it: ", "as a sealed interface"),
        arguments(
            new Pets(List.of(new Dog()), null, Optional.empty()),
            "field pets.0: ",
            "@JsonSubTypes"),
        arguments(new Any(List.of(new Closed(1))), "field it.0: ", "Closed has no serializer"),
        arguments(new Any(List.of(new ArrayList<>())), "field it.0: ", "in a field of a record"),
        arguments(new OfSorted(byLength), "field it: ", "would lose its comparator"),
        arguments(new OfSet(Collections.unmodifiableSet(byLength)), "field it: ", "comparator"),
        arguments(new OfMap(new IdentityHashMap<>()), "field it: ", "IdentityHashMap would"),
        arguments(new OfMap(new WeakHashMap<>()), "field it: ", "WeakHashMap would"),
        arguments(new OfQueue(new LinkedBlockingQueue<>()), "field it: ", "can't create"),
        arguments(
            new OfOptionals(Collections.singletonList(null)), "field it: ", "send an empty one"),
        arguments(new OfFloats(FloatBuffer.allocate(1)), "field it: ", "send a primitive array"),
        arguments(new OfBits(new BitSet()), "field it: ", "toLongArray"),
        arguments(new OfRandom(new Random(1)), "field it: ", "send a seed"),
        arguments(new OfAdder(new LongAdder()), "field it: ", "as a long"),
        arguments(new OfStream(Stream.of(1)), "field it: ", "in a List"),
        arguments(new OfIterator(List.of(1).iterator()), "field it: ", "in a List"),
        arguments(new OfFailure(new IOException()), "field it: ", "send its text"),
        arguments(new OfDone(Done.done()), "field it: ", "a record of your own"),
        arguments(new OfStatus(StatusReply.success("a")), "field it", "a record of your own"),
        arguments(new OfByteString(ByteString.fromString("a")), "field it ", "toArray()"),
        arguments(new OfText("a".repeat(50_000) + "\ud800"), "field it: ", "as a char[]"),
        arguments(new Tags(), "its field owner", "send a record"),
        arguments(new Seeded(), "Seeded would not arrive", "send a seed"),
        arguments(new Hiding(), "the field cents", "rename"),
        arguments(new TwoConstructors(1, 2), "can't create", "make it a record"),
        arguments(new OtherNames(1, 2), "can't create", "name the parameters"),
        arguments(new ChangedValuesTest().new Inner(), "can't create", "make the class static"),
        arguments(new OfEntry(Map.entry("a", 1L)), "field it ", "declare an exact type"),
        arguments(new OfIterable(List.of(List.of(1L))), "field it ", "declare an exact type"),
        arguments(new Timeout().with(1500), "the field millis", "give getSeconds() @JsonIgnore"),
        arguments(new Titled().with(null), "the field title", "remove its @JsonInclude"),
        arguments(new Counted("a", 1), "parameter count", "such as Integer"),
        arguments(new Money(BigDecimal.ONE), "its @JsonValue", "DELEGATING"),
        arguments(new OfEnums(Shaped.ONE, null), "field shaped: ", "@JsonCreator"),
        arguments(new OfEnums(null, Coded.NEW), "field coded: ", "@JsonCreator"),
        arguments(new Login("a", "b"), "field password: ", "@JsonIgnore"),
        arguments(new Ones(), "Ones", "send a copy"),
        arguments(new WithHeader(), "WithHeader", "send a copy"),
        arguments(new Index(Comparator.reverseOrder()), "its comparator", "send a copy"),
        arguments(new OfProperties(withNumber), "field it: ", "not a String"),
        arguments(new Sum(0, 0), "getMean() threw java.lang.ArithmeticException", "@JsonIgnore"),
        arguments(new Doubling(1), "the field x", "x() returns another value"),
        arguments(new Masking().with("b"), "the field secret", "getSecret() returns"));
  }

  @ParameterizedTest(name = "VA-2: {index}: {2}")
  @MethodSource("refused")
  void theSenderNamesThePlaceAndTheRemedy(Object value, String place, String remedy) {
    assertThatThrownBy(() -> CODEC.encode(value))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(place, remedy);
  }

  record Defensive(double[] weights, Price price, String name) implements MeshSerializable {
    @Override
    public double[] weights() {
      return weights.clone();
    }

    @Override
    public Price price() {
      Price copy = new Price();
      copy.cents = price.cents;
      return copy;
    }
  }

  static class WithCache implements MeshSerializable {
    List<String> words = new ArrayList<>();
    transient Random random;
    @JsonIgnore Object lock;

    public Set<String> getByLength() {
      return new TreeSet<>(Comparator.comparing(String::length));
    }
  }

  static final class ByLength extends JsonDeserializer<Set<String>> {
    @Override
    public Set<String> deserialize(JsonParser in, DeserializationContext context)
        throws IOException {
      return byLength(context.readValue(in, String[].class));
    }

    static Set<String> byLength(String... words) {
      Set<String> set = new TreeSet<>(Comparator.comparing(String::length));
      set.addAll(List.of(words));
      return set;
    }
  }

  record Configured(
      @JsonDeserialize(using = ByLength.class) Set<String> words,
      @JsonDeserialize(as = Closed.class) Open open,
      @JsonSerialize(using = ToStringSerializer.class) Long number,
      @JsonUnwrapped Price price)
      implements MeshSerializable {}

  static class Names extends ArrayList<String> implements MeshSerializable {}

  static Stream<Object> unchanged() {
    Names names = new Names();
    names.add("a");
    return Stream.of(
        new OfPrice().with(new Price()),
        new Wrapped(List.of(new Price())),
        new Pets(List.of(new Cat()), new Pet[] {new Cat(), new Pet()}, Optional.of(new Cat())),
        new Any(List.of(1L, "a", new OfText("b"))),
        new Defensive(new double[] {1}, new Price(), "a"),
        new WithCache(),
        new Configured(ByLength.byLength("bb", "c"), new Closed(1), 2L, new Price()),
        names,
        new Timeout().with(2000),
        new MendedTimeout().with(1500),
        new Titled(),
        new Sparse(0, List.of()),
        new Login("a", null),
        new Index(),
        new OfReference(null),
        new OfJson(null),
        new Sum(4, 2),
        new OfFloats(null),
        new OfOptional(null, null, Optional.empty()),
        new OfOptional(Optional.empty(), OptionalLong.empty(), null),
        new OfMap(
            new HashMap<>() {
              {
                put("a", 1);
              }
            }));
  }

  @ParameterizedTest(name = "VA-2: {index}")
  @MethodSource("unchanged")
  void aValueThatLosesNothingIsSent(Object value) {
    assertThat(sent(value)).usingRecursiveComparison().isEqualTo(value);
  }

  private static SortedSet<String> sorted(Comparator<String> order) {
    SortedSet<String> set = new TreeSet<>(order);
    set.addAll(List.of("a", "B", "c"));
    return set;
  }

  private static Map<String, Integer> ignoringCase() {
    Map<String, Integer> map = new TreeMap<>(CASE_INSENSITIVE_ORDER);
    map.put("Host", 1);
    return map;
  }

  private static ByteBuffer littleEndian() {
    return ByteBuffer.allocateDirect(4).order(ByteOrder.LITTLE_ENDIAN).putFloat(0, 1.5f);
  }

  @Test
  @DisplayName("VA-2: common comparators, the order of a buffer and the flags of a pattern arrive")
  void commonStateArrives() {
    assertThat(sent(new OfSorted(sorted(Comparator.reverseOrder()))).it().first()).isEqualTo("c");
    assertThat(sent(new OfMap(Collections.unmodifiableMap(ignoringCase()))).it().get("host"))
        .isOne();
    assertThat(sent(new OfBuffer(littleEndian())).it().getFloat(0)).isEqualTo(1.5f);
    assertThat("A")
        .matches(sent(new OfPattern(Pattern.compile("a", Pattern.CASE_INSENSITIVE))).it());
  }

  @Test
  void theResultOfPartitioningArrives() {
    OfParts parts = new OfParts(Stream.of(1, 2).collect(Collectors.partitioningBy(i -> i > 1)));

    assertThat(sent(parts)).isEqualTo(parts);
  }

  @Test
  void aViewOfAListWithOneElementArrivesAsAList() {
    Collection<String> view = Collections.unmodifiableCollection(List.of("a"));

    assertThat(sent(new OfCollection(view)).it()).isInstanceOf(List.class).containsExactly("a");
  }

  @Test
  void theSequencedKeysOfASortedMapKeepItsComparator() {
    Set<String> keys = ((SortedMap<String, Integer>) ignoringCase()).sequencedKeySet();

    assertThat(sent(new OfSet(keys)).it().contains("host")).isTrue();
  }

  static Stream<Object> equal() {
    return Stream.of(
        new OfFloatKeys(Map.of(7.038531e-26f, 1)),
        new OfFrame(new Throwable().getStackTrace()[0]),
        new OfSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 80)),
        new OfSocket(InetSocketAddress.createUnresolved("localhost", 80)));
  }

  @ParameterizedTest(name = "VA-2: {0}")
  @MethodSource("equal")
  void aValueOfTheJdkArrivesEqual(Object value) {
    assertThat(sent(value)).isEqualTo(value);
  }

  @Test
  void aDecimalInAJsonTreeKeepsItsScale() {
    assertThat(sent(new OfJson(new DecimalNode(new BigDecimal("1.50")))).it()).hasToString("1.50");
  }

  /** Reads as a version does that has only Jackson's forms. */
  private static Object readByJackson(Object value) throws IOException {
    return new CBORMapper()
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .readValue(CODEC.encode(value).bytes(), value.getClass());
  }

  static Stream<Object> ofBothVersions() {
    return Stream.of(
        new OfSet(sorted(Comparator.naturalOrder())),
        new OfSorted(sorted(Comparator.naturalOrder())),
        new OfMap(new TreeMap<>(Map.of("a", 1, "b", 2)).descendingMap()),
        new OfBuffer(ByteBuffer.wrap(new byte[] {1, 2})));
  }

  @ParameterizedTest
  @MethodSource("ofBothVersions")
  void aValueThatJacksonKeepsHasJacksonsForm(Object value) throws IOException {
    Payload ours = CODEC.encode(value);
    Payload jacksons =
        new Payload(
            ours.serializerId(), ours.manifest(), new CBORMapper().writeValueAsBytes(value));

    assertThat(readByJackson(value)).isEqualTo(value);
    assertThat(CODEC.decode(jacksons, Object.class)).isEqualTo(value);
  }

  static Stream<Object> ofThisVersion() {
    return Stream.of(
        new OfSorted(sorted(Comparator.reverseOrder())),
        new OfSet(sorted(CASE_INSENSITIVE_ORDER)),
        new OfMap(ignoringCase()),
        new OfBuffer(littleEndian()),
        new OfPattern(Pattern.compile("a", Pattern.CASE_INSENSITIVE)));
  }

  @ParameterizedTest
  @MethodSource("ofThisVersion")
  void aVersionWithoutTheNewFormsRefusesThem(Object value) {
    assertThatThrownBy(() -> readByJackson(value)).isInstanceOf(JsonMappingException.class);
  }

  sealed interface Tree extends MeshSerializable {}

  record Leaf(BigDecimal value) implements Tree {}

  record Branch(Tree next) implements Tree {}

  private static Tree nested(int levels) {
    Tree tree = new Leaf(BigDecimal.ONE);
    for (int i = 1; i < levels; i++) {
      tree = new Branch(tree);
    }
    return tree;
  }

  private static <T> T onStackOf(int kibibytes, Callable<T> task) throws Exception {
    FutureTask<T> result = new FutureTask<>(task);
    Thread.ofPlatform().stackSize(kibibytes * 1024L).start(result);
    return result.get();
  }

  @Test
  @DisplayName("VA-2: a thread with a small stack reads the deepest value that can be sent")
  void theDeepestValueCanBeRead() throws Exception {
    Payload deepest = onStackOf(/* kibibytes= */ 16_384, () -> CODEC.encode(nested(1000)));

    Tree tree = onStackOf(/* kibibytes= */ 256, () -> CODEC.decode(deepest, Tree.class));

    int levels = 1;
    for (; tree instanceof Branch branch; tree = branch.next()) {
      levels++;
    }
    assertThat(levels).isEqualTo(1000);
    assertThatThrownBy(() -> onStackOf(/* kibibytes= */ 16_384, () -> CODEC.encode(nested(1001))))
        .hasMessageContaining("nested too deeply");
  }

  @Test
  void keysOfAnyLengthAndWithEqualHashesCanBeRead() {
    Map<String, Integer> map = new HashMap<>(Map.of("k".repeat(100_000), 0));
    // Jackson adds up the blocks of a long name, so their order does not change its hash.
    Random random = new Random(1);
    List<String> blocks =
        new ArrayList<>(List.of("aaaa", "bbbb", "cccc", "dddd", "eeee", "ffff", "gggg"));
    for (int i = 0; i < 4000; i++) {
      Collections.shuffle(blocks, random);
      map.put("same-prefix-" + String.join("", blocks), i);
    }

    assertThat(sent(new OfMap(map)).it()).isEqualTo(map);
  }
}
