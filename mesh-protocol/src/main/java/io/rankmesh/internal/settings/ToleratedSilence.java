package io.rankmesh.internal.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Reads {@code mesh.tolerated-silence}, from which every timeout that can end work is derived. */
public final class ToleratedSilence {
  private static final String PAUSE = "akka.cluster.failure-detector.acceptable-heartbeat-pause";
  private static final String STABLE_AFTER = "akka.cluster.split-brain-resolver.stable-after";
  private static final String MARGIN = "akka.cluster.down-removal-margin";

  private ToleratedSilence() {}

  /**
   * Returns how long a node, proc or client may be silent without losing work. That is the setting,
   * or the time in which Akka Cluster replaces a silent node, whichever is longer.
   *
   * @throws IllegalArgumentException if the setting is invalid; the message names its path
   */
  public static Duration from(Config root) {
    Duration setting = Settings.at(root, "mesh").positiveDuration("tolerated-silence");
    if (!root.hasPath(PAUSE) || !root.hasPath(STABLE_AFTER) || !root.hasPath(MARGIN)) {
      return setting; // Akka Cluster is not on the class path
    }
    Duration stableAfter = root.getDuration(STABLE_AFTER);
    Duration margin = root.getString(MARGIN).equals("off") ? stableAfter : root.getDuration(MARGIN);
    Duration takeover = root.getDuration(PAUSE).plus(stableAfter).plus(margin);
    return Collections.max(List.of(setting, takeover));
  }

  /**
   * Returns a multiple of the tolerated silence, for a timeout that must outlast it.
   *
   * @param minimum the time that the timed work may need without any disturbance
   */
  public static Duration times(double factor, Config root, Duration minimum) {
    Duration multiple = Duration.ofMillis(Math.round(factor * from(root).toMillis()));
    return Collections.max(List.of(minimum, multiple));
  }
}
