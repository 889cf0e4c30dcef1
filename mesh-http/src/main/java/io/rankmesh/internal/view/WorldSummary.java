package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A world that exists or has finished, without a row for each rank.
 *
 * @param status of a finished world, its outcome
 * @param since when the world became UNHEALTHY
 * @param ranks the number of ranks in each state
 * @param lastStatus the status while the world existed
 * @param allRanks those of a service may leave gaps in its shape
 */
public record WorldSummary(
    WorldId name,
    WorldUid uid,
    String status,
    Optional<Instant> since,
    Shape shape,
    Optional<Integer> size,
    Labels labels,
    Map<RankCondition, Integer> ranks,
    List<HostView> hosts,
    List<Pending> pending,
    ProblemsView problems,
    @JsonUnwrapped Optional<Ending> ending,
    @JsonIgnore WorldStatus lastStatus,
    @JsonIgnore RankSet allRanks) {

  /** The worlds that exist. */
  public record All(List<WorldSummary> worlds) {
    public static All of(SystemSnapshot system) {
      return new All(system.worlds().stream().map(WorldSummary::of).toList());
    }
  }

  /** Consecutive ranks that have not joined. */
  public record Pending(ProcId first, ProcId last, int count, String activity) {
    static Pending of(PendingRanks ranks) {
      return new Pending(ranks.first(), ranks.last(), ranks.count(), ranks.activity());
    }
  }

  /**
   * How a world has finished.
   *
   * @param otherCauses the causes that are not among the problems of the world
   */
  public record Ending(
      String id,
      FinishedWorld.Outcome outcome,
      List<String> causes,
      Instant createdAt,
      Instant finishedAt,
      List<Exit> exits,
      List<String> otherCauses) {

    static Ending of(FinishedWorld world) {
      return new Ending(
          world.id(),
          world.outcome(),
          world.causes().lines(),
          world.createdAt(),
          world.finishedAt(),
          world.exits().stream().map(exit -> new Exit(exit.ranks(), exit.text())).toList(),
          world.causes().others().stream().map(WorldCause::toString).toList());
    }
  }

  /** Ranks that have ended in the same way. */
  public record Exit(RankSet ranks, String text) {}

  static WorldSummary of(WorldSnapshot world) {
    return of(world, Optional.empty());
  }

  static WorldSummary of(WorldSnapshot world, Optional<FinishedWorld> finished) {
    boolean isAbridged = finished.isPresent() && world.procs().isEmpty() && world.hosts().isEmpty();
    return new WorldSummary(
        world.world(),
        world.uid(),
        finished.map(one -> one.outcome().name()).orElse(world.status().toString()),
        world.status() instanceof WorldStatus.Unhealthy unhealthy
            ? Optional.of(unhealthy.since())
            : Optional.empty(),
        world.shape(),
        world.size().stream().boxed().findAny(),
        world.labels(),
        counts(world, finished),
        isAbridged ? List.of() : HostView.of(world),
        world.pending().stream().map(Pending::of).toList(),
        ProblemsView.of(world),
        finished.map(Ending::of),
        world.status(),
        world.ranks());
  }

  private static Map<RankCondition, Integer> counts(
      WorldSnapshot world, Optional<FinishedWorld> finished) {
    Map<RankCondition, Integer> counts = new EnumMap<>(RankCondition.class);
    world.procs().forEach(proc -> counts.merge(RankCondition.of(proc), 1, Integer::sum));
    world
        .pending()
        .forEach(ranks -> counts.merge(RankCondition.of(ranks), ranks.count(), Integer::sum));
    if (world.procs().isEmpty()) { // a finished world's summary lists exits instead of procs
      for (FinishedWorld.Exit exit : finished.map(FinishedWorld::exits).orElse(List.of())) {
        counts.merge(RankCondition.of(exit.health()), exit.ranks().size(), Integer::sum);
      }
    }
    return counts;
  }

  /** Returns the number of ranks that have neither failed nor a failed actor, and have joined. */
  int healthyRanks() {
    return ranks.keySet().stream().filter(RankCondition::isHealthy).mapToInt(ranks::get).sum();
  }
}
