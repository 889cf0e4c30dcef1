package io.rankmesh.internal.subprocess.environment;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.os.TemporaryFiles;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The settings that a host passes on to its JVM procs: all but the defaults of the libraries,
 * wherever they were set. They are passed in a file that only the user can read, because they can
 * contain passwords. The file of a host that was killed is deleted by the next host. Thread-safe.
 */
public final class ProcConfig implements AutoCloseable {
  /** Environment variable with the path of the file. */
  public static final String FILE = "MESH_CONFIG_FILE";

  /** Environment variable that is {@code true} if the proc's world has shipped code. */
  public static final String HAS_CODE = "MESH_HAS_CODE";

  private static final ConfigParseOptions MUST_EXIST =
      ConfigParseOptions.defaults().setAllowMissing(false);

  /** Names the machine, because the temporary directory may be on a shared file system. */
  private static final String DIRECTORY = "rankmesh-host-" + Platform.MACHINE + "-";

  private final Config host;
  private Optional<SettingsFile> file = Optional.empty();

  /** A file in a directory of its own, which is locked as long as the host runs. */
  private record SettingsFile(Path path, Closeable lock) {
    /**
     * Returns whether the file exists in a private directory. Another user may have recreated a
     * deleted directory.
     */
    boolean exists() throws IOException {
      return PrivateDirectory.isPrivate(requireNonNull(path.getParent())) && Files.exists(path);
    }

    void delete() throws IOException {
      if (PrivateDirectory.isPrivate(requireNonNull(path.getParent()))) {
        Files.deleteIfExists(path);
        Files.deleteIfExists(path.resolveSibling("lock"));
        Files.deleteIfExists(requireNonNull(path.getParent()));
      }
      lock.close();
    }
  }

  /**
   * Creates an instance without a file.
   *
   * @param host the whole configuration of the host
   */
  public ProcConfig(Config host) {
    this.host = host;
  }

  /**
   * Returns the settings that the host of this process has passed on; empty if there are none. The
   * host may have ignored the application.conf on its class path. That file therefore fills in
   * other settings only if the world has shipped code or has named a file, as with {@code
   * -Dconfig.file}.
   *
   * @param variables the environment variables of this process
   * @throws com.typesafe.config.ConfigException if the file cannot be read
   */
  public static Config ofHost(Map<String, String> variables) {
    boolean hasOwnSettings =
        Boolean.parseBoolean(variables.get(HAS_CODE))
            || ConfigFactory.systemProperties().hasPath("config");
    return Optional.ofNullable(variables.get(FILE))
        .map(path -> ConfigFactory.parseFile(new File(path), MUST_EXIST))
        .orElse(ConfigFactory.empty())
        .withFallback(hasOwnSettings ? ConfigFactory.defaultApplication() : ConfigFactory.empty());
  }

  /**
   * Returns the file for a proc. Writes the file if it does not exist, for example because the
   * system has deleted old temporary files.
   */
  public synchronized Path file() throws IOException {
    if (file.isEmpty() || !file.get().exists()) {
      close();
      deleteAbandoned();
      while (file.isEmpty()) { // another host may delete the directory until it is locked
        file = lock(TemporaryFiles.newDirectory(DIRECTORY)); // only the user has access
      }
      try {
        Path path = file.get().path();
        String settings = passedOn().root().render(ConfigRenderOptions.concise());
        FileErrors.naming(path, () -> Files.writeString(path, settings));
      } catch (IOException e) {
        close(); // a later proc must not read a truncated file
        throw e;
      }
    }
    return file.get().path();
  }

  private static Optional<SettingsFile> lock(Path directory) throws IOException {
    return PrivateDirectory.claim(directory)
        .map(lock -> new SettingsFile(directory.resolve("host.conf"), lock));
  }

  /** Deletes the files of hosts that were killed. */
  private static void deleteAbandoned() throws IOException {
    for (Path directory : PrivateDirectory.list(TemporaryFiles.root(), DIRECTORY + "*")) {
      try {
        if (PrivateDirectory.isPrivate(directory) && Files.exists(directory.resolve("lock"))) {
          Optional<SettingsFile> abandoned = lock(directory);
          if (abandoned.isPresent()) {
            abandoned.get().delete();
          }
        }
      } catch (IOException e) {
        // Another host has deleted the directory.
      }
    }
  }

  private Config passedOn() {
    return transport(host)
        .withFallback(withoutDefaults(host.root(), ConfigFactory.defaultReference().root()));
  }

  /**
   * Removes the values that come from a reference.conf. Keeps those that were set to their default,
   * because a proc has other defaults than its host.
   */
  private static ConfigObject withoutDefaults(ConfigObject section, ConfigObject defaults) {
    ConfigObject rest = section;
    for (String key : defaults.keySet()) {
      ConfigValue value = section.get(key);
      if (value instanceof ConfigObject inner && defaults.get(key) instanceof ConfigObject config) {
        rest = rest.withValue(key, withoutDefaults(inner, config));
      } else if (value != null
          && value.equals(defaults.get(key))
          && "reference.conf".equals(value.origin().resource())) {
        rest = rest.withoutKey(key);
      }
    }
    return rest;
  }

  /**
   * Returns the settings of Artery's transport, and whether its peers may send code. A proc always
   * uses those of its host.
   */
  public static Config transport(Config node) {
    Config known = node.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
    return known
        .withOnlyPath("akka.remote.artery.transport")
        .withFallback(known.withOnlyPath("akka.remote.artery.ssl"))
        .withFallback(known.withOnlyPath("mesh.host.accept-code"));
  }

  /** Deletes the file. */
  @Override
  public synchronized void close() {
    try {
      if (file.isPresent()) {
        file.get().delete();
      }
    } catch (IOException e) {
      // The next host deletes it.
    }
    file = Optional.empty();
  }
}
