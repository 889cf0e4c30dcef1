package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.FailedActor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The parts of one world that have changed since the last update to subscribers. Ignores changes
 * while the world stops: the stop causes most of them, and the world's final state reports any
 * failures.
 */
public final class Unpublished {
  private final MeshState mesh;
  private final WorldState world;
  private Map<Integer, List<FailedActor>> ranks = new TreeMap<>();
  private boolean hasStatus;

  Unpublished(MeshState mesh, WorldState world) {
    this.mesh = mesh;
    this.world = world;
  }

  /** Marks a rank whose state or health has changed, or whose actors have failed. */
  public void rank(int rank, FailedActor... failed) {
    if (mesh.markUnpublished(world)) {
      Collections.addAll(ranks.computeIfAbsent(rank, first -> new ArrayList<>()), failed);
    }
  }

  /** Includes the world's status and problems in the next update to subscribers. */
  public void status() {
    hasStatus |= mesh.markUnpublished(world);
  }

  /** Returns the marked ranks in order, each with its new failures, and unmarks them. */
  public Map<Integer, List<FailedActor>> takeRanks() {
    Map<Integer, List<FailedActor>> taken = ranks;
    ranks = new TreeMap<>();
    return taken;
  }

  /** Returns whether the status is marked, and unmarks it. */
  public boolean takeStatus() {
    boolean wasMarked = hasStatus;
    hasStatus = false;
    return wasMarked;
  }
}
