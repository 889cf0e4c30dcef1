package io.rankmesh.internal.wire;

import com.fasterxml.jackson.databind.JavaType;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a collection or map orders and finds its elements, which its elements alone don't tell. The
 * names and the order of the constants are part of the wire format.
 */
enum CollectionKind {
  /** A list, a queue or a map, in the order of insertion. */
  PLAIN,
  SET,
  ENUM,
  SORTED,
  REVERSED,
  IGNORING_CASE,
  IGNORING_CASE_REVERSED,
  HEAP,
  HEAP_REVERSED,
  ACCESS_ORDER;

  /** A collection that no kind describes. */
  static final class Unsupported extends Exception {
    private static final long serialVersionUID = 1L;

    Unsupported(Object value, String reason) {
      super(
          "a %s %s; send a copy, such as %s"
              .formatted(
                  value.getClass().getName(),
                  reason,
                  value instanceof Map
                      ? "a LinkedHashMap in a field of the type Map, or a list of records"
                      : "an ArrayList in a field of the type List"));
    }
  }

  /** What the class of a collection tells about its kind. */
  private enum Family {
    PLAIN,
    SET,
    /** The kind depends on the object. */
    VARYING,
    /** The kind is that of the collection behind the view. */
    VIEW,
    UNKNOWN
  }

  /** The classes, with those nested in them, that are known to follow their interfaces. */
  private static final Pattern KNOWN =
      Pattern.compile(
          """
          (java\\.util\\.(ImmutableCollections|Collections|AbstractMap|ArrayDeque|Hashtable|Properties
            |(Linked)?Hash(Set|Map)|Tree(Set|Map)|EnumMap|(Regular|Jumbo)EnumSet|PriorityQueue
            |ReverseOrder(Deque|SortedSet|SortedMap)View|SequencedMap|\\w+HashMap\\$Values)
          |java\\.util\\.concurrent\\.(Concurrent\\w+|CopyOnWriteArraySet|\\w+Blocking(Queue|Deque)
            |LinkedTransferQueue)
          |java\\.lang\\.ProcessEnvironment|java\\.util\\.stream\\.Collectors
          |(kotlin\\.collections|scala\\.collection\\.convert|com\\.google\\.protobuf)\\..*
          |com\\.google\\.common\\.collect\\.\\w*Immutable\\w+
          )(\\$.*)?
          """,
          Pattern.COMMENTS);

  private static final Pattern VIEW =
      Pattern.compile(
          """
          java\\.util\\.(Collections\\$(Unmodifiable|Synchronized|Checked|(Sequenced)?SetFromMap).*
            |SequencedMap\\$.*KeySet)
          """,
          Pattern.COMMENTS);

  private static final ClassValue<Family> FAMILIES =
      new ClassValue<>() {
        @Override
        protected Family computeValue(Class<?> type) {
          return family(type);
        }
      };

  private static Family family(Class<?> type) {
    Class<?> parent = UserClasses.jdkParent(type).orElse(Object.class);
    if (!JdkValues.isJdk(type)
        && !Modifier.isAbstract(parent.getModifiers())
        && parent != Object.class) {
      // A subclass that only fills itself, as with double braces, is like its parent.
      return addsNothing(type) ? family(type.getSuperclass()) : Family.UNKNOWN;
    }
    String name = type.getName();
    if (List.class.isAssignableFrom(type)) {
      return Family.PLAIN;
    }
    if (!KNOWN.matcher(name).matches() || name.endsWith("AsLIFOQueue")) {
      return Family.UNKNOWN;
    }
    if (ofDeclared(type).compareTo(ENUM) >= 0
        || Stream.of(LinkedHashMap.class, BlockingQueue.class, Properties.class)
            .anyMatch(each -> each.isAssignableFrom(type))) {
      return Family.VARYING;
    }
    if (VIEW.matcher(name).matches()) {
      return Family.VIEW;
    }
    return Set.class.isAssignableFrom(type) ? Family.SET : Family.PLAIN;
  }

