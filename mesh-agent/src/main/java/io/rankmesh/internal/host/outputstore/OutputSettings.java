package io.rankmesh.internal.host.outputstore;

import com.typesafe.config.Config;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.internal.settings.Settings;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings {@code mesh.host.output}.
 *
 * @param directory contains the spool files
 * @param spoolBytes size of the spool of each process
 * @param retention how long unread output waits for a reader that is gone
 * @param shutdownTimeout how long a host that shuts down waits for readers
 */
public record OutputSettings(
    Path directory, long spoolBytes, Duration retention, Duration shutdownTimeout) {
  public static OutputSettings from(Config root) {
    Settings in = Settings.at(root, "mesh.host.output");

    return new OutputSettings(
        in.optionalPath("directory").orElseGet(TemporaryFiles::directory),
        in.bytes("spool-size", 32 * 1024, 1L << 40),
        in.positiveDuration("retention"),
        in.duration("shutdown-timeout"));
  }
}
