package io.rankmesh.chaos.check;

import java.time.Duration;

/**
 * The limits of a run.
 *
 * @param afterPause the time for which a replaced process may act after a pause in which nothing
 *     could stop it
 * @param outcome the maximum time without an outcome for a message whose sender runs: the delivery
 *     timeout, and a margin for the return of the control plane
 * @param silence the time without facts after which an instance counts as inactive
 * @param query the maximum time without an answer from a control plane whose nodes all run
 */
public record Bounds(Duration afterPause, Duration outcome, Duration silence, Duration query) {
  /** Returns the limits for a mesh with this {@code mesh.tolerated-silence}. */
  public static Bounds of(Duration toleratedSilence) {
    return new Bounds(
        Duration.ofSeconds(2),
        toleratedSilence.multipliedBy(12).dividedBy(5).plusSeconds(30),
        Duration.ofSeconds(1),
        Duration.ofSeconds(20));
  }
}
