package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The actual state of one world that a user has requested, from its creation to its end. */
final class WorldHistory {
  /** After this time without a fault, the known state is accurate. */
  private static final long CLEAR = 60_000;

  /** The time in which the loss of two successive hosts is detected. */
  private static final long TO_FIND_OUT = 2 * Times.SILENCE_TO_REMOVAL + Times.RESTORE;

  final WorldRequest spec;
  boolean isAcknowledged;
  boolean isStopWanted;
  boolean isEnded;

  /** Number of requests that may have restarted each rank. */
  int restartsWanted;

  /** The shapes that users have requested. */
  final Set<Shape> shapes = new HashSet<>();

  Optional<WorldRecord.Created> kept = Optional.empty();
  long createdAt = -1;

  /** The time of the eviction, or -1. */
  long evictedAt = -1;

  /** The last time at which the world was complete for a while, or -1. */
  long lastWhole = -1;

  /** The last time at which a control plane found the world LIVE, or -1. */
  long liveAt = -1;

  private boolean hadDeadline;
  private long wholeSince = -1;
  private final Map<Integer, List<SimulatedProc>> begun = new HashMap<>();
  private final Map<Integer, List<Long>> begunAt = new HashMap<>();
  private final Map<Integer, Broken> broken = new HashMap<>();

  /** The time since which a rank is missing, and since which a control plane knows it. */
  private static final class Broken {
    private static final long TOLD_WITHIN = 3_000;

    final long since;
    private long knownSince;

    Broken(long since) {
      this.since = since;
      this.knownSince = since;
    }

    /**
     * Updates the known time. Reports sent without a control plane are repeated when there is one.
     */
    void look(long now, long presentFor) {
      if (presentFor == 0 && now - since <= TOLD_WITHIN) {
        knownSince = Long.MAX_VALUE;
      } else if (presentFor > 0) {
        knownSince = Math.min(knownSince, now);
      }
    }

    long knownFor(long now) {
      return knownSince > now ? 0 : now - knownSince;
    }
  }

  WorldHistory(WorldRequest spec) {
    this.spec = spec;
    this.shapes.add(spec.shape());
  }

  Shape shape() {
    return kept.map(record -> record.request().shape()).orElse(spec.shape());
  }

  int size() {
    return shape().size();
  }

  boolean isThere() {
    return kept.isPresent() && !isEnded;
  }

  boolean isShuttingDown() {
    return kept.filter(record -> record.ending().isPresent()).isPresent();
  }

  void takenOver() {
    hadDeadline = kept.flatMap(WorldRecord.Created::evictionAt).isPresent();
  }

  /**
   * Returns the time after a takeover in which the world must not be evicted. The previous control
   * plane may have ended before it knew that a rank was lost, or its deadline was lost with disks.
   */
  long leastTimeout() {
    return hadDeadline ? Times.EVICTION / 2 : Times.EVICTION;
  }

  void begun(SimulatedProc proc, long now) {
    int rank = proc.id().rank().value();
    List<SimulatedProc> starts = begun.computeIfAbsent(rank, r -> new ArrayList<>());
    starts.add(proc);
    starts.sort(Comparator.comparingLong(some -> some.start.start()));
    begunAt.computeIfAbsent(rank, r -> new ArrayList<>()).add(now);
  }

  /** Returns whether the rank was started more often than its world's restart limit allows. */
  boolean isStartedTooOften(ProcId proc, long now) {
    List<Long> all = begunAt.get(proc.rank().value());
    if (spec.recovery() instanceof Recovery.Respawn limits) {
      long from = now - limits.window().toMillis();
      long most = (limits.maxRestarts() + 1L) * (restartsWanted + 1); // each begins a new limit
      return all.stream().filter(at -> at > from).count() > most;
    }
    return all.size() > 1 + restartsWanted;
  }

  /** Returns whether a rank was started this often and ended each time, before the eviction. */
  boolean hadUsedUpItsRestarts(int times) {
    return begun.values().stream()
        .anyMatch(
            all -> all.size() >= times && all.stream().allMatch(p -> p.endedBefore(evictedAt)));
  }

  /** Checks whether each rank has one joined, running process that no node considers lost. */
  void lookIfWhole(long now, boolean isCalm, long calmFor) {
    boolean isWhole = isCalm;
    for (int rank = 0; rank < size() && isWhole; rank++) {
      List<SimulatedProc> starts = begun.getOrDefault(rank, List.of());
      if (starts.isEmpty()) {
        isWhole = false;
        break;
      }
      SimulatedProc newest = starts.get(starts.size() - 1);
      isWhole &=
          newest.isRunning()
              && newest.hasJoined()
              && now - newest.joinedAt() > calmFor
              && !newest.isDisturbedSince(now - calmFor);
    }
    wholeSince = isWhole ? (wholeSince < 0 ? now : wholeSince) : -1;
    if (isWhole && now - wholeSince >= calmFor) {
      lastWhole = now;
    }
  }

  /**
   * Returns for how long a control plane has known that a rank is missing. The time is shorter if
   * the control plane had to detect the loss first.
   *
   * @param presentFor for how long a control plane has been available
   */
  long brokenFor(long now, long presentFor) {
    long longest = 0;
    broken.keySet().removeIf(rank -> rank >= size());
    for (Map.Entry<Integer, List<SimulatedProc>> rank : begun.entrySet()) {
      if (rank.getKey() >= size()) {
        continue;
      }
      List<SimulatedProc> starts = rank.getValue();
      SimulatedProc newest = starts.get(starts.size() - 1);
      boolean isThere = newest.isAlive() && (newest.hasJoined() || starts.size() == 1);
      if (isThere) {
        broken.remove(rank.getKey());
      } else {
        Broken what = broken.getOrDefault(rank.getKey(), new Broken(now));
        if (liveAt > what.since) {
          what = new Broken(now); // the rank was there in the meantime
        }
        broken.put(rank.getKey(), what);
        what.look(now, presentFor);
        long clearSince = what.since - CLEAR;
        boolean isClear = starts.stream().noneMatch(p -> p.isDisturbedSince(clearSince));
        long restarting = restartsWanted * Times.PROC_START; // the deadline begins again
        longest = Math.max(longest, what.knownFor(now) - (isClear ? 0 : TO_FIND_OUT) - restarting);
      }
    }
    return longest;
  }

  @Override
  public String toString() {
    return "world " + spec.world() + " of " + spec.id();
  }
}
