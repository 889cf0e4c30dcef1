package io.rankmesh.internal.protocol;

import io.rankmesh.admin.PendingRanks;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Collects the ranks that have not joined, in ascending order. Adjacent ranks in the same state
 * share an entry, so that a world with millions of ranks stays small.
 */
public final class PendingRuns {
  /** The activity of a rank that has no process and no host. */
  public static final String WAITING = "waiting for a host";

  private final WorldId world;
  private final List<PendingRanks> runs = new ArrayList<>();
  private final BitSet ranks = new BitSet();
  private int next;

  /**
   * @param replicas present for a service whose ranks may leave gaps in its shape
   */
  public PendingRuns(WorldId world, Optional<ReplicaTable> replicas) {
    this.world = world;
    replicas.ifPresent(table -> table.ranks().stream().forEach(ranks::set));
  }

  /**
   * Returns whether these ranks are still in their initial state: never started, and waiting for a
   * host.
   */
  public static boolean areUntouched(PendingRanks run) {
    return run.equals(new PendingRanks(run.first(), run.count(), WAITING));
  }

  /**
   * Adds a rank. The ranks that were skipped count as untouched.
   *
   * @param state empty if the rank has joined
   */
  public void add(int rank, Optional<PendingRanks> state) {
    fillUpTo(rank);
    state.ifPresent(run -> append(runs, run));
    next = rank + 1;
  }

  /** Returns the entries of a world of this size. */
  public List<PendingRanks> upTo(int size) {
    fillUpTo(size);
    return runs;
  }

  private void fillUpTo(int rank) {
    if (!ranks.isEmpty()) {
      IntStream.range(next, rank)
          .filter(ranks::get)
          .forEach(each -> append(runs, new PendingRanks(world.proc(each), 1, WAITING)));
    } else if (rank > next) {
      append(runs, new PendingRanks(world.proc(next), rank - next, WAITING));
    }
  }

  /** Adds ranks to the last entry of a list if they continue it, and otherwise as a new entry. */
  public static void append(List<PendingRanks> runs, PendingRanks more) {
    if (!runs.isEmpty()) {
      PendingRanks last = runs.getLast();
      int first = last.first().rank().value();
      if (last.at(first + last.count(), more.count()).equals(more)) {
        runs.set(runs.size() - 1, last.at(first, last.count() + more.count()));
        return;
      }
    }
    runs.add(more);
  }
}
