package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Carries out the effects of one control plane. */
final class PlaneEffects {
  private final Mesh mesh;
  private final Plane plane;
  private final Map<Deadline, Object> timers = new HashMap<>();
  private final Map<EventChecker, Long> leases = new LinkedHashMap<>();

  PlaneEffects(Mesh mesh, Plane plane) {
    this.mesh = mesh;
    this.plane = plane;
  }

  void subscribe(EventChecker watcher, List<WorldSnapshot> now) {
    if (leases.put(watcher, mesh.clock.now()) == null) {
      watcher.tell(plane, w -> w.onCurrent(plane, now));
    }
    plane.node.later(Times.LEASE, () -> leases.remove(watcher, mesh.clock.now() - Times.LEASE));
  }

  void run(List<Effect> effects) {
    effects.forEach(this::run);
  }

  private void run(Effect effect) {
    if (!(effect instanceof Effect.Publish)) {
      mesh.seen.add(effect.getClass().getSimpleName());
      mesh.clock.say("%s: %s", plane, RecordText.of(effect));
    }
    if (effect instanceof Effect.SpawnProcs spawn) {
      spawn(spawn);
    } else if (effect instanceof Effect.TerminateProcs end) {
      terminateProcs(end);
    } else if (effect instanceof Effect.StopProc stop) {
      SimulatedProc proc = mesh.procs.get(stop.address().reference());
      mesh.network.send(
          plane.node, proc.node, () -> proc.stop(plane, stop.incarnation(), stop.timeout()));
    } else if (effect instanceof Effect.StopLocalProcs stop) {
      SimulatedHost host = hostOf(stop.host());
      mesh.network.send(plane.node, host.node, () -> host.stopProcs(plane, stop));
    } else if (effect instanceof Effect.StopWorldOnHost stop) {
      askToStop(stop.host(), Optional.of(stop), stop.gracePeriod());
    } else if (effect instanceof Effect.StopHost stop) {
      askToStop(stop.host(), Optional.empty(), stop.longest());
      plane.node.later(
          Times.LIMITS.stopTimeout(stop.longest()).toMillis(),
          () -> plane.on((worlds, now) -> worlds.stopTimedOut(stop)));
    } else if (effect instanceof Effect.StartDeadline start) {
      Object timer = new Object();
      timers.put(start.deadline(), timer);
      plane.node.later(start.after().toMillis(), () -> over(start.deadline(), timer));
    } else if (effect instanceof Effect.CancelDeadline cancel) {
      timers.remove(cancel.deadline());
    } else if (effect instanceof Effect.Reply reply) {
      reply.caller().accept(reply.report());
    } else if (effect instanceof Effect.Publish publish) {
      publish(publish.event());
    } else if (effect instanceof Effect.DownNode down) {
      mesh.clock.in(mesh.clock.between(100, 1_000), () -> mesh.down(plane.node, down.node()));
    } else if (effect instanceof Effect.TerminateSystem) {
      mesh.systemEnds(plane);
    }
  }

  private void publish(WorldEvent.Change event) {
    mesh.clock.say("%s: %s", plane, event);
    mesh.seen.add(event.getClass().getSimpleName());
    mesh.checker.published(event);
    leases.keySet().forEach(w -> w.tell(plane, watcher -> watcher.onChange(plane, event)));
  }

  private void over(Deadline deadline, Object timer) {
    if (timers.remove(deadline, timer)) {
      plane.on((worlds, now) -> worlds.deadlineExpired(deadline, now));
    }
  }

  private void spawn(Effect.SpawnProcs spawn) {
    SimulatedHost host = hostOf(spawn.host());
    boolean[] isAnswered = {false};
    mesh.network.send(
        plane.node,
        host.node,
        () ->
            host.spawn(
                plane,
                spawn,
                refusal -> {
                  if (!isAnswered[0]) {
                    isAnswered[0] = true;
                    refusal.ifPresent(
                        why -> plane.on((worlds, now) -> worlds.spawnRefused(spawn, why, now)));
                  }
                }));
    plane.node.later(
        Times.SPAWN_ANSWER,
        () -> {
          if (!isAnswered[0]) {
            isAnswered[0] = true;
            plane.on((worlds, now) -> worlds.spawnTimedOut(spawn));
          }
        });
  }

  private void terminateProcs(Effect.TerminateProcs end) {
    SimulatedHost host = hostOf(end.host());
    boolean[] isAnswered = {false};
    mesh.network.send(
        plane.node, host.node, () -> host.terminateProcs(plane, end, () -> isAnswered[0] = true));
    plane.node.later(
        Times.SPAWN_ANSWER,
        () -> {
          if (!isAnswered[0]) {
            plane.on((worlds, now) -> worlds.terminateTimedOut(end));
          }
        });
  }

  private void askToStop(HostNode at, Optional<Effect.StopWorldOnHost> ofWorld, Duration timeout) {
    SimulatedHost host = hostOf(at);
    Optional<WorldId> world = ofWorld.map(Effect.StopWorldOnHost::world);
    boolean[] isOver = {false};
    mesh.network.send(
        plane.node,
        host.node,
        () ->
            host.stop(
                plane,
                world,
                timeout.toMillis(),
                result -> {
                  if (!isOver[0]) {
                    isOver[0] = true;
                    plane.on((worlds, now) -> worlds.hostStopped(world, result, now));
                  }
                }));
    plane.node.later(
        Times.LIMITS.stopTimeout(timeout).toMillis(),
        () -> {
          if (!isOver[0]) {
            isOver[0] = true;
            ofWorld.ifPresent(stop -> plane.on((worlds, now) -> worlds.stopTimedOut(stop)));
          }
        });
  }

  private SimulatedHost hostOf(HostNode host) {
    return mesh.hosts.get(host.incarnation().nodeUid());
  }
}
