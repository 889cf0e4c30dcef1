package io.rankmesh.internal.proc.lifecycle;

import akka.actor.ActorRef;
import io.rankmesh.internal.error.Throwables;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails or stops only the actor that threw an {@link Error}. Akka treats errors such as
 * StackOverflowError or NoClassDefFoundError as fatal and exits the JVM, with all its actors.
 *
 * <p>Applies only to actors under {@code /user} and below the mesh's agents. If one of Akka's own
 * actors fails with an error, the rest of the system is not reliable.
 */
final class ActorErrors {
  private static final Logger LOG = LoggerFactory.getLogger(ActorErrors.class);

  private static final Pattern USERS = Pattern.compile("/user/.+|/system/(mesh-proc|mesh-host)/.+");

  private static final int RESERVE_BYTES = 2 * 1024 * 1024;

  /**
   * Spare memory that is released after an OutOfMemoryError. The actor's memory can be
   * garbage-collected only after its failure has been handled, and handling the failure needs
   * memory, too.
   */
  private static byte @Nullable [] reserve;

  private ActorErrors() {}

  /** An exception that fails only the actor, in place of what its code has thrown. */
  static final class ActorFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private ActorFailure(Error cause) {
      super(cause.toString(), cause, false, false);
    }

    private ActorFailure(Throwable unreadable) {
      super(unreadable.getClass().getName() + " (its message can't be read)");
      setStackTrace(unreadable.getStackTrace());
    }
  }

  /**
   * Returns an {@link ActorFailure} in place of a failure that would affect more than its actor: an
   * Error, or an exception that throws when Akka reads its message in the actor's parent.
   */
  static Optional<RuntimeException> substitute(Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      releaseReserve();
    }
    if (!Throwables.isReadable(failure)) {
      return Optional.of(new ActorFailure(failure));
    }
    return failure instanceof Error error ? Optional.of(new ActorFailure(error)) : Optional.empty();
  }

  private static synchronized void releaseReserve() {
    reserve = null;
  }

  /** Allocates the reserve, unless it exists. If memory is short, the next call retries. */
  static synchronized void refillReserve() {
    if (reserve == null) {
      try {
        reserve = new byte[RESERVE_BYTES];
      } catch (OutOfMemoryError e) {
        reserve = null;
      }
    }
  }

  /**
   * Stops the actor that ran the task. Returns false if the task does not belong to a user actor.
   * The error is then handled as usual.
   */
  static boolean terminated(Runnable task, Error error) {
    if (error instanceof OutOfMemoryError) {
      releaseReserve();
    }
    Optional<ActorRef> actor =
        ActorCells.runBy(task).filter(ref -> USERS.matcher(path(ref)).matches());
    actor.ifPresent(failed -> {
      ActorCells.stop(failed);
      LOG.error("{}: failed and was stopped", path(failed), error);
    });
    return actor.isPresent();
  }

  private static String path(ActorRef actor) {
    return actor.path().toStringWithoutAddress();
  }
}
