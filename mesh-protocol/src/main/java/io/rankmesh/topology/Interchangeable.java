package io.rankmesh.topology;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one object can stand for another. {@code equals} does not tell that: it may
 * compare only an id or ignore an order, and a mutable object may change afterwards.
 */
final class Interchangeable {
  /** Their classes are immutable values, or equal only to themselves. */
  private static final Set<String> PLAIN_PACKAGES = Set.of("java.lang", "java.math", "java.time");

  /** The fields of a record, if they can all be read. */
  private static final ClassValue<Optional<List<Field>>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected Optional<List<Field>> computeValue(Class<?> type) {
          return Optional.of(
                  Arrays.stream(type.getDeclaredFields())
                      .filter(field -> !Modifier.isStatic(field.getModifiers()))
                      .toList())
              .filter(fields -> fields.stream().allMatch(Field::trySetAccessible));
        }
      };

  private Interchangeable() {}

  /** Returns whether both are the same object, or immutable and alike in every part. */
  @SuppressWarnings("ReferenceEquality")
  static boolean are(@Nullable Object left, @Nullable Object right) {
    if (left == right) {
      return true;
    }
    if (left == null || right == null || left.getClass() != right.getClass()) {
      return false;
    }
    return switch (left) {
      case Optional<?> optional -> are(optional.orElse(null), ((Optional<?>) right).orElse(null));
      case Record _ ->
          COMPONENTS.get(left.getClass()).filter(all -> haveSame(all, left, right)).isPresent();
      default -> PLAIN_PACKAGES.contains(left.getClass().getPackageName()) && left.equals(right);
    };
  }

  private static boolean haveSame(List<Field> fields, Object left, Object right) {
    try {
      for (Field field : fields) {
        if (!are(field.get(left), field.get(right))) {
          return false;
        }
      }
      return true;
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the field was made accessible", e);
    }
  }
}
