package io.rankmesh.protocol.wire;

import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The containers of the JDK. */
final class JavaContainers {
  /** Subtypes come before their supertypes. */
  static final List<Container> ALL =
      List.of(
          collection(ArrayList.class, elements -> elements),
          collection(LinkedList.class, LinkedList::new),
          collection(List.class, elements -> elements),
          collection(LinkedHashSet.class, LinkedHashSet::new),
          collection(HashSet.class, HashSet::new),
          collection(TreeSet.class, TreeSet::new),
          collection(NavigableSet.class, TreeSet::new),
          collection(SortedSet.class, TreeSet::new),
          collection(Set.class, LinkedHashSet::new),
          collection(ArrayDeque.class, ArrayDeque::new),
          collection(PriorityQueue.class, PriorityQueue::new),
          new Container(Collection.class, 1, JavaContainers::splitView, elements -> elements),
          map(LinkedHashMap.class, LinkedHashMap::new),
          map(HashMap.class, HashMap::new),
          map(ConcurrentHashMap.class, ConcurrentHashMap::new),
          map(TreeMap.class, TreeMap::new),
          map(NavigableMap.class, TreeMap::new),
          map(SortedMap.class, TreeMap::new),
          map(Map.class, LinkedHashMap::new),
          new Container(
              Map.Entry.class,
              2,
              entry -> splitEntry((Map.Entry<?, ?>) entry),
              pair -> new AbstractMap.SimpleImmutableEntry<>(pair.get(0), pair.get(1))),
          new Container(
              Optional.class,
              1,
              optional -> ((Optional<?>) optional).stream().toArray(),
              elements -> elements.stream().findFirst()));

  private JavaContainers() {}

  /** Is not among {@link #ALL}, because only a declared type tells the keys of an empty map. */
  @SuppressWarnings({"unchecked", "rawtypes"})
  static Container enumMap(Class<?> keys) {
    return map(EnumMap.class, () -> new EnumMap(keys));
  }

  private static Container collection(Class<?> type, Function<List<Object>, Object> build) {
    return new Container(type, 1, JavaContainers::splitCollection, build);
  }

  private static Container map(Class<?> type, Supplier<Map<Object, Object>> empty) {
    return new Container(type, 2, JavaContainers::splitMap, pairs -> fill(empty.get(), pairs));
  }

  private static Object[] splitCollection(Object collection) {
    if (collection instanceof SortedSet<?> set) {
      requireNatural(set.comparator(), set);
    } else if (collection instanceof PriorityQueue<?> queue) {
      requireNatural(queue.comparator(), queue);
    }
    return ((Collection<?>) collection).toArray();
  }

  /** Splits a collection such as the values of a map. */
  private static Object[] splitView(Object collection) {
    if (collection instanceof Queue) {
      throw new IllegalArgumentException(
          "a %s can't be sent; copy it to an ArrayDeque"
              .formatted(collection.getClass().getName()));
    }
    return splitCollection(collection);
  }

  private static Object[] splitMap(Object value) {
    Map<?, ?> map = (Map<?, ?>) value;
    if (map instanceof SortedMap<?, ?> sorted) {
      requireNatural(sorted.comparator(), sorted);
    }
    List<Object> pairs = new ArrayList<>(2 * map.size());
    map.forEach(
        (key, element) -> {
          pairs.add(key);
          pairs.add(element);
        });
    return pairs.toArray();
  }

  private static Object[] splitEntry(Map.Entry<?, ?> entry) {
    return new Object[] {entry.getKey(), entry.getValue()};
  }

  private static Map<Object, Object> fill(Map<Object, Object> map, List<Object> pairs) {
    for (int i = 0; i < pairs.size(); i += 2) {
      map.put(pairs.get(i), pairs.get(i + 1));
    }
    return map;
  }

  private static void requireNatural(Comparator<?> order, Object sorted) {
    if (order != null && !order.equals(Comparator.naturalOrder())) {
      throw Container.customOrder(sorted);
    }
  }
}
