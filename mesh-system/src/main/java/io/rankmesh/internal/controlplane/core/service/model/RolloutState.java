package io.rankmesh.internal.controlplane.core.service.model;

import io.rankmesh.service.WaitReason;
import java.util.Optional;

/** How the set of nodes is changing. */
public enum RolloutState {
  /** All nodes have one version, and none is coming or going. */
  STABLE,
  /** All nodes have one version, and one has just arrived, so that more may follow. */
  JOINING,
  /** All nodes have one version, and one is shutting down. */
  LEAVING,
  /** Versions are mixed, and stay so for now, as with a canary. */
  MIXED,
  /** Versions are mixed, and nodes are coming, going or starting their first ranks. */
  UPDATING,
  /** Versions are mixed, and no node has taken the place of the last one that went. */
  PAUSED;

  public boolean hasMixedVersions() {
    return this == MIXED || this == UPDATING || this == PAUSED;
  }

  /** Returns why the set of nodes is expected to change soon, if it is. */
  public Optional<WaitReason> expectedChange() {
    return switch (this) {
      case STABLE, MIXED, PAUSED -> Optional.empty();
      case JOINING -> Optional.of(WaitReason.NODE_JOINED);
      case LEAVING -> Optional.of(WaitReason.NODE_LEAVING);
      case UPDATING -> Optional.of(WaitReason.UPDATE_IN_PROGRESS);
    };
  }
}
