package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.FindPortReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Carries out the effects of one control plane. */
final class PlaneEffects {
  private final Mesh mesh;
  private final Plane plane;
  private final Map<Deadline, Object> timers = new HashMap<>();
  private final Map<EventChecker, Long> renewedAt = new LinkedHashMap<>();
  private final Map<EventChecker, WorldUpdate.Version> sent = new HashMap<>();
  private final WorldCache published = new WorldCache();

  PlaneEffects(Mesh mesh, Plane plane) {
    this.mesh = mesh;
    this.plane = plane;
  }

  void subscribe(EventChecker watcher, WorldUpdate.State now) {
    if (!renew(watcher)) {
      renewedAt.put(watcher, mesh.clock.now());
      sent.put(watcher, now.version());
      watcher.tell(plane, now);
    }
  }

  /** Returns false if the watcher has no subscription, or it has expired. */
  boolean renew(EventChecker watcher) {
    expire();
    return renewedAt.replace(watcher, mesh.clock.now()) != null;
  }

  private void expire() {
    renewedAt.values().removeIf(at -> mesh.clock.now() - at > Times.SUBSCRIPTION_TIMEOUT);
  }

  void run(List<Effect> effects) {
    for (Effect effect : effects) {
      mesh.steps.next();
      if (plane.node.isAlive()) {
        run(effect);
      }
    }
  }

  private void run(Effect effect) {
    if (!(effect instanceof Effect.Publish || effect instanceof Effect.PlanServices)) {
      mesh.seen.add(effect.getClass().getSimpleName());
      mesh.clock.say("%s: %s", plane, RecordText.of(effect));
    }
    if (effect instanceof Effect.SpawnProcs spawn) {
      spawn(spawn);
    } else if (effect instanceof Effect.TerminateProcs end) {
      mesh.checker.switches.sending(plane, hostOf(end.host()), end.procs());
      ask(
          end.host(),
          (host, reply) -> host.terminateProcs(plane, end, reply),
          (worlds, now) -> {},
          (worlds, now) -> worlds.timedOut(end));
    } else if (effect instanceof Effect.FindPort find) {
      ask(
          find.host(),
          (host, reply) -> host.findPort(plane, reply),
          (worlds, now) -> worlds.procs().portReplied(find, new FindPortReply.Found(29_500), now),
          (worlds, now) -> worlds.timedOut(find));
    } else if (effect instanceof Effect.StopProc stop) {
      SimulatedProc proc = mesh.procs.get(stop.address());
      if (proc != null) {
        mesh.network.send(
            plane.node,
            proc.host.node,
            () -> proc.node.run(() -> proc.stop(plane, stop.timeout())));
      }
    } else if (effect instanceof Effect.StopLocalProcs stop) {
      SimulatedHost host = hostOf(stop.host());
      mesh.network.send(
          plane.node, host.node, () -> host.stopProcs(plane, stop.procs(), stop.timeout()));
    } else if (effect instanceof Effect.StopWorldOnHost stop) {
      askToStop(stop);
    } else if (effect instanceof Effect.StopHost stop) {
      if (plane.isNewest() && !mesh.hasServices()) {
        mesh.checker.changes.stopping(hostOf(stop.host()));
      }
      askToStop(stop);
    } else if (effect instanceof Effect.PlanServices plan) {
      SimulatedHost host = hostOf(plan.host());
      long sentAt = mesh.clock.now();
      if (!plan.obsolete().isEmpty()) {
        host.services.planToDeleteSent();
      }
      mesh.network.send(plane.node, host.node, () -> host.follow(plane, plan, sentAt));
    } else if (effect instanceof Effect.StartDeadline start) {
      Object timer = new Object();
      timers.put(start.deadline(), timer);
      plane.node.later(start.after().toMillis(), () -> over(start, timer));
    } else if (effect instanceof Effect.CancelDeadline cancel) {
      timers.remove(cancel.deadline());
    } else if (effect instanceof Effect.Reply reply) {
      reply.caller().accept(reply.report());
    } else if (effect instanceof Effect.Publish publish) {
      publish(publish);
    } else if (effect instanceof Effect.TerminateSystem) {
      mesh.systemEnds(plane);
    }
  }

  private void publish(Effect.Publish publish) {
    for (WorldEvent.Change event : published.apply(publish.delta()).changes()) {
      mesh.clock.say("%s: %s", plane, event);
      mesh.seen.add(event.getClass().getSimpleName());
      mesh.checker.worlds.published(plane, publish.worldLabels(), event);
    }
    expire();
    for (EventChecker watcher : renewedAt.keySet()) {
      WorldUpdate.Version previous = sent.put(watcher, publish.version());
      watcher.tell(plane, new WorldUpdate.Next(previous, publish.version(), publish.delta()));
    }
  }

  /** Keeps the loaded state from counting as changes. */
  void onLoaded(List<WorldSnapshot> worlds) {
    worlds.forEach(world ->
        published.apply(
            new WorldUpdate.Changed(
                world.ref(), world.procs(), world.pending(), Optional.of(world))));
  }

  List<WorldCause> publishedCauses(WorldId id) {
    return published.worlds().stream()
        .filter(world -> world.id().equals(id))
        .flatMap(world -> world.summary().problems().others().stream())
        .toList();
  }

  private void over(Effect.StartDeadline start, Object timer) {
    if (timers.remove(start.deadline(), timer)) {
      plane.onDeadline(start);
    }
  }

  private void spawn(Effect.SpawnProcs spawn) {
    SimulatedHost host = hostOf(spawn.host());
    mesh.checker.changes.spawning(plane, host, spawn);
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
                    refusal.ifPresent(why ->
                        plane.on((worlds, now) -> worlds.procs().refused(spawn.procs(), why, now)));
                  }
                }));
    plane.node.later(
        Times.SPAWN_ANSWER,
        () -> {
          if (!isAnswered[0]) {
            isAnswered[0] = true;
            plane.on((worlds, now) -> worlds.timedOut(spawn));
          }
        });
  }

  /** Asks a host, and passes either its reply or the timeout to the core. */
  private void ask(
      HostNode at,
      BiConsumer<SimulatedHost, Runnable> request,
      BiConsumer<Worlds, Instant> onReply,
      BiConsumer<Worlds, Instant> onTimeout) {
    SimulatedHost host = hostOf(at);
    boolean[] isOver = {false};
    Consumer<BiConsumer<Worlds, Instant>> once =
        input -> {
          if (!isOver[0]) {
            isOver[0] = true;
            plane.on(input);
          }
        };
    mesh.network.send(
        plane.node, host.node, () -> request.accept(host, () -> once.accept(onReply)));
    plane.node.later(Times.SPAWN_ANSWER, () -> once.accept(onTimeout));
  }

  private void askToStop(Effect.StopRequest stop) {
    SimulatedHost host = hostOf(stop.host());
    long deadline = mesh.clock.now() + Times.LIMITS.stopTimeout(stop.longest()).toMillis();
    mesh.network.send(
        plane.node,
        host.node,
        () ->
            host.stop(
                plane,
                stop,
                result -> {
                  if (mesh.clock.now() < deadline) {
                    plane.on((worlds, now) -> worlds.hosts().stopped(stop, result, now));
                  }
                }));
  }

  private SimulatedHost hostOf(HostNode host) {
    return mesh.hosts.get(host.incarnation().nodeUid());
  }
}
