package io.rankmesh.internal.discovery;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.host.ClusterNode;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which of two clusters of an application gives way if each has a mesh
 * (docs/adr/forming-a-cluster.md). Their sizes change, so two judges could disagree and end both.
 * Only one of their representatives therefore judges, and it keeps to its first verdict. Not
 * thread-safe.
 */
public final class Precedence {
  /** Size comes first, so that a forgotten process can't end a healthy cluster. */
  private static final Comparator<Standing> ORDER =
      Comparator.comparingInt(Standing::size).thenComparing(Standing::age);

  private final Map<ClusterNode, Verdict> verdicts = new HashMap<>();

  /**
   * What a cluster with a mesh says about itself.
   *
   * @param representative its oldest control plane node
   * @param members the uids of all its nodes
   * @param size how many of them are up and reachable
   * @param age how long the representative has had the mesh, which needs no common clock
   */
  @JsonTypeName("rivals.standing")
  record Standing(ClusterNode representative, List<Long> members, int size, Duration age) {
    Standing {
      members = List.copyOf(members);
    }

    /** Returns false while the cluster's resolver may still down it. */
    boolean settled() {
      return size == members.size();
    }
  }

  /** The cluster of {@code loser} must give way. */
  record Verdict(ClusterNode loser, String reason) {}

  Precedence() {}

  /** Returns whether this representative judges, rather than the other. */
  static boolean isJudge(ClusterNode self, ClusterNode other) {
    return self.address().compareTo(other.address()) < 0;
  }

  /**
   * Returns which cluster gives way. Empty if they share a node: they are then two views of one
   * cluster, and a matter for its split brain resolver. Empty also until both are settled, or the
   * winner could be downed too.
   */
  Optional<Verdict> judge(Standing own, Standing other) {
    if (!own.settled() || !other.settled() || !Collections.disjoint(own.members, other.members)) {
      return Optional.empty();
    }
    return Optional.of(
        verdicts.computeIfAbsent(
            other.representative,
            _ -> ORDER.compare(own, other) >= 0 ? verdict(own, other) : verdict(other, own)));
  }

  private static Verdict verdict(Standing winner, Standing loser) {
    String why =
        winner.size > loser.size
            ? "has more nodes (%d against %d)".formatted(winner.size, loser.size)
            : "has as many nodes, and is older";
    return new Verdict(
        loser.representative,
        ("all nodes of this cluster are stopping, because the seed nodes have formed two clusters,"
                + " and ranks may have run in both. The cluster of %s stays, because it %s. Start"
                + " this node again, so that it joins that cluster")
            .formatted(winner.representative.address(), why));
  }
}
