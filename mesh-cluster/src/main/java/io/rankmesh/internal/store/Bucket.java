package io.rankmesh.internal.store;

import io.rankmesh.internal.controlplane.WorldStore;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The records of some worlds, as written by one control plane.
 *
 * <p>Only the control plane of the bucket's epoch writes to the bucket, on one node. Each revision
 * therefore includes all earlier ones of its epoch. A newer epoch starts with the records it finds.
 * Later writes of an older epoch lose, even for worlds that the newer epoch does not know.
 *
 * @param revision number of changes in this epoch
 * @param worlds records in the order of their worlds' names
 */
public record Bucket(Epoch epoch, long revision, List<WorldRecord> worlds) implements StoredData {
  private static final int COUNT = 16;
  private static final Comparator<WorldId> BY_NAME = Comparator.comparing(WorldId::name);

  /** The names of all buckets. */
  public static final List<Name<Bucket>> NAMES =
      IntStream.range(0, COUNT)
          .mapToObj(i -> new Name<>("mesh-worlds-" + i, Bucket.class))
          .toList();

  /** Returns the initial bucket. */
  static Bucket empty() {
    return new Bucket(new Epoch(0), 0, List.of());
  }

  /** Returns the bucket of a world. The nodes must agree on this mapping, so it must not change. */
  static Name<Bucket> of(WorldId world) {
    return NAMES.get(Math.floorMod(world.name().hashCode(), COUNT));
  }

  /**
   * Returns this bucket with the given records in place of those of the same worlds. A control
   * plane takes over a bucket by writing no records in its new epoch.
   *
   * @param forgotten worlds that stopped before this time are omitted
   * @throws WorldStore.Superseded if a newer epoch has started
   */
  Bucket with(Epoch mine, Collection<WorldRecord> changed, Instant forgotten) {
    if (epoch.compareTo(mine) > 0) {
      throw new WorldStore.Superseded(mine, epoch);
    }
    TreeMap<WorldId, WorldRecord> all = new TreeMap<>(BY_NAME);
    worlds.forEach(record -> all.put(record.world(), record));
    changed.forEach(record -> all.put(record.world(), record));
    all.values()
        .removeIf(
            record ->
                record instanceof WorldRecord.Ended ended
                    && ended.remains().isEmpty()
                    && ended.at().isBefore(forgotten));
    return new Bucket(mine, revision + 1, List.copyOf(all.values()));
  }

  @Override
  public Bucket merge(StoredData other) {
    return version().compareTo(other.version()) >= 0 ? this : (Bucket) other;
  }

  @Override
  public RecordVersion version() {
    return new RecordVersion(epoch, revision);
  }
}
