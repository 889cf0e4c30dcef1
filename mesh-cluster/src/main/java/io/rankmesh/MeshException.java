package io.rankmesh;

import io.rankmesh.actor.FailureCause;
import java.util.List;

/**
 * Thrown when a mesh operation fails. The message starts with the world, rank or actor concerned.
 */
public final class MeshException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient List<FailureCause> causes;

  public MeshException(String message) {
    this(message, List.of());
  }

  MeshException(String message, List<FailureCause> causes) {
    super(message);
    this.causes = List.copyOf(causes);
  }

  public MeshException(String message, Throwable cause) {
    super(message, cause);
    this.causes = List.of();
  }

  /** Returns why members have failed in an ask, in rank order. Empty for other operations. */
  public List<FailureCause> causes() {
    return causes == null ? List.of() : causes;
  }
}
