package io.rankmesh.admin;

import io.rankmesh.topology.RankSet;
import java.util.Map;

/**
 * One sample of the resources that ranks use.
 *
 * @param ranks the local procs of a host if {@code isShared}; else ranks that each have these
 *     values
 * @param isShared whether the values are those of a host's JVM, which the ranks share with each
 *     other and with the host
 * @param values the measures that are known, in the units of {@link Measure}
 */
public record Usage(RankSet ranks, boolean isShared, Map<Measure, Double> values) {

  public Usage {
    values = Map.copyOf(values);
  }
}
