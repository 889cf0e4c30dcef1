package io.rankmesh.internal.telemetry;

import io.rankmesh.topology.WorldId;

/** A service as one node sees it now. Its methods are thread-safe, and send no message. */
public interface ObservedService {
  /** What the member on a rank does, according to the control plane's latest report. */
  enum MemberState {
    SERVING,
    LOADING,
    /** The member keeps failing to start, or is stuck while it should stop. */
    FAILING,
    /** Its rank is not running, or its node is unreachable. */
    MISSING
  }

  WorldId id();

  /** Returns the number of ranks. */
  int size();

  MemberState state(int rank);

  /**
   * Returns how many messages this node has sent to the member on a rank that are not yet known to
   * have been delivered.
   */
  int waitingMessages(int rank);
}
