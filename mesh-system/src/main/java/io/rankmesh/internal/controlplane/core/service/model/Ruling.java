package io.rankmesh.internal.controlplane.core.service.model;

import io.rankmesh.service.WaitReason;

/** The answer to the question whether a rank may start or move. */
public sealed interface Ruling {
  Ruling YES = new Yes();

  record Yes() implements Ruling {
    @Override
    public boolean isYes() {
      return true;
    }
  }

  /** An answer that holds up a rank, and whose reason operators see. */
  sealed interface Objection extends Ruling {
    WaitReason reason();

    @Override
    default boolean isYes() {
      return false;
    }
  }

  /** Not now, but the obstacle will go away by itself. A leaving node waits for that. */
  record Wait(WaitReason reason) implements Objection {}

  /** Not until the cluster changes. Requests to a rank that all hosts refuse fail at once. */
  record No(WaitReason reason) implements Objection {}

  /**
   * The move would not serve its purpose. Only a rank that has a place gets this answer, so nothing
   * waits, and operators are not told.
   */
  record Declined(String reason) implements Ruling {
    @Override
    public boolean isYes() {
      return false;
    }
  }

  boolean isYes();

  /** Returns whether an answer is neither yes nor a wait. */
  static boolean isRefusal(Ruling ruling) {
    return ruling instanceof No || ruling instanceof Declined;
  }
}
