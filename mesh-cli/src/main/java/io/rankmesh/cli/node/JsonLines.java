package io.rankmesh.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.encoder.Encoder;
import io.rankmesh.internal.time.WallClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Wraps lines of plain text in JSON log events, so that all output of a node is JSON. */
final class JsonLines extends OutputStream {
  /** A line of a proc, as its host prints it. */
  private static final Pattern OF_PROC =
      Pattern.compile("([\\w-]+\\[\\d+]) \\| (.*)", Pattern.DOTALL);

  private static final String EVENT_START = "{\"timestamp\":";

  private final OutputStream target;
  private final String name;
  private final Level level;
  private final Encoder<ILoggingEvent> encoder = LogSettings.encoder(LogSettings.Format.json);
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  /**
   * Creates a stream that writes the JSON events to {@code target}.
   *
   * @param name the logger name in the events
   * @param level the log level for lines of the node itself, rather than of a proc
   */
  JsonLines(OutputStream target, String name, Level level) {
    this.target = target;
    this.name = name;
    this.level = level;
  }

  /** Replaces {@link System#out} and {@link System#err}. */
  static void install() {
    System.setOut(new PrintStream(new JsonLines(System.out, "stdout", Level.INFO), false, UTF_8));
    System.setErr(new PrintStream(new JsonLines(System.err, "stderr", Level.ERROR), false, UTF_8));
  }

  @Override
  public synchronized void write(int octet) throws IOException {
    if (octet != '\n') {
      line.write(octet);
      return;
    }
    String text = line.toString(UTF_8);
    line.reset();
    Matcher ofProc = OF_PROC.matcher(text);
    String json =
        ofProc.matches()
            ? "{\"proc\":\"%s\",%s"
                .formatted(ofProc.group(1), event(ofProc.group(2), Level.INFO).substring(1))
            : event(text, level);
    target.write((json + "\n").getBytes(UTF_8));
    target.flush();
  }

  private String event(String text, Level itsLevel) {
    if (text.startsWith(EVENT_START) && text.endsWith("}")) {
      return text;
    }
    LoggingEvent event = new LoggingEvent();
    event.setInstant(WallClock.now());
    event.setLoggerName(name);
    event.setLevel(itsLevel);
    event.setMessage(text);
    event.setMDCPropertyMap(Map.of());
    return new String(encoder.encode(event), UTF_8).strip();
  }
}
