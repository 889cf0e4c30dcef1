package io.rankmesh.internal.proc.lifecycle;

import akka.actor.ActorInitializationException;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.protocol.proc.ProcMessage.ActorSupervisionEvent.Cause;
import java.util.ArrayList;
import java.util.List;

/** Formats failures and stack traces for reports, and finds the user's own code in them. */
public final class UserCode {
  /** Maximum length of a text in characters, so that several texts fit into one message. */
  private static final int MAX_TEXT = 1000;

  private static final int MAX_FRAMES = 64;

  private UserCode() {}

  /**
   * Returns the frames of the user's code, innermost first. The method that this code has called
   * comes before them, because it often shows what the code waits for.
   */
  public static List<String> frames(StackTraceElement[] stack) {
    List<String> frames = new ArrayList<>();
    for (int i = 0; i < stack.length && frames.size() < MAX_FRAMES; i++) {
      if (isUsers(stack[i])) {
        if (frames.isEmpty() && i > 0) {
          frames.add(StackTrace.format(stack[i - 1]));
        }
        frames.add(StackTrace.format(stack[i]));
      }
    }
    return frames;
  }

  private static boolean isUsers(StackTraceElement frame) {
    return StackTrace.isUserCode(frame.getClassName());
  }

  /** Describes an exception that terminated an actor, without the wrappers of Akka and the mesh. */
  public static Cause.Failed failed(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof ActorInitializationException
            || cause instanceof ActorErrors.ActorFailure)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return new Cause.Failed(
        cut(Throwables.describe(cause) + linkageCauses(cause), MAX_TEXT), StackTrace.of(cause));
  }

  /** Returns the causes of a LinkageError, whose own text does not contain the reason. */
  private static String linkageCauses(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof LinkageError && cause != null
        ? ", caused by " + cause + linkageCauses(cause)
        : "";
  }

  private static String cut(String text, int length) {
    return text.length() <= length ? text : text.substring(0, length) + " ...";
  }
}
