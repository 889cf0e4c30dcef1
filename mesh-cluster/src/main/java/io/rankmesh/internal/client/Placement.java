package io.rankmesh.internal.client;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.NodeMembers;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** The node and incarnation of each rank of a world at one point in time. Immutable. */
public final class Placement {

  private final WorldId world;
  private final ProcInfo[] procs; // by rank; null for a rank without a proc
  private final String self;

  /**
   * Creates the placement from a snapshot of the world.
   *
   * @param self address of this node
   */
  Placement(WorldSnapshot snapshot, String self) {
    this.world = snapshot.world();
    this.self = self;
    int ranks = snapshot.procs().stream().mapToInt(Placement::rank).max().orElse(-1) + 1;
    this.procs = new ProcInfo[ranks];
    snapshot.procs().forEach(proc -> procs[rank(proc)] = proc);
  }

  private Placement(Placement before, ProcInfo newer) {
    this.world = before.world;
    this.self = before.self;
    this.procs = Arrays.copyOf(before.procs, Math.max(before.procs.length, rank(newer) + 1));
    this.procs[rank(newer)] = newer;
  }

  /**
   * Returns the placement after an event. An incarnation that is not newer than the known one
   * changes nothing; the result is then this object.
   */
  Placement after(WorldEvent.ProcJoined joined) {
    Optional<ProcInfo> known = proc(joined.proc().rank().value());
    if (known.filter(old -> !joined.incarnation().isNewerThan(old.incarnation())).isPresent()) {
      return this;
    }
    return new Placement(
        this,
        new ProcInfo(
            joined.proc(),
            joined.incarnation(),
            joined.node(),
            joined.pid(),
            joined.address(),
            known.map(ProcInfo::labels).orElse(Labels.none()),
            new ProcHealth.Alive(),
            Optional.empty(),
            List.of()));
  }

  /** Returns the existing procs in rank order. */
  public List<ProcInfo> procs() {
    return Arrays.stream(procs).filter(Objects::nonNull).toList();
  }

  /** Returns the proc of the rank, if one exists. */
  public Optional<ProcInfo> proc(int rank) {
    return rank < procs.length ? Optional.ofNullable(procs[rank]) : Optional.empty();
  }

  /**
   * Returns the ranks of a slice whose procs have this label.
   *
   * @throws IllegalArgumentException if no proc has it, or if the matching ranks do not form a
   *     slice
   */
  public Slice withLabel(Slice slice, String key, String value) {
    Labels wanted = Labels.of(key, value);
    try {
      return slice.select(
          rank ->
              proc(slice.baseRank(rank)).filter(info -> wanted.matches(info.labels())).isPresent());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "world "
              + world
              + ": no slice has exactly the procs with label "
              + key
              + "="
              + value
              + ": "
              + e.getMessage());
    }
  }

  /** Returns the actors of the given name on a slice of the world, even on ranks without a proc. */
  public Group group(String actor, Slice slice) {
    return group(actor, Optional.of(slice), slice.baseRanks());
  }

  /** Returns the actors of the given name on those of these ranks that have a proc. */
  public Group group(String actor, IntStream ranks) {
    return group(actor, Optional.empty(), ranks);
  }

  private Group group(String actor, Optional<Slice> slice, IntStream ranks) {
    Map<String, List<Run<Long>>> runs = new LinkedHashMap<>();
    int[] sorted = ranks.toArray();
    Arrays.sort(sorted);
    for (int rank : sorted) {
      if (rank < procs.length && procs[rank] != null) {
        long incarnation = procs[rank].incarnation().start();
        append(
            runs.computeIfAbsent(procs[rank].node(), node -> new ArrayList<>()), rank, incarnation);
      } else if (slice.isPresent()) {
        append(runs.computeIfAbsent(self, node -> new ArrayList<>()), rank, Group.NO_PROC);
      }
    }
    List<NodeMembers> members = new ArrayList<>();
    runs.forEach((node, lived) -> members.add(new NodeMembers(node, new ValueOverlay<>(lived))));
    return new Group(world, actor, slice, members);
  }

  private static void append(List<Run<Long>> runs, int rank, long incarnation) {
    int end = runs.size() - 1;
    if (end >= 0 && runs.get(end).end() == rank && runs.get(end).value() == incarnation) {
      runs.set(end, new Run<>(runs.get(end).start(), rank + 1, incarnation));
    } else {
      runs.add(new Run<>(rank, rank + 1, incarnation));
    }
  }

  private static int rank(ProcInfo proc) {
    return proc.proc().rank().value();
  }
}
