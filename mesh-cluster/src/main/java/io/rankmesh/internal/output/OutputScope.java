package io.rankmesh.internal.output;

import io.rankmesh.MeshException;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.MeshCommands;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.WorldLookup;
import io.rankmesh.protocol.host.OutputSelection;
import io.rankmesh.protocol.host.OutputSelection.OfRanks;
import io.rankmesh.protocol.host.OutputSelection.OfReader;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The worlds, ranks and hosts that a selection of output concerns.
 *
 * @param finished the selected world, if it no longer exists but is in the history
 */
record OutputScope(OutputSelection selection, Optional<FinishedWorld> finished) {
  /** Returns the only world; empty for a reader, which may have any number of worlds. */
  Optional<WorldId> world() {
    return selection instanceof OfRanks some ? Optional.of(some.world()) : Optional.empty();
  }

  boolean follows() {
    return !(selection instanceof OfRanks some) || some.follow();
  }

  SnapshotFilter filter() {
    return selection instanceof OfReader reader
        ? new SnapshotFilter(List.of(), reader.label(), Labels.none())
        : SnapshotFilter.world(world().orElseThrow());
  }

  /** Returns whether a rank of one of the worlds is selected. */
  boolean includes(ProcId proc) {
    return !(selection instanceof OfRanks some) || some.ranks().contains(proc.rank().value());
  }

  List<WorldSnapshot> worlds(SystemSnapshot state) {
    SnapshotFilter filter = filter();
    return state.worlds().stream()
        .filter(world -> filter.matchesWorld(world.world(), world.labels()))
        .toList();
  }

  /** Returns the error for a world that does not exist, and of which no host has output. */
  MeshException noOutput(WorldId world, SystemSnapshot state, MeshCommands commands) {
    String gone =
        "world %s: it has finished, and no host has its output; `%s` has its failures"
            + " with their last lines";
    return finished.isPresent()
        ? new MeshException(gone.formatted(world, commands.line("world show", world)))
        : WorldLookup.unknown(world, state);
  }

  /**
   * Returns the hosts that may have output. Other hosts may have that of an earlier world of the
   * same name. If the hosts of a world are unknown, any may have its output.
   */
  Stream<String> hosts(SystemSnapshot state) {
    List<WorldSnapshot> worlds =
        finished
            .map(FinishedWorld::last)
            .filter(last -> !last.hosts().isEmpty())
            .map(List::of)
            .orElseGet(() -> worlds(state));
    return world().isPresent() && !worlds.isEmpty()
        ? hostsOf(worlds)
        : Stream.concat(hostsOf(state.worlds()), state.idleHosts().stream());
  }

  private static Stream<String> hostsOf(List<WorldSnapshot> worlds) {
    return worlds.stream().flatMap(world -> world.hosts().stream()).map(HostInfo::node);
  }

  /** Returns how long the end of the output waits for a silent host that the mesh has not lost. */
  Duration patience(ClientSettings settings) {
    return selection instanceof OfReader
        ? settings.controlPlaneTimeout()
        : settings.inspectTimeout().multipliedBy(HostPoll.MIN_SILENCE);
  }
}
