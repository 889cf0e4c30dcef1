package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.RankSet;

/** Reply to RestartRanks. */
public sealed interface RestartReply extends MeshSerializable {
  /**
   * The ranks are being restarted, or have been restarted by an earlier copy of the request.
   *
   * @param ranks all ranks that restart. In a world that restarts jointly, these are all its ranks.
   * @param restartsLost whether the world restarts a rank that is lost again
   */
  record Restarting(RankSet ranks, boolean restartsLost) implements RestartReply {}

  /** No rank is restarted. */
  record Refused(Refusal refusal) implements RestartReply {}
}
