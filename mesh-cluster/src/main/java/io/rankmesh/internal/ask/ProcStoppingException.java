package io.rankmesh.internal.ask;

/** Marks a spawn that failed because the proc had begun to stop, and not because of the actor. */
public final class ProcStoppingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ProcStoppingException() {
    super("the proc is stopping", null, false, false);
  }
}
