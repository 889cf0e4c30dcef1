package io.rankmesh.internal.wire;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorSystem;
import akka.serialization.Serializer;
import com.fasterxml.jackson.core.JsonGenerationException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.Payload;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Converts values to {@link Payload} and back, on the caller's thread. Thread-safe, and cheap to
 * create.
 *
 * <p>A value is written by the serializer that the application has bound for its class, and a
 * standard type by the {@link MeshSerializer}. A payload shares no memory with the value, except
 * for nested payloads, which are immutable. It can be decoded any number of times.
 */
public final class PayloadCodec {
  /**
   * A smaller value is always given to its serializer, which may compress it to below the limit.
   */
  private static final long HUGE = 256 << 20;

  private final MeshSerializer mesh;
  private final Set<Class<?>> decoded = ConcurrentHashMap.newKeySet();

  public PayloadCodec(ActorSystem<?> system) {
    this.mesh = MeshSerializer.of(system);
  }

  /**
   * Serializes a value. The mesh's own messages have no size limit, because each user value in them
   * was checked when it was encoded.
   *
   * @throws IllegalArgumentException if the value can't be serialized, exceeds {@code
   *     mesh.max-message-size}, or can't be copied for lack of heap; names the type and the cause
   */
  public Payload encode(Object value) {
    Class<?> type = requireNonNull(value, "value").getClass();
    long limit = AllowedTypes.isProtocol(type) ? Long.MAX_VALUE : mesh.maxMessageSize();
    PayloadOutput out = PayloadOutput.withAttachments(limit);
    Optional<Payload> payload;
    long leastSize;
    try {
      leastSize = limit == Long.MAX_VALUE ? 0 : ValueSize.atLeast(value);
      payload = leastSize > Math.max(limit, HUGE) ? Optional.empty() : write(value, out);
    } catch (Throwable thrown) { // the application's serializer may throw anything
      Throwable e = Throwables.readable(thrown);
      throw new IllegalArgumentException(
          "cannot serialize " + type.getTypeName() + ": " + refusedField(e) + rootCause(e), e);
    }
    requireSize(
        type.getTypeName(),
        payload.map(Payload::size).orElse(Math.max(out.size(), leastSize)),
        limit);
    return payload.orElseThrow();
  }

  /**
   * Serializes a value with the serializer for its class. Returns empty if the mesh's serializer
   * exceeds the size limit of {@code out}.
   */
  private Optional<Payload> write(Object value, PayloadOutput out) throws IOException {
    Optional<Serializer> foreign = mesh.types().foreignSerializer(value.getClass());
    return foreign.isPresent()
        ? Optional.of(mesh.registry().write(foreign.get(), value))
        : out.payload(mesh.write(value, out));
  }

  private static void requireSize(String type, long size, long limit) {
    if (size > limit) {
      throw new IllegalArgumentException(
          "cannot send a %s of %s bytes: mesh.max-message-size is %s bytes; send it in parts"
              .formatted(type, size, limit));
    }
  }

  /**
   * Deserializes a value of the given type. A primitive type stands for its wrapper.
   *
   * @throws IllegalArgumentException if the bytes cannot be read, contain another type, or do not
   *     fit into the heap
   */
  public <T> T decode(Payload payload, Class<T> type) {
    return decode(payload, type, /* isShared= */ true);
  }

  /**
   * Decodes a payload that nobody uses afterwards. Its large byte arrays become part of the value
   * without a copy.
   */
  public <T> T consume(Payload payload, Class<T> type) {
    return decode(payload, type, /* isShared= */ false);
  }

  @SuppressWarnings("unchecked") // long.class is a Class<Long>
  private <T> T decode(Payload payload, Class<T> type, boolean isShared) {
    Class<?> expected = type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type;
    Object value;
    try {
      value = read(payload, isShared);
    } catch (Throwable thrown) { // the application's serializer may throw anything
      Throwable e = Throwables.readable(thrown);
      String name = expected == Object.class ? payload.toString() : expected.getTypeName();
      throw new IllegalArgumentException(
          "cannot read a " + name + ": " + field(e) + rootCause(e), e);
    }
    if (!expected.isInstance(value)) {
      throw new IllegalArgumentException(
          "expected a "
              + expected.getTypeName()
              + ", got "
              + (value == null ? "nothing" : "a " + value.getClass().getTypeName()));
    }
    decoded.add(value.getClass());
    return (T) value;
  }

  /**
   * Returns a copy of a value for a receiver in this JVM, if it can be made without serializing.
   * That is tried only for a class that this codec has deserialized, so the first value of a class
   * always shows whether it could reach another node.
   *
   * @param limit the size in bytes above which the result is empty. Without one, the size of the
   *     result is only a rough estimate.
   */
  public Optional<MessageBody> copy(Object value, OptionalLong limit) {
    long largest = Math.min(limit.orElse(Long.MAX_VALUE), mesh.maxMessageSize());
    return hasDecoded(value.getClass())
        ? ValueCopier.copy(value, largest, /* isExact= */ limit.isPresent())
        : Optional.empty();
  }

  /** Returns whether this codec has deserialized a value of this class, or the mesh owns it. */
  public boolean hasDecoded(Class<?> type) {
    return decoded.contains(type) || AllowedTypes.isProtocol(type);
  }

  private Object read(Payload payload, boolean isShared) throws IOException {
    if (payload.serializerId() != MeshSerializer.ID) {
      mesh.types().checkForeign(payload);
      return mesh.registry().read(payload);
    }
    return mesh.read(payload, isShared);
  }

  /** Names the field that does not fit the receiver's class, if that is the cause. */
  private static String field(Throwable e) {
    return e instanceof MismatchedInputException mismatch ? path(mismatch) : "";
  }

  /** Names the field whose value the sender has refused, if that is the cause. */
  private static String refusedField(Throwable e) {
    return e instanceof JsonMappingException refusal
            && (e.getCause() == null || e.getCause() instanceof JsonGenerationException)
        ? path(refusal)
        : "";
  }

  private static String path(JsonMappingException e) {
    return e.getPath().isEmpty()
        ? ""
        : e.getPath().stream()
            .map(step -> step.getFieldName() == null ? "" + step.getIndex() : step.getFieldName())
            .collect(Collectors.joining(".", "field ", ": "));
  }

  private static String rootCause(Throwable e) {
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof OutOfMemoryError) {
      return "out of memory (%s) with a heap of %s MiB; raise -Xmx"
          .formatted(cause.getMessage(), Runtime.getRuntime().maxMemory() >> 20);
    }
    if (MeshSerializer.isTooDeep(cause)) {
      return "it is nested too deeply, or contains itself; send its parts in a flat list";
    }
    if (cause instanceof JsonGenerationException
        && String.valueOf(cause.getMessage()).contains("surrogate")) {
      return "a String or char has half of a surrogate pair; send it as a char[]";
    }
    if (AkkaSerializers.isMissingBinding(cause)) {
      return "it contains a value without a serializer, such as a bare Double or a list; put that"
          + " value into a record that implements "
          + MeshSerializable.class.getName();
    }
    // Jackson's full message adds a position in the bytes, which does not help users.
    String message =
        cause instanceof JsonProcessingException json
            ? json.getOriginalMessage()
            : cause.getMessage();
    return message == null || cause instanceof LinkageError ? Throwables.describe(cause) : message;
  }
}
