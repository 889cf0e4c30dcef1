package io.rankmesh.internal.compute.job;

import io.rankmesh.internal.compute.job.JobMember.Status;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether a job has gone without a checkpoint for too long, and which ranks hold it up. Not
 * thread-safe.
 *
 * <p>The job alternates between waiting for an {@link #interval} and polling all ranks. An interval
 * counts only once all have answered. So the clock stands still while a host, a rank or the driver
 * is silent, from the start of the silence, which a failure detector would report only later.
 */
final class HangDetector {
  private static final int POLLS_PER_TIMEOUT = 20;
  private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(10);
  private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(5);

  /** A poll that takes longer has waited for a silent rank. */
  private static final Duration SLOW_POLL = Duration.ofSeconds(1);

  private static final int MAX_STACKS = 10;

  private final WorldId world;
  private final Duration timeout;
  private Duration elapsed = Duration.ZERO;
  private Duration longestSilence = Duration.ZERO;

  /**
   * A job that hangs.
   *
   * @param culprits the ranks to restart, in the world; none if all wait for each other
   * @param summary one sentence, which starts with the name of a rank
   * @param stacks where the ranks are, starting with the culprits
   */
  record Hang(int firstRank, RankSet culprits, String summary, String stacks) {}

  HangDetector(WorldId world, Duration timeout) {
    this.world = world;
    this.timeout = timeout;
  }

  Duration interval() {
    Duration part = timeout.dividedBy(POLLS_PER_TIMEOUT);
    return Collections.max(
        List.of(SHORTEST_INTERVAL, Collections.min(List.of(part, LONGEST_INTERVAL))));
  }

  /** Starts the timeout again, at the start of an attempt and after a checkpoint. */
  void reset() {
    elapsed = Duration.ZERO;
    longestSilence = Duration.ZERO;
  }

  /** Returns whether the next poll may find a hang, and so must ask for the stacks. */
  boolean isDue() {
    return elapsed.compareTo(timeout.plus(longestSilence)) >= 0;
  }

  /**
   * Records a poll that all ranks have answered. The slowest one extends the timeout by its
   * duration, because TCP may take as long again to resume the connections between the ranks.
   *
   * @param statuses by rank in the world
   * @return the hang, if the timeout has passed; it then starts again
   */
  Optional<Hang> onPolled(Duration took, Map<Integer, Status> statuses) {
    if (took.compareTo(SLOW_POLL) > 0) {
      longestSilence = Collections.max(List.of(longestSilence, took));
    } else if (!isDue()) {
      elapsed = elapsed.plus(interval());
    } else if (statuses.values().stream().anyMatch(Status::isRunning)) {
      reset();
      return Optional.of(diagnose(statuses));
    }
    return Optional.empty();
  }

  /**
   * Blames the ranks that others wait for, and that wait for nobody themselves. If there are none,
   * as when all are blocked in a library, blames all that are not in a call of the mesh.
   */
  private Hang diagnose(Map<Integer, Status> statuses) {
    RankSet running = ranks(statuses, Status::isRunning);
    RankSet waiting = ranks(statuses, status -> !status.awaited().isEmpty());
    RankSet busy = ranks(statuses, status -> status.isRunning() && status.awaited().isEmpty());
    Set<Integer> awaited =
        statuses.values().stream()
            .flatMap(status -> status.awaited().stream().boxed())
            .collect(Collectors.toSet());
    RankSet holdingUp = RankSet.of(busy.stream().filter(awaited::contains));
    RankSet culprits = holdingUp.isEmpty() ? busy : holdingUp;
    RankSet named = culprits.isEmpty() ? running : culprits;
    String others =
        culprits.isEmpty()
            ? ", and its ranks wait for each other"
            : holdingUp.isEmpty() ? "" : ", and it holds up " + name(waiting);
    String summary =
        "%s hangs: the job has had no new checkpoint for %s s%s"
            .formatted(name(named), timeout.toMillis() / 1000.0, others)
            .replace(".0 s", " s");
    return new Hang(
        named.stream().min().orElseThrow(), culprits, summary, stacks(statuses, culprits));
  }

  /** Lists each distinct stack once, with the ranks that have it. */
  private String stacks(Map<Integer, Status> statuses, RankSet culprits) {
    Map<List<String>, List<Integer>> byStack =
        ranks(statuses, Status::isRunning).stream()
            .boxed()
            .sorted(Comparator.comparing(rank -> !culprits.contains(rank)))
            .collect(
                Collectors.groupingBy(
                    rank -> statuses.getOrDefault(rank, Status.ENDED).frames(),
                    LinkedHashMap::new,
                    Collectors.toList()));
    return byStack.entrySet().stream()
        .limit(MAX_STACKS)
        .map(
            stack ->
                stack.getKey().stream()
                    .map("\n    at "::concat)
                    .collect(Collectors.joining("", name(RankSet.of(stack.getValue())) + ":", "")))
        .collect(Collectors.joining("\n"));
  }

  private static RankSet ranks(Map<Integer, Status> statuses, Predicate<Status> condition) {
    return RankSet.of(
        statuses.entrySet().stream()
            .filter(rank -> condition.test(rank.getValue()))
            .mapToInt(Map.Entry::getKey));
  }

  private String name(RankSet ranks) {
    return world + "[" + ranks + "]";
  }
}
