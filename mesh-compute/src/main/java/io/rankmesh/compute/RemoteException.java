package io.rankmesh.compute;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * Stands for an exception that was thrown on a rank. It has the stack trace and the causes of the
 * original, and its message is the original's class and message.
 */
public final class RemoteException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String className;

  /**
   * Creates the copy of an exception.
   *
   * @param text its {@code toString}
   * @param cause may be null
   */
  public RemoteException(String className, String text, @Nullable RemoteException cause) {
    super(text, cause);
    this.className = className;
  }

  /** Returns the name of the original's class, such as {@code java.io.IOException}. */
  public String className() {
    return className;
  }

  /**
   * Returns the {@code toString} of the original exception, so that a printed stack trace looks as
   * it would on the rank.
   */
  @Override
  @SuppressWarnings("OverrideThrowableToString") // the text already names the original class
  public String toString() {
    return requireNonNull(getMessage());
  }
}
