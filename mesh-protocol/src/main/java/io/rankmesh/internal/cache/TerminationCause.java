package io.rankmesh.internal.cache;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;

/** Why a world has terminated, together with all its procs and actors. */
public sealed interface TerminationCause {
  /** The world was stopped on request, and had no failures. */
  TerminationCause STOPPED = new Stopped(WorldProblems.none());

  /** Returns the rest of a sentence about the world, such as {@code was stopped}. */
  String how();

  /** The world was stopped on request. */
  record Stopped(WorldProblems causes) implements TerminationCause {
    @Override
    public String how() {
      return "was stopped";
    }
  }

  /** The control plane has removed the world. */
  record Evicted(WorldProblems causes) implements TerminationCause {
    @Override
    public String how() {
      return "was evicted: " + String.join("; ", causes.lines());
    }
  }

  /**
   * The world no longer exists, and the control plane does not know why.
   *
   * @param isMeshReplaced whether that control plane belongs to another mesh than the world did
   */
  record Forgotten(boolean isMeshReplaced) implements TerminationCause {
    @Override
    public String how() {
      return isMeshReplaced
          ? "no longer exists, because a new or restored mesh has replaced its mesh"
          : "no longer exists";
    }
  }

  /** This client has given up on the control plane. The world may still run. */
  record Unobservable(String why) implements TerminationCause {
    @Override
    public String how() {
      return "can't be observed: " + why;
    }
  }

  /** Returns the cause according to the last event of a world. */
  static TerminationCause of(WorldEvent.Change last) {
    return last instanceof WorldEvent.Evicted evicted
        ? new Evicted(evicted.causes())
        : new Stopped(((WorldEvent.Stopped) last).causes());
  }
}
