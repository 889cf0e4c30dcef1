package io.rankmesh.cli.node;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.status.Status;
import ch.qos.logback.core.status.StatusUtil;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Applies an application's logback.xml in a JVM that has added the application to its class path
 * after it started, and runs its LOCAL procs. Akka and the mesh keep logging to stderr.
 */
public final class LocalProcLogging {
  private LocalProcLogging() {}

  /** Applies the file that this loader finds, if any. Call this before any node starts. */
  public static void configure(ClassLoader application) throws IOException {
    URL file = application.getResource(LogSettings.FILE);
    if (file == null
        || LogSettings.isOverridden()
        || !(LoggerFactory.getILoggerFactory() instanceof LoggerContext logback)) {
      return;
    }
    LoggerContext configured = new ContextLoader(application).newContext();
    JoranConfigurator reader = new JoranConfigurator();
    reader.setContext(configured);
    try {
      reader.doConfigure(file);
    } catch (JoranException e) {
      return; // the driver reads the same file, and reports its errors
    }
    logback.reset();
    copy(configured, logback);
    LogSettings.limitLevels(logback);
    Appender<ILoggingEvent> stderr = LogSettings.stderr(logback);
    List<String> names = new ArrayList<>(LogSettings.MESH);
    names.addAll(List.of(LogSettings.AKKA, LogSettings.PROGRESS));
    for (String name : names) {
      logback.getLogger(name).addAppender(stderr);
      logback.getLogger(name).setAdditive(false);
    }
    if (lacksAppenders(configured)) {
      logback.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(stderr);
    }
  }

  private static void copy(LoggerContext from, LoggerContext to) {
    from.getTurboFilterList().forEach(to::addTurboFilter);
    for (Logger source : from.getLoggerList()) {
      Logger target = to.getLogger(source.getName());
      target.setLevel(source.getLevel());
      target.setAdditive(source.isAdditive());
      source.iteratorForAppenders().forEachRemaining(target::addAppender);
    }
  }

  /** Returns whether events would be lost, as when Logback can't find an included resource. */
  private static boolean lacksAppenders(LoggerContext configured) {
    List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
    configured
        .getLogger(Logger.ROOT_LOGGER_NAME)
        .iteratorForAppenders()
        .forEachRemaining(appenders::add);
    return appenders.stream().noneMatch(Appender::isStarted)
        && new StatusUtil(configured).getHighestLevel(0) >= Status.WARN;
  }

  /**
   * A Logback context whose class {@link ContextLoader} loads again, so that it can see the
   * application's classes.
   */
  public static final class ApplicationContext extends LoggerContext {}

  /**
   * Creates a Logback context that can see the application's classes. Logback loads appenders and
   * encoders with the context's class loader, so this loader defines the context's class itself.
   */
  private static final class ContextLoader extends ClassLoader {
    ContextLoader(ClassLoader application) {
      super(application);
    }

    LoggerContext newContext() throws IOException {
      String name = ApplicationContext.class.getName();
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] code = in.readAllBytes();
        return (LoggerContext)
            defineClass(name, code, 0, code.length).getConstructor().newInstance();
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
