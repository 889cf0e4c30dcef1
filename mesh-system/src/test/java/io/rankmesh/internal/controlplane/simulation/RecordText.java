package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.system.WorldRecord;

/** Formats records and effects briefly. */
final class RecordText {
  private RecordText() {}

  static Object of(WorldRecord record) {
    return record instanceof WorldRecord.Created created ? new Short(created) : record;
  }

  static Object of(Effect effect) {
    return effect instanceof Effect.SpawnProcs spawn ? new ShortSpawn(spawn) : effect;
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
          + " of "
          + world.request()
          + " is "
          + world.status()
          + ", hosts "
          + world.hosts().stream().map(h -> h.rank() + "=" + h.host().node()).toList()
          + ", starts "
          + world.ranks()
          + ", goal "
          + world.goal()
          + ", deaths "
          + world.deaths()
          + ", eviction "
          + world.evictionAt()
          + ", ending "
          + world.ending();
    }
  }
}
