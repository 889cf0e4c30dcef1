package io.rankmesh.internal.ask;

/** The cause of a failure that is no fault of an actor: its proc has begun to stop. */
public final class ProcStoppingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ProcStoppingException() {
    super("the proc is stopping", null, false, false);
  }
}
