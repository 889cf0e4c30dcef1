package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.protocol.system.Recovery.Respawn;
import io.rankmesh.protocol.system.WorldRecord.Death;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the ranks of one world that were lost and have not rejoined, and those that are restarted
 * on request. Manual restarts do not count toward the restart limit.
 */
public final class WorldRestarts {
  private final Map<Integer, Long> lostStarts = new HashMap<>();
  private final SortedSet<Integer> missing = new TreeSet<>();
  private final SortedSet<Integer> waiting = new TreeSet<>();
  private final Map<Integer, List<Death>> deaths = new HashMap<>();
  private final SortedSet<Integer> givenUp = new TreeSet<>();
  private final SortedMap<Integer, Requested> requested = new TreeMap<>();
  private final SortedSet<Integer> stopped = new TreeSet<>();
  private final SortedSet<Integer> starting = new TreeSet<>();
  private final Map<Integer, ProcHealth.Restarting> handedOver = new HashMap<>();
  private boolean isHeld;

  /**
   * A requested restart of a rank whose newest start has not terminated yet.
   *
   * @param hostRank the host rank to which it moves; empty if it stays
   */
  public record Requested(long start, Optional<Integer> hostRank) {}

  /** Returns whether any rank was lost or is missing, and has not rejoined. */
  public boolean isInProgress() {
    return !lostStarts.isEmpty() || !missing.isEmpty();
  }

  /** Returns whether a rank has exceeded the restart limit. */
  public boolean hasGivenUp() {
    return !givenUp.isEmpty();
  }

  /** Returns the ranks that have exceeded the restart limit. */
  public RankSet abandoned() {
    return RankSet.of(givenUp);
  }

  public boolean isWaiting() {
    return !waiting.isEmpty();
  }

  /** Returns whether the rank starts as soon as its host is available. */
  public boolean isWaiting(ProcSlot slot) {
    return waiting.contains(slot.proc().rank().value());
  }

  /**
   * Returns whether ranks can be restarted now. Ranks that restart jointly wait for each other to
   * terminate.
   */
  public boolean isReady(WorldState world) {
    return isWaiting() && !isHeld && (requested.isEmpty() || !world.restartsJointly());
  }

  // Requested restarts

  /** Restarts the rank when its newest start has terminated. */
  public void request(ProcSlot slot, Optional<Integer> hostRank) {
    requested.put(slot.proc().rank().value(), new Requested(slot.start(), hostRank));
  }

  /** Returns the ranks whose requested restart waits for their newest start to terminate. */
  public SortedMap<Integer, Requested> requested() {
    return Collections.unmodifiableSortedMap(requested);
  }

  /** Returns whether ranks are stopping or starting because of a request. */
  public boolean isRequestInProgress() {
    return !requested.isEmpty() || !starting.isEmpty();
  }

  public boolean isRequested(ProcSlot slot) {
    Requested restart = requested.get(slot.proc().rank().value());
    return restart != null && restart.start() == slot.start();
  }

  /** Records that a rank waits to start on request, and resets its restart count. */
  public void stopped(int rank) {
    remove(rank);
    stopped.add(rank);
    waiting.add(rank);
  }

  /** Forgets a rank. */
  public void remove(int rank) {
    joined(rank);
    requested.remove(rank);
    deaths.remove(rank);
    givenUp.remove(rank);
    stopped.remove(rank);
  }

  /** Returns the ranks that are new or were stopped on request, and have not been started since. */
  public SortedSet<Integer> stopped() {
    return Collections.unmodifiableSortedSet(stopped);
  }

  /** Returns whether no rank was lost, so that all restarts are requested ones. */
  public boolean isOnlyRequested() {
    return stopped.containsAll(waiting) && !isInProgress();
  }

  /** Keeps the restartable actors of a rank until its next start has joined or is lost. */
  public void handedOver(int rank, Optional<ProcHealth.Restarting> health) {
    handedOver.compute(rank, (its, before) -> health.orElse(null));
  }

  /** Returns the health of a rank between a requested stop and its next join. */
  public Optional<ProcHealth.Restarting> handedOver(int rank) {
    return Optional.ofNullable(handedOver.get(rank));
  }

  /** Returns, by name, the ranks on which an actor has a successor. */
  public Map<String, RankSet> expected(RankSet ranks) {
    Map<String, List<Integer>> byName = new HashMap<>();
    ranks.stream()
        .forEach(
            rank ->
                handedOver(rank)
                    .ifPresent(
                        health ->
                            health
                                .actors()
                                .forEach(
                                    name ->
                                        byName
                                            .computeIfAbsent(name, n -> new ArrayList<>())
                                            .add(rank))));
    return byName.keySet().stream()
        .collect(Collectors.toMap(name -> name, name -> RankSet.of(byName.get(name))));
  }

  // Lost ranks

  /** Delays restarts while processes of a lost host may still be running. */
  public void hold(boolean isHeld) {
    this.isHeld = isHeld;
  }

  /** Marks a rank that has not rejoined since the failover. The rank may still be running. */
  public void missing(int rank) {
    missing.add(rank);
  }

  /** Clears the requested start of a rank, because that start has terminated. */
  void ended(int rank) {
    starting.remove(rank);
  }

  /**
   * Records that a rank has died or is presumed dead. The rank then waits for a restart, or is
   * abandoned if it has exceeded the restart limit.
   *
   * @return false if the death of this start was already recorded
   */
  public boolean died(ProcSlot slot, String reason, Respawn limits, Instant now) {
    int rank = slot.proc().rank().value();
    Long known = lostStarts.put(rank, slot.start());
    if (known != null && known == slot.start()) {
      return false;
    }
    deaths.computeIfAbsent(rank, r -> new ArrayList<>()).add(new Death(rank, now, reason));
    decide(rank, limits, now);
    return true;
  }

