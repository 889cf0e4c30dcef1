package io.rankmesh;

import akka.annotation.InternalApi;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.concurrent.Lifetime;
import java.util.List;

/**
 * Thrown when a mesh operation fails. The message starts with the world, rank or actor concerned.
 */
public final class MeshException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient List<FailureCause> causes;
  private final boolean isSystemTerminated;

  /**
   * Creates the failure of each future whose ActorSystem has terminated.
   *
   * @hidden
   */
  @InternalApi
  public static final class OfTermination implements Lifetime.ExceptionFactory {
    /** Called by the ServiceLoader. */
    public OfTermination() {}

    @Override
    public RuntimeException create(String message) {
      return new MeshException(message, List.of(), /* isSystemTerminated= */ true);
    }
  }

  public MeshException(String message) {
    this(message, List.of());
  }

  MeshException(String message, List<FailureCause> causes) {
    this(message, causes, /* isSystemTerminated= */ false);
  }

  private MeshException(String message, List<FailureCause> causes, boolean isSystemTerminated) {
    super(message);
    this.causes = List.copyOf(causes);
    this.isSystemTerminated = isSystemTerminated;
  }

  public MeshException(String message, Throwable cause) {
    super(message, cause);
    this.causes = List.of();
    this.isSystemTerminated = false;
  }

  /**
   * Returns whether the operation has failed because the caller's own ActorSystem is terminating or
   * has terminated. The operation may still have taken effect.
   */
  public boolean isSystemTerminated() {
    return isSystemTerminated;
  }

  /** Returns why members have failed in an ask, in rank order. Empty for other operations. */
  public List<FailureCause> causes() {
    return causes == null ? List.of() : causes;
  }
}
