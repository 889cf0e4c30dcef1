package io.rankmesh.internal.wire;

import io.rankmesh.internal.error.Throwables;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes the records of one class apart, and puts them together. Thread-safe. */
public final class RecordForm {
  private static final ClassValue<RecordForm> FORMS =
      new ClassValue<>() {
        @Override
        protected RecordForm computeValue(Class<?> type) {
          return new RecordForm(type);
        }
      };

  private final Class<?> type;
  private final List<RecordComponent> components;
  private final MethodHandle[] accessors;
  private final MethodHandle constructor;

  private RecordForm(Class<?> type) {
    if (!type.isRecord()) {
      throw new IllegalArgumentException(type.getName() + " is not a record");
    }
    this.type = type;
    this.components = List.of(type.getRecordComponents());
    this.accessors = new MethodHandle[components.size()];
    try {
      for (int i = 0; i < accessors.length; i++) {
        Method accessor = components.get(i).getAccessor();
        accessor.setAccessible(true);
        accessors[i] =
            MethodHandles.lookup().unreflect(accessor).asType(MethodType.genericMethodType(1));
      }
      Constructor<?> canonical =
          type.getDeclaredConstructor(
              components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
      canonical.setAccessible(true);
      this.constructor =
          MethodHandles.lookup()
              .unreflectConstructor(canonical)
              .asFixedArity()
              .asType(MethodType.genericMethodType(accessors.length))
              .asSpreader(Object[].class, accessors.length);
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      throw new IllegalArgumentException("cannot access " + type.getName() + ": " + e, e);
    }
  }

  /**
   * Returns the form of a class.
   *
   * @throws IllegalArgumentException if the class is no record, or its module does not open it
   */
  public static RecordForm of(Class<?> type) {
    return FORMS.get(type);
  }

  public List<RecordComponent> components() {
    return components;
  }

  /** Returns a component of a record. Throws an IllegalArgumentException if its accessor throws. */
  public @Nullable Object get(Object record, int index) {
    try {
      return (Object) accessors[index].invokeExact(record);
    } catch (Throwable e) {
      throw failure("read", e);
    }
  }

  /** Returns all components of a record, like {@link #get}. */
  public @Nullable Object[] getAll(Object record) {
    @Nullable Object[] values = new Object[accessors.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = get(record, i);
    }
    return values;
  }

  /** Creates a record. Throws an IllegalArgumentException if its constructor throws. */
  public Object create(@Nullable Object[] values) {
    try {
      return (Object) constructor.invokeExact(values);
    } catch (Throwable e) {
      throw failure("create", e);
    }
  }

  private IllegalArgumentException failure(String verb, Throwable thrown) {
    Throwable cause = Throwables.readable(thrown);
    return new IllegalArgumentException(
        "cannot %s a %s: %s".formatted(verb, type.getName(), cause), cause);
  }
}
