package io.rankmesh;

/**
 * Thrown when a mesh operation fails. The message starts with the world, rank or actor concerned.
 */
public final class MeshException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MeshException(String message) {
    super(message);
  }

  public MeshException(String message, Throwable cause) {
    super(message, cause);
  }
}
