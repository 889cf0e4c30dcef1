package io.rankmesh.internal.history;

import io.rankmesh.topology.RankSet;
import java.util.BitSet;

/** Operations on sets of ranks that are fast enough to run for each rank in each sample. */
final class RankSets {
  private RankSets() {}

  /** Returns the lowest rank of a set that is not empty. */
  static int first(RankSet ranks) {
    return ranks.runs().get(0);
  }

  /** Returns the highest rank plus 1. */
  static int end(RankSet ranks) {
    return ranks.runs().size() == 2 ? first(ranks) + ranks.runs().get(1) : ranks.end();
  }

  static BitSet bits(RankSet ranks) {
    BitSet bits = new BitSet();
    ranks.stream().forEach(bits::set);
    return bits;
  }
}
