package io.rankmesh.internal.code;

import com.typesafe.config.Config;
import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.ToleratedSilence;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Settings for the code of applications, from the section {@code mesh.code}.
 *
 * @param cache parent directory of the {@link ContentStore}, which no other machine uses
 * @param cacheBytes maximum size of the jars on one node
 * @param transferTimeout how long a transfer may make no progress
 */
public record CodeSettings(Path cache, long cacheBytes, Duration transferTimeout) {
  /**
   * Reads {@code mesh.code}.
   *
   * @param root the whole configuration of the actor system
   * @throws IllegalArgumentException if a value is invalid; the message contains its path
   */
  public static CodeSettings from(Config root) {
    Settings in = Settings.at(root, "mesh.code");

    return new CodeSettings(
        in.optionalPath("cache-directory")
            .orElseGet(() -> PrivateDirectory.ofUserCache().resolve("code"))
            .resolve(Platform.MACHINE),
        in.bytes("cache-size", 1, Long.MAX_VALUE),
        transferTimeout(root));
  }

  /**
   * Returns the places for each {@link RankDirectory}, of which a host uses the first that it can
   * write. None is a cache, which users may delete. A container may have no state directory or no
   * home.
   */
  public static List<Path> rankDirectories(Config root, Map<String, String> variables) {
    Optional<Path> chosen = Settings.at(root, "mesh.code").optionalPath("rank-directory");
    if (chosen.isPresent()) {
      return List.of(chosen.get());
    }
    String home = variables.getOrDefault("HOME", System.getProperty("user.home"));
    return Stream.of(
            Path.of(variables.getOrDefault("XDG_STATE_HOME", ""), "rankmesh", "ranks"),
            Path.of(home, ".local", "state", "rankmesh", "ranks"),
            TemporaryFiles.directory()
                .toAbsolutePath()
                .resolve("rankmesh-ranks-" + PrivateDirectory.user()))
        .filter(Path::isAbsolute)
        .toList();
  }

  /** Returns how long a transfer may make no progress. */
  public static Duration transferTimeout(Config root) {
    return ToleratedSilence.times(1, root, Duration.ofSeconds(30));
  }

  /** Returns these settings with another directory. */
  public CodeSettings withCache(Path directory) {
    return new CodeSettings(directory, cacheBytes, transferTimeout);
  }

  /**
   * Returns the address on which a node listens, if other machines can connect to it without a
   * trusted certificate. Looks up the address, so call this method on a thread that may block.
   */
  public static Optional<String> exposure(Config root) {
    return CodePolicy.isMutualTls(root) || Addresses.listensOnLoopback(root)
        ? Optional.empty()
        : Optional.of("listens on " + Addresses.listensOn(root) + " without mutual TLS");
  }
}
