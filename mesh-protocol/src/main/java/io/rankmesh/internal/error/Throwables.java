package io.rankmesh.internal.error;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.FileSystemException;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Unwraps exceptions and describes them for error messages. */
public final class Throwables {
  /**
   * Parses the message of an UnsupportedClassVersionError, which has no accessors for the class and
   * its version.
   */
  private static final Pattern NEWER_CLASS =
      Pattern.compile("(\\S+) has been compiled .*?\\(class file version (\\d+)\\.");

  /** The class files of Java N have the version N + 44. */
  private static final int CLASS_VERSION_OFFSET = 44;

  private static final String ADD_OPTION =
      "; create the world with withJvmProcs(\"%1$s\"), or, for ranks in their hosts' JVMs, start"
          + " the hosts with that option, as in MESH_NODE_JAVA_OPTIONS=%1$s";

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
    if (cause instanceof ExceptionInInitializerError && cause.getCause() != null) {
      return ofInitializer(cause.getCause());
    }
    if (cause instanceof FileSystemException onFile && onFile.getReason() == null) {
      return onFile.getMessage() + ": " + FileErrors.reason(onFile);
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  private static String ofInitializer(Throwable cause) {
    if (cause instanceof ExceptionInInitializerError && cause.getCause() != null) {
      return ofInitializer(cause.getCause());
    }
    StackTraceElement[] frames = cause.getStackTrace();
    boolean isDenied =
        cause instanceof UnsupportedOperationException
            && frames.length > 0
            && frames[0].getClassName().equals("sun.misc.Unsafe");
    return isDenied
        ? "this JVM denies sun.misc.Unsafe, which Akka needs; start it with"
            + " --sun-misc-unsafe-memory-access=allow"
        : "a class can't be initialized: " + describe(cause);
  }

  /**
   * Returns {@code toString()}, but with Java versions instead of class file versions, and with the
   * remedy if a rank lacks a JVM option.
   */
  public static String describe(Throwable failure) {
    if (failure instanceof UnsupportedClassVersionError) {
      Matcher newer = NEWER_CLASS.matcher(message(failure));
      if (newer.lookingAt()) {
        return ("%1$s: this process runs Java %2$s, but %3$s was compiled for Java %4$s; set JAVA_HOME"
                + " to Java %4$s or later on its machine, or compile with --release %2$s")
            .formatted(
                failure.getClass().getName(),
                Runtime.version().feature(),
                newer.group(1).replace('/', '.'),
                Integer.parseInt(newer.group(2)) - CLASS_VERSION_OFFSET);
      }
    }
    return failure + MissingOption.of(failure).map(ADD_OPTION::formatted).orElse("");
  }
}
