package io.rankmesh.internal.protocol;

import io.rankmesh.protocol.ProtocolMessage;
import java.util.List;

/**
 * Reply to {@code SystemMessage.CompareWorld}: whether a world of the requested name exists, and
 * how it differs from the request.
 */
public sealed interface WorldComparison extends ProtocolMessage {
  /** No world of this name has been created. */
  record Absent() implements WorldComparison {}

  /** The world is being stopped. Its name is free afterwards. */
  record Stopping() implements WorldComparison {}

  /** The world exists. It matches the request if there are no differences. */
  record Exists(List<String> differences) implements WorldComparison {
    public Exists {
      differences = List.copyOf(differences);
    }
  }
}
