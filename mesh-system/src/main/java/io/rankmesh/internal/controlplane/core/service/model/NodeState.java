package io.rankmesh.internal.controlplane.core.service.model;

/** How far a node is trusted with the ranks of one service. */
public enum NodeState {
  /** It is not ready, and has no ranks. */
  NEW,
  /** It is not ready, and its first ranks are on their way. */
  STARTING,
  /** It is not ready, because starts have failed on it. */
  REJECTED,
  READY,
  /** It is ready, but starts have failed on it since. */
  SUSPECT,
  /** One of its loads is overdue. */
  HANGING;

  /** Returns whether nothing suggests that a rank would not start on the node. */
  public boolean isHealthy() {
    return this == NEW || this == STARTING || this == READY;
  }

  public boolean isReady() {
    return this == READY || this == SUSPECT;
  }

  public boolean hasFailedStarts() {
    return this == REJECTED || this == SUSPECT;
  }
}
