package io.rankmesh.admin;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import io.rankmesh.protocol.wire.MeshJacksonModule;
import java.time.Instant;
import java.util.Optional;

/**
 * An event in the journal of a control plane node, which is a file with one entry per line.
 *
 * @param time when the node received the event
 * @param sequence number of the event since the node started, from 0. If numbers are missing, the
 *     node could not write these events.
 */
public record JournalEntry(Instant time, long sequence, WorldEvent event) {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModules(
              new ParameterNamesModule(),
              new Jdk8Module(),
              new JavaTimeModule(),
              new MeshJacksonModule())
          .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  /**
   * Reads a line of a journal. Ignores fields that this version does not know.
   *
   * @return empty if the line is torn, or has an event that this version does not know
   */
  public static Optional<JournalEntry> parse(String line) {
    try {
      return Optional.of(MAPPER.readValue(line, JournalEntry.class));
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }

  /** Returns the entry as one line of JSON, without a line terminator. */
  public String toJson() {
    try {
      return MAPPER.writeValueAsString(this);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("can't write " + event + " as JSON: " + e.getMessage(), e);
    }
  }
}
