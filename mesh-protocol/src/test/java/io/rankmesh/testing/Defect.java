package io.rankmesh.testing;

import java.io.IOException;

/** What the code of a user can throw, whatever its signature says. */
public enum Defect {
  UNCHECKED,
  /** Kotlin and Scala need not declare a checked exception. */
  CHECKED,
  ERROR,
  /** An exception whose message can't be read. */
  UNREADABLE;

  private static final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    @Override
    public String getMessage() {
      return toString(); // calls this method again
    }
  }

  /** Returns a text that each report of this defect contains. */
  public String text() {
    return create().getClass().getName();
  }

  /** Always throws. */
  @SuppressWarnings("unchecked")
  public <T, E extends Throwable> T raise() throws E {
    throw (E) create();
  }

  private Throwable create() {
    return switch (this) {
      case UNCHECKED -> new ArithmeticException("a defect");
      case CHECKED -> new IOException("a defect");
      case ERROR -> new AssertionError("a defect");
      case UNREADABLE -> new Unreadable();
    };
  }
}
