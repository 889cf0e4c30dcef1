package io.rankmesh.internal.error;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.concurrent.CompletionException;

/** Reads exceptions, whose cause and message may be null. */
public final class Throwables {
  private Throwables() {}

  /** Returns the exception with which a future has failed, without the wrappers of its stages. */
  public static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? unwrap(failure.getCause())
        : failure;
  }

  /**
   * Returns what a user's code has thrown, or a substitute if its message can't be read. Loggers
   * and futures read the message, and would then throw themselves.
   */
  public static Throwable readable(Throwable failure) {
    if (isReadable(failure)) {
      return failure;
    }
    Throwable substitute =
        new RuntimeException(failure.getClass().getName() + " (its message can't be read)");
    substitute.setStackTrace(failure.getStackTrace());
    return substitute;
  }

  /** Returns false if reading the message of the exception, or of one of its causes, throws. */
  public static boolean isReadable(Throwable failure) {
    try {
      failure.printStackTrace(new PrintWriter(Writer.nullWriter()));
      return true;
    } catch (Throwable e) {
      return false;
    }
  }

  /** Returns the message of the unwrapped exception, or its class if it has none. */
  public static String message(Throwable failure) {
    Throwable cause = unwrap(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }
}
