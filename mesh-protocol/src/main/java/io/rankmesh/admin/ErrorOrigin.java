package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ProcExit.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where the error of a rank comes from. It is determined once, when the failure is recorded, from
 * the type of the exception or the exact message of a known library. The words that a program
 * chooses for its own errors have no effect.
 */
@ApiMayChange
@JsonTypeName("error-origin")
public enum ErrorOrigin {
  /**
   * Another process has gone or does not reply, or the work was cancelled, so the error may be a
   * consequence.
   */
  PEER,
  /**
   * The rank was killed, or has a defect that no other rank can cause, such as a missing module.
   */
  OWN,
  /** Any other error. */
  UNKNOWN;

  private static final int SIGKILL = 9;

  /** The exit codes with which a shell reports that it could not start a command. */
  private static final List<Integer> NOT_STARTED = List.of(126, 127);

  private static final Pattern OWN_ERROR =
      exceptions(
          "java.lang.(ClassNotFoundException|NoClassDefFoundError|NoSuchMethodError)",
          "java.lang.(UnsupportedClassVersion|Linkage|ExceptionInInitializer|OutOfMemory)Error",
          "(Memory|Import|ModuleNotFound|Syntax|Indentation)Error",
          "torch(.cuda)?.OutOfMemoryError");

  private static final Pattern PEER_ERROR =
      exceptions(
          "java.net.(Socket|Connect|NoRouteToHost|SocketTimeout)Exception",
          "java.nio.channels.ClosedChannelException",
          "java.io.IOException: (Broken pipe|Connection reset by peer)",
          "java.util.concurrent.TimeoutException: Ask timed out",
          "java.(lang.Interrupted|util.concurrent.Cancellation)Exception",
          "io.rankmesh.(MeshException|MeshFailure)",
          "io.rankmesh.(actor.Undeliverable|compute.Rank)Exception",
          "io.grpc.StatusRuntimeException: (UNAVAILABLE|DEADLINE_EXCEEDED)",
          "(Connection(Reset|Refused|Aborted)?|BrokenPipe)Error",
          "http.client.RemoteDisconnected",
          "torch.distributed.Dist(Backend|Network|Store)Error",
          "RuntimeError: (NCCL communicator was aborted|Timed out waiting \\d+ms for (recv|send))",
          "mpi4py.MPI.Exception: MPI_ERR_PROC_FAILED");

  /**
   * Matches errors of Gloo's transport and of the NCCL watchdog. These libraries may also abort the
   * process without a Python exception.
   */
  private static final Pattern PEER_IN_COLLECTIVE =
      Pattern.compile(
          "gloo/transport/\\w+/\\w+\\.cc:\\d+]|ncclRemoteError: "
              + "|Watchdog caught collective operation timeout: ");

  /** Matches a connection error in the last line of a program that exits after {@code perror}. */
  private static final Pattern PEER_ERRNO =
      Pattern.compile(
          "(?!\\S*(Error|Exception): )(.*: )?(Connection reset by peer|Connection refused|Broken pipe)");

  /**
   * Returns a pattern that matches if an error or its cause starts with one of the signatures. A
   * signature is a regular expression in which a dot is literal.
   */
  private static Pattern exceptions(String... signatures) {
    return Pattern.compile(
        "(^|, caused by )(java\\.(util\\.concurrent\\.(Completion|Execution)|io\\.UncheckedIO)Exception: )*+("
            + String.join("|", signatures).replace(".", "\\.")
            + ")\\b");
  }

  static ErrorOrigin of(StackTrace thrown) {
    return ofLine(thrown.error());
  }

  /**
   * Classifies the failure of a process by its exit status and its output.
   *
   * @param thrown the last exception in the output of the process
   */
  static ErrorOrigin of(ProcExit exit, Optional<StackTrace> thrown) {
    Outcome outcome = exit.outcome();
    boolean hasEndedItself =
        outcome instanceof Outcome.Failing
            || (outcome instanceof Outcome.Exited exited && !NOT_STARTED.contains(exited.code()))
            || (outcome instanceof Outcome.Signaled signaled && signaled.signal() != SIGKILL);
    if (!hasEndedItself) {
      return OWN;
    }
    return thrown.map(ErrorOrigin::of).orElseGet(() -> ofOutput(exit.stderrTail()));
  }

  private static ErrorOrigin ofOutput(List<String> lines) {
    String last = lines.isEmpty() ? "" : lines.getLast();
    return PEER_ERRNO.matcher(last).matches()
            || lines.stream().anyMatch(line -> PEER_IN_COLLECTIVE.matcher(line).find())
        ? PEER
        : ofLine(last);
  }

  private static ErrorOrigin ofLine(String error) {
    if (OWN_ERROR.matcher(error).find()) {
      return OWN;
    }
    return PEER_ERROR.matcher(error).find() || PEER_IN_COLLECTIVE.matcher(error).find()
        ? PEER
        : UNKNOWN;
  }
}
