package io.rankmesh.cli.run;

import io.rankmesh.admin.ProcExit.Outcome;
import java.util.Optional;

/**
 * Why a job is stopped before it has finished.
 *
 * @param reason for the user; empty if it needs no announcement
 * @param exitCode the exit code of the command
 * @param isSignal whether a signal asks the command to exit. The job may handle it, and the command
 *     does not wait beyond the grace period for the reader of its output.
 */
record StopRequest(Optional<String> reason, int exitCode, boolean isSignal) {
  static final StopRequest HANGUP = signal("SIGHUP", 129);
  static final StopRequest INTERRUPT = signal("SIGINT", 130);
  static final StopRequest TERMINATION = signal("SIGTERM", 143);

  /**
   * The job has reached {@code --time-limit}. The exit code is that of the {@code timeout} command.
   */
  static final StopRequest TIME_LIMIT =
      new StopRequest(Optional.of("the time limit is reached"), 124, false);

  /**
   * The job's output can't be received or written. That failure has its own message and exit code.
   */
  static final StopRequest OUTPUT_FAILURE = new StopRequest(Optional.empty(), 0, false);

  private static StopRequest signal(String name, int exitCode) {
    return new StopRequest(Optional.of("received " + name), exitCode, true);
  }

  /**
   * Returns whether a process has died of the SIGTERM or SIGKILL of a stop, or was stopped by its
   * host just after it had printed an exception.
   */
  static boolean explains(Outcome outcome) {
    return outcome instanceof Outcome.Failing
        || (outcome instanceof Outcome.Signaled by && (by.signal() == 15 || by.signal() == 9));
  }

  /**
   * Returns the exit code of the command. As in a shell, a job that handles a signal chooses it.
   *
   * @param ofJob the exit code of the stopped job
   */
  int exitCode(int ofJob) {
    return isSignal && !explains(Outcome.of(ofJob)) ? ofJob : exitCode;
  }
}
