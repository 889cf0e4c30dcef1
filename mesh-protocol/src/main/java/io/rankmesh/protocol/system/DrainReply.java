package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Refusal;
import java.util.List;

/** Reply to DrainHost. */
public sealed interface DrainReply extends MeshSerializable {
  /**
   * The host is being drained.
   *
   * @param node address of the host
   * @param remaining the ranks that are still on the host, with their progress; some of them if
   *     there are many
   */
  record Draining(String node, List<String> remaining) implements DrainReply {
    /** Limits the size of the message. */
    public static final int MAX_LINES = 50;

    public Draining {
      remaining = List.copyOf(remaining);
    }
  }

  /** No host is being drained at this address: it has shut down, or the drain was cancelled. */
  record NotDraining(boolean isRunning) implements DrainReply {}

  /** The request was refused. Nothing has changed. */
  record Refused(Refusal refusal) implements DrainReply {}
}
