package io.rankmesh.protocol.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.rankmesh.protocol.routing.Payload;

/**
 * Converts user values to {@link Payload} and back, with the serializer that is bound for their
 * class in Akka's registry.
 */
public final class PayloadCodec {
  /** Identifier of the serializer {@code mesh-json} in this module's reference.conf. */
  private static final int MESH_JSON = 7370618;

  private final Serialization serialization;

  public PayloadCodec(ActorSystem<?> system) {
    this.serialization = SerializationExtension.get(system);
  }

  /**
   * Serializes a value on the caller's thread.
   *
   * @throws IllegalArgumentException if no serializer is bound for the class or the serializer
   *     fails; names the class
   */
  public Payload encode(Object value) {
    requireNonNull(value, "value");
    try {
      Serializer serializer = serialization.findSerializerFor(value);
      return new Payload(
          serializer.identifier(),
          Serializers.manifestFor(serializer, value),
          serialization.serialize(value).get());
    } catch (Exception e) { // Akka and Jackson also throw undeclared checked exceptions.
      throw new IllegalArgumentException(
          "cannot serialize " + value.getClass().getName() + ": " + rootCause(e), e);
    }
  }

  /**
   * Creates a payload from JSON that a user has written, such as {@code {"text": "hello"}}. The
   * payload does not name a class; the reader supplies it. The text is not validated until it is
   * read.
   */
  public static Payload json(String text) {
    return new Payload(MESH_JSON, "", text.getBytes(UTF_8));
  }

  /**
   * Deserializes a value of the given type.
   *
   * @throws IllegalArgumentException if the bytes cannot be read or contain another type
   */
  public <T> T decode(Payload payload, Class<T> type) {
    Object value;
    try {
      value =
          serialization
              .deserialize(payload.bytes(), payload.serializerId(), manifest(payload, type))
              .get();
    } catch (Exception | LinkageError e) { // Akka and Jackson throw undeclared checked exceptions.
      throw new IllegalArgumentException(
          "cannot read a " + type.getName() + ": " + rootCause(e), e);
    }
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException(
          "expected a "
              + type.getName()
              + ", got "
              + (value == null ? "nothing" : "a " + value.getClass().getName()));
    }
    return type.cast(value);
  }

  private static String manifest(Payload payload, Class<?> type) {
    boolean byHand = payload.serializerId() == MESH_JSON && payload.manifest().isEmpty();
    return byHand ? type.getName() : payload.manifest();
  }

  private static String rootCause(Throwable e) {
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    // Jackson's full message adds a position in the bytes, which does not help users.
    String message =
        cause instanceof JsonProcessingException json
            ? json.getOriginalMessage()
            : cause.getMessage();
    return message == null ? cause.toString() : message;
  }
}
