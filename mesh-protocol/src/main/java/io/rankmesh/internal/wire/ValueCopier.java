package io.rankmesh.internal.wire;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.Payload;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a value for a receiver in this JVM, without serializing it. The copy has new arrays and
 * collections, of the classes that deserialization would create, and new records around those. It
 * shares with the original whatever can't change, such as a record of strings and numbers.
 *
 * <p>The copier knows only the usual classes, and gives up at any other. The caller then serializes
 * the value, so the serializers alone decide what is refused, and why.
 */
final class ValueCopier {
  private static final int MAX_DEPTH = 32;

  /** About the memory of an object's header, and of a field or an element. */
  private static final int OBJECT_BYTES = 16;

  private static final int FIELD_BYTES = 8;
  private static final int STRING_BYTES = 40;

  private static final Set<Class<?>> SCALARS =
      Set.of(
          Boolean.class,
          Byte.class,
          Short.class,
          Character.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          OptionalInt.class,
          OptionalLong.class,
          OptionalDouble.class,
          UUID.class,
          BigDecimal.class,
          Instant.class,
          Duration.class,
          LocalDate.class,
          LocalTime.class,
          LocalDateTime.class,
          OffsetDateTime.class,
          ZonedDateTime.class);

  private static final ClassValue<Plan> PLANS =
      new ClassValue<>() {
        @Override
        protected Plan computeValue(Class<?> type) {
          return planFor(type);
        }
      };

  private final long limit;
  private final boolean isExact;
  private long bytes;
  private int depth;

  /** How the objects of one class are copied. */
  private interface Plan {
    Object copy(Object value, ValueCopier copier);
  }

  /** The plan for a record of strings and scalars, which is always shared. */
  private record Flat(Plan plan) implements Plan {
    @Override
    public Object copy(Object value, ValueCopier copier) {
      return plan.copy(value, copier);
    }
  }

  private static final class GiveUp extends RuntimeException {
    private static final long serialVersionUID = 1L;

    GiveUp() {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
  }

  private ValueCopier(long limit, boolean isExact) {
    this.limit = limit;
    this.isExact = isExact;
  }

  /**
   * Returns a copy and its approximate size; empty if it is above the limit, or can't be made.
   *
   * @param isExact whether to measure each flat record of a list, instead of only the first
   */
  static Optional<MessageBody> copy(Object value, long limit, boolean isExact) {
    ValueCopier copier = new ValueCopier(limit, isExact);
    try {
      return Optional.of(MessageBody.of(requireNonNull(copier.copyOf(value)), copier.bytes));
    } catch (RuntimeException e) { // also from the application's accessors and constructors
      return Optional.empty();
    }
  }

  private @Nullable Object copyOf(@Nullable Object value) {
    if (value instanceof String text) {
      count(STRING_BYTES + text.length());
      return value;
    } else if (value == null) {
      return null;
    } else if (++depth > MAX_DEPTH) {
      throw new GiveUp();
    }
    Object copy = PLANS.get(value.getClass()).copy(value, this);
    depth--;
    return copy;
  }

  private void count(long more) {
    bytes += more;
    if (bytes > limit) {
      throw new GiveUp();
    }
  }

  private static Plan planFor(Class<?> type) {
    if (isScalar(type)) {
      return (value, copier) -> {
        copier.count(OBJECT_BYTES);
        return value;
      };
    } else if (type == Payload.class) {
      return (value, copier) -> {
        copier.count(((Payload) value).size());
        return value;
      };
    } else if (type.isRecord() && !hasJacksonRules(type)) {
      return planForRecord(RecordForm.of(type));
    } else if (type.isArray()) {
      return (value, copier) -> copier.copyOfArray(value);
    } else if (type == Optional.class) {
      return (value, copier) -> ((Optional<?>) value).map(copier::copyOf);
    } else if (List.class.isAssignableFrom(type) && isReplaceable(type, ArrayList.class)) {
      return (value, copier) -> copier.copyOfList((List<?>) value);
    } else if (Set.class.isAssignableFrom(type) && isReplaceable(type, LinkedHashSet.class)) {
      return (value, copier) -> copier.copyOfSet((Set<?>) value);
    } else if (Map.class.isAssignableFrom(type) && isReplaceable(type, LinkedHashMap.class)) {
      return (value, copier) -> copier.copyOfMap((Map<?, ?>) value);
    }
    return (_, _) -> {
      throw new GiveUp();
    };
  }

