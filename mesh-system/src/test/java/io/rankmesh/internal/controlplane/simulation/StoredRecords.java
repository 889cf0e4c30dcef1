package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.topology.WorldId;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The records on one control-plane node, as written by one control plane. The newer version
 * replaces the older one as a whole.
 *
 * @param revision number of changes in this epoch
 */
record StoredRecords(Epoch epoch, long revision, Map<WorldId, WorldRecord> worlds) {
  static final StoredRecords NONE = new StoredRecords(new Epoch(0), 0, Map.of());

  StoredRecords with(Epoch by, Collection<WorldRecord> changed) {
    Map<WorldId, WorldRecord> all = new TreeMap<>(worlds);
    changed.forEach(record -> all.put(record.world(), record));
    return new StoredRecords(by, revision + 1, all);
  }

  StoredRecords merge(StoredRecords other) {
    int order = epoch.compareTo(other.epoch);
    return order > 0 || order == 0 && revision >= other.revision ? this : other;
  }
}
