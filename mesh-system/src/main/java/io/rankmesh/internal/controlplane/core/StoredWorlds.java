package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.host.ClusterNode;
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
import java.util.function.Predicate;

/**
 * The worlds as the next control plane would know them, for queries that can't wait for a write. A
 * world with unstored changes is shown as it was last published, because the control plane
 * publishes only stored changes.
 */
public final class StoredWorlds {
  private final Worlds worlds;
  private final WorldCache published = new WorldCache();
  private final Map<WorldId, List<HostInfo>> hosts = new HashMap<>();
  private final Set<WorldId> writing = new HashSet<>();
  private Optional<Hosts> afterWrite = Optional.empty();
  private List<String> drainingHosts = List.of();
  private boolean isKnown;

  /** What a snapshot shows of worlds and hosts. */
  public record View(
      List<WorldSnapshot> worlds, List<String> idleHosts, List<String> drainingHosts) {}

  /**
   * The hosts of some worlds, and the draining hosts. They are kept here because published updates
   * omit them.
   */
  private record Hosts(Map<WorldId, List<HostInfo>> ofWorlds, List<String> draining) {}

  StoredWorlds(Worlds worlds) {
    this.worlds = worlds;
  }

  /** Fills the cache with the worlds that were loaded from the store in a takeover. */
  public void loaded() {
    for (WorldSnapshot world : worlds.snapshot(SnapshotFilter.all())) {
      published.apply(
          new WorldUpdate.Changed(world.ref(), world.procs(), world.pending(), Optional.of(world)));
    }
  }

  /** Applies a stored update to the cached worlds, and returns the resulting events. */
  List<WorldEvent.Change> published(Effect.Publish change) {
    return published.apply(change.delta()).changes();
  }

  /**
   * Called when a write to the store begins. Marks the worlds of these records as being written,
   * and notes their current hosts, which become the stored ones in {@link #saved}. The first call
   * after a takeover has completed notes the hosts of all worlds.
   */
  void saving(List<WorldRecord> records) {
    records.forEach(record -> writing.add(record.world()));
    if (worlds.hasTakenOver() && !(isKnown && records.isEmpty())) {
      Predicate<WorldId> isNoted = world -> !isKnown || writing.contains(world);
      afterWrite = Optional.of(new Hosts(worlds.hostsOf(isNoted), worlds.drainingHosts()));
    }
  }

  void saved() {
    writing.forEach(hosts::remove);
    writing.clear();
    afterWrite.ifPresent(stored -> {
      hosts.putAll(stored.ofWorlds());
      drainingHosts = stored.draining();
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
    published.worlds().stream()
        .filter(world -> !isCurrent(world.id()) && filter.matches(world.summary()))
        .map(world -> world.toSnapshot(hosts.getOrDefault(world.id(), List.of())))
        .forEach(world -> shown.add(filter.selectProcs(world)));
    shown.sort(Comparator.comparing(WorldSnapshot::world));
    Set<String> idle = new TreeSet<>();
    worlds.hosts().nodes().stream().map(ClusterNode::address).forEach(idle::add);
    shown.forEach(world -> world.hosts().forEach(host -> idle.remove(host.node())));
    return new View(shown, List.copyOf(idle), drainingHosts);
  }
}
