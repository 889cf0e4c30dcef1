package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Ranks that failed in the same way.
 *
 * @param first the earliest failure
 * @param ranks the failed ranks
 * @param last time of the latest failure
 */
@ApiMayChange
@JsonTypeName("failure-group")
public record FailureGroup(RankFailure first, RankSet ranks, Instant last) {
  /**
   * Groups identical failures. The order of the failures has no effect.
   *
   * @hidden
   */
  @InternalApi
  public static List<FailureGroup> of(Collection<RankFailure> failures) {
    Map<String, List<RankFailure>> byKind =
        failures.stream()
            .collect(
                Collectors.groupingBy(RankFailure::kind, LinkedHashMap::new, Collectors.toList()));
    return byKind.values().stream().map(FailureGroup::ofEqual).toList();
  }

  private static FailureGroup ofEqual(List<RankFailure> failures) {
    Comparator<RankFailure> byTime =
        Comparator.comparing(RankFailure::at).thenComparing(RankFailure::proc);
    return new FailureGroup(
        failures.stream().min(byTime).orElseThrow(),
        RankSet.of(failures.stream().mapToInt(RankFailure::rank)),
        failures.stream().max(byTime).orElseThrow().at());
  }

  /**
   * Returns text to follow the first failure, such as {@code , and 2 more ranks (0, 5)}; empty if
   * no other rank has failed in this way.
   *
   * @hidden
   */
  @InternalApi
  public String others() {
    return others(RankSet.of(ranks.stream().filter(rank -> rank != first.rank())));
  }

  /**
   * Returns the text of {@link #others()} for the given ranks.
   *
   * @hidden
   */
  @InternalApi
  public static String others(RankSet others) {
    int more = others.size();
    return more < 1
        ? ""
        : ", and %s more %s (%s)".formatted(more, more == 1 ? "rank" : "ranks", others);
  }

  /**
   * Returns what happened to the first rank or, if the ranks were lost with their host, text such
   * as {@code host 10.0.0.2:25521 was lost with ranks 8-15}.
   */
  public String cause() {
    if (first.lostHost().isEmpty()) {
      return first.cause();
    }
    String how =
        first.isUnreachable()
            ? "is unreachable"
            : first.health() instanceof ProcHealth.Expired ? "was lost" : "was shut down";
    return "host %s %s with %s %s"
        .formatted(first.lostHost().get(), how, ranks.size() == 1 ? "rank" : "ranks", ranks);
  }

  /** Returns text such as {@code proc train[3] exited with code 1, and 2 more ranks (0, 5)}. */
  @Override
  public String toString() {
    return first.lostHost().isPresent() ? cause() : first + others();
  }
}
