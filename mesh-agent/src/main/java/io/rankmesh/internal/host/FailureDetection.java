package io.rankmesh.internal.host;

import com.typesafe.config.Config;
import io.rankmesh.internal.settings.ToleratedSilence;
import java.time.Duration;

/**
 * How long a host may be silent before the cluster considers it lost. The host applies the same
 * limits to its JVM procs.
 *
 * @param unreachableAfter duration of silence after which a node counts as unreachable
 * @param removedAfter minimum duration of silence after which a node is removed; its ranks then
 *     start elsewhere
 */
public record FailureDetection(Duration unreachableAfter, Duration removedAfter) {
  private static final int CHECKS = 2;

  /** Reads the limits from Akka Cluster's failure detector and the tolerated silence. */
  public static FailureDetection from(Config root) {
    return new FailureDetection(
        root.getDuration("akka.cluster.failure-detector.acceptable-heartbeat-pause"),
        ToleratedSilence.from(root));
  }

  /** Returns the interval at which the host checks its procs. */
  Duration interval() {
    return unreachableAfter.dividedBy(CHECKS);
  }
}
