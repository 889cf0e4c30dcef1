package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The state of a mesh on one screen.
 *
 * @param notes what is missing, and why
 * @param worlds the worst first, and those of equal {@link Severity} by name
 * @param finished newest first
 */
public record Overview(
    Instant at,
    long epoch,
    List<String> notes,
    Map<String, String> commands,
    HostCounts hosts,
    List<WorldOverview> worlds,
    List<WorldOverview> finished,
    @JsonIgnore List<String> drainingHosts) {

  /** The number of all hosts, and of those that are idle or draining. */
  public record HostCounts(int count, int idle, int draining) {}

  /**
   * Returns the overview of a mesh.
   *
   * @param order selects the top ranks of each world
   */
  public static Overview of(MeshReading state, Measure order) {
    SystemSnapshot system = state.system();
    SuggestedCommands commands =
        new SuggestedCommands(state.commands(), system, state.finished().orElse(List.of()));
    return new Overview(
        state.at(),
        system.epoch(),
        notes(state),
        commands.ofMesh(),
        new HostCounts(
            HostsView.of(system).hosts().size(),
            system.idleHosts().size(),
            system.drainingHosts().size()),
        system.worlds().stream()
            .map(world ->
                WorldOverview.of(
                    world,
                    state.usageOf(world.world()),
                    state.stacksOf(world.world()),
                    commands,
                    order,
                    state.at()))
            .sorted(Comparator.comparing(WorldOverview::severity))
            .toList(),
        state.finished().orElse(List.of()).stream()
            .map(world -> WorldOverview.of(world, UsageView.noSamples(world.world()), commands))
            .toList(),
        system.drainingHosts());
  }

  private static List<String> notes(MeshReading state) {
    List<String> notes = new ArrayList<>();
    if (state.usage().isEmpty() || state.finished().isEmpty()) {
      notes.add("usage and finished worlds are unknown: " + OverviewReader.NO_REPLY);
    }
    state.stacks().values().stream()
        .flatMap(stacks -> StacksView.notes(stacks).stream())
        .min(String::compareTo) // the overview has room for only one such note
        .map(Words::printable)
        .ifPresent(notes::add);
    return notes;
  }
}
