package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A rank, as the control plane sees it.
 *
 * @param cause why the rank is not alive, or which of its actors has failed
 * @param stderr its last lines, if it has exited
 */
public record RankView(
    ProcId proc,
    int rank,
    String health,
    Optional<String> cause,
    List<String> stderr,
    Optional<Long> pid,
    Optional<String> node,
    Labels labels,
    @JsonIgnore RankCondition state) {

  /** The values of {@code health}: those of procs, and the conditions of ranks that have none. */
  public static final List<String> HEALTHS =
      Stream.concat(
              Stream.of(ProcHealth.class.getPermittedSubclasses()).map(Words::constantOf),
              Stream.of(RankCondition.values()).map(RankCondition::name))
          .distinct()
          .toList();

  /** A rank with its latest resource usage. */
  public record WithUsage(@JsonUnwrapped RankView rank, RankUsage usage) {}

  /**
   * Some ranks of a world.
   *
   * @param next the last of these ranks, if there are more
   */
  public record Page(WorldId world, List<WithUsage> ranks, Optional<Integer> next) {
    /** Returns the first ranks that match, in rank order, whether they have joined or not. */
    public static Page of(
        WorldSnapshot world, WorldUsage usage, Predicate<RankView> isWanted, int limit) {
      Map<Integer, RankUsage> values = RankUsage.byRank(usage);
      List<RankView> wanted =
          Stream.concat(
                  world.procs().stream().map(RankView::of),
                  world.pending().stream().flatMap(RankView::of))
              .filter(isWanted)
              .sorted(Comparator.comparingInt(RankView::rank))
              .toList();
      return new Page(
          world.world(),
          wanted.stream()
              .limit(limit)
              .map(one -> new WithUsage(one, values.getOrDefault(one.rank(), RankUsage.UNKNOWN)))
              .toList(),
          wanted.size() > limit ? Optional.of(wanted.get(limit - 1).rank()) : Optional.empty());
    }
  }

  public static List<RankView> of(List<ProcInfo> procs) {
    return procs.stream().map(RankView::of).toList();
  }

  private static RankView of(ProcInfo proc) {
    return new RankView(
        proc.proc(),
        proc.proc().rank().value(),
        Words.constant(proc.health()),
        cause(proc.health())
            .or(proc::failure)
            .or(() -> Optional.of("its member is loading").filter(any -> proc.isLoading())),
        stderr(proc.health()),
        Optional.of(proc.pid()),
        Optional.of(proc.node()),
        proc.labels(),
        RankCondition.of(proc));
  }

  private static Stream<RankView> of(PendingRanks pending) {
    int first = pending.first().rank().value();
    return IntStream.range(first, first + pending.count())
        .mapToObj(rank ->
            new RankView(
                pending.first().world().proc(rank),
                rank,
                RankCondition.of(pending).name(),
                Optional.of(pending.activity()),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Labels.none(),
                RankCondition.of(pending)));
  }

  /** Returns why a proc is not alive, without its stderr. */
  static Optional<String> cause(ProcHealth health) {
    if (health instanceof ProcHealth.Exited exited) {
      return Optional.of(new ProcExit(exited.exit().outcome(), List.of()).toString());
    }
    return Optional.of(health)
        .filter(any -> !RankCondition.of(any).isHealthy())
        .map(Object::toString);
  }

  static List<String> stderr(ProcHealth health) {
    return health instanceof ProcHealth.Exited exited ? exited.exit().stderrTail() : List.of();
  }
}
