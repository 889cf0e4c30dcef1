package io.rankmesh.cli.node;

import static io.rankmesh.cli.node.LogProperties.AKKA_LEVEL;
import static io.rankmesh.cli.node.LogProperties.MESH_LEVEL;

import akka.Done;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import ch.qos.logback.core.status.NopStatusListener;
import java.util.List;
import java.util.Optional;

/**
 * Configures the mesh's own programs to log to stderr: applications from level INFO, Akka and the
 * mesh only problems. {@code -Dmesh.log=DEBUG} shows what the mesh does, {@code
 * -Dmesh.log.akka=INFO} what Akka does. {@code -Dmesh.log.format=json} writes each event as a JSON
 * document.
 *
 * <p>Code instead of a logback.xml, because parsing the file would take a tenth of a second in each
 * JVM. The logback.xml of an application on the class path applies instead. Akka and the mesh then
 * log only problems, unless that file sets a level for them.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogSettings extends ContextAwareBase implements Configurator {
  /** System property with the {@link Format}. */
  static final String FORMAT = "mesh.log.format";

  private static final String FILE = "logback.xml";

  // Names of loggers.
  private static final String AKKA = Done.class.getPackageName();
  private static final List<String> MESH =
      List.of("io.rankmesh.internal", "io.rankmesh.agent", "io.rankmesh.system");
  private static final String PROGRESS = "io.rankmesh.progress";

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
    if (isOverridden()) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    if (getClass().getClassLoader().getResource(FILE) != null) {
      Configurator file = new DefaultJoranConfigurator();
      file.setContext(logback);
      file.configure(logback);
    } else {
      logback.getStatusManager().add(new NopStatusListener());
      Logger root = logback.getLogger(Logger.ROOT_LOGGER_NAME);
      root.addAppender(stderr(logback));
      root.setLevel(LogProperties.level(MESH_LEVEL).map(Level::toLevel).orElse(Level.INFO));
      limit(logback, "io.rankmesh", MESH_LEVEL, Level.WARN);
      logback.getLogger(PROGRESS).setLevel(Level.INFO);
    }
    limitLevels(logback);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /** Returns whether Logback prefers another file to {@value #FILE}. */
  private static boolean isOverridden() {
    return System.getProperty("logback.configurationFile") != null
        || LogSettings.class.getResource("/logback-test.xml") != null;
  }

  /** Keeps Akka and the mesh from inheriting a verbose level from the root logger. */
  private static void limitLevels(LoggerContext logback) {
    logback
        .getLogger("akka.io.TcpListener")
        .setLevel(Level.OFF); // the commands report a port in use themselves
    limit(logback, AKKA + ".management", AKKA_LEVEL, Level.OFF); // it would log each failed probe
    limit(logback, AKKA, AKKA_LEVEL, Level.ERROR);
    MESH.forEach(name -> limit(logback, name, MESH_LEVEL, Level.WARN));
  }

  private static void limit(LoggerContext logback, String name, String property, Level limit) {
    Logger logger = logback.getLogger(name);
    Optional<String> level = LogProperties.level(property);
    if (level.isPresent()) {
      logger.setLevel(Level.toLevel(level.get()));
    } else if (inheritsFromRoot(logback, name)
        && limit.isGreaterOrEqual(logger.getEffectiveLevel())) {
      logger.setLevel(limit);
    }
  }

  private static boolean inheritsFromRoot(LoggerContext logback, String name) {
    int dot = name.lastIndexOf('.');
    return logback.getLogger(name).getLevel() == null
        && (dot < 0 || inheritsFromRoot(logback, name.substring(0, dot)));
  }

  /** Returns a started appender that writes to stderr in the mesh's format. */
  static Appender<ILoggingEvent> stderr(LoggerContext logback) {
    Encoder<ILoggingEvent> lines = encoder(LogProperties.format());
    lines.setContext(logback);
    lines.start();
    ConsoleAppender<ILoggingEvent> stderr = new ConsoleAppender<>();
    stderr.setContext(logback);
    stderr.setTarget("System.err");
    stderr.setEncoder(lines);
    stderr.addFilter(new RefusalFilter());
    stderr.start();
    return stderr;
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
