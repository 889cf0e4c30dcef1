package io.rankmesh.values;

import static io.rankmesh.values.Application.CODEC;
import static io.rankmesh.values.RandomValues.argument;
import static io.rankmesh.values.RandomValues.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.values.RandomValues.Group;
import io.rankmesh.values.RandomValues.Price;
import io.rankmesh.values.RandomValues.Sample;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.net.URL;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.*;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends random values, and compares what the original and the copy do. */
class ValuesPropertyTest {
  private static final int SAMPLES = 60;

  /** Classes whose order of iteration is unspecified once they change. */
  private static final Pattern UNORDERED =
      Pattern.compile(".*(\\.Hash|ConcurrentHash|Synchronized|SetFromMap).*");

  static Stream<Named<Field>> fields() {
    return RandomValues.FIELDS.stream().map(field -> Named.of(field.getName(), field));
  }

  @ParameterizedTest(name = "VA-2: {0}")
  @MethodSource("fields")
  void aValueIsRefusedByTheSenderOrBehavesTheSame(Field field) {
    int arrived = 0;
    for (long seed = 0; seed < SAMPLES; seed++) {
      RandomValues values = new RandomValues(seed * 1_000_003 + field.getName().hashCode());
      Sample sample = values.sample(field, /* depth= */ 2);
      Payload payload;
      try {
        payload = CODEC.encode(sample);
      } catch (IllegalArgumentException refusal) {
        assertThat(refusal.getMessage()).contains("field " + field.getName(), "; ");
        continue;
      }
      try {
        Sample copy = CODEC.decode(payload, Sample.class);
        assertThat(behaviour(copy, Sample.class)).isEqualTo(behaviour(sample, Sample.class));
        assertSameAfterInsertions(field, field.get(sample), field.get(copy), values);
      } catch (AssertionError | RuntimeException | IllegalAccessException e) {
        throw new AssertionError("seed %s of %s: %s".formatted(seed, field.getName(), e), e);
      }
      arrived++;
    }
    assertThat(arrived).as("samples of %s that were not refused", field.getName()).isPositive();
  }

  /** Describes all that can be read from a value. Empties the queues in it. */
  private static Object behaviour(Object value, Type type) {
    return switch (value) {
      case null -> "null";
      case Sample sample -> fieldsOf(sample);
      case Group group -> {
        RecordComponent[] parts = Group.class.getRecordComponents();
        yield List.of(
            behaviour(group.parts(), parts[0].getGenericType()),
            behaviour(group.prices(), parts[1].getGenericType()));
      }
      case Price price -> List.of(price.getClass(), price.cents);
      case Object[] array ->
          Stream.of(array).map(each -> behaviour(each, raw(type).getComponentType())).toList();
      case Optional<?> optional -> optional.map(each -> behaviour(each, argument(type, 0)));
      case AtomicReference<?> reference -> List.of(behaviour(reference.get(), argument(type, 0)));
      case Map.Entry<?, ?> entry ->
          List.of(
              behaviour(entry.getKey(), argument(type, 0)),
              behaviour(entry.getValue(), argument(type, 1)));
      case Map<?, ?> map ->
          List.of(
              map.entrySet().stream().map(entry -> behaviour(entry, type)).toList(),
              lookups(argument(type, 0), map::containsKey));
      case Collection<?> elements -> ofCollection(elements, type);
      case ByteBuffer buffer ->
          List.of(buffer.position(), buffer.limit(), buffer.getFloat(0), buffer.slice());
      case Pattern pattern ->
          Stream.of("", "A", " c ", "host", "Host", "HOST")
              .map(pattern.asMatchPredicate()::test)
              .toList();
      case Double number -> Double.doubleToRawLongBits(number);

      case CharSequence _, URL _, InetAddress _, AtomicLong _, AtomicInteger _, AtomicBoolean _ ->
          List.of(value.getClass(), value.toString());
      default -> List.of(value.getClass(), value);
    };
  }

  private static Object fieldsOf(Sample sample) {
    Map<String, Object> fields = new HashMap<>();
    for (Field field : RandomValues.FIELDS) {
      try {
        if (field.get(sample) != null) {
          fields.put(field.getName(), behaviour(field.get(sample), field.getGenericType()));
        }
      } catch (IllegalAccessException e) {
        throw new AssertionError(e);
      }
    }
    return fields;
  }

  private static Object ofCollection(Collection<?> elements, Type type) {
    Type element = argument(type, 0);
    List<Object> seen = new ArrayList<>();
    elements.forEach(each -> seen.add(behaviour(each, element)));
    seen.add(lookups(element, elements::contains));
    if (elements instanceof Queue<?> queue && Queue.class.isAssignableFrom(raw(type))) {
      while (!queue.isEmpty()) {
        seen.add(behaviour(queue.poll(), element));
      }
    }
    if (elements instanceof BlockingQueue<?> queue
        && raw(type) != Queue.class
        && Queue.class.isAssignableFrom(raw(type))) {
      seen.add(queue.remainingCapacity());
    }
    return seen;
  }

  /** Looks up equal strings that are other objects, and strings in another case. */
  private static Object lookups(Type key, Function<Object, Boolean> contains) {
    return key == String.class
        ? Stream.of("a", "B", "host", "Host").map(String::new).map(contains).toList()
        : List.of();
  }

  @SuppressWarnings("unchecked")
  private static void assertSameAfterInsertions(
      Field field, Object original, Object copy, RandomValues values) {
    if (!(field.getGenericType() instanceof ParameterizedType type)
        || !(original instanceof Collection || original instanceof Map)
        || !(argument(type, 0) instanceof Class<?> element)
        || !Comparable.class.isAssignableFrom(element)) {
      return;
    }
    // What is inserted into a reversed view goes into the collection behind it, which is not sent.
    if (original.getClass().getName().contains("Reverse")) {
      return;
    }
    for (int i = 0; i < 4; i++) {
      Object added = values.of(element, /* depth= */ 0);
      Function<Object, Object> insert =
          target ->
              target instanceof Map<?, ?> map
                  ? ((Map<Object, Object>) map).put(added, values.of(argument(type, 1), 0)) == null
                  : ((Collection<Object>) target).add(added);
      try {
        insert.apply(original);
      } catch (UnsupportedOperationException | ClassCastException e) {
        return;
      }
      insert.apply(copy);
    }
    List<Object> expected = keys(original);
    if (UNORDERED.matcher(original.getClass().getName()).matches()) {
      assertThat(keys(copy)).containsExactlyInAnyOrderElementsOf(expected);
    } else {
      assertThat(keys(copy)).as(original.getClass().getName()).isEqualTo(expected);
    }
  }

  private static List<Object> keys(Object value) {
    return new ArrayList<>(value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value);
  }
}
