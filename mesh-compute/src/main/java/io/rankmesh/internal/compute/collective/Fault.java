package io.rankmesh.internal.compute.collective;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.compute.RankException;
import io.rankmesh.internal.compute.closure.RankScope;
import io.rankmesh.internal.compute.transport.TransferException;
import io.rankmesh.topology.ProcId;
import java.util.Optional;

/**
 * The reason why ranks can't continue together.
 *
 * @param rank the rank at fault, in its world
 * @param isLoss whether a process or connection was lost, so that another attempt may succeed
 * @param text starts with the name of that rank
 */
@JsonTypeName("fault")
public record Fault(int rank, boolean isLoss, String text, Optional<Thrown> thrown) {
  public static Fault threw(ProcId proc, Throwable exception) {
    boolean isOfState = exception instanceof RankScope.InitializerException;
    Throwable cause = isOfState ? requireNonNull(exception.getCause()) : exception;
    if (cause instanceof TransferException transfer) {
      return untransferred(proc, "could not get a value from its driver", transfer);
    }
    Thrown thrown = Thrown.of(cause);
    String what = isOfState ? " could not create its RankLocal: " : " threw ";
    String remedy =
        thrown.has(UnsatisfiedLinkError.class)
            ? "; a JVM can load a native library for one program only, so give the world JVMs of its"
                + " own with withSharedJvms() or withJvmProcs(), and ship the library to them"
            : "";
    return new Fault(
        proc.rank().value(), false, proc + what + thrown.summary() + remedy, Optional.of(thrown));
  }

  public static Fault lost(ProcId proc, String cause) {
    return new Fault(proc.rank().value(), true, proc + " is lost: " + cause, Optional.empty());
  }

  public static Fault stoppedOnRequest(ProcId proc) {
    return new Fault(proc.rank().value(), true, proc + " was stopped on request", Optional.empty());
  }

  /** Returns the fault for a rank that was temporarily unreachable. */
  public static Fault silent(ProcId proc) {
    return new Fault(proc.rank().value(), true, proc + " was unreachable", Optional.empty());
  }

  /** Returns the fault for a connection that has failed between two running ranks. */
  static Fault unreachable(ProcId proc, ProcId from, String why) {
    String text = "%s can't be reached from %s: %s".formatted(proc, from, why);
    return new Fault(proc.rank().value(), true, text, Optional.empty());
  }

  /**
   * Returns the fault for a failed transfer of a large value between a rank and its driver.
   *
   * @param what the text after the rank's name, such as "could not get a value from its driver"
   */
  public static Fault untransferred(ProcId proc, String what, TransferException why) {
    return new Fault(
        proc.rank().value(),
        why.kind() != TransferException.Kind.TOO_LARGE,
        proc + " " + what + ": " + why.getMessage(),
        Optional.empty());
  }

  /**
   * Returns a fault that retrying the job would not fix, such as a deadlock.
   *
   * @param what the text after the rank's name, such as "was stopped"
   */
  public static Fault of(ProcId proc, String what) {
    return new Fault(proc.rank().value(), false, proc + " " + what, Optional.empty());
  }

  /** Returns the name of the class of the exception, if the rank has thrown one. */
  public Optional<String> exceptionClass() {
    return thrown.map(exception -> exception.chain().get(0).className());
  }

  /** Returns whether the rank has only rethrown the RankException of its communicator. */
  public boolean isEcho() {
    return thrown.filter(exception -> exception.has(RankException.class)).isPresent();
  }

  public RankException toException(String message) {
    return new RankException(message, rank, thrown.map(Thrown::toException).orElse(null));
  }

  public RankException toException() {
    return toDriverException(text);
  }

  /**
   * Converts this fault to the exception that the job's caller gets. Omits the local stack trace,
   * which would only distract from the rank's.
   */
  public RankException toDriverException(String message) {
    RankException exception = toException(message);
    exception.setStackTrace(new StackTraceElement[0]);
    return exception;
  }
}
