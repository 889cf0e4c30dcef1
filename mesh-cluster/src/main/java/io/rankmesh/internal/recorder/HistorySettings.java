package io.rankmesh.internal.recorder;

import com.typesafe.config.Config;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.Values;
import java.time.Duration;
import java.util.Optional;

/**
 * The {@code mesh.history} settings.
 *
 * @param sampleInterval empty if usage is not sampled
 */
record HistorySettings(Optional<Duration> sampleInterval, int maxFinishedWorlds, long maxBytes) {

  static HistorySettings from(Config root) {
    Settings in = Settings.at(root, "mesh.history");
    return new HistorySettings(
        Values.isOff(in.text("sample-interval"))
            ? Optional.empty()
            : Optional.of(in.positiveDuration("sample-interval")),
        in.integer("max-finished-worlds", 0, 10_000),
        in.bytes("max-memory", 1 << 20, Long.MAX_VALUE));
  }
}
