package io.rankmesh.admin;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.settings.Addresses;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How the process of a proc exited.
 *
 * @param stderrTail the last lines of standard error, oldest first
 * @param at when the process exited or began to fail, on its host's clock; empty if it was merely
 *     stopped on request, or there was no process
 */
@JsonTypeName("proc-exit")
public record ProcExit(Outcome outcome, List<String> stderrTail, Optional<Instant> at) {
  public ProcExit {
    stderrTail = List.copyOf(stderrTail);
  }

  /** Creates an exit without a time. */
  public ProcExit(Outcome outcome, List<String> stderrTail) {
    this(outcome, stderrTail, Optional.empty());
  }

  /**
   * Returns the exit without its time, to compare it with others.
   *
   * @hidden
   */
  @InternalApi
  public ProcExit untimed() {
    return new ProcExit(outcome, stderrTail, Optional.empty());
  }

  /**
   * Attributes this exit to the shutdown of its host, which began at the given time.
   *
   * @hidden
   */
  @InternalApi
  public ProcExit withHostShutDown(String host, Instant began) {
    if (!(outcome instanceof Outcome.Exited || outcome instanceof Outcome.Signaled)) {
      return this;
    }
    Outcome next =
        new Outcome.HostShutDown(host, isClean() ? 128 + Outcome.Preempted.SIGNAL : code());
    return new ProcExit(next, stderrTail, Optional.of(began));
  }

  /** Returns true if the process exited with code 0. */
  public boolean isClean() {
    return outcome instanceof Outcome.Exited exited && exited.code() == 0;
  }

  /**
   * Returns the exit code as a shell reports it: 128 + n for signal n, 127 for a program that does
   * not exist, and 126 for one that is not executable. Returns 1 if the process was not started for
   * another reason, was stopped after printing an exception, or its exit was not observed.
   */
  public int code() {
    if (outcome instanceof Outcome.Exited exited) {
      return exited.code();
    }
    if (outcome instanceof Outcome.NotStarted notStarted) {
      return notStarted.code().orElse(1);
    }
    if (outcome instanceof Outcome.HostShutDown shutDown) {
      return shutDown.code();
    }
    if (outcome instanceof Outcome.Preempted) {
      return 128 + Outcome.Preempted.SIGNAL;
    }
    if (outcome instanceof Outcome.OutOfMemory) {
      return 128 + Outcome.OutOfMemory.SIGNAL;
    }
    return outcome instanceof Outcome.Signaled signaled ? 128 + signaled.signal() : 1;
  }

  /** Returns one line, followed by the last lines of standard error, indented. */
  @Override
  public String toString() {
    return stderrTail.isEmpty()
        ? outcome.toString()
        : outcome + "; last lines of stderr:\n  " + String.join("\n  ", stderrTail);
  }

  /** How the process exited. */
  @JsonTypeName("exit.outcome")
  public sealed interface Outcome {
    /**
     * Returns the outcome for {@link Process#exitValue}. The JVM reports death by signal n as 128 +
     * n. A shell reports the death of its own child in the same way, so the two cases can't be
     * distinguished. Codes 129 to 159 are treated as signals, which is almost always correct.
     */
    static Outcome of(int exitValue) {
      return exitValue > 128 && exitValue < 160
          ? new Signaled(exitValue - 128)
          : new Exited(exitValue);
    }

    /** The process exited with this code. */
    @JsonTypeName("exit.exited")
    record Exited(int code) implements Outcome {
      @Override
      public String toString() {
        return "exited with code " + code;
      }
    }

    /** A signal killed the process. */
    @JsonTypeName("exit.signaled")
    record Signaled(int signal) implements Outcome {
      @Override
      public String toString() {
        return "was killed by signal " + signal;
      }
    }

    /**
     * A program exited with code 0 after SIGTERM while its world kept running, for example for a
     * restart. It may have written a checkpoint, but does not count as completed.
     */
    @JsonTypeName("exit.preempted")
    record Preempted() implements Outcome {
      static final int SIGNAL = 15;

      @Override
      public String toString() {
        return "was stopped by its host before it had completed";
      }
    }

