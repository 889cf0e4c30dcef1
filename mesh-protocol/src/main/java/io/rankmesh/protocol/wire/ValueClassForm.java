package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/**
 * The form of a Kotlin value class: that of the value which it wraps. jackson-module-kotlin would
 * lose the element types of a wrapped collection, and can't read a Duration.
 */
final class ValueClassForm implements Form {
  private final Method box;
  private final Field field;
  private final DeclaredType wrapped;

  ValueClassForm(Class<?> type, Function<Type, DeclaredType> declaredTypes) {
    this.box = boxMethod(type).orElseThrow();
    this.field =
        Arrays.stream(type.getDeclaredFields())
            .filter(each -> !Modifier.isStatic(each.getModifiers()))
            .findFirst()
            .orElseThrow();
    this.wrapped = declaredTypes.apply(wrappedType(field));
    box.setAccessible(true);
    field.setAccessible(true);
  }

  static boolean isValueClass(Class<?> type) {
    return KotlinSupport.isKotlin(type) && boxMethod(type).isPresent();
  }

  private static Optional<Method> boxMethod(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(method -> method.getName().equals("box-impl"))
        .findFirst();
  }

  private static Type wrappedType(Field field) {
    return field.getType().isPrimitive()
        ? MethodType.methodType(field.getType()).wrap().returnType()
        : field.getGenericType();
  }

  @Override
  public void write(Object value, JsonGenerator out, SerializerProvider provider)
      throws IOException {
    try {
      wrapped.sequence().write(field.get(value), out, provider);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public Object read(JsonParser in, DeserializationContext context) throws IOException {
    try {
      return box.invoke(null, wrapped.sequence().read(in, context));
    } catch (ReflectiveOperationException e) {
      throw context.instantiationException(box.getDeclaringClass(), e);
    }
  }
}
