package io.rankmesh.internal.client;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Why a world has terminated, together with all its procs and actors. The static methods describe
 * the loss of a single proc.
 *
 * @param how how the world terminated, such as {@code was stopped}
 */
public record TerminationCause(String how) {
  /** The world was stopped on request. */
  public static final TerminationCause STOPPED = new TerminationCause("was stopped");

  /** The world no longer exists, and the control plane has forgotten why. */
  public static final TerminationCause GONE = new TerminationCause("no longer exists");

  /** Returns the cause if the event ends its world. */
  static Optional<TerminationCause> accordingTo(WorldEvent.Change change) {
    if (change instanceof WorldEvent.Evicted evicted) {
      String causes = String.join("; ", evicted.causes().lines());
      return Optional.of(new TerminationCause("was evicted: " + causes));
    }
    return change instanceof WorldEvent.Stopped ? Optional.of(STOPPED) : Optional.empty();
  }

  public boolean isRequested() {
    return equals(STOPPED);
  }

  /** Returns one line that continues a sentence about a proc of the world. */
  String ofItsProcs() {
    return "is gone: its world " + how.lines().findFirst().orElseThrow();
  }

  /** Returns why a member of the world no longer replies. */
  public String of(MeshName member) {
    return member + ": the world " + how;
  }

  /**
   * Returns whether a proc in this state will never reply. An unreachable node may become reachable
   * again.
   */
  public static boolean isLoss(ProcHealth health) {
    return health instanceof ProcHealth.Exited
        || health instanceof ProcHealth.Completed
        || health.isStoppedOnRequest()
        || health instanceof ProcHealth.ConnectionFailure
        || health instanceof ProcHealth.Expired;
  }

  /** Returns whether a proc in this state is lost, and was not stopped on request. */
  static boolean isFailure(ProcHealth health) {
    return isLoss(health) && !health.isStoppedOnRequest();
  }

  /** Returns why a proc, or an actor on it, no longer replies. */
  public static String ofProc(ProcId proc, ProcHealth health, MeshName member) {
    String cause = "proc " + proc + " " + health;
    return member.equals(proc) ? cause : cause + "\n  so " + member + " cannot reply";
  }

  /** Returns the causes as indented lines, to follow the first line of an error. */
  public static String lines(Collection<String> causes) {
    return causes.stream()
        .map(cause -> "\n  " + cause.replace("\n", "\n  "))
        .collect(Collectors.joining());
  }
}
