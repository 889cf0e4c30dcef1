package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import io.rankmesh.protocol.routing.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Writes and reads binary data: inline as a byte string, or as the index of an attachment if it is
 * large and the output is a {@link PayloadOutput} that takes attachments.
 */
final class Attachments {
  /** The size of the smallest attachment, in bytes. Smaller data is cheaper to copy inline. */
  static final int SMALLEST = 64 * 1024;

  /**
   * The size in bytes from which a nested payload is attached, so that the envelopes of a cast
   * share it.
   */
  private static final int SMALLEST_NESTED = 1024;

  /**
   * The attachments of the payload that is being read, and the arrays that have been copied.
   *
   * @param isShared whether the payload may be read again
   */
  private record Offer(List<byte[]> attachments, Set<byte[]> copied, boolean isShared) {}

  private Attachments() {}

  /** Returns whether data of this length in bytes would be attached. */
  private static boolean attaches(JsonGenerator out, long length) {
    return length >= SMALLEST
        && out.getOutputTarget() instanceof PayloadOutput payload
        && payload.takesAttachments();
  }

  /**
   * Writes binary data.
   *
   * @param data returns an array of this length, which nobody modifies afterwards
   */
  static void write(JsonGenerator out, long length, Supplier<byte[]> data) throws IOException {
    if (attaches(out, length)) {
      out.writeNumber(((PayloadOutput) out.getOutputTarget()).attach(length, data));
    } else {
      out.writeBinary(data.get());
    }
  }

  /** Reads a payload with a reader that finds its attachments. */
  static Object read(Payload payload, ObjectReader reader, boolean isShared) throws IOException {
    if (payload.attachments().isEmpty()) {
      return reader.readValue(payload.bytes());
    }
    List<byte[]> attachments = new ArrayList<>(payload.attachments());
    Set<byte[]> copied = Collections.newSetFromMap(new IdentityHashMap<>());
    try {
      return reader
          .withAttribute(Offer.class, new Offer(attachments, copied, isShared))
          .readValue(payload.bytes());
    } finally { // Jackson caches deserializers with the attributes of the reader that built them
      attachments.clear();
      copied.clear();
    }
  }

  /** Returns whether the current token refers to an attachment. */
  static boolean isAttached(JsonParser in) {
    return in.hasToken(JsonToken.VALUE_NUMBER_INT);
  }

  /** Reads binary data that becomes part of the value. */
  static byte[] readToKeep(JsonParser in, DeserializationContext context) throws IOException {
    byte[] data = readToCopy(in, context);
    return isAttached(in) && ((Offer) context.getAttribute(Offer.class)).isShared()
        ? data.clone()
        : data;
  }

  /** Reads binary data that the caller will copy. Never modify an attachment. */
  static byte[] readToCopy(JsonParser in, DeserializationContext context) throws IOException {
    byte[] data = read(in, context);
    if (isAttached(in)) {
      claim(data, context);
    }
    return data;
  }

  /**
   * Marks an attachment as copied, and fails if it already was, because a small payload could
   * otherwise fill the heap. Tracks arrays, not indexes, because a nested payload could list one
   * array many times.
   */
  private static void claim(byte[] data, DeserializationContext context) throws IOException {
    if (data.length > 0
        && context.getAttribute(Offer.class) instanceof Offer offer
        && !offer.copied().add(data)) {
      context.reportInputMismatch(byte[].class, "an attachment is used twice");
    }
  }

  private static byte[] read(JsonParser in, DeserializationContext context) throws IOException {
    if (!isAttached(in)) {
      return in.getBinaryValue();
    }
    int index = in.getIntValue();
    if (context.getAttribute(Offer.class) instanceof Offer offer
        && index >= 0
        && index < offer.attachments().size()) {
      return offer.attachments().get(index);
    }
    return context.reportInputMismatch(byte[].class, "attachment %s is missing", index);
  }

  /** Annotations that make a nested {@link Payload} share its arrays with the enclosing one. */
  interface PayloadMixIn {
    @JsonSerialize(using = SharingSerializer.class)
    @JsonDeserialize(using = SharingDeserializer.class)
    byte[] bytes();

    @JsonSerialize(contentUsing = SharingSerializer.class)
    @JsonDeserialize(contentUsing = SharingDeserializer.class)
    List<byte[]> attachments();
  }

  private static final class SharingSerializer extends JsonSerializer<byte[]> {
    @Override
    public void serialize(byte[] data, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      if (data.length >= SMALLEST_NESTED
          && out.getOutputTarget() instanceof PayloadOutput payload
          && payload.takesAttachments()) {
        out.writeNumber(payload.attach(data.length, () -> data));
      } else {
        out.writeBinary(data);
      }
    }
  }

  private static final class SharingDeserializer extends JsonDeserializer<byte[]> {
    @Override
    public byte[] deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return read(in, context);
    }
  }
}