  private static boolean isScalar(Class<?> type) {
    return type.isPrimitive()
        || SCALARS.contains(type)
        || Enum.class.isAssignableFrom(type)
        || ActorRef.class.isAssignableFrom(type)
        || Done.class.isAssignableFrom(type);
  }

  /** An annotation of Jackson may change what arrives, unless it only names the class. */
  static boolean hasJacksonRules(Class<?> record) {
    return Stream.<AnnotatedElement[]>of(
            new Class<?>[] {record}, record.getDeclaredFields(), record.getDeclaredMethods())
        .flatMap(Arrays::stream)
        .flatMap(element -> Arrays.stream(element.getAnnotations()))
        .map(Annotation::annotationType)
        .anyMatch(
            it -> it != JsonTypeName.class && it.isAnnotationPresent(JacksonAnnotation.class));
  }

  /** Returns whether any field that can hold a collection of the JDK can hold its replacement. */
  private static boolean isReplaceable(Class<?> type, Class<?> replacement) {
    return Modifier.isPublic(type.getModifiers())
        ? type.isAssignableFrom(replacement)
        : JdkValues.isJdk(type) && isReplaceable(type.getSuperclass(), replacement);
  }

  @SuppressWarnings("ReferenceEquality") // asks whether a part is shared
  private static Plan planForRecord(RecordForm form) {
    List<RecordComponent> all = form.components();
    int[] parts =
        IntStream.range(0, all.size()).filter(i -> !all.get(i).getType().isPrimitive()).toArray();
    long size = OBJECT_BYTES + (long) FIELD_BYTES * all.size();
    Plan plan =
        (record, copier) -> {
          copier.count(size);
          @Nullable Object[] changed = null;
          for (int index : parts) {
            Object part = form.get(record, index);
            Object copy = copier.copyOf(part);
            if (copy != part) {
              changed = changed == null ? form.getAll(record) : changed;
              changed[index] = copy;
            }
          }
          return changed == null ? record : form.create(changed);
        };
    return all.stream()
            .map(RecordComponent::getType)
            .allMatch(it -> it == String.class || isScalar(it))
        ? new Flat(plan)
        : plan;
  }

  private Object copyOfArray(Object array) {
    Class<?> element = array.getClass().getComponentType();
    int length = Array.getLength(array);
    count(OBJECT_BYTES + (long) length * bytesOf(element));
    Object copy = Array.newInstance(element, length);
    System.arraycopy(array, 0, copy, 0, length);
    if (copy instanceof Object[] objects) {
      Arrays.setAll(objects, i -> copyOf(objects[i]));
    }
    return copy;
  }

  static int bytesOf(Class<?> element) {
    if (element == byte.class || element == boolean.class) {
      return 1;
    }
    return element == char.class || element == short.class
        ? 2
        : element == int.class || element == float.class ? 4 : FIELD_BYTES;
  }

  private List<@Nullable Object> copyOfList(List<?> list) {
    count(OBJECT_BYTES + (long) FIELD_BYTES * list.size());
    List<@Nullable Object> copy = new ArrayList<>(list);
    Class<?> flat = null;
    long flatBytes = 0;
    for (int i = 0; i < copy.size(); i++) {
      Object element = copy.get(i);
      if (element != null && element.getClass() == flat) {
        count(flatBytes);
        continue;
      }
      long before = bytes;
      copy.set(i, copyOf(element));
      if (!isExact && element instanceof Record && PLANS.get(element.getClass()) instanceof Flat) {
        flat = element.getClass();
        flatBytes = bytes - before;
      }
    }
    return copy;
  }

  private Set<@Nullable Object> copyOfSet(Set<?> set) {
    requireKind(set, set.size(), CollectionKind.SET);
    Set<@Nullable Object> copy = LinkedHashSet.newLinkedHashSet(set.size());
    set.forEach(element -> copy.add(copyOf(element)));
    return copy;
  }

  private Map<@Nullable Object, @Nullable Object> copyOfMap(Map<?, ?> map) {
    requireKind(map, map.size(), CollectionKind.PLAIN);
    Map<@Nullable Object, @Nullable Object> copy = LinkedHashMap.newLinkedHashMap(map.size());
    map.forEach((key, value) -> copy.put(copyOf(key), copyOf(value)));
    return copy;
  }

  private void requireKind(Object collection, int entries, CollectionKind kind) {
    count(OBJECT_BYTES + 2L * OBJECT_BYTES * entries);
    try {
      if (CollectionKind.of(collection) != kind) {
        throw new GiveUp();
      }
    } catch (CollectionKind.Unsupported e) {
      throw new GiveUp();
    }
  }
}
