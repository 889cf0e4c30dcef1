package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.protocol.host.ClusterNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** One JVM. Those of control planes and hosts are members of the cluster. */
final class Node {
  /** The role of a node. */
  enum Role {
    CONTROL_PLANE,
    HOST,
    /** The usual node of an application, which is a host and a control-plane node. */
    BOTH,
    PROC;

    boolean isHost() {
      return this == HOST || this == BOTH;
    }

    boolean isControlPlane() {
      return this == CONTROL_PLANE || this == BOTH;
    }
  }

  final ClusterNode id;
  final Role role;

  /** The machine of the node. Nodes on one machine always reach each other. */
  final String place;

  /** Whether its exit is known without waiting for its lease to expire. */
  boolean isExitVisible;

  private final VirtualClock clock;
  private final List<Runnable> atEnd = new ArrayList<>();

  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private boolean alive = true;
  private boolean paused;
  private long removedAt = -1;
  private long disturbedAt = Long.MIN_VALUE / 2;

  Node(VirtualClock clock, ClusterNode id, Role role, String place) {
    this.clock = clock;
    this.id = id;
    this.role = role;
    this.place = place;
  }

  boolean isAlive() {
    return alive;
  }

  boolean isRunning() {
    return alive && !paused;
  }

  boolean isPaused() {
    return alive && paused;
  }

  /** Runs the task immediately, or when a paused node resumes. An ended node never runs it. */
  void run(Runnable task) {
    if (alive && paused) {
      waiting.add(task);
    } else if (alive) {
      task.run();
    }
  }

  void later(long millis, Runnable task) {
    clock.in(millis, () -> run(task));
  }

  void pause() {
    paused = true;
    disturbed();
  }

  /** Resumes the node. Waiting tasks run first, in order. */
  void wake() {
    paused = false;
    disturbed();
    while (alive && !paused && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }

  void end() {
    if (alive) {
      alive = false;
      waiting.clear();
      if (role != Role.PROC) {
        clock.say("%s ends", this);
      }
      atEnd.forEach(Runnable::run);
    }
  }

  void atEnd(Runnable task) {
    atEnd.add(task);
  }

  /** The node is no longer a member of the cluster. */
  void removed() {
    disturbed();
    removedAt = clock.now();
  }

  boolean wasRemoved() {
    return removedAt >= 0;
  }

  long removedAt() {
    return removedAt;
  }

  /** The node was paused or disconnected, so others may consider it lost. */
  void disturbed() {
    disturbedAt = clock.now();
  }

  long disturbedAt() {
    return disturbedAt;
  }

  @Override
  public String toString() {
    return place + "#" + id.uid();
  }
}
