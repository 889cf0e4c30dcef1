package io.rankmesh.internal.client;

import io.rankmesh.protocol.system.SystemMessage.StopScope;
import io.rankmesh.topology.WorldId.WorldRef;
import java.util.LinkedHashSet;
import java.util.Set;

/** The latest worlds whose stop a client has requested. Thread-safe. */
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
   * Forgets an earlier stop of the whole mesh, which does not apply to the world that is now being
   * created.
   */
  synchronized void onCreation() {
    includesAll = false;
  }

  synchronized boolean include(WorldRef world) {
    return includesAll || worlds.contains(world);
  }
}
