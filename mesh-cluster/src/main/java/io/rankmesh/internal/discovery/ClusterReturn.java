package io.rankmesh.internal.discovery;

import io.rankmesh.internal.downing.ProcessProbe.Answer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides whether a restarted control plane node returns to the members that it knew, waits for
 * them, or gives them up and takes part in the {@link FounderElection}.
 */
public final class ClusterReturn {
  /**
   * Factor for the time that a node at an open port has to admit this node. Afterwards, the port
   * belongs to another program.
   */
  private static final int ADMISSION = 5;

  private final long silenceNs;
  private final List<String> leaseHolders;
  private final long graceNs;
  private final Map<String, Answer> before = new HashMap<>();
  private final Map<String, Long> since = new HashMap<>();

  /** What to do now. */
  public sealed interface Step {
    /** Join one of these nodes. */
    record Join(List<String> members) implements Step {}

    /** These nodes may be running, although their machines do not answer. */
    record Wait(List<String> silent) implements Step {}

    /** No known node needs to be waited for. */
    record Create() implements Step {}
  }

  /**
   * Creates the decision for one start of the node.
   *
   * @param silence how long to wait for a member whose machine is silent
   * @param leaseHolders hosts that may be waiting for this node, with ranks that a new cluster
   *     would start a second time; their answer must be REFUSED only if they have certainly exited
   * @param grace how long these hosts keep their leases without a control plane
   */
  public ClusterReturn(Duration silence, List<String> leaseHolders, Duration grace) {
    this.silenceNs = silence.toNanos();
    this.leaseHolders = leaseHolders;
    this.graceNs = grace.toNanos();
  }

  /** Returns the next step, given the current answer of each known member's machine. */
  public Step next(Map<String, Answer> answers, long nowNs) {
    Map<String, Answer> running = new TreeMap<>();
    answers.forEach(
        (node, answer) -> {
          if (answer != before.put(node, answer)) {
            since.put(node, nowNs);
          }
          long limitNs = answer == Answer.OPEN ? ADMISSION * silenceNs : silenceNs;
          if (leaseHolders.contains(node)) {
            limitNs = Math.max(limitNs, graceNs);
          }
          if (answer != Answer.REFUSED && nowNs - since.get(node) < limitNs) {
            running.put(node, answer);
          }
        });
    List<String> open =
        running.keySet().stream().filter(node -> running.get(node) == Answer.OPEN).toList();
    if (!open.isEmpty()) {
      return new Step.Join(open);
    }
    return running.isEmpty() ? new Step.Create() : new Step.Wait(List.copyOf(running.keySet()));
  }
}
