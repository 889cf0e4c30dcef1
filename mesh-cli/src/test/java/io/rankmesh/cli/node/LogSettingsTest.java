package io.rankmesh.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.encoder.Encoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The formats of log events. */
class LogSettingsTest {
  private static final Map<String, String> TRAINER =
      Map.of("mesh.world", "train", "mesh.rank", "3", "mesh.actor", "trainer");

  private final LoggerContext logback = new LoggerContext();

  private String encode(LogSettings.Format format, Throwable failure, Map<String, String> context) {
    logback.setMDCAdapter(new LogbackMDCAdapter());
    Logger logger = logback.getLogger("com.example.Trainer");
    LoggingEvent event =
        new LoggingEvent("", logger, Level.WARN, "step {}", failure, new Object[] {7});
    event.setMDCPropertyMap(context);
    Encoder<ch.qos.logback.classic.spi.ILoggingEvent> encoder = LogSettings.encoder(format);
    encoder.setContext(logback);
    encoder.start();
    return new String(encoder.encode(event), StandardCharsets.UTF_8);
  }

  @Test
  void textNamesTheActorThatHasLogged() {
    assertThat(encode(LogSettings.Format.text, null, TRAINER))
        .matches("[\\d:.]+ WARN  train\\[3]\\.trainer: step 7\n");
  }

  @Test
  void textOfOthersHasNoName() {
    assertThat(encode(LogSettings.Format.text, null, Map.of())).matches("[\\d:.]+ WARN  step 7\n");
  }

  @Test
  void jsonHasAllPartsOfAnEventInOneLine() throws IOException {
    String line = encode(LogSettings.Format.json, new IOException("disk"), TRAINER);

    assertThat(line).endsWith("}\n").containsOnlyOnce("\n");
    JsonNode json = new ObjectMapper().readTree(line);
    assertThat(json.get("timestamp").asLong()).isPositive();
    assertThat(json.get("level").asText()).isEqualTo("WARN");
    assertThat(json.get("loggerName").asText()).isEqualTo("com.example.Trainer");
    assertThat(json.get("threadName").asText()).isEqualTo(Thread.currentThread().getName());
    assertThat(json.get("formattedMessage").asText()).isEqualTo("step 7");
    assertThat(json.get("mdc").get("mesh.rank").asText()).isEqualTo("3");
    assertThat(json.get("throwable").get("message").asText()).isEqualTo("disk");
    assertThat(json.get("throwable").get("stepArray").size()).isPositive();
  }
}
