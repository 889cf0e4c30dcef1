package io.rankmesh.internal.cast;

import io.rankmesh.protocol.cast.CastHandedBack;
import io.rankmesh.protocol.cast.CastId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The hops without an outcome that this node relays, or that the next node does. Thread-safe. */
final class TreeHops {
  private final Map<Key, List<CastHop>> open = new LinkedHashMap<>(); // in the order of sending
  private boolean isAbandoned;

  /** Several hops have the same key only if a cast has taken several routes. */
  record Key(CastId cast, String node) {}

  synchronized void add(Key key, CastHop hop) {
    open.computeIfAbsent(key, first -> new ArrayList<>(1)).add(hop);
  }

  /** Returns false if the hop was removed before, or abandoned. */
  synchronized boolean remove(Key key, CastHop hop) {
    List<CastHop> hops = open.get(key);
    boolean wasOpen = hops != null && hops.remove(hop);
    if (wasOpen && hops.isEmpty()) {
      open.remove(key);
    }
    return wasOpen && !(isAbandoned && hop.isRelayed());
  }

  /** Returns the hops of other nodes' casts, in the order in which they were sent. */
  synchronized List<CastHop> relayed() {
    return open.values().stream().flatMap(List::stream).filter(CastHop::isRelayed).toList();
  }

  /**
   * Ignores the outcomes of all relayed hops from now on, because their senders bypass this node.
   */
  synchronized void abandon() {
    isAbandoned = true;
  }

  /**
   * Takes over a branch from a relay. Returns false if this node no longer waits for that relay.
   *
   * @param begin returns whether the notice may be handled
   */
  synchronized boolean takeOver(CastHandedBack notice, BooleanSupplier begin) {
    List<CastHop> hops = open.get(new Key(notice.cast(), notice.relay()));
    if (hops != null && begin.getAsBoolean()) {
      hops.get(0).takeOver(notice.branch());
    }
    return hops != null;
  }
}
