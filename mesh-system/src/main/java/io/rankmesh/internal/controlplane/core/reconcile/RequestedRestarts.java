package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldRestarts;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.system.RestartReply;
import io.rankmesh.protocol.system.SystemMessage.RestartRanks.Move;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restarts ranks on request, on their hosts or on others.
 *
 * <p>Their host stops the old procs and reports their exit. Only then are the ranks restarted, in
 * the same way as lost ones ({@link RankRestarts#startWaiting}).
 */
public record RequestedRestarts(
    MeshState state, RankPlacement placement, RankRestarts restarts, Evictions evictions) {
  /** Maximum number of ranks that a refusal lists. */
  private static final int MAX_LISTED = 20;

  /**
   * Begins the restart of ranks. Those that run with a start number larger than {@code newestStart}
   * were restarted since the request.
   */
  public RestartReply restart(
      WorldId id, RankSet ranks, long newestStart, Optional<Move> move, Instant now) {
    Optional<Refusal> refusal = refusal(id, ranks, move);
    if (refusal.isPresent()) {
      return new RestartReply.Refused(refusal.get());
    }
    WorldState world = state.world(id).orElseThrow();
    Optional<HostNode> wanted = move.flatMap(Move::node).flatMap(state.hosts()::named);
    List<ProcSlot> chosen = new ArrayList<>();
    List<String> obstacles = new ArrayList<>();
    for (int rank : ranks.stream().toArray()) {
      Optional<ProcSlot> slot = world.slot(id.proc(rank));
      if (slot.filter(its -> restarts.mayStillRun(world, its)).isPresent()) {
        return refused(
            world,
            id.proc(rank)
                + " was lost with its host and may still be running, because it has no lease",
            "stop the world and create it again; only ranks of worlds with respawn have a lease");
      }
      if (slot.filter(its -> isRestarted(world, its, newestStart)).isEmpty()) {
        Optional<String> obstacle = obstacle(slot, move.isPresent(), wanted);
        obstacle.ifPresent(why -> obstacles.add(id.proc(rank) + " " + why));
        slot.filter(its -> obstacle.isEmpty()).ifPresent(chosen::add);
      }
    }
    if (!obstacles.isEmpty()) {
      return refused(world, listed(obstacles), "select other ranks, or try again later");
    }
    Map<ProcSlot, HostNode> targets = move.isPresent() ? targets(world, chosen, wanted) : Map.of();
    if (move.isPresent() && targets.size() < chosen.size()) {
      List<String> homeless =
          chosen.stream().filter(s -> !targets.containsKey(s)).map(s -> s.proc() + "").toList();
      String host = wanted.map(its -> "the host on " + its.node()).orElse("no other host");
      int max = world.request().orElseThrow().procsPerHost();
      return refused(
          world,
          host + (wanted.isPresent() ? " has no room for " : " has room for ") + listed(homeless),
          "start another host, which has room for " + max);
    }
    begin(world, withJointRanks(world, chosen), targets, now);
    RankSet all = world.restartsJointly() ? RankSet.range(0, world.shape().size()) : ranks;
    return new RestartReply.Restarting(all, world.respawns());
  }

  /** Returns why no rank of the world can be restarted, if that is the case. */
  private Optional<Refusal> refusal(WorldId id, RankSet ranks, Optional<Move> move) {
    Optional<Refusal> refusal = restarts.refusal(id);
    if (refusal.isPresent()) {
      return refusal;
    }
    int size = state.world(id).orElseThrow().shape().size();
    if (ranks.isEmpty() || ranks.end() > size) {
      String reason = "there are no ranks " + ranks;
      return Optional.of(new Refusal("world " + id, reason, "choose from 0 to " + (size - 1)));
    }
    return move.flatMap(Move::node)
        .filter(node -> state.hosts().named(node).isEmpty())
        .map(
            node ->
                new Refusal(
                    "host on " + node, "there is no such host", state.hosts().description()));
  }

  private static RestartReply refused(WorldState world, String reason, String next) {
    return new RestartReply.Refused(new Refusal("world " + world.id(), reason, next));
  }

  private static String listed(List<String> all) {
    String more = all.size() > MAX_LISTED ? " and " + (all.size() - MAX_LISTED) + " more" : "";
    return all.stream().limit(MAX_LISTED).collect(Collectors.joining(", ")) + more;
  }

  /** Returns whether a restart of the rank is in progress, or has completed after the request. */
  private boolean isRestarted(WorldState world, ProcSlot slot, long newestStart) {
    return slot.isStopped()
        || world.restarts().isRequested(slot)
        || slot.start() > newestStart && !restarts.hasTerminated(slot);
  }

  /**
   * Returns why a rank can't be restarted now. A terminated rank can be restarted, but not moved.
   */
  private Optional<String> obstacle(
      Optional<ProcSlot> slot, boolean moves, Optional<HostNode> wanted) {
    if (slot.isEmpty()) {
      return Optional.of("is waiting for a host");
    }
    if (slot.get().host().isEmpty()) {
      return Optional.of("was not started by a host");
    }
    if (restarts.hasTerminated(slot.get())) {
      return moves ? Optional.of("has terminated and can only be restarted") : Optional.empty();
    }
    if (wanted.isPresent() && slot.get().host().equals(wanted)) {
      return Optional.of("already runs on this host");
    }
    return slot.get().joined().isPresent()
        ? Optional.empty()
        : Optional.of("is not running yet: " + slot.get().stage().doing());
  }

  /** Returns the ranks, or all running ranks if the world restarts jointly. */
  private List<ProcSlot> withJointRanks(WorldState world, List<ProcSlot> chosen) {
    return world.restartsJointly() && !chosen.isEmpty()
        ? world.slots().stream()
            .filter(
                slot ->
                    chosen.contains(slot)
                        || slot.joined().isPresent() && !restarts.hasTerminated(slot))
            .filter(slot -> !world.restarts().isRequested(slot))
            .toList()
        : chosen;
  }

  /**
   * Returns a host with room for each of the ranks, if there is one: a host that runs fewer procs
   * of the world than it may, or a spare one. Hosts of the newest version come first, because the
   * others are drained next in an upgrade.
   */
  Map<ProcSlot, HostNode> targets(
      WorldState world, Collection<ProcSlot> moving, Optional<HostNode> wanted) {
    int max = world.request().orElseThrow().procsPerHost();
    Map<String, Integer> load = load(world);
    List<HostNode> hosts =
        Stream.concat(world.hosts().byRank().values().stream(), state.hosts().spare())
            .filter(host -> wanted.isEmpty() || wanted.get().equals(host))
            .filter(state.hosts()::isUsable)
            .sorted(state.hosts().newestFirst())
            .toList();
    Map<ProcSlot, HostNode> targets = new LinkedHashMap<>();
    for (ProcSlot slot : moving) {
      hosts.stream()
          .filter(host -> !slot.host().equals(Optional.of(host)))
          .filter(host -> load.getOrDefault(host.node(), 0) < max)
          .findFirst()
          .ifPresent(
              host -> {
                load.merge(host.node(), 1, Integer::sum);
                targets.put(slot, host);
              });
    }
    return targets;
  }

  /** Returns the number of ranks that each host of the world has or is about to get. */
  private static Map<String, Integer> load(WorldState world) {
    Map<String, Integer> load = new HashMap<>();
    world.leaving().stream()
        .flatMap(slot -> slot.host().stream())
        .forEach(host -> load.merge(host.node(), 1, Integer::sum));
    world
        .ranksByHost()
        .forEach(
            (hostRank, ranks) ->
                world
                    .hosts()
                    .at(hostRank)
                    .ifPresent(h -> load.merge(h.node(), ranks.size(), Integer::sum)));
    for (WorldRestarts.Requested restart : world.restarts().requested().values()) {
      restart
          .hostRank()
          .flatMap(world.hosts()::at)
          .ifPresent(host -> load.merge(host.node(), 1, Integer::sum));
    }
    return load;
  }

  /**
   * Moves ranks to these hosts. A rank without a target waits for the next host with room. A world
   * that restarts jointly restarts all running ranks.
   */
  void move(
      WorldState world, Collection<ProcSlot> slots, Map<ProcSlot, HostNode> targets, Instant now) {
    begin(world, withJointRanks(world, List.copyOf(slots)), targets, now);
  }

  /** Begins the restart of running or terminated ranks. Those with a target move there. */
  private void begin(
      WorldState world, List<ProcSlot> slots, Map<ProcSlot, HostNode> targets, Instant now) {
    List<ProcSlot> running = new ArrayList<>();
    for (ProcSlot slot : slots) {
      if (restarts.hasTerminated(slot)) {
        restarts.stopped(world, slot);
      } else {
        Optional<Integer> hostRank =
            Optional.ofNullable(targets.get(slot)).map(host -> hostRank(world, host, now));
        world.restarts().request(slot, hostRank);
        running.add(slot);
      }
    }
    state.changed(world);
    restarts.terminate(running);
    evictions.review(world, now);
  }

  /** Returns the host rank of the host, which gets the next free one if it is new in the world. */
  private int hostRank(WorldState world, HostNode host, Instant now) {
    Optional<Integer> known = world.hosts().rankOf(host.node());
    if (known.isPresent()) {
      return known.get();
    }
    int next = world.freeHostRank();
    placement.use(host, world, next, now);
    return next;
  }

  /** Resends a request that has timed out, for the procs that have not exited. */
  public void timedOut(Effect.TerminateProcs end) {
    if (state.hosts().contains(end.host())) {
      state
          .world(end.procs().world())
          .ifPresent(world -> resendTermination(world, end.host(), end.procs().ranks()));
    }
  }

  /** Resends the requests to a host whose earlier messages may have been lost. */
  public void resendTermination(WorldState world, HostNode host) {
    resendTermination(world, host, RankSet.of(world.restarts().requested().keySet()));
  }

  private void resendTermination(WorldState world, HostNode host, RankSet ranks) {
    restarts.terminate(
        ranks.stream()
            .mapToObj(rank -> world.slot(world.id().proc(rank)))
            .flatMap(Optional::stream)
            .filter(slot -> slot.host().equals(Optional.of(host)))
            .filter(slot -> world.restarts().isRequested(slot))
            .toList());
  }
}
