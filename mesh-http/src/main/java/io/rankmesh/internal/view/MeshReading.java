package io.rankmesh.internal.view;

import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The replies from which an {@link Overview} is made.
 *
 * @param stacks of the worlds for which they are known
 * @param usage empty if the recorder has not replied
 * @param finished newest first; empty if the recorder has not replied
 * @param at the time of the snapshot
 */
public record MeshReading(
    SystemSnapshot system,
    Map<WorldId, WorldStacks> stacks,
    Optional<Map<WorldId, WorldUsage>> usage,
    Optional<List<FinishedWorld>> finished,
    MeshCommands commands,
    Instant at) {

  /** Creates a state without finished worlds. */
  public MeshReading(
      SystemSnapshot system,
      Map<WorldId, WorldStacks> stacks,
      Map<WorldId, WorldUsage> usage,
      Instant at) {
    this(system, stacks, Optional.of(usage), Optional.of(List.of()), MeshCommands.DEFAULTS, at);
  }

  WorldUsage usageOf(WorldId world) {
    return usage.map(all -> all.get(world)).orElseGet(() -> UsageView.noSamples(world));
  }

  Optional<WorldStacks> stacksOf(WorldId world) {
    return Optional.ofNullable(stacks.get(world));
  }
}
