package io.rankmesh.internal.proc.lifecycle;

import akka.actor.ActorInitializationException;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;

/** Formats the failures of the user's code for reports. */
public final class UserCode {
  /** Maximum length of a text in characters, so that several texts fit into one message. */
  private static final int MAX_TEXT = 1000;

  private UserCode() {}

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
