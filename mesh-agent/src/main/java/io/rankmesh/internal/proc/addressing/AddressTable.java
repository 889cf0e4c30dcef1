package io.rankmesh.internal.proc.addressing;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The addresses of other procs that one proc knows. Sends nothing. Not thread-safe. */
final class AddressTable {
  private final Map<ProcId, Entry> entries = new HashMap<>();
  private final Set<ProcId> reported = new HashSet<>();

  /**
   * The address of a proc.
   *
   * @param incarnation empty if the address is from a Configure message
   */
  record Entry(ProcAddress address, Optional<Incarnation> incarnation, String node) {
    Entry(ProcAddress address, Optional<Incarnation> incarnation) {
      this(address, incarnation, address.node());
    }
  }

  Optional<Entry> get(ProcId proc) {
    return Optional.ofNullable(entries.get(proc));
  }

  List<ProcId> procs() {
    return List.copyOf(entries.keySet());
  }

  /** Adds addresses without incarnations, for the procs that have none yet. */
  void configure(Map<ProcId, ProcAddress> addresses) {
    addresses.forEach((proc, at) -> entries.putIfAbsent(proc, new Entry(at, Optional.empty())));
  }

  /** Sets an address. Returns false, and does nothing, if a newer incarnation is known. */
  boolean update(ProcId proc, ProcAddress address, Incarnation incarnation) {
    if (get(proc)
        .flatMap(Entry::incarnation)
        .filter(known -> known.isNewerThan(incarnation))
        .isPresent()) {
      return false;
    }
    entries.put(proc, new Entry(address, Optional.of(incarnation)));
    reported.remove(proc);
    return true;
  }

  /** Removes the address of a proc, or those of all procs of a world. */
  void remove(MeshName name) {
    if (name instanceof ProcId proc) {
      entries.remove(proc);
    } else {
      entries.keySet().removeIf(name::contains);
    }
    reported.retainAll(entries.keySet());
  }

  /**
   * Updates the table after a message was returned. Removes the address of a proc that has moved or
   * terminated, unless the address came from a Configure message.
   *
   * @return true if the proc is unreachable; at most once per address
   */
  boolean onReturned(ProcId to, FailureCause why) {
    boolean isElsewhere =
        (why instanceof NoSuchName missing && missing.name().contains(to))
            || why instanceof FailureCause.StaleIncarnation
            || why instanceof FailureCause.NodeRemoved
            || why instanceof FailureCause.ProcLost;
    if (isElsewhere && get(to).flatMap(Entry::incarnation).isPresent()) {
      entries.remove(to);
      reported.remove(to);
    }
    boolean isOutOfReach =
        why instanceof FailureCause.NodeUnreachable || why instanceof FailureCause.TimedOut;
    return isOutOfReach && entries.containsKey(to) && reported.add(to);
  }
}
