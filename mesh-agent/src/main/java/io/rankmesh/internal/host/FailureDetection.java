package io.rankmesh.internal.host;

import com.typesafe.config.Config;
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

  /** Reads the limits from the settings of Akka Cluster. */
  public static FailureDetection from(Config root) {
    Config cluster = root.getConfig("akka.cluster");
    Duration unreachable = cluster.getDuration("failure-detector.acceptable-heartbeat-pause");
    Duration stable = cluster.getDuration("split-brain-resolver.stable-after");
    return new FailureDetection(unreachable, unreachable.plus(stable));
  }

  /** Returns the interval at which the host checks its procs. */
  Duration interval() {
    return unreachableAfter.dividedBy(CHECKS);
  }
}
