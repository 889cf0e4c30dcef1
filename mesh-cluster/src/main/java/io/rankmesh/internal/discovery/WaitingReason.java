package io.rankmesh.internal.discovery;

import java.util.List;
import java.util.Optional;

/**
 * Explains why a node is not up yet.
 *
 * @param self address of the node
 * @param isControlPlane whether it is a control plane node of a standalone mesh
 * @param isRestarted whether the node's store has the state of a mesh
 */
record WaitingReason(
    String self, boolean isControlPlane, boolean isRestarted, DiscoverySettings settings) {

  private static final String REJOIN =
      "A restarted node also waits while a member is unreachable, which the members' logs then name";

  /** Returns whether a single listed node that does not reply can keep this node waiting. */
  boolean needsAllNodes() {
    return settings.source().isPresent() || (isControlPlane && settings.seeds().contains(self));
  }

  /** Returns the reason if the control plane nodes can't be looked up. */
  String lookupFailed(String problem) {
    return goal() + "; " + problem;
  }

  /**
   * Returns why this node is waiting, if other nodes do not reply or the discovered list is
   * incomplete.
   *
   * @param listed the seeds, or the nodes that were discovered
   * @param silence the nodes that do not reply, with cause and remedy
   */
  Optional<String> fault(List<String> listed, Optional<String> silence) {
    if (settings.source().isEmpty()) {
      return silence.map(nodes ->
          needsAllNodes()
              ? goal() + "; no reply from " + nodes + remedy()
              : "waiting for " + nodes);
    }
    String lists = goal() + "; " + settings.source().get() + " lists ";
    String all = String.join(", ", listed);
    if (isControlPlane && !listed.contains(self)) {
      return Optional.of(
          "%s%s, but not this node, %s. Correct the list, or --bind and --port"
              .formatted(lists, all, self));
    }
    if (silence.isPresent()) {
      return Optional.of(lists + silence.get() + remedy());
    }
    if (!isControlPlane || listed.size() >= settings.nodes()) {
      return Optional.empty();
    }
    String only = lists + "only " + all;
    return Optional.of(
        isRestarted || listed.size() % 2 == 0
            ? only + remedy()
            : "%s. If the mesh has no other control plane nodes, start them with --nodes %d"
                .formatted(only, listed.size()));
  }

  /** Returns the reason if the node is not a member, although other nodes reply. */
  String noCluster() {
    String reason =
        "waiting for a cluster that admits it; a new mesh needs all control plane nodes, and an"
            + " existing one a majority of them. "
            + REJOIN;
    if (settings.source().isPresent()) {
      return "%s. This node must also reach their management ports (their ports plus %d)"
          .formatted(reason, settings.managementPortOffset());
    }
    if (settings.seeds().stream().allMatch(self::equals)) {
      return "waiting for its former members, to rejoin their cluster if it still exists. "
          + REJOIN;
    }
    return isControlPlane
        ? reason + ". Each control plane node must list all of them as seeds, including itself"
        : reason;
  }

  /** Returns the reason if the node has joined a cluster, which has these unreachable nodes. */
  String notAdmitted(List<String> unreachable) {
    if (!unreachable.isEmpty()) {
      return "waiting until its cluster admits it, which needs %s to return or to be removed"
          .formatted(String.join(" and ", unreachable));
    }
    String reason =
        "waiting until its cluster admits it, which needs a majority of the control plane nodes";
    return isControlPlane && settings.source().isEmpty() && settings.seeds().isEmpty()
        ? "%s; start all %d of them, each with the addresses of all as --seed"
            .formatted(reason, settings.nodes())
        : reason;
  }

  private String goal() {
    return isControlPlane
        ? "waiting for a cluster, or for %s control plane nodes (%d) to create one"
            .formatted(isRestarted ? "a majority of the" : "all", settings.nodes())
        : "waiting for the control plane";
  }

  private String remedy() {
    return isRestarted ? ". If most of them are lost for good, see `mesh restore --help`" : "";
  }
}
