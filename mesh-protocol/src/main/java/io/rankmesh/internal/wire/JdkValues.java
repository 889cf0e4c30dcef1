package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import io.rankmesh.internal.wire.ValueRules.Use;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.nio.Buffer;
import java.nio.charset.Charset;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.BaseStream;

/**
 * The classes of the JDK that are known to arrive as they are. All others are refused, except for
 * enums, the {@link CollectionKind collections} and the classes with a {@link Surrogate}.
 */
final class JdkValues {
  /** Each object of these classes arrives as it is, also as the key of a map. */
  private static final Set<Class<?>> EXACT_KEYS =
      Set.of(
          String.class,
          Boolean.class,
          Character.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          BigInteger.class,
          BigDecimal.class,
          UUID.class,
          Duration.class,
          Instant.class,
          LocalDate.class,
          LocalTime.class,
          LocalDateTime.class);

  /** Each object of these classes arrives as it is. */
  private static final Set<Class<?>> EXACT =
      Set.of(
          OffsetTime.class,
          OffsetDateTime.class,
          ZonedDateTime.class,
          Period.class,
          MonthDay.class,
          URI.class,
          Currency.class,
          StackTraceElement.class,
          StringBuilder.class,
          StringBuffer.class,
          AtomicBoolean.class,
          AtomicInteger.class,
          AtomicLong.class,
          OptionalInt.class,
          OptionalLong.class,
          OptionalDouble.class);

  /** Only some objects of these classes arrive as they are, so the sender reads each one back. */
  private static final List<Class<?>> TRIED =
      List.of(
          Date.class,
          Calendar.class,
          TimeZone.class,
          ZoneId.class,
          Year.class,
          YearMonth.class,
          Locale.class,
          Charset.class,
          File.class,
          URL.class,
          InetSocketAddress.class,
          Class.class);

  /** The classes whose empty value is written as null. */
  private static final Set<Class<?>> EMPTY_AS_NULL =
      Set.of(
          Optional.class,
          OptionalInt.class,
          OptionalLong.class,
          OptionalDouble.class,
          AtomicReference.class);

  /** What to send instead of a class or its subclasses. The first match applies. */
  private static final List<Map.Entry<Class<?>, String>> REMEDIES =
      List.of(
          Map.entry(Throwable.class, "send its text"),
          Map.entry(Date.class, "send an Instant, a LocalDate or a LocalTime"),
          Map.entry(Calendar.class, "send a ZonedDateTime"),
          Map.entry(TimeZone.class, "send a ZoneId"),
          Map.entry(Locale.class, "send its toLanguageTag()"),
          Map.entry(File.class, "send its getAbsoluteFile(), or its path as a String"),
          Map.entry(Path.class, "send its URI"),
          Map.entry(InetSocketAddress.class, "send its InetAddress or host name, and its port"),
          Map.entry(Class.class, "send its name"),
          Map.entry(BitSet.class, "send its toLongArray()"),
          Map.entry(Buffer.class, "send a primitive array or a ByteBuffer"),
          Map.entry(Number.class, "send its value as a long, a double or a BigDecimal"),
          Map.entry(CharSequence.class, "send a String"),
          Map.entry(RandomGenerator.class, "send a seed"),
          Map.entry(BaseStream.class, "send its elements in a List"),
          Map.entry(Iterator.class, "send its elements in a List"),
          Map.entry(Iterable.class, "send its elements in a List"));

  private final ValueReceiver receiver;

  JdkValues(ValueReceiver receiver) {
    this.receiver = receiver;
  }

  static boolean isJdk(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
  }

  /** Returns why a class is not sent, and what to do. */
  static String refusal(Class<?> type) {
    return "a %s would not arrive as it is; %s".formatted(type.getTypeName(), remedy(type));
  }

  private static String remedy(Class<?> type) {
    return REMEDIES.stream()
        .filter(remedy -> remedy.getKey().isAssignableFrom(type))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("send its data in a record");
  }

  static boolean writesEmptyAsNull(JavaType declared) {
    return EMPTY_AS_NULL.contains(declared.getRawClass());
  }

  /** Returns why null can't be an element of the given type, if it can't. */
  private static Optional<String> nullRefusal(JavaType declared) {
    return writesEmptyAsNull(declared)
        ? Optional.of(
            "null would arrive as an empty %s; send an empty one"
                .formatted(declared.getRawClass().getName()))
        : Optional.empty();
  }