    /**
     * The host stopped a program at most 15 s after it had printed an exception. It may have
     * handled the exception, but was probably about to exit with code 1, as Java and Python do.
     */
    @JsonTypeName("exit.failing")
    record Failing() implements Outcome {
      @Override
      public String toString() {
        return "was stopped after printing an exception";
      }
    }

    /**
     * The host stopped the proc because the host itself was shutting down.
     *
     * @param host the node of the host
     * @param code the exit code of the process, or 143 instead of 0
     */
    @JsonTypeName("exit.host-shut-down")
    record HostShutDown(String host, int code) implements Outcome {
      @Override
      public String toString() {
        return "was on host " + Addresses.hostAndPort(host) + ", which has shut down";
      }
    }

    /** The kernel killed the process because the machine or its cgroup ran out of memory. */
    @JsonTypeName("exit.out-of-memory")
    record OutOfMemory() implements Outcome {
      static final int SIGNAL = 9;

      @Override
      public String toString() {
        return "was killed for memory (signal " + SIGNAL + ")";
      }
    }

    /** The proc was started but did not join within the given time, so the host has stopped it. */
    @JsonTypeName("exit.never-joined")
    record NeverJoined(Duration after) implements Outcome {
      @Override
      public String toString() {
        return "was started but did not join within "
            + after.toMillis()
            + " ms, so its host has stopped it";
      }
    }

    /** The process did not respond to its host for the given time, so the host killed it. */
    @JsonTypeName("exit.unresponsive")
    record Unresponsive(Duration after) implements Outcome {
      @Override
      public String toString() {
        return "did not respond to its host for " + after.toMillis() + " ms and was killed";
      }
    }

    /** The host killed the process, because a job in it had exceeded its checkpoint timeout. */
    @JsonTypeName("exit.hung")
    record Hung() implements Outcome {
      @Override
      public String toString() {
        return "was killed because a job hung in its process";
      }
    }

    /** The proc was killed so that its rank can safely be restarted on another host. */
    @JsonTypeName("exit.lease-expired")
    record LeaseExpired() implements Outcome {
      @Override
      public String toString() {
        return "was killed because its host's lease expired; the host was paused or cut off";
      }
    }

    /**
     * The proc could not be stopped inside its host's JVM. It keeps running there until the JVM
     * exits, and nothing waits for it.
     */
    @JsonTypeName("exit.abandoned")
    record Abandoned() implements Outcome {
      @Override
      public String toString() {
        return "did not stop and keeps running until its host's JVM exits";
      }
    }

    /** The proc exited so long ago that the host has discarded the details. */
    @JsonTypeName("exit.forgotten")
    record Forgotten() implements Outcome {
      @Override
      public String toString() {
        return "has exited; its host no longer has the details";
      }
    }

    /**
     * The host could not start the process.
     *
     * @param code the exit code with which a shell would report the error, if any
     * @param host the node of the host that has tried
     * @param isHostBroken whether that host can't start any process, so that the rank is not at
     *     fault
     */
    @JsonTypeName("exit.not-started")
    record NotStarted(
        String error, Optional<Integer> code, Optional<String> host, boolean isHostBroken)
        implements Outcome {
      /**
       * Maximum length of the error in characters. The error may quote a command line of any
       * length.
       */
      private static final int MAX_ERROR = 2_000;

      public NotStarted {
        error = StackTrace.cut(String.valueOf(error), MAX_ERROR);
      }

      public NotStarted(String error) {
        this(error, Optional.empty(), Optional.empty(), false);
      }

      @Override
      public String toString() {
        return "could not be started"
            + host.map(node -> " on host " + Addresses.hostAndPort(node)).orElse("")
            + ": "
            + error;
      }
    }

    /**
     * A failure that a node with a newer Rankmesh has reported, and that this version does not
     * know.
     */
    @JsonTypeName("exit.unrecognized")
    record Unrecognized() implements Outcome {
      @Override
      public String toString() {
        return "has ended for a reason that only a newer Rankmesh can show";
      }
    }
  }
}
