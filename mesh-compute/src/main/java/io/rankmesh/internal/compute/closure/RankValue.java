package io.rankmesh.internal.compute.closure;

import static java.util.Objects.requireNonNull;

import io.rankmesh.compute.RankLocal;
import io.rankmesh.compute.TaskContext;
import io.rankmesh.topology.ProcId;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * The value of a {@link RankLocal} on one rank. If its initializer has read the rank's index or
 * size, the value is valid only in calls with that same index or size. Thread-safe.
 */
final class RankValue {
  private final String key;
  private final Dependency index;
  private final Dependency size;
  private final Class<?> initializer;
  private final Object value;

  private final class Dependency {
    private final String name;
    private final int original;
    private volatile boolean isRead;
    private volatile boolean hasDiffered;

    Dependency(String name, int original) {
      this.name = name;
      this.original = original;
    }

    /**
     * Returns the rank index or size for a RankLocal's initializer, and records that its value
     * depends on that number. Throws if the value reads it later, after being used on a slice where
     * it differs.
     */
    int read() {
      if (hasDiffered) {
        throw refusal("another");
      }
      isRead = true;
      return original;
    }

    /**
     * Throws if the RankLocal's initializer has read a rank index or size that differs from the
     * caller's. If the caller is another initializer, invoking {@code caller} makes its value
     * depend on that number too.
     */
    void check(int current, IntSupplier caller) {
      if (isRead && caller.getAsInt() != original) {
        throw refusal(current);
      } else if (current != original) {
        hasDiffered = true;
      }
    }

    private IllegalStateException refusal(Object current) {
      return new IllegalStateException(
          "%s was created with rank.%s() = %s, but is used on a slice where that is %s; use the same slice, call remove(rank) first, or give each slice its own RankLocal"
              .formatted(key, name, original, current));
    }
  }

  /** Creates this rank's value of a RankLocal by calling its initializer. */
  RankValue(StateKey key, RankLocal.Initializer<?> initializer, RankScope scope) throws Exception {
    this.key = key.toString();
    this.initializer = initializer.getClass();
    this.index = new Dependency("index", scope.index());
    this.size = new Dependency("size", scope.size());
    this.value =
        requireNonNull(
            initializer.create(new Context(scope, index, size)),
            "the initializer has returned null");
  }

  private record Context(RankScope scope, Dependency ofIndex, Dependency ofSize)
      implements TaskContext, RankScope.Owner {
    @Override
    public int index() {
      return ofIndex.read();
    }

    @Override
    public int size() {
      return ofSize.read();
    }

    @Override
    public ProcId proc() {
      return scope.proc();
    }

    @Override
    public int localRank() {
      return scope.localRank();
    }

    @Override
    public String address() {
      return scope.address();
    }

    @Override
    public Path file(String name) {
      return scope.file(name);
    }
  }

  /**
   * Returns the value. Throws IllegalStateException if its initializer has read a rank index or
   * size that differs from that of {@code rank}.
   */
  Object get(TaskContext rank) {
    RankScope scope = RankScope.of(rank);
    index.check(scope.index(), rank::index);
    size.check(scope.size(), rank::size);
    return value;
  }

  /**
   * Returns the classes of the value and of the objects in it. Looks into arrays, the JDK's
   * containers, and the fields of the application's classes. Adds the initializer's class if a
   * library's lambda or generic holder may hide further objects.
   */
  Set<Class<?>> classes() {
    Map<Class<?>, List<Field>> fields = new HashMap<>();
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> open = new ArrayDeque<>(List.of(value));
    for (Object object = open.poll(); object != null; object = open.poll()) {
      try {
        List<Object> parts =
            parts(object, fields.computeIfAbsent(object.getClass(), RankValue::fields));
        parts.removeIf(Objects::isNull);
        if (!parts.isEmpty() && seen.add(object)) {
          parts.forEach(open::push);
        }
      } catch (IllegalAccessException | RuntimeException | LinkageError opaque) {
        fields.putIfAbsent(object.getClass(), List.of());
      }
    }
    if (fields.keySet().stream().anyMatch(RankValue::isOpaque)) {
      fields.put(initializer, List.of());
    }
    return fields.keySet();
  }

  private static boolean isOpaque(Class<?> type) {
    return !ClassDigests.isCompared(type.getName())
        && (type.isHidden() || type.getTypeParameters().length > 0)
        && Stream.of(Collection.class, Map.class, Optional.class, AtomicReference.class)
            .noneMatch(container -> container.isAssignableFrom(type));
  }

  private static List<Object> parts(Object object, List<Field> fields)
      throws IllegalAccessException {
    List<Object> parts = new ArrayList<>();
    switch (object) {
      case Object[] array -> Collections.addAll(parts, array);
      case Collection<?> collection -> parts.addAll(collection);
      case Map<?, ?> map -> {
        parts.addAll(map.keySet());
        parts.addAll(map.values());
      }
      case Optional<?> optional -> optional.ifPresent(parts::add);
      case AtomicReference<?> reference -> parts.add(reference.get());
      default -> {}
    }
    switch (object) {
      case PriorityQueue<?> queue -> parts.add(queue.comparator());
      case SortedSet<?> set -> parts.add(set.comparator());
      case SortedMap<?, ?> map -> parts.add(map.comparator());
      default -> {}
    }
    for (Field field : fields) {
      parts.add(field.get(object));
    }
    return parts;
  }

  private static List<Field> fields(Class<?> type) {
    return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
        .filter(owner -> ClassDigests.isCompared(owner.getName()))
        .flatMap(owner -> Stream.of(owner.getDeclaredFields()))
        .filter(field -> !Modifier.isStatic(field.getModifiers()))
        .filter(field -> !field.getType().isPrimitive() && field.trySetAccessible())
        .toList();
  }

  void close() throws Exception {
    if (value instanceof AutoCloseable resource) {
      resource.close();
    }
  }

  @Override
  public String toString() {
    return "the " + ShellClasses.kindOf(value) + " of " + key;
  }
}
