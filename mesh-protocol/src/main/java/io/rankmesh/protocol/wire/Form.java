package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import java.io.IOException;

/** The serialized form of one kind of value. Implementations are thread-safe. */
interface Form {
  void write(Object value, JsonGenerator out, SerializerProvider provider) throws IOException;

  /** Reads a value from its first token, which is the current one, to its last. */
  Object read(JsonParser in, DeserializationContext context) throws IOException;
}
