package io.rankmesh.protocol.wire;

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
import java.util.List;
import java.util.function.Supplier;

/**
 * Writes and reads binary data: inline as a byte string, or as the index of an attachment if it is
 * large and the output is a {@link PayloadOutput} that takes attachments.
 */
final class Attachments {
  /** In bytes. Copying less than this costs less than a separate buffer does. */
  static final int SMALLEST = 64 * 1024;

  private Attachments() {}

  /** Returns whether data of this length in bytes would be attached. */
  static boolean attaches(JsonGenerator out, long length) {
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

  /** Returns a reader that finds the attachments of the payload. */
  static ObjectReader offer(Payload payload, ObjectReader reader) {
    return payload.attachments().isEmpty() ? reader : reader.withAttribute(Payload.class, payload);
  }

  /** Returns whether the current token refers to an attachment. */
  static boolean isAttached(JsonParser in) {
    return in.hasToken(JsonToken.VALUE_NUMBER_INT);
  }

  /** Reads binary data. An attachment is not copied, so never modify it. */
  static byte[] read(JsonParser in, DeserializationContext context) throws IOException {
    if (!isAttached(in)) {
      return in.getBinaryValue();
    }
    int index = in.getIntValue();
    if (context.getAttribute(Payload.class) instanceof Payload payload
        && index >= 0
        && index < payload.attachments().size()) {
      return payload.attachments().get(index);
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
      write(out, data.length, () -> data);
    }
  }

  private static final class SharingDeserializer extends JsonDeserializer<byte[]> {
    @Override
    public byte[] deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return read(in, context);
    }
  }
}
