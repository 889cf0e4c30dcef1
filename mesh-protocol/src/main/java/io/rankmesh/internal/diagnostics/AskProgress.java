package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The progress of an ask to the members of an actor mesh.
 *
 * @param id identifies the ask across the whole mesh
 * @param actor name of the actors that were asked
 * @param message type of the request
 * @param asked number of members that were asked, as far as known
 * @param missing ranks that have not replied
 * @param isOpen false once all replies have arrived or the ask has timed out
 * @param age time since the request reached the members
 * @param slowest the rank that replied last; -1 if none has replied
 * @param slowestTime reply time of that rank
 * @param medianTime approximate median reply time
 * @param caller the actor that is waiting for the replies, if known
 */
@JsonTypeName("ask-progress")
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

  /** Merges the reports of several nodes about one ask. */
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
