package io.rankmesh.internal.controlplane.core;

import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.topology.WorldId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Decides which copies from hosts replace the stored records at a takeover. The store may have lost
 * records, or its disk may be an old one.
 */
public final class NewerRecords {
  private NewerRecords() {}

  /**
   * Returns the newest copy of each world for which the store has an older record or none, ordered
   * by name.
   */
  public static List<WorldRecord> of(
      Collection<WorldRecord> copies, Collection<WorldRecord> stored) {
    Map<WorldId, WorldRecord> newest = new TreeMap<>();
    stored.forEach(record -> newest.put(record.world(), record));
    for (WorldRecord copy : copies) {
      newest.merge(
          copy.world(), copy, BinaryOperator.maxBy(Comparator.comparing(WorldRecord::version)));
    }
    newest.values().removeAll(List.copyOf(stored));
    return List.copyOf(newest.values());
  }
}
