package io.rankmesh.protocol.system;

import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.WorldId;
import java.util.List;

/** Reply to a query for the health of a world. */
public sealed interface WorldSupervisionReply extends ProtocolMessage {
  /** The world is not supervised because it is unknown or a world of hosts. */
  record NotSupervised(WorldId world) implements WorldSupervisionReply {}

  /**
   * The unhealthy procs of the world, in rank order. An empty list means that all procs are
   * healthy.
   */
  record Supervised(WorldId world, List<ProcSupervisionState> unhealthy)
      implements WorldSupervisionReply {}
}
