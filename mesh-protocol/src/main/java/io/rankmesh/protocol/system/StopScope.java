package io.rankmesh.protocol.system;

import io.rankmesh.topology.WorldRef;
import java.util.List;

/** What a {@code SystemMessage.Stop} stops: some worlds, or the whole mesh. */
public sealed interface StopScope {
  /** Stops the listed worlds, and ignores unknown ones. The system keeps running. */
  record Worlds(List<WorldRef> worlds) implements StopScope {
    public Worlds {
      worlds = List.copyOf(worlds);
    }
  }

  /** Stops every world except {@code user}, then all hosts, then the system itself. */
  record Everything() implements StopScope {}
}
