package io.rankmesh.internal.output;

import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.internal.client.ClientSettings;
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

/** The worlds, ranks and hosts that a selection of output concerns. */
record OutputScope(OutputSelection selection) {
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

  /** Returns the hosts that may have output. Any host may have that of a terminated world. */
  Stream<String> hosts(SystemSnapshot state) {
    List<WorldSnapshot> worlds = worlds(state);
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
