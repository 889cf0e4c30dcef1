package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import java.io.IOException;

/** A serializer that checks each value before another one writes it. */
class Guard extends JsonSerializer<Object> {
  /** Throws a {@link #refusal} if a value would not arrive as it is. */
  interface Check {
    void run(Object value, JsonGenerator out, SerializerProvider provider) throws IOException;
  }

  final JsonSerializer<Object> writer;
  private final Check check;

  Guard(JsonSerializer<Object> writer, Check check) {
    this.writer = writer;
    this.check = check;
  }

  /**
   * Returns a serializer that refuses every value. Jackson also looks up serializers for fields
   * that are null or empty, so the lookup itself must not fail.
   */
  static Guard refusing(String reason) {
    return new Guard(
        NullSerializer.instance,
        (_, out, _) -> {
          throw refusal(out, reason);
        }) {
      @Override
      public boolean isEmpty(SerializerProvider provider, Object value) {
        return false;
      }
    };
  }

  /** Returns an exception to which Jackson adds the path of the field. */
  static JsonMappingException refusal(JsonGenerator out, String reason) {
    return JsonMappingException.from(out, reason);
  }

  @Override
  public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
      throws IOException {
    check.run(value, out, provider);
    writer.serialize(value, out, provider);
  }

  @Override
  public void serializeWithType(
      Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
      throws IOException {
    check.run(value, out, provider);
    writer.serializeWithType(value, out, provider, types);
  }

  @Override
  public boolean isEmpty(SerializerProvider provider, Object value) {
    return writer.isEmpty(provider, value);
  }

  @Override
  public boolean usesObjectId() {
    return writer.usesObjectId();
  }
}
