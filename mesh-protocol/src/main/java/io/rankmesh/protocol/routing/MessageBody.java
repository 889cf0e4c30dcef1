package io.rankmesh.protocol.routing;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The message in an envelope: an object, or its serialized form. The body of a serialized message
 * need not keep the object.
 */
public final class MessageBody {
  private final Class<?> type;
  private final @Nullable Payload payload; // null if the message was not serialized
  private final Function<Payload, Object> reader;

  private MessageBody(Class<?> type, @Nullable Payload payload, Function<Payload, Object> reader) {
    this.type = type;
    this.payload = payload;
    this.reader = reader;
  }

  /** Returns the body of a message that was not serialized. */
  public static MessageBody of(Object message) {
    return new MessageBody(message.getClass(), null, none -> message);
  }

  /**
   * Returns the body of a serialized message.
   *
   * @param reader deserializes the payload
   */
  public static MessageBody serialized(
      Class<?> type, Payload payload, Function<Payload, Object> reader) {
    return new MessageBody(type, payload, reader);
  }

  public Class<?> type() {
    return type;
  }

  /** Returns the serialized form, or empty if the message was not serialized. */
  public Optional<Payload> payload() {
    return Optional.ofNullable(payload);
  }

  /** Returns the number of serialized bytes. */
  public long size() {
    return payload == null ? 0 : payload.size();
  }

  /**
   * Returns the message, or a copy if it was serialized.
   *
   * @throws IllegalArgumentException if the message cannot be deserialized
   */
  public Object message() {
    return reader.apply(payload);
  }

  @Override
  public String toString() {
    return type.getTypeName() + payload().map(it -> " (" + it.size() + " bytes)").orElse("");
  }
}
