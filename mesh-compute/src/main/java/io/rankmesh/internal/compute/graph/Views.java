package io.rankmesh.internal.compute.graph;

import java.io.Externalizable;
import java.io.Serializable;
import java.lang.reflect.Modifier;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Copies the JDK's views of collections, such as {@code subList} and {@code keySet}, and the
 * entries of its maps, none of which it can serialize. A copy has the order and the comparator of
 * its view.
 */
final class Views {
  private record Kind<T>(Class<T> view, Class<?> copy, Function<T, Object> copier) {
    /** Returns whether the copy fits each field that may hold the view. */
    boolean replaces(Class<?> type) {
      return view.isAssignableFrom(type)
          && supertypes(type)
              .filter(it -> it.isInterface() && Modifier.isPublic(it.getModifiers()))
              .allMatch(it -> it.isAssignableFrom(copy));
    }

    Object copyOf(Object value) {
      return copier.apply(view.cast(value));
    }
  }

  /** The first that fits is used. */
  @SuppressWarnings("JdkObsolete") // only a LinkedList is both a List and a Deque
  private static final List<Kind<?>> KINDS =
      List.of(
          new Kind<>(
              Map.Entry.class,
              AbstractMap.SimpleEntry.class,
              it -> new AbstractMap.SimpleEntry<>((Map.Entry<?, ?>) it)),
          new Kind<>(SortedMap.class, TreeMap.class, it -> new TreeMap<>((SortedMap<?, ?>) it)),
          new Kind<>(Map.class, LinkedHashMap.class, it -> new LinkedHashMap<>((Map<?, ?>) it)),
          new Kind<>(SortedSet.class, TreeSet.class, it -> new TreeSet<>((SortedSet<?>) it)),
          new Kind<>(Set.class, LinkedHashSet.class, it -> new LinkedHashSet<>((Set<?>) it)),
          new Kind<>(Collection.class, ArrayList.class, it -> new ArrayList<>((Collection<?>) it)),
          new Kind<>(
              Collection.class, LinkedList.class, it -> new LinkedList<>((Collection<?>) it)));

  private static final ClassValue<Optional<Kind<?>>> KIND =
      new ClassValue<>() {
        @Override
        protected Optional<Kind<?>> computeValue(Class<?> type) {
          return isView(type)
              ? KINDS.stream().filter(kind -> kind.replaces(type)).findFirst()
              : Optional.empty();
        }
      };

  private Views() {}

  /** Returns a serializable copy of a view or entry, and any other value as it is. */
  static Object copyIfView(Object value) {
    Optional<Kind<?>> kind = KIND.get(value.getClass());
    return kind.isPresent() ? kind.get().copyOf(value) : value;
  }

  /** A public class could be the type of a field, and a copy of identity keys would merge some. */
  private static boolean isView(Class<?> type) {
    // The reversed view of a LinkedList inherits Serializable, but throws when it is written.
    boolean isSerializable =
        Serializable.class.isAssignableFrom(type) && type.getEnclosingClass() != LinkedList.class;
    return GraphOutput.isOfJdk(type)
        && !isSerializable
        && !Modifier.isPublic(type.getModifiers())
        && type.getEnclosingClass() != IdentityHashMap.class;
  }

  private static Stream<Class<?>> supertypes(Class<?> type) {
    return Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .flatMap(parent -> Stream.concat(Stream.of(parent), supertypes(parent)))
        .filter(parent -> parent != Externalizable.class);
  }
}
