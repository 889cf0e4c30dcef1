package io.rankmesh.internal.wire;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the strings and primitive arrays of a value, so that one far above the limit is refused
 * before a serializer has filled the heap with it. It looks into records, arrays and the
 * collections of the JDK.
 */
final class ValueSize {
  private static final int MAX_DEPTH = 32;

  private static final ClassValue<Field[]> FIELDS =
      new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
          return !type.isRecord() || ValueCopier.hasJacksonRules(type)
              ? new Field[0]
              : Arrays.stream(type.getDeclaredFields())
                  .filter(
                      it -> !Modifier.isStatic(it.getModifiers()) && !it.getType().isPrimitive())
                  .filter(Field::trySetAccessible)
                  .toArray(Field[]::new);
        }
      };

  private long bytes;
  private boolean isTooDeep; // perhaps a cycle, which the serializer reports

  private ValueSize() {}

  /** Returns a number of bytes that the value has at least, before any compression. */
  static long atLeast(Object value) {
    ValueSize size = new ValueSize();
    size.add(value, 0);
    return size.bytes;
  }

  private void add(@Nullable Object value, int depth) {
    isTooDeep |= depth > MAX_DEPTH;
    if (value == null || isTooDeep) {
      return;
    }
    Class<?> type = value.getClass();
    switch (value) {
      case String text -> bytes += text.length();
      case Record _ -> addFields(value, depth);
      case Object[] array -> addAll(Arrays.asList(array), depth);
      case Object _ when type.isArray() ->
          bytes += (long) Array.getLength(value) * ValueCopier.bytesOf(type.getComponentType());
      case Optional<?> optional -> add(optional.orElse(null), depth + 1);
      case Collection<?> all when JdkValues.isJdk(type) -> addAll(all, depth);
      case Map<?, ?> map when JdkValues.isJdk(type) -> addAll(map.values(), depth);
      default -> {}
    }
  }

  private void addAll(Collection<?> all, int depth) {
    all.forEach(element -> add(element, depth + 1));
  }

  private void addFields(Object record, int depth) {
    try {
      for (Field field : FIELDS.get(record.getClass())) {
        add(field.get(record), depth + 1);
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the field was made accessible", e);
    }
  }
}
