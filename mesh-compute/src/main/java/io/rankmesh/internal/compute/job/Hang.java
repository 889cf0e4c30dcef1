package io.rankmesh.internal.compute.job;

import io.rankmesh.internal.compute.job.JobMember.Status;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The diagnosis of a job that has exceeded its checkpoint timeout.
 *
 * @param culprits the ranks to restart, in the world; none if all wait for each other
 * @param summary one sentence, which starts with the name of a rank
 * @param stacks where the ranks are, starting with the culprits
 */
record Hang(int firstRank, RankSet culprits, String summary, String stacks) {
  private static final int MAX_STACKS = 10;

  /**
   * Finds the ranks that make a job hang. A rank is blamed if it has not answered, or if others
   * wait for it while it waits for nobody. If no rank fits, as when all are blocked in a library,
   * every running rank that is not waiting for another is blamed.
   *
   * @param statuses by rank in the world
   * @return empty if the function has ended on all ranks
   */
  static Optional<Hang> diagnose(WorldId world, Duration timeout, Map<Integer, Status> statuses) {
    RankSet running = ranks(statuses, Status::isRunning);
    RankSet silent = ranks(statuses, Status.SILENT::equals);
    RankSet waiting = ranks(statuses, status -> !status.awaited().isEmpty());
    RankSet busy = ranks(statuses, status -> status.isRunning() && status.awaited().isEmpty());
    Set<Integer> awaited =
        statuses.values().stream()
            .flatMap(status -> status.awaited().stream().boxed())
            .collect(Collectors.toSet());
    RankSet suspects =
        RankSet.of(busy.stream().filter(rank -> awaited.contains(rank) || silent.contains(rank)));
    RankSet culprits = suspects.isEmpty() ? busy : suspects;
    RankSet named = culprits.isEmpty() ? running : culprits;
    String others =
        culprits.isEmpty()
            ? ", and its ranks wait for each other"
            : busy.stream().anyMatch(awaited::contains)
                ? ", and it holds up " + name(world, waiting)
                : "";
    String summary =
        "%s hangs: the job has had no new checkpoint for %s s%s"
            .formatted(name(world, named), timeout.toMillis() / 1000.0, others)
            .replace(".0 s", " s");
    String stacks = stacks(world, statuses, culprits);
    return named.stream().mapToObj(first -> new Hang(first, culprits, summary, stacks)).findFirst();
  }

  /** Lists each distinct stack once, with the ranks that have it. */
  private static String stacks(WorldId world, Map<Integer, Status> statuses, RankSet culprits) {
    return statuses.entrySet().stream()
        .sorted(Comparator.comparing(rank -> !culprits.contains(rank.getKey())))
        .map(Map.Entry::getValue)
        .filter(Status::isRunning)
        .map(Status::frames)
        .distinct()
        .limit(MAX_STACKS)
        .map(frames ->
            name(world, ranks(statuses, it -> it.isRunning() && it.frames().equals(frames)))
                + frames.stream().collect(Collectors.joining("\n    ", ":\n    ", "")))
        .collect(Collectors.joining("\n"));
  }

  private static RankSet ranks(Map<Integer, Status> statuses, Predicate<Status> condition) {
    return RankSet.of(
        statuses.entrySet().stream()
            .filter(rank -> condition.test(rank.getValue()))
            .mapToInt(Map.Entry::getKey));
  }

  private static String name(WorldId world, RankSet ranks) {
    return world + "[" + ranks + "]";
  }
}
