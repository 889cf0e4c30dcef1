package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import java.util.List;

/** Reply to CompareWorld. */
public sealed interface WorldComparison extends MeshSerializable {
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
