package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;

/**
 * A world that was stopped or evicted, and no longer exists.
 *
 * @param id identifies it among finished worlds, which may have the same name. Consists of letters,
 *     digits and hyphens.
 * @param last its last state. The status is the one before the remaining ranks were stopped.
 * @param exits how its ranks have ended, by lowest rank. Ranks that had not joined are missing.
 * @param causes why it has failed or was evicted, the probable cause first; empty otherwise
 * @param finishedAt when its programs had all exited, or else when it was removed
 */
@ApiMayChange
@JsonTypeName("finished-world")
public record FinishedWorld(
    String id,
    WorldSnapshot last,
    Outcome outcome,
    List<Exit> exits,
    WorldProblems causes,
    Instant createdAt,
    Instant finishedAt) {

  public FinishedWorld {
    exits = List.copyOf(exits);
  }

  public WorldId world() {
    return last.world();
  }

  /**
   * Returns the error message for an operation that fails because this world no longer exists.
   *
   * @hidden
   */
  @InternalApi
  public String noLongerExists(MeshCommands commands) {
    String cause =
        causes.lines().stream().flatMap(String::lines).findFirst().map(": "::concat).orElse("");
    return "world %s: there is no such world any more; `%s` has its history. It %s%s"
        .formatted(
            world(),
            commands.line("world show", world()),
            switch (outcome) {
              case COMPLETED -> "has completed";
              case STOPPED -> "was stopped";
              case FAILED -> "has failed";
              case EVICTED -> "was evicted";
            },
            cause);
  }

  /** Returns whether the world has failed or was evicted. */
  public boolean hasFailed() {
    return outcome == Outcome.FAILED || outcome == Outcome.EVICTED;
  }

  /** Returns the same world without its procs and hosts, which grow with the number of ranks. */
  public FinishedWorld summary() {
    WorldSnapshot small = last.with(List.of(), List.of(), last.pending()).with(last.problems());
    return new FinishedWorld(id, small, outcome, exits, causes, createdAt, finishedAt);
  }

  /**
   * Ranks that have ended in the same way.
   *
   * @param health how the ranks have ended, without their output
   */
  @JsonTypeName("finished-world.exit")
  public record Exit(RankSet ranks, ProcHealth health) {

    /** Returns text that follows the name of a rank, such as {@code exited with code 1}. */
    public String text() {
      return health instanceof ProcHealth.Completed ? "exited with code 0" : health.summary();
    }
  }

  /** How a world has ended. */
  @JsonTypeName("finished-world.outcome")
  public enum Outcome {
    /** All programs of the world have exited with code 0. */
    COMPLETED,
    /** The world was stopped, and had recovered from any earlier failures. */
    STOPPED,
    /** The world was stopped or removed after a failure from which it had not recovered. */
    FAILED,
    /** The control plane has evicted the world. */
    EVICTED
  }
}
