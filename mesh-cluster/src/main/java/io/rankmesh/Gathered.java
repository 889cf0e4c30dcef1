package io.rankmesh;

import io.rankmesh.admin.RankFailure;
import io.rankmesh.rootcause.RootCauses;
import io.rankmesh.topology.ValueMesh;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The replies of all members to an {@link Ask}, with a failure for each member that did not reply.
 * Neighbouring ranks whose replies are {@code equals} share one object, so do not modify a reply.
 *
 * @param replies a value or a failure for each rank of the mesh or slice
 */
public record Gathered<R>(ValueMesh<Reply<R>> replies) {
  /** Returns the causes of all failures, in rank order. */
  public List<String> failures() {
    List<String> failures = new ArrayList<>();
    for (Reply<R> reply : replies.values()) {
      reply.fold(value -> true, failures::add);
    }
    return failures;
  }

  /**
   * Returns the value of every rank.
   *
   * @throws MeshException if a rank failed; the message lists the reasons, each with its ranks,
   *     starting with the probable root cause
   */
  public ValueMesh<R> valuesOrThrow() {
    List<String> failures = failures();
    if (!failures.isEmpty()) {
      throw new MeshException(String.join("\n", byCause(failures)));
    }
    return replies.map(reply -> reply.fold(value -> value, failure -> unreachable()));
  }

  /** Merges identical failures and puts the probable root cause first. */
  private static List<String> byCause(List<String> failures) {
    Map<RankFailure, String> ofRanks = new LinkedHashMap<>();
    List<String> others = new ArrayList<>();
    for (String failure : failures) {
      RankFailure.ofError(failure)
          .ifPresentOrElse(rank -> ofRanks.put(rank, failure), () -> others.add(failure));
    }
    return Stream.concat(
            RootCauses.of(ofRanks.keySet()).groups().stream()
                .map(group -> ofRanks.get(group.first()) + group.others()),
            others.stream())
        .toList();
  }

  private static <T> T unreachable() {
    throw new IllegalStateException("unexpected failure among successful replies");
  }
}
