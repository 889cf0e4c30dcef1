package io.rankmesh.internal.compute.graph;

import static java.util.Objects.requireNonNullElse;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.JavaSerializer;
import io.rankmesh.internal.code.CodePolicy;
import io.rankmesh.internal.error.Throwables;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts object graphs to bytes and back, with the JDK's serialization. Primitive arrays, numbers
 * and strings bypass it, because it is slow for small values. Thread-safe.
 *
 * <p>Whoever writes the bytes can run code on the node that reads them. An instance therefore
 * exists only on nodes that accept code, and in programs that ask to read a checkpoint.
 */
public final class GraphCodec {
  /** The package of the classes that JShell compiles. */
  public static final String SHELL_PACKAGE = "REPL";

  private static final byte GRAPH = 0;
  private static final byte ARRAY = 1;
  private static final byte BOX = 2;
  private static final byte STRING = 3;

  private final @Nullable ExtendedActorSystem system;
  private final ClassLoader loader;
  private final ClassLoader fallback;

  /** Code that writes objects to a stream, or reads them from it. */
  public interface Use<S, T> {
    T apply(S stream) throws IOException, ReflectiveOperationException;
  }

  private GraphCodec(
      @Nullable ExtendedActorSystem system, ClassLoader loader, ClassLoader fallback) {
    this.system = system;
    this.loader = loader;
    this.fallback = fallback;
  }

  /**
   * Returns a codec for the classes that {@code user} or the current thread can load. It can't read
   * an ActorRef.
   */
  public static GraphCodec withoutSystem(Class<?> user) {
    ClassLoader own = GraphCodec.class.getClassLoader();
    return new GraphCodec(
        null,
        requireNonNullElse(user.getClassLoader(), own),
        requireNonNullElse(Thread.currentThread().getContextClassLoader(), own));
  }

  /**
   * Returns a codec for the classes of an ActorSystem.
   *
   * @throws IllegalStateException if its node does not accept code
   */
  public static GraphCodec of(ActorSystem<?> system) {
    Optional<String> restriction = CodePolicy.restriction(system.classicSystem().settings());
    if (restriction.isPresent()) {
      throw new IllegalStateException(
          "%s can't compute: functions and their values are code, which this node refuses because %s"
              .formatted(system.address(), restriction.get()));
    }
    ClassLoader loader = system.dynamicAccess().classLoader();
    return new GraphCodec((ExtendedActorSystem) Adapter.toClassic(system), loader, loader);
  }

  /** Returns a codec that looks for classes in this loader first. */
  public GraphCodec withLoader(ClassLoader classes) {
    return new GraphCodec(system, classes, fallback);
  }

  /**
   * Serializes a value.
   *
   * @throws IllegalArgumentException if that fails; names the class and the remedy
   */
  public byte[] serialize(Object value) {
    Optional<Primitive> elements = Primitive.ofArray(value);
    Optional<Primitive> box = Primitive.ofBox(value);
    if (elements.isPresent()) {
      return pack(ARRAY, elements.get(), value);
    } else if (box.isPresent()) {
      Object array = box.get().newArray(1);
      Array.set(array, 0, value);
      return pack(BOX, box.get(), array);
    } else if (value instanceof String text) {
      return pack(STRING, Primitive.CHAR, text.toCharArray());
    }
    return write(
        object -> {},
        out -> {
          out.writeObject(value);
          return out;
        });
  }

  private static byte[] pack(byte form, Primitive type, Object array) {
    int length = Array.getLength(array);
    long size = 2 + (long) length * type.bytes();
    if (size > Integer.MAX_VALUE - 8) {
      throw new IllegalArgumentException(
          "cannot serialize an array of %s bytes; send it in parts".formatted(size));
    }
    ByteBuffer out = ByteBuffer.allocate((int) size).put(form).put((byte) type.ordinal());
    type.pack(array, 0, length, out);
    return out.array();
  }

  /**
   * Serializes several objects as one graph. Throws like {@link #serialize}.
   *
   * @param observer sees each object once; a lambda as its {@link
   *     java.lang.invoke.SerializedLambda}
   */
  public byte[] write(Consumer<Object> observer, Use<ObjectOutputStream, ?> writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(GRAPH);
    withActorRefs(
        "cannot serialize",
        () -> {
          List<Object> objects = new ArrayList<>();
          try (GraphOutput out = new GraphOutput(bytes, observer.andThen(objects::add))) {
            writer.apply(out);
          }
          CycleCheck.run(objects);
          return bytes;
        });
    return bytes.toByteArray();
  }

  /**
   * Deserializes a value. A primitive type stands for its wrapper.
   *
   * @throws IllegalArgumentException if the bytes have another type, or a class is missing or has
   *     other fields than it had for the writer
   */
  @SuppressWarnings("unchecked") // long.class is a Class<Long>
  public <T> T deserialize(byte[] bytes, Class<T> type) {
    Object value = isGraph(bytes) ? read(bytes, ObjectInputStream::readObject) : unpack(bytes);
    if (type != Object.class
        && !MethodType.methodType(type).wrap().returnType().isInstance(value)) {
      throw new IllegalArgumentException(
          "expected a %s, got a %s".formatted(type.getTypeName(), value.getClass().getTypeName()));
    }
    return (T) value;
  }

  static boolean isGraph(byte[] bytes) {
    return bytes[0] == GRAPH;
  }

  private static Object unpack(byte[] bytes) {
    Primitive type = Primitive.ofOrdinal(bytes[1]);
    int length = (bytes.length - 2) / type.bytes();
    Object array = type.newArray(length);
    type.unpack(ByteBuffer.wrap(bytes).position(2), array, 0, length);
    return switch (bytes[0]) {
      case BOX -> Array.get(array, 0);
      case STRING -> new String((char[]) array);
      default -> array;
    };
  }

  /** Reads the result of {@link #write}. Throws like {@link #deserialize}. */
  public <T> T read(byte[] bytes, Use<ObjectInputStream, T> reader) {
    return withActorRefs(
        "cannot deserialize",
        () -> {
          List<ClassLoader> loaders = List.of(loader, fallback);
          try (GraphInput in =
              new GraphInput(new ByteArrayInputStream(bytes, 1, bytes.length - 1), loaders)) {
            return reader.apply(in);
          }
        });
  }

  <T> T withActorRefs(String failure, Callable<T> operation) {
    try {
      return JavaSerializer.currentSystem().withValue(system, operation);
    } catch (StackOverflowError e) {
      throw new IllegalArgumentException(
          failure
              + " a value that is nested so deeply; use an array or a list instead of a chain of"
              + " objects");
    } catch (Exception | LinkageError e) {
      if (e instanceof NotSerializableException || e instanceof InvalidClassException) {
        throw new IllegalArgumentException(failure + " " + e.getMessage(), e);
      }
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      throw new IllegalArgumentException(failure + " a value: " + Throwables.describe(cause), e);
    }
  }
}
