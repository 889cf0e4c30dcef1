package io.rankmesh.internal.proc.lifecycle;

import akka.actor.ActorInitializationException;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.protocol.proc.ProcMessage.ActorSupervisionEvent.Cause;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Formats failures and stack traces for reports, and finds the user's own code in them. */
public final class UserCode {
  /** Maximum length of a text in characters, so that several texts fit into one message. */
  private static final int MAX_TEXT = 1000;

  private static final int MAX_TRACE = 2000;
  private static final int MAX_FRAMES = 64;

  private UserCode() {}

  /** Returns the innermost stack frame outside the JDK, Akka, Scala and the mesh. */
  public static Optional<String> firstOf(StackTraceElement[] stack) {
    return Arrays.stream(stack).filter(UserCode::isUsers).findFirst().map(UserCode::place);
  }

  /**
   * Returns the frames of the user's code, innermost first. The method that this code has called
   * comes before them, because it often shows what the code waits for.
   */
  public static List<String> frames(StackTraceElement[] stack) {
    List<String> frames = new ArrayList<>();
    for (int i = 0; i < stack.length && frames.size() < MAX_FRAMES; i++) {
      if (isUsers(stack[i])) {
        if (frames.isEmpty() && i > 0) {
          frames.add(place(stack[i - 1]));
        }
        frames.add(place(stack[i]));
      }
    }
    return frames;
  }

  private static boolean isUsers(StackTraceElement frame) {
    return StackTrace.isUserCode(frame.getClassName());
  }

  /** Formats a frame as in a stack trace, without class loader and module. */
  private static String place(StackTraceElement frame) {
    String text = frame.toString();
    return text.substring(text.lastIndexOf('/') + 1);
  }

  /** Describes an exception that terminated an actor, without the wrappers of Akka and the mesh. */
  static Cause.Failed failed(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof ActorInitializationException
            || cause instanceof ActorErrors.ActorFailure)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return new Cause.Failed(cut(cause + linkageCauses(cause), MAX_TEXT), abridge(trace(cause)));
  }

  /** Shortens a stack trace, but keeps the start of its innermost cause, which is printed last. */
  private static String abridge(String trace) {
    int innermost = trace.lastIndexOf("\nCaused by: ");
    String outer = innermost < 0 ? trace : trace.substring(0, innermost);
    String cause = trace.substring(outer.length());
    int forOuter = Math.min(outer.length(), Math.max(MAX_TRACE / 2, MAX_TRACE - cause.length()));
    return cut(outer, forOuter) + cut(cause, MAX_TRACE - forOuter);
  }

  /** Returns the causes of a LinkageError, whose own text does not contain the reason. */
  private static String linkageCauses(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof LinkageError && cause != null
        ? ", caused by " + cause + linkageCauses(cause)
        : "";
  }

  /** Returns the stack trace as a logger writes it, with the messages of all causes. */
  private static String trace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  private static String cut(String text, int length) {
    return text.length() <= length ? text : text.substring(0, length) + " ...";
  }
}
