package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.UsageOutlier;
import io.rankmesh.internal.stacks.StackAnalysis;
import io.rankmesh.topology.RankSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Ranks that stand out in their usage or their stacks.
 *
 * @param kind empty for a finding from stacks alone, as is the measure
 * @param isActor whether the text starts with the name of an actor
 */
public record Outlier(
    RankSet ranks,
    String text,
    Optional<UsageOutlier.Kind> kind,
    Optional<Measure> measure,
    @JsonIgnore boolean isActor) {

  static List<Outlier> of(WorldUsage usage) {
    return merge(usage.outliers(), List.of());
  }

  /** Returns the few ranks that differ from the rest and may hold them up. */
  static List<Outlier> of(WorldStacks stacks) {
    ActivityViews views = new ActivityViews(stacks);
    return StackAnalysis.outliers(stacks).stream()
        .map(views::of)
        .map(group ->
            new Outlier(
                group.ranks(),
                StacksText.summary(group),
                Optional.empty(),
                Optional.empty(),
                group.doing() instanceof StacksView.Actor))
        .toList();
  }

  /**
   * Merges outliers with the same ranks. Those in resource usage come first, because they last
   * longer than those in stacks.
   */
  static List<Outlier> merge(List<UsageOutlier> usage, List<Outlier> stacks) {
    Map<RankSet, Outlier> byRanks = new LinkedHashMap<>();
    Stream.concat(usage.stream().map(Outlier::of), stacks.stream())
        .forEach(outlier -> byRanks.merge(outlier.ranks(), outlier, Outlier::and));
    return List.copyOf(byRanks.values());
  }

  private static Outlier of(UsageOutlier usage) {
    return new Outlier(
        usage.ranks(),
        usage.text(),
        Optional.of(usage.kind()),
        Optional.of(usage.measure()),
        false);
  }

  private Outlier and(Outlier other) {
    return new Outlier(ranks, text + "; " + other.text, kind, measure, isActor);
  }
}
