package io.rankmesh.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JsonLinesTest {
  @Test
  void turnsEveryLineIntoAnEvent() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream stderr = new PrintStream(new JsonLines(bytes, "stderr", Level.ERROR), false, UTF_8);

    stderr.println("host: it was \"removed\"");
    stderr.println("{\"timestamp\":1,\"level\":\"WARN\"}");
    stderr.println("train[3] | {\"timestamp\":1,\"level\":\"WARN\"}");
    stderr.println("train[3] | {\"timestamp\":1,\"cut");

    List<String> events = new ArrayList<>();
    for (String line : bytes.toString(UTF_8).lines().toList()) {
      JsonNode event = new ObjectMapper().readTree(line);
      events.add(
          Stream.of("proc", "level", "formattedMessage")
              .map(field -> event.path(field).asText())
              .collect(Collectors.joining("|")));
    }
    assertThat(events)
        .containsExactly(
            "|ERROR|host: it was \"removed\"",
            "|WARN|",
            "train[3]|WARN|",
            "train[3]|INFO|{\"timestamp\":1,\"cut");
  }
}