  /** Returns the serializer for a class of the JDK that is neither a collection nor an array. */
  JsonSerializer<Object> writer(Use use, Optional<JsonDeserializer<Object>> reader)
      throws JsonMappingException {
    Class<?> actual = use.actual();
    Class<?> declared = use.slot().declared().getRawClass();
    if (actual == String.class && (declared == CharSequence.class || declared == Object.class)) {
      return use.writer();
    }
    if (EXACT_KEYS.contains(actual) || EXACT.contains(actual)) {
      return actual == declared
          ? use.writer()
          : Guard.refusing(ValueRules.lostClass(actual, declared));
    }
    if (declared == Optional.class || declared == AtomicReference.class) {
      return container(use);
    }
    if (declared == Map.Entry.class) {
      return entryWriter(use);
    }
    if (declared == Path.class) {
      return new Guard(
          use.writer(),
          (path, out, _) -> {
            if (!((Path) path).getFileSystem().equals(FileSystems.getDefault())) {
              throw Guard.refusal(out, refusal(actual));
            }
          });
    }
    boolean isTried =
        TRIED.stream().anyMatch(type -> type.isAssignableFrom(actual))
            || "java.xml".equals(actual.getModule().getName());
    if (!isTried || reader.isEmpty()) {
      return Guard.refusing(refusal(actual));
    }
    return reader.get() instanceof AbstractDeserializer
        ? Guard.refusing(ValueRules.lostClass(actual, declared))
        : tried(use, reader.get());
  }

  /**
   * Writes an entry as a map of one entry. That is Jackson's form too, but its serializer of
   * entries forgets the slot.
   */
  private static JsonSerializer<Object> entryWriter(Use use) throws JsonMappingException {
    JavaType entry = use.slot().declared();
    JavaType map =
        use.provider()
            .getTypeFactory()
            .constructMapType(
                Map.class, entry.containedTypeOrUnknown(0), entry.containedTypeOrUnknown(1));
    JsonSerializer<Object> ofMap =
        use.provider()
            .findValueSerializer(map, Slot.carrier(use.property(), Optional.of(Slot.of(map))));
    return new JsonSerializer<>() {
      @Override
      public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        Map.Entry<?, ?> pair = (Map.Entry<?, ?>) value;
        ofMap.serialize(Collections.singletonMap(pair.getKey(), pair.getValue()), out, provider);
      }
    };
  }

  /** Returns a serializer that refuses each value whose copy differs from it. */
  JsonSerializer<Object> tried(Use use, JsonDeserializer<Object> reader)
      throws JsonMappingException {
    JsonSerializer<Object> writer = use.writer();
    return new Guard(
        writer,
        (value, out, _) -> {
          if (!isSame(value, receiver.copy(value, writer, reader))) {
            throw Guard.refusal(
                out,
                "this %s would not arrive as it is; %s"
                    .formatted(value.getClass().getName(), remedy(value.getClass())));
          }
        });
  }

  private static boolean isSame(Object value, Optional<Object> copy) {
    if (copy.isEmpty() || copy.get().getClass() != value.getClass()) {
      return false;
    }
    // URL.equals would look up the host.
    return value instanceof URL
        ? value.toString().equals(copy.get().toString())
        : Objects.deepEquals(value, copy.get());
  }

  /** Returns the serializer of anything with elements, and has those checked too. */
  JsonSerializer<Object> container(Use use) throws JsonMappingException {
    JsonSerializer<Object> writer = CollectionForms.withTypeIds(use, use.containerWriter());
    Optional<String> ofNull =
        use.slot().content().map(Slot::declared).flatMap(JdkValues::nullRefusal);
    if (ofNull.isEmpty()) {
      return writer;
    }
    return new Guard(
        writer,
        (container, out, _) -> {
          if (container instanceof Optional<?> optional && optional.isEmpty()) {
            throw Guard.refusal(
                out,
                "an empty Optional would arrive with an empty value in it; put the inner one into a record");
          }
          if (holdsNull(container)) {
            throw Guard.refusal(out, ofNull.get());
          }
        });
  }

  private static boolean holdsNull(Object container) {
    return switch (container) {
      case Collection<?> elements -> elements.stream().anyMatch(Objects::isNull);
      case Map<?, ?> map -> holdsNull(map.values());
      case Object[] array -> holdsNull(Arrays.asList(array));

      case AtomicReference<?> reference -> reference.get() == null;
      default -> false;
    };
  }

  /** Returns the serializer of keys that are declared as a type of the JDK. */
  JsonSerializer<Object> keyWriter(
      Class<?> declared, JsonSerializer<Object> writer, KeyDeserializer reader) {
    if (EXACT_KEYS.contains(declared)) {
      return writer;
    }
    return new Guard(
        writer,
        (key, out, provider) -> {
          if (!isSame(key, receiver.copyKey(key, writer, reader, provider))) {
            throw Guard.refusal(
                out,
                "this %s would change as a key of a map; %s"
                    .formatted(key.getClass().getTypeName(), ValueModule.KEY_REMEDY));
          }
        });
  }
}
