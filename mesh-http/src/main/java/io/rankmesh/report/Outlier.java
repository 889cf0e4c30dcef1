package io.rankmesh.report;

import io.rankmesh.admin.UsageOutlier;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The findings about a set of ranks in one line: those from their usage, then those from their
 * stacks.
 */
record Outlier(
    WorldId world, RankSet ranks, List<UsageOutlier> usage, List<StacksReport.Outlier> stacks) {

  /**
   * Combines the findings about the same ranks. Those from usage come first, because they persist.
   *
   * @param usage the most important first
   * @param stacks the most important first
   */
  static List<Outlier> merge(
      WorldId world, List<UsageOutlier> usage, List<StacksReport.Outlier> stacks) {
    return Stream.concat(
            usage.stream().map(UsageOutlier::ranks),
            stacks.stream().map(StacksReport.Outlier::ranks))
        .distinct()
        .map(ranks -> of(world, ranks, usage, stacks))
        .toList();
  }

  private static Outlier of(
      WorldId world, RankSet ranks, List<UsageOutlier> usage, List<StacksReport.Outlier> stacks) {
    return new Outlier(
        world,
        ranks,
        usage.stream().filter(one -> one.ranks().equals(ranks)).toList(),
        stacks.stream().filter(one -> one.ranks().equals(ranks)).toList());
  }

  private String text() {
    return Stream.concat(
            usage.stream().map(UsageOutlier::text), stacks.stream().map(StacksReport.Outlier::text))
        .collect(Collectors.joining("; "));
  }

  private Optional<UsageOutlier> first() {
    return usage.stream().findFirst();
  }

  /** Returns the line of the overview, such as {@code SLOW train[3].trainer: busy for 61 s}. */
  String line() {
    boolean isGrowing =
        first().filter(one -> one.kind() == UsageOutlier.Kind.MEMORY_GROWTH).isPresent();
    String separator = !usage.isEmpty() ? " " : stacks.get(0).isActor() ? "." : ": ";
    return "%s  %s[%s]%s%s"
        .formatted(isGrowing ? "MEMORY" : "SLOW", world, ranks, separator, text());
  }

  Json json() {
    return new Json()
        .with("ranks", ranks.toString())
        .with("text", text())
        .with("kind", first().map(UsageOutlier::kind))
        .with("measure", first().map(one -> Measures.key(one.measure())));
  }
}
