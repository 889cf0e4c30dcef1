package io.rankmesh.internal.outputreader;

import static java.util.stream.Collectors.toSet;

import io.rankmesh.MeshException;
import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.RankOutput.Lost;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.WorldLookup;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.internal.protocol.OutputSelection.OfRanks;
import io.rankmesh.internal.protocol.OutputSelection.OfReader;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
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
        : new SnapshotFilter(
            world().stream().toList(), ((OfRanks) selection).uid(), Labels.none(), Labels.none());
  }

  /** Returns whether a rank of one of the worlds is selected. */
  boolean includes(ProcId proc) {
    return !(selection instanceof OfRanks some) || some.ranks().contains(proc.rank().value());
  }

  List<WorldSnapshot> worlds(SystemSnapshot state) {
    SnapshotFilter filter = filter();
    return state.worlds().stream().filter(world -> filter.matches(world)).toList();
  }

  /** Returns the error for a world that does not exist, and of which no host has output. */
  MeshException noOutput(WorldId world, SystemSnapshot state, MeshCommands commands) {
    return finished.isPresent()
        ? new MeshException(
            ("world %s: it has finished, and no host has the requested output: hosts keep it for a limited"
                    + " time, and lose it when they stop; `%s` has the world's history")
                .formatted(world, commands.line("world show", world)))
        : WorldLookup.unknown(world, state);
  }

  /**
   * Returns the ranks whose output is lost unless a host reports them: the ranks of hosts that have
   * left the mesh, and all ranks of a finished world.
   */
  Map<ProcId, Lost> lostUnlessReported(SystemSnapshot state) {
    Map<ProcId, Lost> lost = new TreeMap<>();
    Optional<WorldSnapshot> selected =
        finished.map(FinishedWorld::last).or(() -> worlds(state).stream().findFirst());
    if (world().isEmpty() || selected.isEmpty()) {
      return lost;
    }
    WorldSnapshot world = selected.get();
    Set<String> members = members(state);
    BiConsumer<String, Stream<ProcId>> add =
        (host, procs) -> {
          String cause =
              members.contains(host)
                  ? "was restarted or has discarded it"
                  : "is no longer in the mesh";
          String why = "its output is missing, because host " + host + " " + cause;
          procs.filter(this::includes).forEach(proc -> lost.put(proc, new Lost(proc, why)));
        };
    // Lost hosts appear only in the world's problems, not in its list of hosts.
    for (FailureGroup group : world.problems().groups()) {
      Stream<ProcId> procs = group.ranks().stream().mapToObj(world.world()::proc);
      group.first().health().lostHost().ifPresent(host -> add.accept(host, procs));
    }
    Set<ProcId> joined = world.procs().stream().map(ProcInfo::proc).collect(toSet());
    for (HostInfo host : world.hosts()) {
      if (finished.isPresent() || !members.contains(host.node())) {
        Stream<ProcId> procs = host.ranks().stream().mapToObj(world.world()::proc);
        add.accept(host.node(), procs.filter(joined::contains));
      }
    }
    return lost;
  }

  static Set<String> members(SystemSnapshot state) {
    return Set.copyOf(state.nodes().orElseThrow());
  }

  /**
   * Returns the hosts to ask for output: those of the selected world if they are known, and
   * otherwise all. Other hosts are skipped because they may have the output of an earlier world of
   * the same name.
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

  /**
   * Returns how long the client waits for the remaining output of a host that does not reply, but
   * is not known to have failed.
   */
  Duration patience(ClientSettings settings) {
    return selection instanceof OfReader
        ? settings.controlPlaneTimeout()
        : settings.inspectTimeout().multipliedBy(HostPoll.MIN_SILENCE);
  }
}
