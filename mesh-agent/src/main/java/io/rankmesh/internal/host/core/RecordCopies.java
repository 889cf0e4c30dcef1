package io.rankmesh.internal.host.core;

import io.rankmesh.protocol.host.HostMessage.RecordCopy;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The newest copies of world records that a host keeps for the control plane. The control plane
 * renews the copies of running worlds, so those of stopped worlds expire.
 */
public final class RecordCopies {
  private final Map<WorldId, Kept> copies = new TreeMap<>();

  private record Kept(RecordCopy copy, Instant until) {}

  /** Adds or renews a copy, unless a newer one of the same world and mesh is known. */
  public void keep(RecordCopy copy, Duration time, Instant now) {
    removeExpired(now);
    Kept known = copies.get(copy.world());
    if (known == null
        || !known.copy().mesh().equals(copy.mesh())
        || known.copy().version().compareTo(copy.version()) <= 0) {
      copies.put(copy.world(), new Kept(copy, now.plus(time)));
    }
  }

  /** Returns all copies that have not expired, ordered by the names of their worlds. */
  public List<RecordCopy> all(Instant now) {
    removeExpired(now);
    return copies.values().stream().map(Kept::copy).toList();
  }

  private void removeExpired(Instant now) {
    copies.values().removeIf(kept -> !now.isBefore(kept.until()));
  }
}
