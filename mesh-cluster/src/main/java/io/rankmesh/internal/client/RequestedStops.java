package io.rankmesh.internal.client;

import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.topology.WorldRef;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Remembers which worlds a client has recently asked to stop, so that it reports them as stopped if
 * they are missing after a takeover. Thread-safe.
 */
final class RequestedStops {
  private static final int MAX_WORLDS = 1_000;

  private final Set<WorldRef> worlds = new LinkedHashSet<>();
  private boolean includesAll;

  synchronized void add(StopScope scope) {
    if (scope instanceof StopScope.Worlds some) {
      worlds.addAll(some.worlds());
      while (worlds.size() > MAX_WORLDS) {
        worlds.remove(worlds.iterator().next());
      }
    } else {
      includesAll = true;
    }
  }

  /**
   * Clears the record that this client has asked to stop the whole mesh. Called when it creates a
   * world, which that request does not cover.
   */
  synchronized void onCreation() {
    includesAll = false;
  }

  synchronized boolean include(WorldRef world) {
    return includesAll || worlds.contains(world);
  }
}
