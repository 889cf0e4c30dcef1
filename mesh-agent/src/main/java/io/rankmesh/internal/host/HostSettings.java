package io.rankmesh.internal.host;

import com.typesafe.config.Config;
import io.rankmesh.internal.host.outputstore.OutputSettings;
import io.rankmesh.internal.os.PortRange;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.settings.ProcStartTimeout;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.subprocess.environment.JvmCommand;
import io.rankmesh.topology.Labels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings of a host, from the section {@code mesh.host}.
 *
 * @param exitTimeout time that a proc with actors gets in addition to its grace period
 * @param procStartTimeout time within which a running proc must join; 0: unlimited
 * @param stderrTailLines number of stderr lines in the report of an exit
 * @param output where and how long the output of processes is kept
 * @param endedProcs number of exited procs that are kept
 * @param outputTimeout time for which processes wait while the host's output is blocked
 * @param labels labels of every proc on the host
 * @param jvmOptions options of every JVM proc
 * @param concurrentStarts maximum number of JVM procs that start at the same time
 * @param sharedArchive class data archive of JVM procs
 * @param ports the rendezvous ports of programs
 * @param concurrentPreparations maximum number of ranks of services that are prepared at the same
 *     time
 * @param serviceMemory the bytes that the ranks of all services may take
 */
public record HostSettings(
    Duration exitTimeout,
    Duration procStartTimeout,
    int stderrTailLines,
    OutputSettings output,
    int endedProcs,
    Duration outputTimeout,
    Labels labels,
    List<String> jvmOptions,
    int concurrentStarts,
    Optional<Path> sharedArchive,
    PortRange ports,
    int concurrentPreparations,
    long serviceMemory) {
  /**
   * Reads {@code mesh.host}.
   *
   * @param root the whole configuration of the actor system
   * @throws IllegalArgumentException if a value is invalid; the message contains its path
   */
  public static HostSettings from(Config root) {
    Settings in = Settings.at(root, "mesh.host");
    return new HostSettings(
        in.duration("advanced.exit-timeout"),
        ProcStartTimeout.from(root),
        in.integer("advanced.stderr-tail-lines", 0, 10_000),
        OutputSettings.from(root),
        in.integer("advanced.max-exited-procs", 0, 100_000),
        in.duration("advanced.output-timeout"),
        in.labels("labels"),
        in.texts("jvm.options"),
        concurrentStarts(in.integer("advanced.concurrent-jvm-starts", 0, 10_000)),
        in.optionalPath("jvm.shared-archive"),
        PortRange.from(root).orElse(PortRange.DEFAULT),
        in.integer("concurrent-preparations", 1, 10_000),
        in.bytesOrPercent("service-memory", Runtime.getRuntime().maxMemory()));
  }

  /** Returns what this host offers to services. */
  public HostResources resources() {
    return new HostResources(
        Optional.ofNullable(labels.entries().get("zone")).filter(zone -> !zone.isEmpty()),
        serviceMemory);
  }

  private static int concurrentStarts(int configured) {
    return configured == 0 ? Runtime.getRuntime().availableProcessors() : configured;
  }

  /** Returns the command that runs {@code mainClass} as a proc. */
  JvmCommand jvmCommand(List<Path> classPath, String mainClass) {
    // If the file is missing, the JVM does not use its own default archive either.
    return JvmCommand.ofThisJvm(
        classPath, mainClass, jvmOptions, sharedArchive.filter(HostSettings::isUsable));
  }

  /**
   * Returns whether a class data archive exists and is safe to load. The user's cache must still be
   * private, because another user may have recreated it after a deletion.
   */
  private static boolean isUsable(Path archive) {
    try {
      if (archive.startsWith(PrivateDirectory.ofUserCache())) {
        PrivateDirectory.createCache(PrivateDirectory.ofUserCache());
      }
      return Files.isRegularFile(archive);
    } catch (IOException notPrivate) {
      return false;
    }
  }
}
