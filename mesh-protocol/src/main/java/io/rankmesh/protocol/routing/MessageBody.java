package io.rankmesh.protocol.routing;

import static java.util.Objects.requireNonNull;

import akka.annotation.InternalApi;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The message in an envelope: an object, its serialized form, or both. */
public final class MessageBody {
  private final Class<?> type;
  private final @Nullable Object message;
  private final @Nullable Payload payload;
  private final @Nullable Function<Payload, Object> reader; // null if there is a message
  private final long size;

  private MessageBody(
      Class<?> type,
      @Nullable Object message,
      @Nullable Payload payload,
      @Nullable Function<Payload, Object> reader,
      long size) {
    this.type = type;
    this.message = message;
    this.payload = payload;
    this.reader = reader;
    this.size = size;
  }

  /** Returns the body of a message that was not serialized, and whose size is unknown. */
  public static MessageBody of(Object message) {
    return of(message, 0);
  }

  /**
   * Returns the body of a message that was not serialized, and has about this many bytes.
   *
   * @hidden
   */
  @InternalApi
  public static MessageBody of(Object message, long size) {
    return new MessageBody(message.getClass(), message, null, null, size);
  }

  /**
   * Returns the body of a serialized message.
   *
   * @param reader deserializes the payload
   */
  public static MessageBody serialized(
      Class<?> type, Payload payload, Function<Payload, Object> reader) {
    return new MessageBody(type, null, payload, reader, payload.size());
  }

  /**
   * Returns a body that gives out this object, of which the present body is a copy.
   *
   * @hidden
   */
  @InternalApi
  public MessageBody withOriginal(Object original) {
    return new MessageBody(type, original, payload, null, size);
  }

  public Class<?> type() {
    return type;
  }

  /** Returns the serialized form, or empty if the message was not serialized. */
  public Optional<Payload> payload() {
    return Optional.ofNullable(payload);
  }

  /** Returns the number of serialized bytes, or else an estimate, or else 0. */
  public long size() {
    return size;
  }

  /**
   * Returns whether {@link #message} has to deserialize.
   *
   * @hidden
   */
  @InternalApi
  public boolean needsReading() {
    return message == null;
  }

  /**
   * Returns the message, or a copy if it was serialized.
   *
   * @throws IllegalArgumentException if the message cannot be deserialized
   */
  public Object message() {
    return message != null ? message : requireNonNull(reader).apply(requireNonNull(payload));
  }

  @Override
  public String toString() {
    return type.getTypeName() + (size == 0 ? "" : " (" + size + " bytes)");
  }
}
