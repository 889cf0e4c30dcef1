package io.rankmesh.admin;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.util.List;
import java.util.Optional;

/**
 * Selects worlds and procs by name and label.
 *
 * @param worlds the worlds to select; an empty list selects all
 * @param uid the uid that the world must have. A later world of the same name does not match.
 * @param worldLabels labels that the world must have
 * @param procLabels labels that the proc must have
 */
@JsonTypeName("snapshot-filter")
public record SnapshotFilter(
    List<WorldId> worlds, Optional<WorldUid> uid, Labels worldLabels, Labels procLabels) {
  public SnapshotFilter {
    worlds = List.copyOf(worlds);
  }

  /** Creates a filter for worlds with any uid. */
  public SnapshotFilter(List<WorldId> worlds, Labels worldLabels, Labels procLabels) {
    this(worlds, Optional.empty(), worldLabels, procLabels);
  }

  /** Returns a filter that selects everything. */
  public static SnapshotFilter all() {
    return new SnapshotFilter(List.of(), Labels.none(), Labels.none());
  }

  /** Returns a filter that selects whichever world has this name, and all its procs. */
  public static SnapshotFilter world(WorldId world) {
    return new SnapshotFilter(List.of(world), Labels.none(), Labels.none());
  }

  /** Returns a filter that selects one world and all its procs, and no other world of its name. */
  public static SnapshotFilter world(WorldRef world) {
    return new SnapshotFilter(
        List.of(world.name()), Optional.of(world.uid()), Labels.none(), Labels.none());
  }

  /** Returns a filter that selects the same worlds with all their procs. */
  @InternalApi
  public SnapshotFilter withAllProcs() {
    return new SnapshotFilter(worlds, uid, worldLabels, Labels.none());
  }

  /** Returns a world with only the matching procs. */
  @InternalApi
  public WorldSnapshot selectProcs(WorldSnapshot world) {
    var procs = world.procs().stream().filter(proc -> matchesProc(proc.labels())).toList();
    return world.with(world.hosts(), procs, world.pending()).with(world.problems());
  }

  public boolean matches(WorldSnapshot world) {
    return matchesWorld(world.world(), world.uid(), world.labels());
  }

  @InternalApi
  public boolean matchesWorld(WorldId world, WorldUid worldUid, Labels labels) {
    return (worlds.isEmpty() || worlds.contains(world))
        && uid.map(worldUid::equals).orElse(true)
        && worldLabels.matches(labels);
  }

  @InternalApi
  public boolean matchesProc(Labels labels) {
    return procLabels.matches(labels);
  }
}
