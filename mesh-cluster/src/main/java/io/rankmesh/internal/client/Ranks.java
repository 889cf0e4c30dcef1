package io.rankmesh.internal.client;

import io.rankmesh.MeshException;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Selected ranks; an empty list means all ranks. */
public record Ranks(List<Integer> chosen) {
  public static final Ranks ALL = new Ranks(List.of());

  public Ranks {
    chosen = chosen.stream().distinct().sorted().toList();
  }

  /**
   * Returns the ranks of the world that {@code slice} selects.
   *
   * @throws MeshException if the slice selects no ranks
   */
  public static Ranks of(SliceName slice, WorldSnapshot world) {
    if (slice.isAll()) {
      return ALL;
    }
    if (!world.shape().isKnown()) {
      throw new MeshException(
          "world " + world.world() + ": it has not been created yet, so there is no " + slice);
    }
    try {
      return new Ranks(slice.of(world.shape()).baseRanks().boxed().toList());
    } catch (IllegalArgumentException e) {
      throw new MeshException("world " + world.world() + ": " + e.getMessage());
    }
  }

  /**
   * Returns the ranks that {@code slice} selects in a terminated world, whose shape is unknown.
   *
   * @throws MeshException if the slice selects ranks by dimension
   */
  public static Ranks ofTerminated(SliceName slice) {
    if (slice.isAll()) {
      return ALL;
    }
    int rank =
        slice
            .rank()
            .orElseThrow(() ->
                new MeshException(
                    "world %s: it has terminated or never existed, so the ranks of %s are"
                            .formatted(slice.world(), slice)
                        + " unknown; select all ranks or a single one, such as "
                        + slice.world().proc(0)));
    return new Ranks(List.of(rank));
  }

  /** Returns the set of these ranks. If all are selected, it contains every possible rank. */
  public RankSet set() {
    return chosen.isEmpty() ? RankSet.range(0, Integer.MAX_VALUE) : RankSet.of(chosen);
  }

  public boolean contains(int rank) {
    return chosen.isEmpty() || Collections.binarySearch(chosen, rank) >= 0;
  }

  public List<ProcInfo> joined(WorldSnapshot world) {
    return world.procs().stream().filter(proc -> contains(proc.proc().rank().value())).toList();
  }

  /**
   * Returns the selected ranks that have not joined the world. Consecutive ranks share an entry
   * only if the selection is {@link #ALL}.
   */
  public List<PendingRanks> pending(WorldSnapshot world) {
    return chosen.isEmpty()
        ? world.pending()
        : world.pending().stream().flatMap(this::chosenOf).toList();
  }

  /**
   * Describes each of these ranks that is not running: how it exited, or its progress. Consecutive
   * ranks with the same progress share a description.
   */
  List<String> missing(WorldSnapshot world) {
    return Stream.concat(
            joined(world).stream()
                .filter(proc ->
                    !(proc.health() instanceof ProcHealth.Alive
                        || proc.health() instanceof ProcHealth.Completed))
                .map(proc -> "proc " + proc.proc() + " " + proc.health()),
            pending(world).stream()
                .filter(run -> run.end().filter(ProcHealth.Completed.class::isInstance).isEmpty())
                .map(PendingRanks::toString))
        .toList();
  }

  private Stream<PendingRanks> chosenOf(PendingRanks run) {
    int first = run.first().rank().value();
    return chosen.stream()
        .filter(rank -> rank >= first && rank - first < run.count())
        .map(rank -> run.at(rank, 1));
  }

  /**
   * Returns these ranks, without those that fall into the gaps of a service's shape.
   *
   * @throws MeshException if a rank is outside the shape, or none exists; lists the existing ones
   */
  public Ranks requireAllIn(WorldSnapshot world) {
    if (chosen.isEmpty() || !world.shape().isKnown()) {
      return this;
    }
    List<Integer> existing = world.ranks().stream().filter(this::contains).boxed().toList();
    for (int rank : chosen) {
      if (existing.isEmpty() || !world.shape().contains(new Rank(rank))) {
        throw new MeshException(
            "world %s: there is no rank %s; %s".formatted(world.world(), rank, describeAll(world)));
      }
    }
    return new Ranks(existing);
  }

  /** Says which ranks a world of a known shape has. */
  public static String describeAll(WorldSnapshot world) {
    RankSet all = world.ranks();
    return "its ranks are " + (all.size() == all.end() ? "0 to " + (all.end() - 1) : all);
  }
}
