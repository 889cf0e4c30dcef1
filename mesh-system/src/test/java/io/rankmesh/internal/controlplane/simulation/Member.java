package io.rankmesh.internal.controlplane.simulation;

/** A node as a member of the cluster. */
final class Member {
  final Node node;

  /** Whether it has asked to leave the cluster. */
  boolean isLeaving;

  private final long detection;
  private final long removal;
  private long silentSince = -1;
  private long unreachableSince = -1;

  Member(Node node, VirtualClock clock) {
    this.node = node;

    this.detection = clock.between(Times.DETECTION_LEAST, Times.DETECTION_MOST);
    this.removal = clock.between(Times.REMOVAL_LEAST, Times.REMOVAL_MOST);
  }

  /** Returns whether the reachability of the node has changed. */
  void look(boolean hasHeartbeat, long now) {
    if (hasHeartbeat) {
      silentSince = -1;
      unreachableSince = -1;
    } else if (silentSince < 0) {
      silentSince = now;
    } else if (unreachableSince < 0 && now - silentSince >= detection) {
      unreachableSince = now;
    }
  }

  boolean isUnreachable() {
    return unreachableSince >= 0;
  }

  boolean isToBeRemoved(long now) {
    return isUnreachable() && now - unreachableSince >= removal;
  }

  /** Returns the silence after which the node counts as unreachable. */
  long detection() {
    return detection;
  }

  boolean isVoter() {
    return node.role.isControlPlane();
  }
}
