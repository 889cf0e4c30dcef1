package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.settings.Settings;
import java.io.File;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.MathContext;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.text.DecimalFormat;
import java.text.SimpleDateFormat;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Digests the data in a static field: plain values, and arrays, collections and the application's
 * objects that hold them. It needs no serialization, which many such objects lack, and which would
 * be slow for each job. Checkpoints record these digests, so they must never change.
 */
final class DataDigest {
  private static final long NULL = 1;
  private static final long NO_DATA = 2;
  private static final int MAX_DEPTH = 64;
  private static final List<Class<?>> PLAIN =
      List.of(
          String.class,
          Number.class,
          Boolean.class,
          Character.class,
          AtomicBoolean.class,
          Path.class,
          File.class,
          URI.class,
          URL.class,
          UUID.class,
          Locale.class,
          Charset.class,
          Pattern.class,
          MathContext.class,
          OptionalInt.class,
          OptionalLong.class,
          OptionalDouble.class);

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          List<Field> fields = new ArrayList<>();
          for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
              if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                  && field.trySetAccessible()) {
                fields.add(field);
              }
            }
          }
          return List.copyOf(fields);
        }
      };

  private final Predicate<Class<?>> isOwn;
  private final boolean hasSecrets;
  private final IdentityHashMap<Object, Long> known = new IdentityHashMap<>();
  private final Set<Class<?>> classes = Collections.newSetFromMap(new IdentityHashMap<>());
  private long size;

  /**
   * @param isOwn whether a class is the application's, so that its fields count
   * @param hasSecrets whether the fields count that have the name of a secret
   */
  DataDigest(Predicate<Class<?>> isOwn, boolean hasSecrets) {
    this.isOwn = isOwn;
    this.hasSecrets = hasSecrets;
  }

  /** Returns whether the values of a type have no parts. */
  static boolean isPlain(Class<?> type) {
    return type.isPrimitive()
        || Enum.class.isAssignableFrom(type)
        || (type.getName().startsWith("java.time.")
            && !type.getName().contains("Clock")
            && !type.getName().startsWith("java.time.format."))
        || (type.getClassLoader() == null
            && PLAIN.stream().anyMatch(plain -> plain.isAssignableFrom(type)));
  }

  /** Returns the digest of a value; empty if it is no data, such as a logger or a Random. */
  Optional<Long> of(@Nullable Object value) {
    return Optional.of(digest(value, 0)).filter(digest -> digest != NO_DATA);
  }

  /**
   * Returns the digest of a field's value, which for a constant of an enum is that of its state.
   */
  Optional<Long> of(Field field, @Nullable Object value) {
    return field.isEnumConstant() && value != null ? Optional.of(ofParts(value, 0)) : of(value);
  }

  /** Returns how many elements and characters the digests have covered. */
  long size() {
    return size;
  }

  /** Returns the application's classes whose instances the digests have covered. */
  Set<Class<?>> classes() {
    return classes;
  }

  @SuppressWarnings("JavaUtilDate") // applications have them
  private long digest(@Nullable Object value, int depth) {
    size += value instanceof String text ? text.length() : 1;
    return switch (value) {
      case null -> NULL;
      case String text -> text(text);
      case Integer number -> mix(3, number);
      case Long number -> mix(4, number);
      case Double number -> mix(5, Double.doubleToLongBits(number));
      case Enum<?> constant ->
          mix(text(constant.getDeclaringClass().getName()), text(constant.name()));
      case Class<?> type -> text(type.getName());
      case Date date -> mix(13, date.getTime());
      case BitSet bits -> ofArray(bits.toLongArray(), depth);
      case DateTimeFormatter format -> mix(14, text(format.toString()));
      case SimpleDateFormat format -> mix(14, text(format.toPattern()));
      case DecimalFormat format -> mix(14, text(format.toPattern()));
      case Pattern pattern -> mix(text(pattern.pattern()), pattern.flags());
      default -> {
        if (isPlain(value.getClass())) {
          yield mix(6, text(value.toString()));
        }
        Long earlier =
            depth > MAX_DEPTH ? Long.valueOf(NO_DATA) : known.putIfAbsent(value, NO_DATA);
        if (earlier != null) {
          yield earlier;
        }
        long digest = ofParts(value, depth + 1);
        known.put(value, digest);
        yield digest;
      }
    };
  }

  private long ofParts(Object value, int depth) {
    Class<?> type = value.getClass();
    long digest = 7;
    if (type.isArray()) {
      return ofArray(value, depth);
    } else if (!type.isHidden() && isOwn.test(type)) {
      classes.add(type);
      digest = text(type.getName()) + ofFields(value, _ -> true, depth);
    } else if (value instanceof Optional<?> optional) {
      digest = mix(8, digest(optional.orElse(null), depth));
    } else if (value instanceof AtomicReference<?> reference) {
      digest = mix(9, digest(reference.get(), depth));
    } else if (value instanceof Collection<?> elements) {
      for (Object element : elements) {
        digest = add(digest, digest(element, depth), value instanceof SequencedCollection);
      }
    } else if (value instanceof Map<?, ?> map) {
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        boolean isLeftOut =
            !hasSecrets && entry.getKey() instanceof String key && Settings.isSecret(key);
        long part = isLeftOut ? NO_DATA : digest(entry.getValue(), depth);
        digest = add(digest, mix(digest(entry.getKey(), depth), part), map instanceof SequencedMap);
      }
    } else {
      return NO_DATA;
    }
    return digest;
  }

  /** Returns the digest of what a lambda has captured. */
  long ofFields(Object lambda) {
    return ofFields(lambda, _ -> true, 0);
  }

  /** Returns the digest of the fields of an object that have these names. */
  long ofFields(Object value, Set<String> names) {
    return ofFields(value, names::contains, 0);
  }

  private long ofFields(Object value, Predicate<String> counts, int depth) {
    long digest = 0;
    for (Field field : FIELDS.get(value.getClass())) {
      if (counts.test(field.getName()) && (hasSecrets || !Settings.isSecret(field.getName()))) {
        digest += mix(text(field.getName()), digest(read(field, value), depth));
      }
    }
    return digest;
  }

  private long ofArray(Object array, int depth) {
    IntToLongFunction element =
        switch (array) {
          case double[] doubles -> i -> Double.doubleToLongBits(doubles[i]);
          case float[] floats -> i -> Float.floatToIntBits(floats[i]);
          case long[] longs -> i -> longs[i];
          case int[] ints -> i -> ints[i];
          case byte[] bytes -> i -> bytes[i];
          case boolean[] flags -> i -> flags[i] ? 1 : 0;
          case Object[] objects -> i -> digest(objects[i], depth);
          default -> i -> Array.getLong(array, i);
        };
    int length = Array.getLength(array);
    size += length;
    long digest = mix(10, length);
    for (int i = 0; i < length; i++) {
      digest = mix(digest, element.applyAsLong(i));
    }
    return digest;
  }

  /** Returns the value of a field that has been made accessible. */
  static @Nullable Object read(Field field, @Nullable Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " has been made accessible", e);
    }
  }

  private static long add(long digest, long part, boolean isOrdered) {
    return isOrdered ? mix(digest, part) : digest + mix(11, part);
  }

  private static long text(String text) {
    long digest = mix(12, text.length());
    for (int i = 0; i < text.length(); i++) {
      digest = mix(digest, text.charAt(i));
    }
    return digest;
  }

  private static long mix(long digest, long part) {
    long mixed = (digest * 0x9e3779b97f4a7c15L + part) * 0xbf58476d1ce4e5b9L;
    return mixed ^ (mixed >>> 31);
  }
}
