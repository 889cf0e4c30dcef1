package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A world in the {@link Overview}, with what needs attention.
 *
 * @param headline the status and any warning, such as {@code LIVE but has outliers}
 * @param commands see {@link SuggestedCommands}
 * @param procs the ranks that have joined; left out of the JSON, which they would make too large
 */
public record WorldOverview(
    @JsonUnwrapped WorldSummary world,
    String headline,
    Map<String, String> commands,
    @JsonUnwrapped UsageView usage,
    Optional<StacksView.Slowest> slowest,
    @JsonIgnore Severity severity,
    @JsonIgnore List<RankView> procs) {

  static final int TOP_RANKS = 5;
  private static final int MAX_OUTLIERS = 5;

  static WorldOverview of(
      WorldSnapshot world,
      WorldUsage samples,
      Optional<WorldStacks> stacks,
      SuggestedCommands commands,
      Measure order,
      Instant now) {
    WorldUsage usage = UsageView.running(samples, world);
    List<Outlier> outliers =
        Outlier.merge(
                usage.outliers(), stacks.map(sample -> outliers(sample, world)).orElse(List.of()))
            .stream()
            .limit(MAX_OUTLIERS)
            .toList();
    Optional<StacksView.Slowest> slowest = stacks.flatMap(StacksView.Slowest::of);
    Severity severity = Severity.of(world, !outliers.isEmpty() || slowest.isPresent(), now);
    return new WorldOverview(
        WorldSummary.of(world),
        (world.status() + " " + severity.warning(world.status())).strip(),
        commands.of(world),
        UsageView.of(usage, order, TOP_RANKS, outliers),
        slowest,
        severity,
        RankView.of(world.procs()));
  }

  static WorldOverview of(FinishedWorld world, WorldUsage usage, SuggestedCommands commands) {
    return new WorldOverview(
        WorldSummary.of(world.last(), Optional.of(world)),
        world.outcome().name(),
        commands.of(world),
        UsageView.of(
            usage, Measure.CPU, TOP_RANKS, Outlier.of(usage).stream().limit(MAX_OUTLIERS).toList()),
        Optional.empty(),
        world.hasFailed() ? Severity.FAILED : Severity.HEALTHY,
        RankView.of(world.last().procs()));
  }

  /**
   * Returns the ranks whose stacks suggest that they hold up others. Ranks that have exited are
   * listed as failures instead, and ranks that have not joined as pending.
   */
  private static List<Outlier> outliers(WorldStacks stacks, WorldSnapshot world) {
    Map<Integer, RankCondition> states = RankCondition.byRank(world);
    Set<String> pending =
        world.pending().stream().map(PendingRanks::activity).collect(Collectors.toSet());
    return Outlier.of(stacks).stream()
        .filter(outlier ->
            !outlier.ranks().stream().mapToObj(states::get).allMatch(RankCondition.LOST::equals))
        .filter(outlier -> !pending.contains(outlier.text()))
        .toList();
  }

  /** Returns whether the world is up, but has had failures a short time ago. */
  @JsonProperty
  public boolean recentFailures() {
    return world.lastStatus().isUp() && severity.hasFailures();
  }

  /** Returns whether nothing needs attention. */
  @JsonProperty
  public boolean healthy() {
    return severity.isHealthy();
  }

  /**
   * Returns all ranks, those that need attention first: probable causes of failures, ranks that may
   * hold up others, and ranks that are not alive.
   */
  public List<Integer> ranksByUrgency() {
    Set<Integer> ranks = new LinkedHashSet<>();
    world.problems().causes().forEach(failure -> ranks.add(failure.rank()));
    usage.outliers().forEach(outlier -> outlier.ranks().stream().forEach(ranks::add));
    slowest.ifPresent(slow -> ranks.add(slow.rank()));
    procs.stream()
        .filter(proc -> !proc.state().isHealthy())
        .forEach(proc -> ranks.add(proc.rank()));
    world.allRanks().stream().forEach(ranks::add);
    return List.copyOf(ranks);
  }
}
