package io.rankmesh;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.ValueMesh;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The replies of all members to an {@link Ask}, with a failure for each member that did not reply.
 *
 * @param replies a value or a failure for each rank of the mesh or slice
 */
public record Gathered<R>(ValueMesh<Reply<R>> replies) {
  /**
   * Returns the values of the ranks that have replied, in rank order. This accepts a partial
   * result, in which an index is not a rank. To require all ranks, use {@link #valuesOrThrow}.
   */
  public List<R> successes() {
    List<R> values = new ArrayList<>();
    for (Reply<R> reply : replies.values()) {
      reply.fold(values::add, failure -> false);
    }
    return values;
  }

  /** Returns the messages of all failures, in rank order. */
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
   *     starting with lost procs and failed actors
   */
  public ValueMesh<R> valuesOrThrow() {
    List<Reply.Failure<R>> failures = new ArrayList<>();
    for (Reply<R> reply : replies.values()) {
      if (reply instanceof Reply.Failure<R> failure) {
        failures.add(failure);
      }
    }
    if (!failures.isEmpty()) {
      throw exception(failures, "");
    }
    return replies.map(reply -> ((Reply.Value<R>) reply).value());
  }

  /** Returns the exception for the failures of an ask. Its message ends with {@code remedy}. */
  static <R> MeshException exception(Collection<Reply.Failure<R>> failures, String remedy) {
    Map<String, List<Reply.Failure<R>>> equal = new LinkedHashMap<>();
    for (Reply.Failure<R> failure : failures) {
      String text = failure.message().lines().findFirst().orElse("");
      String key = RankFailure.withoutNumbers(ServiceLayout.withoutNodes(text));
      equal.computeIfAbsent(key, first -> new ArrayList<>()).add(failure);
    }
    return new MeshException(
        message(equal.values()) + remedy, failures.stream().map(Reply.Failure::cause).toList());
  }

  /**
   * Returns an error message with one entry for each group of equal failures. Lost procs and
   * terminated actors come first, because they may explain the other failures. Otherwise, smaller
   * groups come first.
   */
  private static <R> String message(Collection<List<Reply.Failure<R>>> groups) {
    return groups.stream()
        .sorted(
            Comparator.comparing((List<Reply.Failure<R>> equal) -> !isLoss(equal.get(0).cause()))
                .thenComparing(
                    equal -> !(equal.get(0).cause() instanceof FailureCause.ActorTerminated))
                .thenComparingInt(List::size))
        .map(equal ->
            equal.get(0).message()
                + FailureGroup.others(
                    RankSet.of(equal.stream().skip(1).mapToInt(Reply.Failure::rank))))
        .collect(Collectors.joining("\n"));
  }

  private static boolean isLoss(FailureCause cause) {
    return cause instanceof FailureCause.ProcLost && !cause.isPlanned();
  }
}
