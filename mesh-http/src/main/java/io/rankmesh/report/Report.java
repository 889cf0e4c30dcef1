package io.rankmesh.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Locale;

/**
 * The result of a command or an HTTP request.
 *
 * @param text for people; may have several lines, without a trailing newline
 * @param json for programs; written as one line
 * @param problems errors that the result contains, each starting with the object concerned
 */
public record Report(String text, Object json, List<String> problems) {
  private static final ObjectMapper MAPPER = new ObjectMapper().registerModule(new Jdk8Module());

  public Report(String text, Object json) {
    this(text, json, List.of());
  }

  /**
   * Creates the report of an output line of a proc.
   *
   * @param number line number, from 0
   */
  public static Report ofLine(ProcId proc, RankOutput.Stream stream, String line) {
    return new Report(
        Words.printable(line),
        new Json()
            .with("proc", proc.toString())
            .with("stream", stream.name().toLowerCase(Locale.ROOT))
            .with("text", line));
  }

  /** Returns the result as one line of JSON. */
  public String jsonLine() {
    try {
      return MAPPER.writeValueAsString(json);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("can't write the result as JSON: " + e.getMessage(), e);
    }
  }
}
