package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import java.util.List;

/**
 * Reply to {@code SystemMessage.CompareWorld}: whether a world of the requested name exists, and
 * how it differs from the request.
 */
@JsonTypeName("world-comparison")
public sealed interface WorldComparison extends ProtocolMessage {
  /** No world of this name has been created. */
  @JsonTypeName("world-comparison.absent")
  record Absent() implements WorldComparison {}

  /** The world is being stopped. Its name is free afterwards. */
  @JsonTypeName("world-comparison.stopping")
  record Stopping() implements WorldComparison {}

  /** The world exists. It matches the request if there are no differences. */
  @JsonTypeName("world-comparison.exists")
  record Exists(List<String> differences) implements WorldComparison {
    public Exists {
      differences = List.copyOf(differences);
    }
  }
}
