package io.rankmesh.protocol.host;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.Usage;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;

/**
 * Reply to {@link HostMessage.ReadUsage}.
 *
 * @param worlds the usage of the running ranks of each world. A local proc is part of one shared
 *     usage, and has a usage of its own for CPU and WAIT.
 */
public record HostUsage(Map<WorldId, List<Usage>> worlds) implements MeshSerializable {
  public HostUsage {
    worlds = Map.copyOf(worlds);
  }
}
