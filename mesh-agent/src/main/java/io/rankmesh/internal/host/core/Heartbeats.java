package io.rankmesh.internal.host.core;

import io.rankmesh.topology.ProcIncarnation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the heartbeats that each proc has missed. Counts do not depend on clocks: while the host
 * itself is paused, it requests no heartbeats, so no proc misses any.
 */
public final class Heartbeats {
  private final int unreachableAfter;
  private final int lostAfter;
  private final Map<ProcIncarnation, Integer> unanswered = new HashMap<>();

  /**
   * The unresponsive procs.
   *
   * @param unreachable procs that have missed several heartbeats
   * @param lost procs that have missed so many heartbeats that they are declared lost
   */
  public record Silent(List<ProcIncarnation> unreachable, List<ProcIncarnation> lost) {}

  /**
   * Creates an instance without procs.
   *
   * @param unreachableAfter number of missed heartbeats after which a proc is unreachable
   * @param lostAfter number of missed heartbeats after which a proc is lost
   */
  public Heartbeats(int unreachableAfter, int lostAfter) {
    this.unreachableAfter = unreachableAfter;
    this.lostAfter = lostAfter;
  }

  /** Starts counting for a proc that has joined; has no effect if it is already known. */
  public void add(ProcIncarnation proc) {
    unanswered.putIfAbsent(proc, 0);
  }

  /**
   * Records that a heartbeat was requested from each proc, and returns those that are unresponsive.
   */
  public Silent next() {
    List<ProcIncarnation> unreachable = new ArrayList<>();
    List<ProcIncarnation> lost = new ArrayList<>();
    unanswered.replaceAll((proc, count) -> count + 1);
    unanswered.forEach((proc, count) -> {
      if (count > lostAfter) {
        lost.add(proc);
      } else if (count > unreachableAfter) {
        unreachable.add(proc);
      }
    });
    return new Silent(unreachable, lost);
  }

  /** Records a heartbeat. Returns whether the proc was unreachable and is reachable again. */
  public boolean received(ProcIncarnation proc) {
    Integer before = unanswered.replace(proc, 0);
    return before != null && before > unreachableAfter;
  }

  /** Returns whether the proc is known and responsive. */
  public boolean isResponsive(ProcIncarnation proc) {
    return unanswered.getOrDefault(proc, Integer.MAX_VALUE) <= unreachableAfter;
  }

  public void remove(ProcIncarnation proc) {
    unanswered.remove(proc);
  }
}
