package io.rankmesh.internal.store.core;

import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The newest known version of each bucket of one mesh. */
final class Buckets {
  private final Map<Integer, Bucket> byIndex = new TreeMap<>();

  static int indexOf(WorldId world) {
    return Math.floorMod(world.name().hashCode(), Replica.BUCKETS);
  }

  /** Returns whether the bucket was added. */
  boolean putIfNewer(Bucket bucket) {
    Bucket known = byIndex.get(bucket.index());
    boolean isNewer = known == null || bucket.version().compareTo(known.version()) > 0;
    if (isNewer) {
      byIndex.put(bucket.index(), bucket);
    }
    return isNewer;
  }

  Optional<String> mesh() {
    return byIndex.values().stream().findFirst().map(Bucket::mesh);
  }

  List<WorldRecord> worlds(int index) {
    return Optional.ofNullable(byIndex.get(index)).map(Bucket::worlds).orElse(List.of());
  }

  List<WorldRecord> worlds() {
    return byIndex.values().stream().flatMap(bucket -> bucket.worlds().stream()).toList();
  }

  Map<Integer, RecordVersion> versions() {
    Map<Integer, RecordVersion> versions = new TreeMap<>();
    byIndex.forEach((index, bucket) -> versions.put(index, bucket.version()));
    return versions;
  }

  /** Returns the buckets that a node with these versions lacks. */
  List<Bucket> newerThan(Map<Integer, RecordVersion> versions) {
    return byIndex.values().stream()
        .filter(bucket -> isNewer(bucket.index(), bucket.version(), versions))
        .toList();
  }

  /** Returns whether a node with these versions has a bucket that is lacking here. */
  boolean lacksAnyOf(Map<Integer, RecordVersion> versions) {
    Map<Integer, RecordVersion> own = versions();
    return versions.entrySet().stream()
        .anyMatch(entry -> isNewer(entry.getKey(), entry.getValue(), own));
  }

  private static boolean isNewer(
      int index, RecordVersion version, Map<Integer, RecordVersion> than) {
    return !than.containsKey(index) || version.compareTo(than.get(index)) > 0;
  }
}
