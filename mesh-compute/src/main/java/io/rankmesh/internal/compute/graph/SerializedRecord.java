package io.rankmesh.internal.compute.graph;

import java.io.IOException;
import java.io.InvalidClassException;
import java.io.NotSerializableException;
import java.io.ObjectStreamException;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The serialization proxy of a record, so that the record need not be {@link Serializable}. */
final class SerializedRecord implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The fields of a record, in the order of its components. */
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          Field[] fields = type.getDeclaredFields();
          Stream.of(fields).forEach(Field::trySetAccessible);
          return Stream.of(type.getRecordComponents())
              .flatMap(part -> Stream.of(fields).filter(f -> f.getName().equals(part.getName())))
              .toList();
        }
      };

  private static final ClassValue<String[]> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected String[] computeValue(Class<?> type) {
          return Stream.of(type.getRecordComponents())
              .map(component -> component.getType().getTypeName() + " " + component.getName())
              .toArray(String[]::new);
        }
      };

  private static final ClassValue<Boolean> IS_PLAIN =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return isOpen(type)
              && Stream.of(type.getDeclaredMethods())
                  .noneMatch(method -> method.getName().equals("readResolve"));
        }
      };

  private final Class<?> type;

  private final String[] components; // the type and name of each component when it was written
  private final Object[] values;

  private SerializedRecord(Class<?> type, String[] components, Object[] values) {
    this.type = type;
    this.components = components;
    this.values = values;
  }

  /**
   * Returns whether a value is written through this proxy. That holds for all records, except
   * serializable ones with {@code readResolve} or inaccessible fields.
   */
  static boolean standsFor(Object value) {
    return value instanceof Record
        && (!(value instanceof Serializable) || IS_PLAIN.get(value.getClass()));
  }

  /** Returns whether a class is a record whose fields can be read. */
  static boolean isOpen(Class<?> type) {
    return type.isRecord()
        && type.getModule().isOpen(type.getPackageName(), SerializedRecord.class.getModule());
  }

  static SerializedRecord of(Object record) throws IOException {
    Class<?> type = record.getClass();
    return new SerializedRecord(type, COMPONENTS.get(type), valuesOf(record));
  }

  /**
   * Returns the components of a record in serialization order. Reads the fields directly, because
   * an accessor may return a copy.
   */
  static Object[] valuesOf(Object record) throws IOException {
    Class<?> type = record.getClass();
    List<Field> fields = FIELDS.get(type);
    if (!standsFor(record)) {
      // The JDK serializes fields in the order of their names.
      fields = fields.stream().sorted(Comparator.comparing(Field::getName)).toList();
    }
    Object[] values = new Object[fields.size()];
    try {
      for (int i = 0; i < values.length; i++) {
        values[i] = fields.get(i).get(record);
      }
    } catch (IllegalAccessException e) {
      throw new NotSerializableException(
          type.getName() + "; open its package, or let it implement java.io.Serializable");
    }
    return values;
  }

  private Object readResolve() throws ObjectStreamException {
    if (!type.isRecord()) {
      throw new InvalidClassException(type.getName(), "it was written as a record");
    }
    List<String> written = List.of(components);
    List<String> present = List.of(COMPONENTS.get(type));
    GraphInput.requireSameFields(type, written, present);
    try {
      Constructor<?> constructor =
          type.getDeclaredConstructor(
              FIELDS.get(type).stream().map(Field::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      return constructor.newInstance(
          present.stream().map(name -> values[written.indexOf(name)]).toArray());
    } catch (ReflectiveOperationException e) {
      throw new InvalidClassException(
          type.getName(), "its constructor has failed: " + e.getCause());
    }
  }
}
