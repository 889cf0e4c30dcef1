package io.rankmesh.admin;

import java.time.Instant;
import java.util.List;

/**
 * A world that was stopped or evicted, and no longer exists.
 *
 * @param id identifies it among finished worlds, which may have the same name. Consists of letters,
 *     digits and hyphens.
 * @param last its last state before the remaining ranks were stopped, with its failures and exits
 * @param causes why it was evicted; empty otherwise
 */
public record FinishedWorld(
    String id,
    WorldSnapshot last,
    Outcome outcome,
    List<String> causes,
    Instant createdAt,
    Instant finishedAt) {

  public FinishedWorld {
    causes = List.copyOf(causes);
  }

  /** How a world has ended. */
  public enum Outcome {
    /** All its programs have exited with code 0. */
    COMPLETED,
    /** It was stopped without a failure from which it had not recovered. */
    STOPPED,
    /** It was stopped or removed after a failure from which it had not recovered. */
    FAILED,
    /** The control plane has evicted it. */
    EVICTED
  }
}
