package io.rankmesh.internal.compute.graph;

import java.io.Externalizable;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The fields that the JDK silently skips, because they are in a superclass that is not
 * serializable.
 */
final class SkippedFields {
  private static final ClassValue<List<Field>> OF_CLASS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Externalizable.class.isAssignableFrom(type)
                  || lineage(type).anyMatch(SkippedFields::writesItself)
              ? List.of()
              : lineage(type)
                  .filter(parent -> !Serializable.class.isAssignableFrom(parent))
                  .flatMap(parent -> Stream.of(parent.getDeclaredFields()))
                  .filter(
                      field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                  .filter(Field::trySetAccessible)
                  .toList();
        }
      };

  private SkippedFields() {}

  /** Throws if serialization would skip a field of this object that is neither null nor zero. */
  static void requireEmpty(Object value) throws NotSerializableException {
    for (Field field : OF_CLASS.get(value.getClass())) {
      if (!isEmpty(field, value)) {
        throw new NotSerializableException(
            "%s, because it would lose the field %s; let %s implement java.io.Serializable, or create the object on the rank"
                .formatted(
                    value.getClass().getName(),
                    field.getName(),
                    field.getDeclaringClass().getName()));
      }
    }
  }

  private static boolean isEmpty(Field field, Object value) {
    try {
      return Objects.equals(field.get(value), Array.get(Array.newInstance(field.getType(), 1), 0));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the field was made accessible", e);
    }
  }

  private static Stream<Class<?>> lineage(Class<?> type) {
    return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass);
  }

  static boolean writesItself(Class<?> type) {
    return Stream.of(type.getDeclaredMethods())
        .anyMatch(method -> method.getName().equals("writeObject"));
  }
}
