package io.rankmesh.internal.compute.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The views and statistics of the JDK, which its serialization refuses. */
class ViewsTest {
  private final GraphCodec codec = GraphCodec.withoutSystem(ViewsTest.class);

  private record Holder(Collection<?> parts) {}

  @SuppressWarnings("unchecked")
  private <T> T copy(T value) {
    return (T) codec.deserialize(codec.serialize(value), Object.class);
  }

  @Test
  void theViewsOfListsKeepTheirOrder() {
    List<Integer> numbers = List.of(3, 1, 2);
    for (List<Integer> list :
        List.of(
            numbers,
            new ArrayList<>(numbers),
            new LinkedList<>(numbers),
            new CopyOnWriteArrayList<>(numbers))) {
      assertThat(copy(list.subList(0, 2))).containsExactly(3, 1);
      assertThat(copy(list.reversed())).containsExactly(2, 1, 3);
      assertThat(copy(Collections.unmodifiableList(list.subList(1, 3)))).containsExactly(1, 2);
    }
    Deque<Integer> reversed = copy(new ArrayDeque<>(numbers).reversed());
    assertThat(reversed.peekFirst()).isEqualTo(2);
  }

  @Test
  void theKeysValuesAndEntriesOfAMapArriveInTheSameOrder() {
    Map<TimeUnit, Integer> counts =
        Map.of(TimeUnit.DAYS, 1, TimeUnit.HOURS, 2, TimeUnit.SECONDS, 1);
    for (Map<TimeUnit, Integer> map :
        List.of(
            counts,
            new HashMap<>(counts),
            new TreeMap<>(counts),
            new EnumMap<>(counts),
            new LinkedHashMap<>(counts).reversed(),
            new ConcurrentSkipListMap<>(counts),
            Collections.unmodifiableMap(counts))) {
      assertThat(copy(map.keySet())).containsExactlyElementsOf(map.keySet());
      assertThat(copy(map.values())).containsExactlyElementsOf(map.values());
      assertThat(List.copyOf(copy(map.entrySet()))).isEqualTo(List.copyOf(map.entrySet()));
      assertThat(copy(map.entrySet().stream().toList())).isEqualTo(List.copyOf(map.entrySet()));
    }
    assertThat(copy(new LinkedHashMap<>(counts).reversed()))
        .containsExactlyEntriesOf(new LinkedHashMap<>(counts).reversed());
    assertThat(copy(new ConcurrentHashMap<>(counts).entrySet().iterator().next()))
        .isIn(counts.entrySet());
  }

  @Test
  void theKeysOfASortedMapKeepItsComparator() {
    TreeMap<String, Integer> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(Map.of("Host", 1, "accept", 2));

    NavigableSet<String> keys = copy(headers.descendingKeySet());

    assertThat(keys.contains("HOST")).isTrue();
    assertThat(keys.first()).isEqualTo("Host");
  }

  @Test
  void statisticsArriveAndCanBeCombined() {
    double infinity = Double.POSITIVE_INFINITY;
    assertThat(
            List.<Object>of(
                IntStream.of(1, 5).summaryStatistics(),
                new IntSummaryStatistics(),
                LongStream.of(Long.MAX_VALUE, -7).summaryStatistics(),
                new DoubleSummaryStatistics(),
                DoubleStream.of(0.5, 2).summaryStatistics(),
                DoubleStream.of(1, infinity).summaryStatistics(),
                DoubleStream.of(1, Double.NaN).summaryStatistics(),
                DoubleStream.of(-infinity, 1, infinity).summaryStatistics()))
        .allSatisfy(statistics -> assertThat(copy(statistics)).hasToString(statistics.toString()));

    IntSummaryStatistics all = copy(new IntSummaryStatistics());
    all.combine(copy(IntStream.of(3, 4).summaryStatistics()));
    assertThat(all).hasToString(IntStream.of(3, 4).summaryStatistics().toString());
  }

  @Test
  void whatACopyWouldChangeIsRefusedWithARemedyThatTheUserCanFollow() {
    Set<String> byIdentity = new IdentityHashMap<String, Integer>().keySet();
    for (Object value :
        List.of(byIdentity, new WeakHashMap<>(), Stream.of(1), List.of().iterator())) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> copy(value))
          .withMessageContaining("copy its content")
          .withMessageNotContaining("make it a record");
    }
  }

  @Test
  void aCycleThroughAViewAndARecordIsRefused() {
    Map<String, Holder> map = new HashMap<>();
    Holder holder = new Holder(map.values());
    map.put("self", holder);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> copy(holder))
        .withMessageContaining("reachable from its own content");
  }
}
