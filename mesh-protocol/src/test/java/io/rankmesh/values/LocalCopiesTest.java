package io.rankmesh.values;

import static io.rankmesh.values.Application.CODEC;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.Payload;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The copies that a receiver in the sender's JVM gets without serialization. */
class LocalCopiesTest {
  private static final OptionalLong NO_LIMIT = OptionalLong.empty();

  enum Colour {
    RED {},
    GREEN
  }

  record Hit(long id, String title, Colour colour) implements MeshSerializable {}

  record Group(List<Hit> hits, float[] vector, Optional<Instant> seen) {}

  record Page(List<Group> groups, Map<String, List<Integer>> counts, Set<String> tags, int[][] grid)
      implements MeshSerializable {}

  record Hits(List<Hit> hits) implements MeshSerializable {}

  record Names(Collection<String> names, Map<String, String> aliases) implements MeshSerializable {}

  record Account(String name, @JsonIgnore String password) implements MeshSerializable {}

  record Draft(StringBuilder text) implements MeshSerializable {}

  private static Optional<MessageBody> copy(Object value, OptionalLong limit) {
    CODEC.decode(CODEC.encode(value), Object.class);
    return CODEC.copy(value, limit);
  }

  private static <T> List<T> someList(Random random, Supplier<T> element) {
    List<T> list = new ArrayList<>(Stream.generate(element).limit(random.nextInt(4)).toList());
    return switch (random.nextInt(5)) {
      case 0 -> list;
      case 1 -> List.copyOf(list);
      case 2 -> Collections.unmodifiableList(list);
      case 3 -> list.reversed();
      default -> list.subList(0, list.size() / 2);
    };
  }

  private static Page somePage(Random random) {
    Supplier<Hit> hit =
        () ->
            new Hit(random.nextLong(), "t" + random.nextInt(), Colour.values()[random.nextInt(2)]);
    Supplier<Group> group =
        () ->
            new Group(
                someList(random, hit),
                random.nextBoolean() ? null : new float[] {random.nextFloat()},
                Optional.of(Instant.EPOCH).filter(_ -> random.nextBoolean()));
    Map<String, List<Integer>> counts = new HashMap<>();
    someList(random, () -> "k" + random.nextInt())
        .forEach(key -> counts.put(key, someList(random, random::nextInt)));
    List<String> tags = someList(random, () -> "g" + random.nextInt());
    return new Page(
        someList(random, group),
        random.nextBoolean() ? counts : Map.copyOf(counts),
        random.nextBoolean() ? new HashSet<>(tags) : Set.copyOf(tags),
        new int[][] {random.ints(2).toArray()});
  }

  @Test
  void aCopyEqualsWhatAnotherNodeWouldGetInValuesOrderAndClasses() {
    for (int seed = 0; seed < 200; seed++) {
      Page page = somePage(new Random(seed));
      Page remote = CODEC.decode(CODEC.encode(page), Page.class);

      Page local = (Page) copy(page, NO_LIMIT).orElseThrow().message();

      assertThat(CODEC.encode(local)).as("seed %s", seed).isEqualTo(CODEC.encode(remote));
      assertThat(local.groups()).hasSameClassAs(remote.groups());
      assertThat(local.counts()).hasSameClassAs(remote.counts());
      assertThat(local.tags()).hasSameClassAs(remote.tags());
    }
  }

  @Test
  void aCopyStaysAsItWasWhenTheOriginalChanges() {
    List<Hit> hits = new ArrayList<>(List.of(new Hit(1, "one", Colour.RED)));
    List<Integer> counts = new ArrayList<>(List.of(1));
    Group group = new Group(Collections.unmodifiableList(hits), new float[1], Optional.empty());
    Page page = new Page(List.of(group), Map.of("a", counts), new HashSet<>(), new int[1][1]);
    Payload before = CODEC.encode(page);
    Object copy = copy(page, NO_LIMIT).orElseThrow().message();

    hits.clear();
    counts.add(2);
    group.vector()[0] = 1;
    page.tags().add("new");
    page.grid()[0][0] = 1;

    assertThat(CODEC.encode(copy)).isEqualTo(before);
  }

  @Test
  void whatCannotChangeIsShared() {
    Hit hit = new Hit(1, "one", Colour.RED);

    assertThat(copy(hit, NO_LIMIT).orElseThrow().message()).isSameAs(hit);
    assertThat(((Hits) copy(new Hits(List.of(hit, hit)), NO_LIMIT).orElseThrow().message()).hits())
        .hasSize(2)
        .allSatisfy(each -> assertThat(each).isSameAs(hit));
  }

  static Stream<Object> valuesWithRulesOfTheirOwn() {
    return Stream.of(
        new Account("ada", "secret"),
        new Draft(new StringBuilder("text")),
        new Names(new TreeSet<>(String.CASE_INSENSITIVE_ORDER), Map.of()),
        new Names(Collections.unmodifiableSet(new TreeSet<>(Set.of("a"))), Map.of()),
        new Names(List.of(), new TreeMap<>()),
        new Names(List.of(), new LinkedHashMap<>(4, 1, /* accessOrder= */ true)));
  }

  @ParameterizedTest
  @MethodSource("valuesWithRulesOfTheirOwn")
  void anyOtherValueIsLeftToItsSerializer(Object value) {
    assertThat(copy(value, NO_LIMIT)).isEmpty();
  }

  @Test
  void theFirstValueOfAClassIsLeftToItsSerializer() {
    record Unbound(String text) {}

    assertThat(CODEC.copy(new Unbound("a"), NO_LIMIT)).isEmpty();
  }

  @Test
  void theSizeIncludesBoxesAndTheHeadersOfStrings() {
    record Numbers(List<Integer> all) implements MeshSerializable {}
    record Words(List<String> all) implements MeshSerializable {}
    Numbers numbers = new Numbers(Collections.nCopies(1000, 123_456));
    Words words = new Words(Collections.nCopies(1000, "word"));

    assertThat(copy(numbers, NO_LIMIT).orElseThrow().size()).isGreaterThan(20_000);
    assertThat(copy(words, NO_LIMIT).orElseThrow().size()).isGreaterThan(48_000);
  }

  @Test
  void aLimitCountsEachElement() {
    Hits uneven =
        new Hits(List.of(new Hit(1, "", Colour.RED), new Hit(2, "x".repeat(5000), Colour.RED)));

    assertThat(copy(uneven, OptionalLong.of(5000))).isEmpty();
    assertThat(copy(uneven, OptionalLong.of(6000)).orElseThrow().size()).isGreaterThan(5000);
  }
}
