package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import io.rankmesh.protocol.wire.DeclaredType.Sequence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The form of a container: an array of its elements.
 *
 * @param parameters the declared type for each type parameter of the container
 */
record ContainerForm(Container container, List<DeclaredType> parameters) implements Form {
  @Override
  public void write(Object value, JsonGenerator out, SerializerProvider provider)
      throws IOException {
    Object[] elements = container.split().apply(value);
    Sequence[] sequences = sequences();
    out.writeStartArray(value, elements.length);
    for (int i = 0; i < elements.length; i++) {
      sequences[i % sequences.length].write(elements[i], out, provider);
    }
    out.writeEndArray();
  }

  @Override
  public Object read(JsonParser in, DeserializationContext context) throws IOException {
    if (!in.hasToken(JsonToken.START_ARRAY)) {
      return context.handleUnexpectedToken(container.type(), in);
    }
    List<Object> elements = new ArrayList<>();
    Sequence[] sequences = sequences();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      elements.add(sequences[elements.size() % sequences.length].read(in, context));
    }
    return container.build().apply(elements);
  }

  private Sequence[] sequences() {
    Sequence[] sequences = new Sequence[parameters.size()];
    Arrays.setAll(sequences, i -> parameters.get(i).sequence());
    return sequences;
  }
}
