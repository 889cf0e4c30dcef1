package io.rankmesh.admin;

import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * How the members of a mesh have answered a question.
 *
 * @param id identifies the question in the whole mesh
 * @param actor name of the actors that were asked
 * @param message type of the question
 * @param asked number of members that were asked, as far as known
 * @param missing ranks that have not answered
 * @param isOpen false if no answer is awaited any more: all have arrived, or the time was up
 * @param age time since the question has reached the members
 * @param slowest the rank that has answered last; -1 if none has
 * @param slowestTime how long that rank has taken
 * @param medianTime how long half of the members have taken, approximately
 * @param caller the actor that waits for the answers, if known
 */
public record AskProgress(
    String id,
    String actor,
    String message,
    int asked,
    RankSet missing,
    boolean isOpen,
    Duration age,
    int slowest,
    Duration slowestTime,
    Duration medianTime,
    Optional<ActorId> caller) {

  /** Merges the reports of several nodes about one question. */
  public static AskProgress merge(List<AskProgress> parts) {
    AskProgress first = parts.get(0);
    AskProgress last =
        parts.stream().max(Comparator.comparing(AskProgress::slowestTime)).orElseThrow();
    List<AskProgress> byMedian =
        parts.stream()
            .filter(part -> part.slowest >= 0)
            .sorted(Comparator.comparing(AskProgress::medianTime))
            .toList();
    return new AskProgress(
        first.id,
        first.actor,
        first.message,
        parts.stream().mapToInt(AskProgress::asked).sum(),
        RankSet.of(parts.stream().flatMapToInt(part -> part.missing.stream())),
        parts.stream().anyMatch(AskProgress::isOpen),
        parts.stream().map(AskProgress::age).max(Duration::compareTo).orElseThrow(),
        last.slowest,
        last.slowestTime,
        byMedian.isEmpty() ? Duration.ZERO : byMedian.get((byMedian.size() - 1) / 2).medianTime,
        first.caller);
  }
}