  static boolean addsNothing(Class<?> type) {
    return Stream.concat(
            Arrays.stream(type.getDeclaredFields()), Arrays.stream(type.getDeclaredMethods()))
        .allMatch(member -> member.isSynthetic() || Modifier.isStatic(member.getModifiers()));
  }

  /** Returns the kind of the collection that Jackson creates for a declared type. */
  static CollectionKind ofDeclared(Class<?> type) {
    if (SortedSet.class.isAssignableFrom(type) || SortedMap.class.isAssignableFrom(type)) {
      return SORTED;
    }
    if (EnumSet.class.isAssignableFrom(type) || EnumMap.class.isAssignableFrom(type)) {
      return ENUM;
    }
    if (PriorityQueue.class.isAssignableFrom(type)
        || PriorityBlockingQueue.class.isAssignableFrom(type)) {
      return HEAP;
    }
    return Set.class.isAssignableFrom(type) ? SET : PLAIN;
  }

  /** Returns whether all collections of a class have the same kind. */
  static boolean isFixed(Class<?> type) {
    Family family = FAMILIES.get(type);
    return family == Family.PLAIN || family == Family.SET;
  }

  static CollectionKind of(Object value) throws Unsupported {
    return switch (FAMILIES.get(value.getClass())) {
      case PLAIN -> PLAIN;
      case SET -> SET;
      case VARYING -> ofVarying(value);
      case VIEW -> ofView(value);
      case UNKNOWN -> throw new Unsupported(value, "would arrive as another kind of collection");
    };
  }

