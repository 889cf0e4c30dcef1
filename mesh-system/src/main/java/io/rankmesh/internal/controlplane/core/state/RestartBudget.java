package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.internal.protocol.WorldRecord.Death;
import io.rankmesh.protocol.system.Recovery.Respawn;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The losses that count toward the restart limit of one world. Planned stops and losses to silence
 * are not among them.
 */
public final class RestartBudget {
  /** The maximum number of losses in the world's stored record. A takeover forgets older losses. */
  private static final int MAX_STORED = 500;

  private final Deque<Death> stored = new ArrayDeque<>();

  /**
   * The losses that count toward the restart limit, by rank. Ranks of a world that restarts jointly
   * share one list.
   */
  private final Map<Integer, List<Death>> deaths = new TreeMap<>();

  private final WorldState world;

  RestartBudget(WorldState world) {
    this.world = world;
  }

  private int key(int rank) {
    return world.restartsJointly() ? 0 : rank;
  }

  /** Records a loss in a world that respawns, and returns whether the rank may restart. */
  public boolean spend(Death death) {
    Respawn limits = world.respawn().orElseThrow();
    List<Death> counted = deaths.computeIfAbsent(key(death.rank()), key -> new ArrayList<>());
    // An earlier death is in the future if the wall clock was set back.
    List<Death> expired =
        counted.stream()
            .filter(
                old -> Duration.between(old.at(), death.at()).abs().compareTo(limits.window()) > 0)
            .toList();
    counted.removeAll(expired);
    expired.forEach(stored::remove);
    counted.add(death);
    stored.add(death);
    if (stored.size() > MAX_STORED) {
      stored.removeFirst();
    }
    return counted.size() <= limits.maxRestarts();
  }

  public void reset(int rank) {
    of(rank).forEach(stored::remove);
    deaths.remove(key(rank));
  }

  /** Returns the losses that count toward the limit of a rank, oldest first. */
  public List<Death> of(int rank) {
    return deaths.getOrDefault(key(rank), List.of());
  }

  public List<Death> toRecord() {
    return List.copyOf(stored);
  }
}
