package io.rankmesh.internal.shell;

import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/**
 * Lets an application keep its own SLF4J provider, such as Log4j 2, in the JVMs of the {@code mesh}
 * command. The command's Logback comes first on their class path, so SLF4J would choose that.
 */
public final class LogProvider {
  private static final String PROVIDER = "slf4j.provider";

  private LogProvider() {}

  /**
   * Selects the application's provider, unless it has a {@code logback.xml} or the user has chosen
   * one. Call this before the first use of SLF4J.
   */
  public static void preferThatOfApplication() {
    if (System.getProperty(PROVIDER) != null
        || ClassLoader.getSystemResource("io/rankmesh/cli/Main.class") == null
        || ClassLoader.getSystemResource("logback.xml") != null) {
      return;
    }
    try {
      ServiceLoader.load(Class.forName("org.slf4j.spi.SLF4JServiceProvider")).stream()
          .map(provider -> provider.type().getName())
          .filter(name -> !name.startsWith("ch.qos.logback."))
          .findFirst()
          .ifPresent(LogProvider::select);
    } catch (ClassNotFoundException | ServiceConfigurationError | LinkageError broken) {
      // SLF4J meets the same error, and reports it.
    }
  }

  private static void select(String provider) {
    System.setProperty(PROVIDER, provider);
    // SLF4J would otherwise announce this choice on stderr.
    System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
  }
}
