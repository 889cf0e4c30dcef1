package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An event of a world, or the state of all worlds.
 *
 * @param event its type, such as {@code procLost}
 * @param time when it was received
 * @param title its type in words, such as {@code proc lost}
 * @param text its details in words
 */
public record EventView(
    String event,
    Instant time,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<WorldId> world,
    @JsonUnwrapped Optional<Details> details,
    @JsonIgnore String title,
    @JsonIgnore String text) {

  /** The keys that depend on the type of the event. */
  public sealed interface Details {}

  record Current(String execution, List<WorldDetails> worlds) implements Details {}

  record Created(Shape shape, int size) implements Details {}

  record Joined(ProcId proc, int rank, long pid, String node) implements Details {}

  record Health(ProcId proc, int rank, String health, String cause, List<String> stderr)
      implements Details {}

  record Named(ProcId proc, int rank) implements Details {}

  record Warning(ProcId proc, int rank, String warning) implements Details {}

  record Checkpointed(ProcId proc, int rank, String checkpoint) implements Details {}

  record ActorFailed(ActorId actor, ProcId proc, int rank, String cause, Instant at)
      implements Details {}

  record Causes(List<String> causes) implements Details {}

  private record Description(Details details, String text) {}

  public static EventView of(WorldEvent event, Instant time) {
    String type = event.getClass().getSimpleName();
    Optional<Description> description = describe(event);
    return new EventView(
        type.substring(0, 1).toLowerCase(Locale.ROOT) + type.substring(1),
        time,
        event instanceof WorldEvent.Change change ? Optional.of(change.world()) : Optional.empty(),
        description.map(Description::details),
        event instanceof WorldEvent.ProcLost lost && lost.health().isStoppedOnRequest()
            ? "proc stopped"
            : Words.constant(event).toLowerCase(Locale.ROOT).replace('_', ' '),
        description.map(Description::text).orElse(""));
  }

  private static Optional<Description> describe(WorldEvent event) {
    if (event instanceof WorldEvent.Current current) {
      List<WorldDetails> worlds =
          current.snapshot().worlds().stream().map(WorldDetails::of).toList();
      return description(new Current(current.snapshot().executionId(), worlds), "");
    }
    if (event instanceof WorldEvent.Created created) {
      return description(
          new Created(created.shape(), created.shape().size()), "shape " + created.shape());
    }
    if (event instanceof WorldEvent.ProcJoined joined) {
      return description(
          new Joined(joined.proc(), rank(joined.proc()), joined.pid(), joined.node()),
          joined.proc() + ", pid " + joined.pid() + " on " + joined.node());
    }
    if (event instanceof WorldEvent.ProcLost lost) {
      return health(lost.proc(), lost.health());
    }
    if (event instanceof WorldEvent.ProcUnreachable silent) {
      return health(silent.proc(), silent.health());
    }
    if (event instanceof WorldEvent.ProcReachable back) {
      return named(back.proc());
    }
    if (event instanceof WorldEvent.ProcCompleted completed) {
      return named(completed.proc());
    }
    if (event instanceof WorldEvent.ProcRemoved removed) {
      return named(removed.proc());
    }
    if (event instanceof WorldEvent.ProcWarning warned) {
      ProcId proc = warned.proc();
      return description(
          new Warning(proc, rank(proc), warned.warning()), proc + " " + warned.warning());
    }
    if (event instanceof WorldEvent.Checkpointed saved) {
      ProcId proc = saved.proc();
      return description(
          new Checkpointed(proc, rank(proc), saved.checkpoint()), proc + ": " + saved.checkpoint());
    }
    if (event instanceof WorldEvent.ActorFailed failure) {
      FailedActor failed = failure.failed();
      ProcId proc = failed.actor().owner();
      return description(
          new ActorFailed(failed.actor(), proc, rank(proc), failed.cause(), failed.at()),
          failed.toString());
    }
    if (event instanceof WorldEvent.WithCauses verdict && !verdict.causes().isEmpty()) {
      List<String> causes = verdict.causes().lines();
      long shown =
          event instanceof WorldEvent.CausesChanged
              ? 1
              : causes.size(); // CausesChanged comes for each failed rank, so keep it short
      return description(
          new Causes(causes), causes.stream().limit(shown).collect(Collectors.joining("\n  ")));
    }
    return Optional.empty();
  }

  private static Optional<Description> health(ProcId proc, ProcHealth health) {
    String cause = RankView.cause(health).orElse("");
    return description(
        new Health(proc, rank(proc), Words.constant(health), cause, RankView.stderr(health)),
        proc + " " + health);
  }

  private static Optional<Description> named(ProcId proc) {
    return description(new Named(proc, rank(proc)), proc.toString());
  }

  private static Optional<Description> description(Details details, String text) {
    return Optional.of(new Description(details, text));
  }

  private static int rank(ProcId proc) {
    return proc.rank().value();
  }
}
