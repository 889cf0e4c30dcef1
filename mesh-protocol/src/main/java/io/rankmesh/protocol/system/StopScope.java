package io.rankmesh.protocol.system;

import io.rankmesh.topology.WorldRef;
import java.util.List;

/** The scope of a Stop. */
public sealed interface StopScope {
  /** Stops those of these worlds that exist. The system keeps running. */
  record Worlds(List<WorldRef> worlds) implements StopScope {
    public Worlds {
      worlds = List.copyOf(worlds);
    }
  }

  /** Stops every world except {@code user}, then all hosts, then the system itself. */
  record Everything() implements StopScope {}
}