  /** A view hides what it wraps, but passes on the spliterator of that. */
  private static CollectionKind ofView(Object view) throws Unsupported {
    Collection<?> keys = view instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) view;
    Spliterator<?> behind = keys.spliterator();
    String source = behind.getClass().getName();
    if (source.startsWith("java.util.IdentityHashMap$Key")
        || source.startsWith("java.util.WeakHashMap$Key")) {
      throw new Unsupported(view, "wraps a map that would arrive as another kind");
    }
    if (source.startsWith("java.util.TreeMap")
        && source.contains("Descending")
        && behind.hasCharacteristics(Spliterator.DISTINCT)) {
      throw new Unsupported(view, "hides its comparator");
    }
    String name = view.getClass().getName();
    if (behind.hasCharacteristics(Spliterator.SORTED) && !source.contains("Entry")) {
      return sortedBy(view, behind.getComparator());
    }
    // This is the usual form of a cache, which reorders and evicts its entries.
    if (((view instanceof Map && !name.contains("Unmodifiable")) || name.contains("SetFromMap"))
        && keys.iterator().getClass().getName().startsWith("java.util.LinkedHashMap")) {
      throw new Unsupported(view, "hides the order of its LinkedHashMap");
    }
    // The spliterator that Collections has for one element is distinct, even if a list returns it.
    boolean wrapsSet =
        behind.hasCharacteristics(Spliterator.DISTINCT)
            && !source.startsWith("java.util.Collections$");
    return view instanceof Set || (view instanceof Collection && wrapsSet) ? SET : PLAIN;
  }

  private static CollectionKind ofVarying(Object value) throws Unsupported {
    return switch (value) {
      case SortedSet<?> set -> sortedBy(value, set.comparator());
      case SortedMap<?, ?> map -> sortedBy(value, map.comparator());
      case PriorityQueue<?> queue -> heapBy(value, queue.comparator());
      case PriorityBlockingQueue<?> queue -> heapBy(value, queue.comparator());
      case LinkedHashMap<?, ?> map -> hasAccessOrder(map) ? ACCESS_ORDER : PLAIN;
      case BlockingQueue<?> queue -> {
        if ((long) queue.remainingCapacity() + queue.size() < Integer.MAX_VALUE / 2) {
          throw new Unsupported(value, "would lose its capacity");
        }
        yield PLAIN;
      }
      case Properties properties -> {
        if (!Stream.concat(properties.keySet().stream(), properties.values().stream())
            .allMatch(String.class::isInstance)) {
          throw new Unsupported(value, "has a key or value that is not a String");
        }
        if (!properties.keySet().containsAll(properties.stringPropertyNames())) {
          throw new Unsupported(value, "would lose its defaults");
        }
        yield PLAIN;
      }
      default -> ENUM;
    };
  }

  /** No method tells the mode of a map, but a clone has the same one. */
  @SuppressWarnings("NonApiType") // only this class has the mode
  private static boolean hasAccessOrder(LinkedHashMap<?, ?> map) {
    @SuppressWarnings("unchecked") // it is emptied first
    LinkedHashMap<Object, Object> probe = (LinkedHashMap<Object, Object>) map.clone();
    probe.clear();
    probe.put(1, 1);
    probe.put(2, 2);
    probe.put(1, 1);
    return probe.firstEntry().getKey().equals(2);
  }

  private static CollectionKind sortedBy(Object value, @Nullable Comparator<?> order)
      throws Unsupported {
    if (order == null || order.equals(Comparator.naturalOrder())) {
      return SORTED;
    }
    return Stream.of(REVERSED, IGNORING_CASE, IGNORING_CASE_REVERSED)
        .filter(kind -> order.equals(kind.comparator()))
        .findFirst()
        .orElseThrow(() -> new Unsupported(value, "would lose its comparator"));
  }

  private static CollectionKind heapBy(Object value, @Nullable Comparator<?> order)
      throws Unsupported {
    return switch (sortedBy(value, order)) {
      case SORTED -> HEAP;
      case REVERSED -> HEAP_REVERSED;
      default -> throw new Unsupported(value, "would lose its comparator");
    };
  }

  @SuppressWarnings("unchecked") // the sender has had the same comparator for these elements
  private @Nullable Comparator<Object> comparator() {
    Comparator<?> order =
        switch (this) {
          case REVERSED, HEAP_REVERSED -> Collections.reverseOrder();
          case IGNORING_CASE -> String.CASE_INSENSITIVE_ORDER;
          case IGNORING_CASE_REVERSED -> String.CASE_INSENSITIVE_ORDER.reversed();
          default -> null;
        };
    return (Comparator<Object>) order;
  }

  /** Returns an empty collection or map of this kind, if the declared type can hold one. */
  Optional<Object> create(JavaType declared) {
    List<Object> candidates = new ArrayList<>(2);
    boolean isMap = declared.isMapLikeType();
    switch (this) {
      case PLAIN -> candidates.add(isMap ? new LinkedHashMap<>() : new ArrayList<>());
      case SET -> candidates.add(new LinkedHashSet<>());
      case ENUM -> createForEnum(declared).ifPresent(candidates::add);
      case SORTED, REVERSED, IGNORING_CASE, IGNORING_CASE_REVERSED -> {
        candidates.add(isMap ? new TreeMap<>(comparator()) : new TreeSet<>(comparator()));
        candidates.add(
            isMap
                ? new ConcurrentSkipListMap<>(comparator())
                : new ConcurrentSkipListSet<>(comparator()));
      }
      case HEAP, HEAP_REVERSED -> {
        candidates.add(new PriorityQueue<>(1, comparator()));
        candidates.add(new PriorityBlockingQueue<>(1, comparator()));
      }
      case ACCESS_ORDER -> candidates.add(new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true));
    }
    return candidates.stream().filter(declared.getRawClass()::isInstance).findFirst();
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // the enum is known only at run time
  private static Optional<Object> createForEnum(JavaType declared) {
    Class type = declared.containedTypeOrUnknown(0).getRawClass();
    if (!type.isEnum()) {
      return Optional.empty();
    }
    return Optional.of(declared.isMapLikeType() ? new EnumMap(type) : EnumSet.noneOf(type));
  }
}
