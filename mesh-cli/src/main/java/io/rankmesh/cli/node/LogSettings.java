package io.rankmesh.cli.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import ch.qos.logback.core.status.NopStatusListener;

/**
 * Configures the mesh's own programs to log to stderr. {@code -Dmesh.log=DEBUG} shows what the mesh
 * does, {@code -Dmesh.log.akka=INFO} what Akka does. {@code -Dmesh.log.format=json} writes each
 * event as a JSON document.
 *
 * <p>Code instead of a logback.xml, because parsing the file would take a tenth of a second in each
 * JVM. Another file can be set with {@code -Dlogback.configurationFile}.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogSettings extends ContextAwareBase implements Configurator {
  /** System property with the {@link Format}. */
  static final String FORMAT = "mesh.log.format";

  /** Prefixes the message with the name of the user's actor, if there is one. */
  private static final String LINE =
      "%d{HH:mm:ss.SSS} %-5level %replace(%X{mesh.world}[%X{mesh.rank}].%X{mesh.actor}: )"
          + "{'^\\[\\]\\.: $',''}%msg%n";

  /** The format of log events. */
  enum Format {
    text,
    json
  }

  @Override
  public ExecutionStatus configure(LoggerContext logback) {
    if (System.getProperty("logback.configurationFile") != null
        || getClass().getResource("/logback-test.xml") != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    logback.getStatusManager().add(new NopStatusListener());
    boolean isJson = System.getProperty(FORMAT, "").equals(Format.json.name());
    Encoder<ILoggingEvent> lines = encoder(isJson ? Format.json : Format.text);
    lines.setContext(logback);
    lines.start();
    ConsoleAppender<ILoggingEvent> stderr = new ConsoleAppender<>();
    stderr.setContext(logback);
    stderr.setTarget("System.err");
    stderr.setEncoder(lines);
    stderr.addFilter(new RefusalFilter());
    stderr.start();
    logback.getLogger("ROOT").addAppender(stderr);
    level(logback, "ROOT", System.getProperty("mesh.log", "WARN"));
    level(logback, "akka", System.getProperty("mesh.log.akka", "ERROR"));
    level(logback, "akka.io.TcpListener", "OFF"); // the programs report a port that is in use
    level(logback, "akka.management", System.getProperty("mesh.log.akka", "OFF")); // failed probes
    level(logback, "io.rankmesh.progress", "INFO");
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  static Encoder<ILoggingEvent> encoder(Format format) {
    if (format == Format.text) {
      PatternLayoutEncoder text = new PatternLayoutEncoder();
      text.setPattern(LINE);
      return text;
    }
    JsonEncoder json = new JsonEncoder();
    json.setWithSequenceNumber(false);
    json.setWithNanoseconds(false);
    json.setWithContext(false);
    json.setWithMessage(false);
    json.setWithArguments(false);
    json.setWithFormattedMessage(true);
    return json;
  }

  private static void level(LoggerContext logback, String logger, String level) {
    logback.getLogger(logger).setLevel(Level.toLevel(level));
  }

  /**
   * Drops Akka's advice to disable the check that refused a node. The programs report the refusal
   * themselves.
   */
  private static final class RefusalFilter extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
      return event.getFormattedMessage().contains("enforce-on-join = off")
          ? FilterReply.DENY
          : FilterReply.NEUTRAL;
    }
  }
}
