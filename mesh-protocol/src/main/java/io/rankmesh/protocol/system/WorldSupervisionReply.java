package io.rankmesh.protocol.system;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.WorldId;
import java.util.List;

/** Reply to a query for the health of a world. */
@JsonTypeName("world-supervision-reply")
public sealed interface WorldSupervisionReply extends ProtocolMessage {
  /** The world is not supervised because it is unknown or a world of hosts. */
  @JsonTypeName("world-supervision-reply.not-supervised")
  record NotSupervised(WorldId world) implements WorldSupervisionReply {}

  /**
   * The unhealthy procs of the world, in rank order. An empty list means that all procs are
   * healthy.
   */
  @JsonTypeName("world-supervision-reply.supervised")
  record Supervised(WorldId world, List<ProcSupervisionState> unhealthy)
      implements WorldSupervisionReply {}
}
