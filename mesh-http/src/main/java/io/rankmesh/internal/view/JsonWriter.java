package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.topology.RankSet;
import java.io.IOException;
import java.time.Instant;

/** Writes views as JSON. openapi.json describes the documents of the HTTP API. */
public final class JsonWriter {
  /** Numbers from this size on are mostly bytes, and are rounded to integers. */
  private static final double LARGE = 1000;

  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .addModule(
              new SimpleModule()
                  .addSerializer(Instant.class, ToStringSerializer.instance)
                  .addSerializer(RankSet.class, ToStringSerializer.instance)
                  .addSerializer(
                      Measure.class,
                      serializer((measure, out) -> out.writeString(Measures.key(measure))))
                  .addKeySerializer(
                      Measure.class,
                      serializer((measure, out) -> out.writeFieldName(Measures.key(measure))))
                  .addSerializer(Double.class, serializer(JsonWriter::writeRounded))
                  .addSerializer(double.class, serializer(JsonWriter::writeRounded)))
          .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .build();

  private interface ValueWriter<T> {
    void write(T value, JsonGenerator out) throws IOException;
  }

  private JsonWriter() {}

  /** Returns a record as one line. An empty Optional becomes null. */
  public static String line(Record view) {
    try {
      return MAPPER.writeValueAsString(view);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("can't write the result as JSON: " + e.getMessage(), e);
    }
  }

  private static <T> JsonSerializer<T> serializer(ValueWriter<T> writer) {
    return new JsonSerializer<>() {
      @Override
      public void serialize(T value, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        writer.write(value, out);
      }
    };
  }

  /** Writes at most three decimal places. */
  private static void writeRounded(Double value, JsonGenerator out) throws IOException {
    double rounded = value >= LARGE ? Math.rint(value) : Math.round(value * 1000) / 1000.0;
    if (rounded == Math.rint(rounded)) {
      out.writeNumber((long) rounded);
    } else {
      out.writeNumber(rounded);
    }
  }
}
