package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.internal.controlplane.core.health.Causes;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage.Extent;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.system.DrainReply;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.SystemMessage.DrainHost.Step;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Drains hosts: a draining host gets no new ranks, its ranks move to other hosts, and then it shuts
 * down.
 *
 * <p>The only state is the list of draining hosts. The next step follows from where ranks are
 * running, so a drain survives a failover.
 */
public final class HostDrains {
  private final MeshState state;
  private final RankPlacement placement;
  private final RankRestarts restarts;
  private final RequestedRestarts requests;
  private final Shutdowns shutdowns;

  public HostDrains(
      MeshState state,
      RankPlacement placement,
      RankRestarts restarts,
      RequestedRestarts requests,
      Shutdowns shutdowns) {
    this.state = state;
    this.placement = placement;
    this.restarts = restarts;
    this.requests = requests;
    this.shutdowns = shutdowns;
  }

  public DrainReply request(String node, Step step, Instant now) {
    Optional<HostNode> host = state.hosts().named(node);
    boolean isDrained = host.filter(state.drains()::containsKey).isPresent();
    if (!isDrained && (step == Step.OBSERVE || step == Step.CANCEL && host.isPresent())) {
      return new DrainReply.NotDraining(host.isPresent());
    }
    if (host.isEmpty()) {
      return refused(node, "there is no such host", state.hosts().description());
    }
    if (state.isShuttingDown()) {
      return refused(host.get().node(), "the whole mesh is being stopped", "nothing to do");
    }
    if (step == Step.CANCEL) {
      return cancel(host.get(), now);
    }
    if (step == Step.BEGIN && !isDrained) {
      List<String> obstacles = obstacles(host.get());
      if (!obstacles.isEmpty()) {
        return refused(
            host.get().node(),
            String.join("; ", obstacles),
            "start another host, or force the drain to stop the ranks");
      }
    }
    if (step != Step.OBSERVE) {
      boolean isForced = step == Step.FORCE || state.drains().getOrDefault(host.get(), false);
      state.drain(host.get(), isForced);
    }
    return new DrainReply.Draining(host.get().node(), remaining(host.get()));
  }

  private static DrainReply refused(String node, String reason, String next) {
    return new DrainReply.Refused(new Refusal("host on " + node, reason, next));
  }

  private DrainReply cancel(HostNode host, Instant now) {
    if (shutdowns.isShuttingDown(host)) {
      return refused(host.node(), "it is drained and already shutting down", "restart it");
    }
    state.cancelDrain(host);
    placement.hostUsable(host.clusterNode(), now);
    return new DrainReply.NotDraining(true);
  }

  /**
   * Continues the drains, one host at a time. Call this method after every input, because any input
   * can stop a rank or make room for one.
   */
  public void advance(Instant now) {
    for (Map.Entry<HostNode, Boolean> drain : List.copyOf(state.drains().entrySet())) {
      if (state.isShuttingDown() || advance(drain.getKey(), drain.getValue(), now)) {
        return;
      }
    }
  }

  /**
   * Takes the next step of one drain: moves ranks away, or shuts down the host once it is empty.
   *
   * @return whether the next host must wait, because ranks are moving or this host is shutting down
   */
  private boolean advance(HostNode host, boolean isForced, Instant now) {
    if (shutdowns.isShuttingDown(host) || isMoving()) {
      return true;
    }
    Map<WorldState, List<ProcSlot>> running = running(host);
    boolean waits = false;
    boolean moves = false;
    for (Map.Entry<WorldState, List<ProcSlot>> entry : running.entrySet()) {
      WorldState world = entry.getKey();
      if (state.isStopping(world.id())) {
        waits = true;
        continue;
      }
      List<ProcSlot> joined =
          entry.getValue().stream().filter(slot -> slot.joined().isPresent()).toList();
      Map<ProcSlot, HostNode> targets = targets(world, joined);
      if (!targets.isEmpty()) {
        requests.move(world, targets.keySet(), targets, now);
        moves = true;
      }
      waits |= joined.size() < entry.getValue().size();
    }
    if (!moves && (running.isEmpty() || isForced && !waits)) {
      running.forEach((world, slots) -> forceStop(world, slots, now));
      shutdowns.shutDownHost(host, Extent.HOST, Optional.empty());
      return true;
    }
    return moves;
  }

  /** Stops ranks that can't move. They wait for another host if their world restarts lost ranks. */
  private void forceStop(WorldState world, List<ProcSlot> slots, Instant now) {
    if (restartsLost(world)) {
      requests.move(world, slots, Map.of(), now);
    } else {
      restarts.terminate(slots);
    }
  }

  /**
   * Returns whether any ranks are moving. A host shuts down only after its ranks are running
   * elsewhere.
   */
  private boolean isMoving() {
    return state.worlds().stream()
        .anyMatch(world -> world.restarts().isRequestInProgress() && !state.isStopping(world.id()));
  }

  /** Returns the ranks that are running or starting on the host. */
  private Map<WorldState, List<ProcSlot>> running(HostNode host) {
    Map<WorldState, List<ProcSlot>> running = new LinkedHashMap<>();
    for (WorldState world : state.worlds()) {
      if (world.request().isPresent() && world.hosts().isOn(host.node())) {
        List<ProcSlot> slots =
            restarts.running(world).stream()
                .filter(slot -> slot.host().equals(Optional.of(host)))
                .toList();
        if (!slots.isEmpty()) {
          running.put(world, slots);
        }
      }
    }
    return running;
  }

  /** Returns where ranks can move. Only worlds that restart lost ranks are prepared for a move. */
  private Map<ProcSlot, HostNode> targets(WorldState world, List<ProcSlot> slots) {
    return restartsLost(world) ? requests.targets(world, slots, Optional.empty()) : Map.of();
  }

  /** Returns why ranks can't move, with one line for each world that has such ranks. */
  private List<String> obstacles(HostNode host) {
    List<String> obstacles = new ArrayList<>();
    running(host)
        .forEach(
            (world, slots) -> {
              Map<ProcSlot, HostNode> targets = targets(world, slots);
              List<Integer> ranks =
                  slots.stream()
                      .filter(slot -> !targets.containsKey(slot))
                      .map(slot -> slot.proc().rank().value())
                      .toList();
              if (!ranks.isEmpty() && !state.isStopping(world.id())) {
                String some = world.id() + "[" + RankSet.of(ranks) + "]";
                obstacles.add(
                    restartsLost(world)
                        ? "no other host has room for " + some
                        : some + " can't move because its world does not restart lost ranks");
              }
            });
    return Causes.first(DrainReply.Draining.MAX_LINES, obstacles);
  }

  private static boolean restartsLost(WorldState world) {
    return world.request().orElseThrow().recovery() instanceof Recovery.Respawn;
  }

  private List<String> remaining(HostNode host) {
    List<String> lines = new ArrayList<>();
    running(host)
        .forEach(
            (world, slots) -> {
              for (ProcSlot slot : slots) {
                String doing =
                    state.isStopping(world.id())
                        ? "its world is being stopped"
                        : world.restarts().isRequested(slot)
                            ? "stopping"
                            : slot.joined().isPresent() ? "waiting to move" : slot.stage().doing();
                lines.add(slot.proc() + ": " + doing);
              }
            });
    return Causes.first(DrainReply.Draining.MAX_LINES, lines);
  }
}
