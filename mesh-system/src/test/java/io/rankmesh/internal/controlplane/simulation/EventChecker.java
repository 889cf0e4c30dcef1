package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Follows all worlds with a {@link WorldCache}, through successive control planes. Checks that its
 * events form a possible history, and that its copy ends up equal to the control plane's state.
 */
final class EventChecker {
  private static final Set<String> FINAL = Set.of("Completed", "Failed");
  private static final Set<String> STATUSES =
      Set.of("Live", "Degraded", "Updating", "Unhealthy", "Completed", "Failed");

  private final Mesh mesh;
  private final long renewal;
  private final WorldCache cache = new WorldCache();
  private final Map<WorldId, CachedWorld> copies = new TreeMap<>();
  private final Map<WorldId, String> statuses = new TreeMap<>();
  private final Set<ProcId> running = new HashSet<>();

  /**
   * @param renewal the time between its renewals; if that exceeds the subscription timeout, it
   *     misses changes
   */
  EventChecker(Mesh mesh, long renewal) {
    this.mesh = mesh;
    this.renewal = renewal;
  }

  /** Subscribes, and repeats the subscription. */
  void start() {
    mesh.request(plane -> plane.onSubscribe(this));
    mesh.clock.in(renewal, this::start);
  }

  void tell(Plane from, WorldUpdate update) {
    mesh.reply(from, () -> cache.apply(update).ifPresent(this::onUpdate));
  }

  private void onUpdate(WorldCache.Applied update) {
    update.changes().forEach(this::onChange);
    for (WorldDiff diff : update.diffs()) {
      copies.put(diff.after().id(), diff.after());
    }
    copies.values().removeIf(world -> world.end().isPresent());
  }

  private void onChange(WorldEvent.Change event) {
    String before = statuses.get(event.world());
    String after = event.getClass().getSimpleName();
    if (event instanceof WorldEvent.Created) {
      expect(before == null, event, before);
      statuses.put(event.world(), "Unhealthy");
    } else if (STATUSES.contains(after)) {
      expect(before != null && !before.equals(after) && !FINAL.contains(before), event, before);
      statuses.put(event.world(), after);
    } else if (event instanceof WorldEvent.ProcJoined joined) {
      expect(running.add(joined.proc()), event, "running");
    } else if (event instanceof WorldEvent.ProcLost lost) {
      running.remove(lost.proc());
    } else if (event instanceof WorldEvent.ProcRemoved removed) {
      running.remove(removed.proc());
    } else if (event instanceof WorldEvent.ProcCompleted completed) {
      running.remove(completed.proc());
    } else if (event instanceof WorldEvent.Stopped || event instanceof WorldEvent.Evicted) {
      statuses.remove(event.world());
      running.removeIf(proc -> proc.world().equals(event.world()));
    }
  }

  /** Checks that the copy agrees with the actual state, after a time without faults. */
  void agreesWith(List<WorldSnapshot> worlds) {
    List<?> actual = worlds.stream().map(EventChecker::compared).toList();
    List<?> known =
        copies.values().stream().map(CachedWorld::toSnapshot).map(EventChecker::compared).toList();
    mesh.checker.check(actual.equals(known), "a watcher knows %s, but there is %s", known, actual);
    for (WorldSnapshot world : worlds) {
      String heard = statuses.getOrDefault(world.world(), "AwaitingCreation");
      expect(heard.equals(world.status().getClass().getSimpleName()), heard, world.status());
    }
  }

  private static List<?> compared(WorldSnapshot world) {
    return List.of(
        world.ref(),
        world.status(),
        world.causes(),
        world.procs(),
        world.pending(),
        world.replicas());
  }

  private void expect(boolean fits, Object event, Object before) {
    mesh.checker.check(fits, "a watcher hears %s of what is %s", event, before);
  }
}
