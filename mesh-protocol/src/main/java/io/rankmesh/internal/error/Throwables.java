package io.rankmesh.internal.error;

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

  /** Returns the message of the unwrapped exception, or its class if it has none. */
  public static String message(Throwable failure) {
    Throwable cause = unwrap(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }
}
