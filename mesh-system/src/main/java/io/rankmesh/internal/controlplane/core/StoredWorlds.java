package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The worlds as the next control plane would know them, for queries that can't wait for a write. A
 * world with unstored changes is shown as it was when its last stored record was taken.
 */
public final class StoredWorlds {
  private final Worlds worlds;
  private final Map<WorldId, WorldSnapshot> stored = new HashMap<>();
  private final Set<WorldId> writing = new HashSet<>();
  private Optional<View> afterWrite = Optional.empty();
  private List<String> drainingHosts = List.of();
  private boolean isKnown;

  /** What a snapshot shows of worlds and hosts. */
  public record View(
      List<WorldSnapshot> worlds, List<String> idleHosts, List<String> drainingHosts) {}

  StoredWorlds(Worlds worlds) {
    this.worlds = worlds;
  }

  /** Notes the state that these records hold. The first state after a takeover is noted whole. */
  void saving(List<WorldRecord> records) {
    records.forEach(record -> writing.add(record.world()));
    if (worlds.isRestored() && !(isKnown && records.isEmpty())) {
      List<WorldSnapshot> changed =
          isKnown ? worlds.snapshot(writing) : worlds.snapshot(SnapshotFilter.all());
      afterWrite = Optional.of(new View(changed, List.of(), worlds.drainingHosts()));
    }
  }

  void saved() {
    writing.forEach(stored::remove);
    writing.clear();
    afterWrite.ifPresent(
        view -> {
          view.worlds().forEach(world -> stored.put(world.world(), world));
          drainingHosts = view.drainingHosts();
          isKnown = true;
        });
    afterWrite = Optional.empty();
  }

  /** Returns whether {@link #view} may be used: a complete state was stored in this epoch. */
  public boolean isKnown() {
    return isKnown;
  }

  /** Returns whether all changes of a world are stored. */
  public boolean isCurrent(WorldId world) {
    return !writing.contains(world) && !worlds.changed().contains(world);
  }

  /** Returns whether all changes of all worlds that the filter may select are stored. */
  public boolean isCurrent(SnapshotFilter filter) {
    return !filter.worlds().isEmpty() && filter.worlds().stream().allMatch(this::isCurrent);
  }

  View view(SnapshotFilter filter) {
    List<WorldSnapshot> shown = new ArrayList<>(worlds.snapshot(filter));
    shown.removeIf(world -> !isCurrent(world.world()));
    stored.values().stream()
        .filter(world -> !isCurrent(world.world()) && filter.matches(world))
        .forEach(world -> shown.add(filter.selectProcs(world)));
    shown.sort(Comparator.comparing(WorldSnapshot::world));
    Set<String> idle = new TreeSet<>();
    worlds.hosts().nodes().stream().map(ClusterNode::address).forEach(idle::add);
    shown.forEach(world -> world.hosts().forEach(host -> idle.remove(host.node())));
    return new View(shown, List.copyOf(idle), drainingHosts);
  }
}
