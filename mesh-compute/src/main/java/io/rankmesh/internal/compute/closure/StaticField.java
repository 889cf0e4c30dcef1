package io.rankmesh.internal.compute.closure;

import java.io.InvalidObjectException;
import java.io.ObjectStreamException;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Optional;

/**
 * The serialized form of a value in a static final field. It deserializes to the value of that
 * field in the reading JVM.
 */
public record StaticField(Class<?> owner, String name) implements Serializable {
  /** Returns the class whose static initializer this thread is running, if any. */
  public static Optional<Class<?>> classBeingInitialized() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(
            frames -> frames.filter(frame -> frame.getMethodName().equals("<clinit>")).findFirst())
        .map(StackWalker.StackFrame::getDeclaringClass);
  }

  /** Returns the field of a class that has this very value, if any. */
  @SuppressWarnings("ReferenceEquality") // an equal value in another field is another constant
  public static Optional<StaticField> holding(Object value, Class<?> owner) {
    for (Field field : owner.getDeclaredFields()) {
      int modifiers = field.getModifiers();
      try {
        if (Modifier.isStatic(modifiers)
            && Modifier.isFinal(modifiers)
            && field.trySetAccessible()
            && field.get(null) == value) {
          return Optional.of(new StaticField(owner, field.getName()));
        }
      } catch (IllegalAccessException e) {
        throw new IllegalStateException("the field was made accessible", e);
      }
    }
    return Optional.empty();
  }

  private Object readResolve() throws ObjectStreamException {
    try {
      Field field = owner.getDeclaredField(name);
      field.setAccessible(true);
      return field.get(null);
    } catch (ReflectiveOperationException e) {
      throw new InvalidObjectException(
          "%s has no field %s on this node; use the same version of the class on all nodes"
              .formatted(owner.getName(), name));
    }
  }
}
