package io.rankmesh.compute;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.ValueCodec;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/**
 * A function with the values that it has captured, in a form that can be sent. A lambda is
 * identified as by {@link SerializedLambda}, but the values use the mesh's serialization. Each
 * {@link #restore} creates new copies of them.
 */
sealed interface Closure extends MeshSerializable {
  /**
   * Serializes a function or a captured value.
   *
   * @throws IllegalArgumentException if it or a captured value can't be sent; names the type
   */
  static Closure of(Object value, ValueCodec codec) {
    if (value == null) {
      return new Null();
    }
    Class<?> type = value.getClass();
    if (type.isHidden() && type.isSynthetic()) {
      return Lambda.of(value, codec);
    }
    if (type.isAnonymousClass() && value instanceof MeshSerializable && !(value instanceof Enum)) {
      throw new IllegalArgumentException(
          "cannot send the anonymous class " + type.getName() + "; use a lambda or a record");
    }
    return new Value(codec.serialize(value));
  }

  /**
   * Creates the function or value.
   *
   * @throws IllegalArgumentException if this node lacks its code, or has another version of it
   */
  Object restore(ValueCodec codec, ClassLoader loader);

  /** A captured null. */
  record Null() implements Closure {
    @Override
    public Object restore(ValueCodec codec, ClassLoader loader) {
      return null;
    }
  }

  /** A record or any other value that the mesh can serialize. */
  record Value(byte[] bytes) implements Closure {
    @Override
    public Object restore(ValueCodec codec, ClassLoader loader) {
      return codec.deserialize(bytes, Object.class);
    }
  }

  /** A method, with names and signature in the JVM's internal form. */
  record MethodName(String owner, String name, String signature) {}

  /** A lambda or a method reference. */
  record Lambda(
      String capturingClass,
      MethodName implemented,
      int kind,
      MethodName body,
      String instantiatedType,
      List<Closure> captured)
      implements Closure {
    private static Lambda of(Object lambda, ValueCodec codec) {
      SerializedLambda form = describe(lambda);
      String capturingClass = form.getCapturingClass().replace('/', '.');
      List<Closure> captured = new ArrayList<>();
      for (int i = 0; i < form.getCapturedArgCount(); i++) {
        captured.add(capture(form.getCapturedArg(i), capturingClass, codec));
      }
      return new Lambda(
          capturingClass,
          new MethodName(
              form.getFunctionalInterfaceClass(),
              form.getFunctionalInterfaceMethodName(),
              form.getFunctionalInterfaceMethodSignature()),
          form.getImplMethodKind(),
          new MethodName(
              form.getImplClass(), form.getImplMethodName(), form.getImplMethodSignature()),
          form.getInstantiatedMethodType(),
          captured);
    }

    private static SerializedLambda describe(Object lambda) {
      String type = lambda.getClass().getInterfaces()[0].getName();
      if (!(lambda instanceof Serializable)) {
        throw new IllegalArgumentException(
            "a lambda of type %s can't be sent; let that interface extend java.io.Serializable, or create the lambda inside the function"
                .formatted(type));
      }
      try {
        Method writeReplace = lambda.getClass().getDeclaredMethod("writeReplace");
        writeReplace.setAccessible(true);
        return (SerializedLambda) writeReplace.invoke(lambda);
      } catch (ReflectiveOperationException | InaccessibleObjectException e) {
        throw new IllegalArgumentException(
            "a lambda of type %s can't be sent, because its module is not open; create it inside the function"
                .formatted(type),
            e);
      }
    }

    private static Closure capture(Object value, String capturingClass, ValueCodec codec) {
      try {
        return Closure.of(value, codec);
      } catch (IllegalArgumentException e) {
        boolean isThis = value.getClass().getName().equals(capturingClass);
        String remedy =
            isThis
                ? ". If this is the enclosing object, copy the fields that the lambda uses to local"
                    + " variables, and call only static methods"
                : "";
        throw new IllegalArgumentException(
            "a lambda in %s captures a value that can't be sent: %s%s"
                .formatted(capturingClass, e.getMessage(), remedy),
            e);
      }
    }

    /** The compiler's method creates only lambdas that occur in its class. */
    @Override
    public Object restore(ValueCodec codec, ClassLoader loader) {
      try {
        Class<?> owner = Class.forName(capturingClass, false, loader);
        Method factory = owner.getDeclaredMethod("$deserializeLambda$", SerializedLambda.class);
        factory.setAccessible(true);
        return factory.invoke(
            null,
            new SerializedLambda(
                owner,
                implemented.owner(),
                implemented.name(),
                implemented.signature(),
                kind,
                body.owner(),
                body.name(),
                body.signature(),
                instantiatedType,
                captured.stream().map(value -> value.restore(codec, loader)).toArray()));
      } catch (ClassNotFoundException e) {
        throw new IllegalArgumentException(
            "%s is not on the class path of this rank; ship it with jvm() and code(..) of the WorldSpec, or start the host with `mesh host --classpath PATH`"
                .formatted(capturingClass));
      } catch (NoSuchMethodException | IllegalAccessException | InvocationTargetException e) {
        throw new IllegalArgumentException(
            "this rank's %s does not have the function %s; give all ranks the same version of the code as the caller"
                .formatted(capturingClass, body.name()),
            e);
      }
    }
  }
}
