package io.rankmesh.protocol.system;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.WorldRef;
import java.util.List;

/** What a {@code SystemMessage.Stop} stops: some worlds, or the whole mesh. */
@JsonTypeName("stop-scope")
public sealed interface StopScope {
  /** Stops the listed worlds, and ignores unknown ones. The system keeps running. */
  @JsonTypeName("stop-scope.worlds")
  record Worlds(List<WorldRef> worlds) implements StopScope {
    public Worlds {
      worlds = List.copyOf(worlds);
    }
  }

  /** Stops every world except {@code user}, then all hosts, then the system itself. */
  @JsonTypeName("stop-scope.everything")
  record Everything() implements StopScope {}
}
