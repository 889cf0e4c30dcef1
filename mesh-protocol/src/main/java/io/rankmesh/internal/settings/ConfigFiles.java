package io.rankmesh.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import io.rankmesh.internal.error.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Refuses configuration files that are not UTF-8, by name. The configuration library replaces the
 * bytes that it can't decode, and so would change paths, labels and passwords without an error.
 */
public final class ConfigFiles {
  private ConfigFiles() {}

  /**
   * Parses a file or pipe, and the files that it includes. Pass the resolved result to {@link
   * #checkEncoding}, which covers those.
   *
   * @throws IllegalArgumentException if the file can't be read, or is not UTF-8
   * @throws ConfigException if its syntax is wrong
   */
  public static Config parse(Path file) {
    if (!Files.isReadable(file)) {
      throw new IllegalArgumentException(file + ": the file does not exist or can't be read");
    }
    String text;
    try {
      text = TextFiles.read(file);
    } catch (IOException e) {
      throw new IllegalArgumentException(file + ": " + FileErrors.reason(e), e);
    }
    // Only parseFile finds the includes beside a file, but a pipe can't be read a second time.
    return namingEncoding(() ->
        Files.isRegularFile(file)
            ? ConfigFactory.parseFile(file.toFile())
            : ConfigFactory.parseString(
                text, ConfigParseOptions.defaults().setOriginDescription(file.toString())));
  }

  /** Parses the application.conf on the class path, or the file that a system property names. */
  public static Config application() {
    return namingEncoding(ConfigFactory::defaultApplication);
  }

  /** Parses a file. If a wrong encoding has caused a syntax error, reports the encoding instead. */
  private static Config namingEncoding(Supplier<Config> parse) {
    try {
      return parse.get();
    } catch (ConfigException e) {
      Optional.ofNullable(e.origin()).ifPresent(ConfigFiles::decodeFile);
      throw e;
    }
  }

  /**
   * Checks that no key or value of a resolved configuration was changed by decoding its file. The
   * library reads an application's files and all includes itself, so only its result shows this.
   *
   * @throws IllegalArgumentException naming the file
   */
  public static void checkEncoding(Config config) {
    check("", config.root());
  }

  private static void check(String key, ConfigValue value) {
    if (key.startsWith(TextFiles.BYTE_ORDER_MARK)) { // HOCON skips it, but Properties does not
      throw new IllegalArgumentException(
          value.origin().description()
              + ": a byte order mark (BOM) hides the first setting; save the file as UTF-8 without one");
    }
    if (mayBeDamaged(key)) {
      decodeFile(value.origin());
    }
    if (value instanceof ConfigObject section) {
      section.forEach(ConfigFiles::check);
    } else if (value instanceof ConfigList list) {
      list.forEach(item -> check("", item));
    } else if (value.unwrapped() instanceof String text && mayBeDamaged(text)) {
      decodeFile(value.origin());
    }
  }

  private static boolean mayBeDamaged(String text) {
    return text.contains("\uFFFD") || text.contains("\0");
  }

  private static void decodeFile(ConfigOrigin origin) {
    URL url = origin.url();
    if (url == null || "reference.conf".equals(origin.resource())) {
      return; // no file, or that of a library, which the user can't save again
    }
    try (InputStream in = url.openStream()) {
      var _ =
          TextFiles.decode(
              Objects.requireNonNullElse(origin.filename(), url.toString()), in.readAllBytes());
    } catch (IOException e) {
      // The file has gone since it was parsed, so nothing is known about its encoding.
    }
  }
}