  /** Restores a rank that died under the previous control plane and was not restarted. */
  public void wasLost(int rank, long start, Respawn limits, Instant now) {
    lostStarts.put(rank, start);
    decide(rank, limits, now);
  }

  private void decide(int rank, Respawn limits, Instant now) {
    Instant from = now.minus(limits.window());
    deaths.getOrDefault(rank, new ArrayList<>()).removeIf(death -> death.at().isBefore(from));
    Instant future = now.plus(limits.window()); // only if the wall clock was set back
    deaths.values().forEach(all -> all.removeIf(death -> death.at().isAfter(future)));
    if (deathCount(rank, limits, from) > limits.maxRestarts()) {
      givenUp.add(rank);
    } else {
      waiting.add(rank);
    }
  }

  /** Returns how many deaths since {@code from} count toward the limit of a rank. */
  private long deathCount(int rank, Respawn limits, Instant from) {
    // Ranks that are lost at the same time, such as those of a host, cause one joint restart.
    List<Death> counted = limits.isJoint() ? deaths() : deaths.getOrDefault(rank, List.of());
    Stream<Instant> recent = counted.stream().map(Death::at).filter(at -> !at.isBefore(from));
    return limits.isJoint() ? recent.distinct().count() : recent.count();
  }

  /**
   * Returns the restarts of a rank in the window before its last death, or those of the world if
   * all ranks are restarted together.
   */
  public Optional<WorldProblems.Restarts> used(WorldState world, int rank) {
    List<Death> counted = world.restartsJointly() ? deaths() : deaths.getOrDefault(rank, List.of());
    if (counted.isEmpty()
        || !(world.request().orElseThrow().recovery() instanceof Respawn limits)) {
      return Optional.empty();
    }
    Instant from = counted.get(counted.size() - 1).at().minus(limits.window());
    int deathCount = (int) deathCount(rank, limits, from);
    return Optional.of(
        new WorldProblems.Restarts(
            Math.min(deathCount, limits.maxRestarts()), limits.maxRestarts(), limits.window()));
  }

  /** Records that the rank has rejoined. */
  void joined(int rank) {
    lostStarts.remove(rank);
    missing.remove(rank);
    waiting.remove(rank);
    starting.remove(rank);
  }

  /** Returns the ranks that wait for a restart, by host rank. */
  public Map<Integer, RankSet> waiting(WorldState world) {
    Map<Integer, List<Integer>> ranks = new HashMap<>();
    waiting.forEach(
        rank -> ranks.computeIfAbsent(world.hostRankOf(rank), h -> new ArrayList<>()).add(rank));
    Map<Integer, RankSet> byHost = new TreeMap<>();
    ranks.forEach((host, some) -> byHost.put(host, RankSet.of(some)));
    return byHost;
  }

  void started(RankSet ranks) {
    ranks.stream()
        .forEach(
            rank -> {
              waiting.remove(rank);
              if (stopped.remove(rank)) {
                starting.add(rank);
              }
              requested.remove(rank);
            });
  }

  /** Returns all recorded deaths, oldest first. */
  public List<Death> deaths() {
    return deaths.values().stream()
        .flatMap(List::stream)
        .sorted(Comparator.comparing(Death::at).thenComparing(Death::rank))
        .toList();
  }

  public void restore(List<Death> before) {
    before.forEach(d -> deaths.computeIfAbsent(d.rank(), r -> new ArrayList<>()).add(d));
  }

  /** Returns why ranks were abandoned: one line for each, or one for ranks that restart jointly. */
  public List<String> givenUp(WorldState world) {
    if (hasGivenUp() && world.restartsJointly()) {
      String reasons =
          deaths().stream()
              .map(death -> "proc " + world.id().proc(death.rank()) + " " + death.reason())
              .distinct()
              .collect(Collectors.joining("; "));
      return List.of("world %s has exceeded its restart limit: %s".formatted(world.id(), reasons));
    }
    return givenUp.stream()
        .map(
            rank -> {
              List<Death> all = deaths.get(rank);
              return "proc %s has exceeded its restart limit: it died %s times: %s"
                  .formatted(
                      world.id().proc(rank),
                      all.size(),
                      all.stream().map(Death::reason).distinct().collect(Collectors.joining("; ")));
            })
        .toList();
  }

  /**
   * Returns one line for each lost rank that is being restarted or may become reachable again.
   *
   * @param explained ranks to omit because their state is already explained elsewhere
   */
  public List<String> awaited(WorldState world, Set<Integer> explained) {
    List<String> lines = new ArrayList<>();
    SortedSet<Integer> awaited = new TreeSet<>(missing);
    awaited.addAll(lostStarts.keySet());
    awaited.addAll(stopped);
    for (int rank : awaited) {
      Optional<ProcSlot> slot = world.slot(world.id().proc(rank)).filter(s -> !s.isLost());
      if (slot.isPresent() && !explained.contains(rank) && !givenUp.contains(rank)) {
        lines.add(
            "proc %s has not %s%s: %s"
                .formatted(
                    slot.get().proc(),
                    slot.get().start() == ProcSlot.NEVER ? "joined yet" : "rejoined",
                    lastDeath(rank).map(death -> " since it " + death.reason()).orElse(""),
                    slot.get().stage().doing()));
      }
    }
    return lines;
  }

  private Optional<Death> lastDeath(int rank) {
    List<Death> all = deaths.getOrDefault(rank, List.of());
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(all.size() - 1));
  }
}
