package io.rankmesh.internal.controlplane.core.reconcile;

import static java.util.stream.Collectors.toList;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.internal.controlplane.core.health.Causes;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.health.Snapshots;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldRestarts;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.system.ResizeReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Adds ranks to worlds or removes them, at the end of the outermost dimension.
 *
 * <p>Ranks are numbered in row-major order, so that all others keep their numbers and hosts. New
 * ranks start like restarted ones ({@link RankRestarts#startWaiting}). Removed ranks stop as in a
 * manual restart, but are not restarted because the shape no longer contains them.
 */
public record WorldResizes(
    MeshState state, RankPlacement placement, RankRestarts restarts, Evictions evictions) {
  /** Maximum number of lines that a refusal lists. */
  private static final int MAX_LISTED = 3;

  /**
   * Changes the size of a world unless it has the requested size already, and returns the progress.
   */
  public ResizeReply resize(WorldId id, Shape before, int size, Instant now) {
    Shape after;
    try {
      after = before.withOutermostSize(size);
    } catch (IllegalArgumentException | IllegalStateException e) {
      String next = size < 1 ? "stop the world to remove all its ranks" : "choose a smaller size";
      return refused(id, e.getMessage(), next);
    }
    Optional<Refusal> unavailable = restarts.refusal(id);
    if (unavailable.isPresent()) {
      return new ResizeReply.Refused(unavailable.get());
    }
    WorldState world = state.world(id).orElseThrow();
    Shape current = world.shape();
    if (!current.equals(after)) {
      if (!current.equals(before)) {
        return refused(
            id,
            "its shape is now %s, not %s, because of another request".formatted(current, before),
            "try again");
      }
      Optional<Refusal> refusal = inProgress(world, after).or(() -> refusal(world, after));
      if (refusal.isPresent()) {
        return new ResizeReply.Refused(refusal.get());
      }
      state.publish(world, new WorldEvent.Resized(id, after));
      world.resize(after);
      if (after.size() > current.size()) {
        grow(world, current.size());
      } else {
        shrink(world);
      }
      state.changed(world);
      evictions.review(world, now);
    }
    return progress(world);
  }

  private static ResizeReply refused(WorldId world, String reason, String next) {
    return new ResizeReply.Refused(new Refusal("world " + world, reason, next));
  }

  /**
   * Returns why the size can't change now, if that is the case. Ranks can be removed while others
   * are waiting or starting, so that a scale-up without enough hosts can be undone.
   */
  private Optional<Refusal> inProgress(WorldState world, Shape after) {
    boolean isSmaller = after.size() < world.shape().size();
    WorldRestarts others = world.restarts();
    boolean isStarting = others.isRequestInProgress() || !others.stopped().isEmpty();
    if (world.leaving().isEmpty() && (isSmaller || !isStarting)) {
      return Optional.empty();
    }
    String lines = String.join(", ", Causes.first(MAX_LISTED, remaining(world)));
    String next = "try again when this is complete";
    return Optional.of(
        new Refusal(
            "world " + world.id(),
            "its ranks are still changing (" + lines + ")",
            world.leaving().isEmpty() ? next + ", or choose a smaller size" : next));
  }

  /** Returns why the world can't get this shape, if that is the case. */
  private Optional<Refusal> refusal(WorldState world, Shape after) {
    WorldRequest request = world.request().orElseThrow().withShape(after);
    return placement
        .tooManyOnOneHost(request)
        .or(
            () ->
                world.slots().stream()
                    .filter(slot -> !after.contains(slot.proc().rank()))
                    .filter(slot -> slot.joined().isPresent() && slot.host().isEmpty())
                    .filter(slot -> !restarts.hasTerminated(slot))
                    .findFirst()
                    .map(
                        slot ->
                            new Refusal(
                                "world " + world.id(),
                                slot.proc() + " was not started by a host",
                                "stop this proc first")));
  }

  /** Adds the ranks from {@code first} on. */
  private void grow(WorldState world, int first) {
    SortedSet<Integer> added = new TreeSet<>();
    for (int rank = first; rank < world.shape().size(); rank++) {
      world.add(rank);
      added.add(rank);
    }
    place(world, added);
  }

  /**
   * Selects hosts again for new ranks that wait for a missing one, because other hosts of their
   * world may have room by now. Call this method after every input.
   */
  public void placeWaiting() {
    for (WorldState world : state.worlds()) {
      if (!world.restarts().stopped().isEmpty() && !state.isStopping(world.id())) {
        SortedSet<Integer> waiting = new TreeSet<>(world.restarts().stopped());
        waiting.removeIf(
            rank ->
                world.slot(world.id().proc(rank)).orElseThrow().start() != ProcSlot.NEVER
                    || world.hosts().at(world.hostRankOf(rank)).isPresent());
        if (!waiting.isEmpty() && world.roomOnHosts() + waiting.size() > 0) {
          place(world, waiting);
        }
      }
    }
  }

  /**
   * Selects hosts for new ranks. Each rank prefers the host that its number determines. If that
   * host is missing or full because ranks have moved, the rank goes to another host of the world
   * with room, and only as a last resort to a new host.
   */
  private void place(WorldState world, SortedSet<Integer> ranks) {
    HostLoads loads = new HostLoads(world.request().orElseThrow().procsPerHost());
    IntStream.concat(
            IntStream.range(0, world.shape().size()).filter(rank -> !ranks.contains(rank)),
            world.leaving().stream().mapToInt(slot -> slot.proc().rank().value()))
        .forEach(rank -> loads.add(world.hostRankOf(rank), 1));
    for (WorldRestarts.Requested restart : world.restarts().requested().values()) {
      restart.hostRank().ifPresent(hostRank -> loads.add(hostRank, 1));
    }
    world.hosts().byRank().forEach((hostRank, host) -> loads.add(hostRank, 0));
    long spare =
        state.hosts().spare().filter(host -> !world.hosts().isOn(host.node())).count()
            - loads.used().filter(hostRank -> world.hosts().at(hostRank).isEmpty()).count();
    for (HostNode drained : state.drains().keySet()) {
      world.hosts().rankOf(drained.node()).ifPresent(loads::close);
    }
    Map<Integer, List<Integer>> byHost =
        ranks.stream().collect(Collectors.groupingBy(world::hostRankOf, TreeMap::new, toList()));
    for (Map.Entry<Integer, List<Integer>> host : byHost.entrySet()) {
      boolean isNew = !loads.isUsed(host.getKey());
      if (isNew && spare > 0 || loads.hasRoom(host.getKey(), host.getValue().size())) {
        spare -= isNew ? 1 : 0;
        loads.add(host.getKey(), host.getValue().size());
      } else {
        spread(world, host.getKey(), host.getValue(), loads);
      }
    }
  }

  /** Places ranks on hosts with room. The remaining ranks share a new host. */
  private static void spread(WorldState world, int hostRank, List<Integer> ranks, HostLoads loads) {
    List<Integer> others = new ArrayList<>(ranks);
    while (!others.isEmpty() && loads.open().isPresent()) {
      int open = loads.open().get();
      world.move(others.remove(0), open);
      loads.add(open, 1);
    }
    if (!others.isEmpty()) {
      boolean isFree = !loads.isUsed(hostRank);
      int next = isFree ? hostRank : world.freeHostRank();
      others.stream().filter(rank -> !isFree).forEach(rank -> world.move(rank, next));
      loads.add(next, others.size());
    }
  }

  /** The number of ranks on each host of a world, by host rank. */
  private static final class HostLoads {
    private final int max;
    private final Map<Integer, Integer> loads = new HashMap<>();
    private final NavigableSet<Integer> open = new TreeSet<>();

    /**
     * @param max the maximum number of ranks per host
     */
    HostLoads(int max) {
      this.max = max;
    }

    void add(int hostRank, int ranks) {
      if (loads.merge(hostRank, ranks, Integer::sum) < max) {
        open.add(hostRank);
      } else {
        open.remove(hostRank);
      }
    }

    /** Marks the host as full. */
    void close(int hostRank) {
      add(hostRank, max);
    }

    IntStream used() {
      return loads.keySet().stream().mapToInt(hostRank -> hostRank);
    }

    boolean isUsed(int hostRank) {
      return loads.containsKey(hostRank);
    }

    boolean hasRoom(int hostRank, int ranks) {
      return isUsed(hostRank) && loads.get(hostRank) + ranks <= max;
    }

    /** Returns the first host with room. */
    Optional<Integer> open() {
      return open.isEmpty() ? Optional.empty() : Optional.of(open.first());
    }
  }

  /**
   * Stops the ranks that are no longer in the shape, and all others if the world restarts jointly.
   */
  private void shrink(WorldState world) {
    List<ProcSlot> leaving = world.leaving();
    boolean wereStarted = leaving.stream().anyMatch(slot -> !slot.isStopped());
    leaving.stream()
        .filter(slot -> slot.isStopped() || restarts.hasTerminated(slot))
        .forEach(slot -> restarts.removed(world, slot));
    List<ProcSlot> ending = new ArrayList<>(world.leaving());
    if (world.restartsJointly() && wereStarted) {
      ending.addAll(restarts.running(world));
    }
    ending.removeIf(world.restarts()::isRequested);
    ending.forEach(slot -> world.restarts().request(slot, Optional.empty()));
    restarts.terminate(ending);
  }

  private ResizeReply progress(WorldState world) {
    int max = ResizeReply.Resized.MAX_LINES;
    boolean hasFailed = world.slots().stream().anyMatch(slot -> hasFailed(world, slot));
    return new ResizeReply.Resized(
        Causes.first(max, remaining(world)),
        hasFailed ? Causes.first(max, evictions.causes(world)) : List.of());
  }

  /**
   * Returns a line for each rank that is still starting or stopping, or for several adjacent ones.
   */
  private List<String> remaining(WorldState world) {
    List<String> remaining = new ArrayList<>();
    long missing =
        world.ranksByHost().keySet().stream()
            .filter(hostRank -> world.hosts().at(hostRank).isEmpty())
            .count();
    if (missing > 0) {
      remaining.add(missing == 1 ? "1 more host is needed" : missing + " more hosts are needed");
    }
    world.leaving().forEach(slot -> remaining.add(slot.proc() + ": is being stopped"));
    for (ProcSlot slot : world.slots()) {
      if (world.restarts().isRequested(slot)) {
        remaining.add(slot.proc() + ": is stopping for a restart");
      } else if (slot.joined().isPresent() && isRestarted(world, slot)) {
        remaining.add(slot.proc() + ": has stopped and is restarting");
      }
    }
    Snapshots.pending(world, world.slots()).stream()
        .filter(ranks -> world.slot(ranks.first()).filter(slot -> isFinal(world, slot)).isEmpty())
        .map(PendingRanks::toString)
        .forEach(remaining::add);
    state.ledger().unhealthy(world.id()).stream()
        .filter(proc -> proc.health() instanceof ProcHealth.Expired gone && !gone.isPermanent())
        .filter(proc -> world.shape().contains(proc.proc().rank()))
        .forEach(proc -> remaining.add(proc.proc() + ": is unreachable"));
    return remaining;
  }

  private boolean isRestarted(WorldState world, ProcSlot slot) {
    return restarts.hasTerminated(slot) && world.restarts().isWaiting(slot);
  }

  /** Returns whether the rank has terminated and will not be restarted. */
  private boolean isFinal(WorldState world, ProcSlot slot) {
    return restarts.hasTerminated(slot) && !world.restarts().isWaiting(slot);
  }

  /** Returns whether the rank has failed. A program's later exit does not fail the resize. */
  private boolean hasFailed(WorldState world, ProcSlot slot) {
    boolean hadJoined = !(slot.stage() instanceof ProcSlot.Lost lost) || lost.hadJoined();
    return isFinal(world, slot)
        && !slot.hasCompleted()
        && !(world.hasIndependentRanks() && hadJoined);
  }
}
