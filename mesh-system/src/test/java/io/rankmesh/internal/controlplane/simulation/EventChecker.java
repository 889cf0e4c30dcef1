package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Subscribes to the events of all worlds, and checks that the events of successive control planes
 * are consistent.
 */
final class EventChecker {
  private static final Set<String> FINAL = Set.of("Completed", "Failed");
  private static final Set<String> STATUSES =
      Set.of("Live", "Updating", "Unhealthy", "Completed", "Failed");

  private final Mesh mesh;
  private final Map<Plane, Map<WorldId, String>> known = new HashMap<>();

  EventChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  /** Subscribes, and repeats the subscription. */
  void start() {
    mesh.request(plane -> plane.onSubscribe(this));
    mesh.clock.in(Times.RENEWAL, this::start);
  }

  void tell(Plane from, Consumer<EventChecker> event) {
    mesh.reply(from, () -> event.accept(this));
  }

  void onCurrent(Plane from, List<WorldSnapshot> worlds) {
    Map<WorldId, String> states = new TreeMap<>();
    worlds.forEach(world -> states.put(world.world(), name(world.status())));
    known.put(from, states);
  }

  void onChange(Plane from, WorldEvent.Change event) {
    Map<WorldId, String> states = known.get(from);
    String before = states.get(event.world());
    String after = event.getClass().getSimpleName();
    if (event instanceof WorldEvent.Created) {
      expect(before == null || before.equals("AwaitingCreation"), event, before);
      states.put(event.world(), "Unhealthy");
    } else if (STATUSES.contains(after)) {
      expect(before != null && !before.equals(after) && !FINAL.contains(before), event, before);
      states.put(event.world(), after);
    } else {
      expect(before != null, event, before);
      if (event instanceof WorldEvent.Stopped || event instanceof WorldEvent.Evicted) {
        states.remove(event.world());
      }
    }
  }

  /** Checks that the last events agree with the actual state, after a time without faults. */
  void agreesWith(Plane plane, List<WorldSnapshot> worlds) {
    Map<WorldId, String> states = new TreeMap<>();
    worlds.forEach(world -> states.put(world.world(), name(world.status())));
    mesh.checker.check(
        states.equals(known.get(plane)),
        "a watcher knows %s, but there is %s",
        known.get(plane),
        states);
  }

  private void expect(boolean fits, WorldEvent event, String before) {
    mesh.checker.check(fits, "a watcher hears %s of a world that is %s", event, before);
  }

  private static String name(WorldStatus status) {
    return status.getClass().getSimpleName();
  }
}
