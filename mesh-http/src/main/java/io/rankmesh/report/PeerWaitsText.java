package io.rankmesh.report;

import io.rankmesh.actor.PeerWait;
import io.rankmesh.admin.RankActivity;
import io.rankmesh.stacks.PeerWaits;
import io.rankmesh.topology.RankSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/**
 * Describes the part of some ranks in collectives and receives, in a few words for any number of
 * ranks and groups.
 *
 * @param full whether long lists of ranks are written out
 */
record PeerWaitsText(PeerWaits peers, boolean full) {
  /** Longer lists of awaited ranks are only counted. These ranks have entries of their own. */
  private static final int RANKS_LENGTH = 40;

  /** Returns the call in which these ranks wait for peers. */
  Optional<String> call(RankActivity group) {
    return calls(peers.calls(group));
  }

  Optional<RankSet> awaitedRanks(RankActivity group) {
    return Optional.of(peers.awaitedRanks(group)).filter(ranks -> !ranks.isEmpty());
  }

  /** Returns text such as {@code barrier() for rank 2}. */
  Optional<String> callAndRanks(RankActivity group) {
    return call(group)
        .map(call -> call + awaitedRanks(group).map(ranks -> " for " + text(ranks)).orElse(""));
  }

  private String text(RankSet ranks) {
    if (!full && ranks.toString().length() > RANKS_LENGTH) {
      return ranks.size() + " ranks";
    }
    return (ranks.size() == 1 ? "rank " : "ranks ") + ranks;
  }

  /** Returns the collective that peers wait in, and that these ranks have not entered. */
  Optional<String> notEntered(RankActivity group) {
    List<PeerWait.Collective> collectives = peers.notEntered(group);
    LongSummaryStatistics numbers =
        collectives.stream().mapToLong(PeerWait.Collective::number).summaryStatistics();
    String last = numbers.getMax() == numbers.getMin() ? "" : " to " + numbers.getMax();
    return calls(collectives).map(calls -> calls + ", collective " + numbers.getMin() + last);
  }

  private static Optional<String> calls(List<? extends PeerWait> waits) {
    List<String> calls = waits.stream().map(PeerWait::call).distinct().toList();
    int others = calls.size() - 1;
    String more = others == 1 ? " and 1 other call" : " and " + others + " other calls";
    return calls.stream().findFirst().map(first -> others == 0 ? first : first + more);
  }
}
