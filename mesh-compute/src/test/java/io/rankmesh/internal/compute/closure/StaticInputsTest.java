package io.rankmesh.internal.compute.closure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.inputs.BothSides;
import com.example.inputs.Program;
import io.rankmesh.internal.compute.closure.ReceivedStatics.Jvm;
import io.rankmesh.internal.compute.closure.StaticInputs.Snapshot;
import io.rankmesh.internal.compute.graph.GraphCodec;
import java.math.MathContext;
import java.text.DecimalFormat;
import java.text.SimpleDateFormat;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.BitSet;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This JVM is first the driver, and then a rank whose fields have other values. */
class StaticInputsTest {
  private static final GraphCodec CODEC = GraphCodec.withoutSystem(Program.class);

  private final StaticInputs driver = new StaticInputs();

  private Snapshot read(Object function) {
    Set<Fact> roots = new HashSet<>();
    CODEC.write(
        object -> StaticInputs.rootOf(object).ifPresent(roots::add),
        out -> {
          out.writeObject(function);
          return out;
        });
    Map<String, String> ofWorld = Map.of("variable OF_WORLD", "1");
    return driver.read(
        function.getClass().getNestHost(), roots, ofWorld, /* isRecorded= */ true, CODEC);
  }

  private List<String> fields(Object function) {
    return read(function).values().stream()
        .flatMap(values -> values.fields().stream())
        .map(StaticValues.Entry::name)
        .toList();
  }

  private ReceivedStatics acquire(Snapshot call, Jvm jvm) throws InterruptedException {
    StaticValues sent = call.values().orElseThrow();
    ReceivedStatics received =
        new ReceivedStatics(sent, jvm, key -> driver.serialize(key).orElse(new byte[0]), CODEC);
    received.acquire(Program.class.getClassLoader(), /* patience= */ Duration.ZERO);
    return received;
  }

