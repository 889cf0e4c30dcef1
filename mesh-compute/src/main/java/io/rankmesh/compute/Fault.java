package io.rankmesh.compute;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.actor.UndeliverableReason.TooLarge;
import io.rankmesh.topology.ProcId;
import java.util.Optional;

/**
 * The reason why ranks can't continue together.
 *
 * @param rank the rank at fault, in its world
 * @param isLoss whether a process or connection was lost, so that another attempt may succeed
 * @param text starts with the name of that rank
 */
record Fault(int rank, boolean isLoss, String text, Optional<Thrown> thrown)
    implements MeshSerializable {
  static Fault threw(ProcId proc, Throwable exception) {
    Thrown thrown = Thrown.of(exception);
    return new Fault(
        proc.rank().value(), false, proc + " threw " + thrown.summary(), Optional.of(thrown));
  }

  static Fault lost(ProcId proc, String cause) {
    return new Fault(proc.rank().value(), true, proc + " is lost: " + cause, Optional.empty());
  }

  static Fault stoppedOnRequest(ProcId proc) {
    return new Fault(proc.rank().value(), true, proc + " was stopped on request", Optional.empty());
  }

  /** Returns the fault for a returned message. One that is too large would be so again. */
  static Fault returned(ProcId sender, ProcId receiver, UndeliverableReason why) {
    return why instanceof TooLarge || why instanceof Overflow || why instanceof CannotDeserialize
        ? of(sender, "could not send to " + receiver + ": " + why)
        : lost(receiver, why.toString());
  }

  /** Returns a fault of the program; {@code what} follows the name of the rank. */
  static Fault of(ProcId proc, String what) {
    return new Fault(proc.rank().value(), false, proc + " " + what, Optional.empty());
  }

  /** Returns the exception for the driver, whose own stack would only hide the remote one. */
  RankException toException() {
    RankException exception = new RankException(text, this);
    exception.setStackTrace(new StackTraceElement[0]);
    return exception;
  }
}
