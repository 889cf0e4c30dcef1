package io.rankmesh.admin;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.WorldId;
import java.util.List;

/**
 * What has happened in a world, and the resources that it has used over time. The size is bounded,
 * regardless of the number of ranks and the age of the world.
 *
 * @param entries ordered by their beginning
 * @param omitted number of entries that were discarded to bound the size
 * @param series one for each measure that has samples
 */
public record WorldTimeline(
    WorldId world, List<TimelineEntry> entries, int omitted, List<Series> series)
    implements MeshSerializable {

  public WorldTimeline {
    entries = List.copyOf(entries);
    series = List.copyOf(series);
  }
}