  private Snapshot withRate(int rate) {
    Program.rate = rate;
    return read(Program.readingRate("directly"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "directly",
        "in a method",
        "in a constructor",
        "in a method reference",
        "in a method of the item",
        "in a captured object",
        "in a static block",
        "in an item with an interface of the JDK",
        "in an initializer"
      })
  void findsAFieldThatIsRead(String way) {
    assertThat(fields(Program.readingRate(way))).containsExactly("rate");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "filled",
        "instance",
        "INSTANCE",
        "deadline",
        "cores",
        "since",
        "order",
        "step",
        "format"
      })
  void findsAFieldThatTheDriverHasSet(String field) {
    assertThat(fields(Program.readingWhatTheDriverHasSet(field))).containsExactly(field);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "METRICS",
        "PROGRESS",
        "TIMES",
        "EVENTS",
        "nanos",
        "SQUARES",
        "WORDS",
        "OF_JOBS",
        "ROWS",
        "ID"
      })
  void leavesWhatBothSidesOnlyCountOrCacheToEachJvm(String field) {
    assertThat(fields(BothSides.changing(field))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"NET", "chosen", "VALUES", "level", "INDEX", "MODE", "OPTIONS"})
  void findsWhatTheDriverSetsAndAFunctionChangesAndUses(String field) {
    assertThat(fields(BothSides.changing(field))).containsExactly(field);
  }

  @ParameterizedTest
  @CsvSource({"EVENTS, the events", "TIMES, the times", "METRICS, the count"})
  void letsALaterFunctionCollectWhatTheRanksHaveNoted(String field, String collector) {
    read(BothSides.changing(field));

    assertThat(fields(BothSides.changing(collector))).isEmpty();
  }

  @Test
  void recordsTheOptionsInAnObjectButNotItsCounters() {
    Object function = BothSides.changing("OPTIONS");
    Snapshot first = read(function);

    BothSides.setOptions(/* count= */ 9, /* limit= */ 5);
    assertThat(read(function).digests()).isNotEmpty().isEqualTo(first.digests());
    BothSides.setOptions(/* count= */ 9, /* limit= */ 6);
    assertThat(read(function).digests()).isNotEmpty().isNotEqualTo(first.digests());
  }

  @Test
  void sendsAStartValueBeforeTheUpdatesThatALaterFunctionReads() {
    Snapshot call = read(BothSides.changing("total"));

    assertThat(call.values()).isPresent();
    assertThat(call.digests()).isEmpty();
  }

  @Test
  void fillsFinalHoldersOfValues() throws InterruptedException {
    BothSides.FIXED.set(1, 5);
    BothSides.LIMIT.set(5);
    BothSides.CHOSEN.set(5);
    Snapshot call = read(BothSides.readingHolders());
    BothSides.FIXED.set(1, 0);
    BothSides.LIMIT.set(0);
    BothSides.CHOSEN.flip(4, 6);

    acquire(call, Jvm.WORLD).release();

    assertThat(List.of(BothSides.FIXED, BothSides.LIMIT, BothSides.CHOSEN))
        .hasToString("[[0, 5], 5, {5}]");
  }

  @Test
  void findsARandomValueThatIsNotOnlyLogged() {
    assertThat(fields(Program.returningId())).containsExactly("ID");
  }

  @Test
  void doesNotRecordADeadline() {
    assertThat(read(Program.readingWhatTheDriverHasSet("deadline")).digests()).isEmpty();
  }

  @Test
  void serializesALargeValueOnlyForARankThatLacksIt() throws InterruptedException {
    Program.table.values[0] = 1;
    Snapshot call = read(Program.readingTable());
    int writes = Program.Counted.WRITES.get();
    acquire(call, Jvm.DRIVER).release();
    assertThat(Program.Counted.WRITES).hasValue(writes);

    Program.table = new Program.Counted();
    acquire(call, Jvm.WORLD).release();

    assertThat(Program.table.values[0]).isEqualTo(1);
    assertThat(Program.Counted.WRITES).hasValueGreaterThan(writes);
  }

  @Test
  void refusesALargeValueThatTheDriverHasModifiedSinceTheCall() {
    Program.table.values[0] = 2;
    Snapshot call = read(Program.readingTable());
    Program.table.values[0] = 3;

    assertThatThrownBy(() -> acquire(call, Jvm.WORLD))
        .hasMessageContainingAll("Program.table", "modified it during the call");
  }

  @Test
  void fillsAFinalCollection() throws InterruptedException {
    Program.PRICES.put("tea", 2);
    Snapshot call = read(Program.readingCollections());
    Program.PRICES.clear();

    acquire(call, Jvm.WORLD).release();

    assertThat(Program.PRICES).isEqualTo(Map.of("tea", 2));
  }

  @Test
  void findsCollectionsThatAreOnlyRead() {
    assertThat(fields(Program.readingCollections())).containsExactly("PRICES", "weights");
  }

  @Test
  void leavesCountersCachesLoggersAndClocksToTheRanks() {
    assertThat(fields(Program.keepingOwnState())).isEmpty();
    assertThat(fields(Program.readingCounter())).isEmpty();
  }

  @Test
  void doesNotInitializeAClassThatOnlyTheRanksUse() {
    assertThat(fields(Program.usingModel())).isEmpty();
    assertThat(Program.LOADS).hasValue(0);
  }

  @Test
  void findsTheVariablesThatNeitherTheWorldNorTheMachineSets() {
    assertThat(read(Program.readingVariables()).variables())
        .extracting(Variable::name)
        .containsExactlyInAnyOrder("A", "B", "inputs.rate");
  }

  @Test
  void sendsASecretButDoesNotRecordIt() {
    Snapshot call = read(Program.readingSecrets());

    assertThat(call.values()).isPresent();
    assertThat(call.digests()).isEmpty();
    assertThat(call.variables()).isEmpty();
  }

  @Test
  void keepsTheDigestsThatCheckpointsHaveRecorded() {
    Object value = List.of(1, 2L, 0.5, "a", Duration.ZERO, Map.of("k", Optional.of(new int[] {3})));

    assertThat(new DataDigest(type -> false, /* hasSecrets= */ false).of(value))
        .hasValue(-5027029692655018934L);
  }

  @Test
  void keepsTheRecordedDigestsOfFormatsAndObjects() {
    DataDigest data = new DataDigest(type -> type == Settings.class, /* hasSecrets= */ false);
    List<Object> formats =
        List.of(
            new Date(5),
            BitSet.valueOf(new long[] {5}),
            new MathContext(5),
            DateTimeFormatter.ofPattern("yyyy-MM-dd"),
            new SimpleDateFormat("yyyy-MM-dd"),
            new DecimalFormat("0.00"));
    Settings settings = new Settings(/* rate= */ 5, /* calls= */ 7);

    assertThat(
            List.of(
                data.of(formats).orElseThrow(),
                data.of(settings).orElseThrow(),
                data.ofFields(settings, Set.of("rate"))))
        .containsExactly(-5129242807509288460L, -4195455180157572389L, -7494642078046848656L);
  }

  private record Settings(int rate, int calls) {}

  @Test
  void givesARankTheValueOfEachCall() throws InterruptedException {
    Snapshot five = withRate(5);
    Snapshot zero = withRate(0);

    acquire(five, Jvm.WORLD).release();
    assertThat(Program.rate).isEqualTo(5);
    acquire(zero, Jvm.WORLD).release();
    assertThat(Program.rate).isZero();
  }

  @Test
  void refusesAnotherValueWhileACallRuns() throws InterruptedException {
    Snapshot five = withRate(5);
    ReceivedStatics running = acquire(withRate(2), Jvm.WORLD);

    assertThatThrownBy(() -> acquire(five, Jvm.WORLD)).hasMessageContaining("Program.rate");
    assertThat(Program.rate).isEqualTo(2);
    running.release();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DRIVER", "HOST"})
  void neverAssignsTheFieldOfARunningApplication(Jvm jvm) {
    Snapshot five = withRate(5);
    Program.rate = 2;

    assertThatThrownBy(() -> acquire(five, jvm)).hasMessageContaining("Program.rate");
    assertThat(Program.rate).isEqualTo(2);
  }

  @Test
  void refusesAFinalFieldThatCannotTakeOtherContents() {
    Program.PRICES.put("coffee", 1);
    Snapshot call = read(Program.readingImmutable());
    Program.PRICES.clear();

    assertThatThrownBy(() -> acquire(call, Jvm.WORLD))
        .hasMessageContainingAll("Program.IMMUTABLE", "remove `final`");
  }
}
