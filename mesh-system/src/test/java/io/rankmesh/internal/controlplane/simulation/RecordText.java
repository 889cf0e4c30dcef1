package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.system.WorldRequest;

/** Formats records and effects briefly. */
final class RecordText {
  private RecordText() {}

  static Object of(WorldRecord record) {
    return record instanceof WorldRecord.Created created ? new Short(created) : record;
  }

  static Object of(WorldRequest request) {
    return new ShortRequest(request);
  }

  static Object of(Effect effect) {
    return effect instanceof Effect.SpawnProcs spawn ? new ShortSpawn(spawn) : effect;
  }

  private record ShortRequest(WorldRequest request) {
    @Override
    public String toString() {
      return request.toString().replaceAll("x{100,}", "...");
    }
  }

  private record ShortSpawn(Effect.SpawnProcs spawn) {
    @Override
    public String toString() {
      return "SpawnProcs " + spawn.procs() + " on " + spawn.host().node();
    }
  }

  private record Short(WorldRecord.Created world) {
    @Override
    public String toString() {
      return world.world()
          + " "
          + world
              .toString()
              .replaceAll("request=WorldRequest.*?owner=[^]]*]", "shape=" + world.request().shape())
              .replaceAll("HostNode\\[node=akka://m@(\\w+).*?mesh-host#(\\d+)]", "$1#$2")
              .replaceAll(", \\w+=(\\[]|Optional.empty)", "");
    }
  }
}
