package io.rankmesh.chaos.check;

import java.time.Duration;

/**
 * The limits of a run.
 *
 * @param afterPause the time for which a replaced process may act after a pause in which nothing
 *     could stop it
 * @param outcome the maximum time without an outcome for a message whose sender runs: the delivery
 *     timeout and a margin
 * @param silence the time without facts after which an instance counts as inactive
 * @param outage the time after the loss of the majority in which the control plane may exit
 * @param query the maximum time without an answer from a control plane whose nodes all run
 */
public record Bounds(
    Duration afterPause, Duration outcome, Duration silence, Duration outage, Duration query) {
  /** The limits for a mesh with the settings of its programs. */
  public static final Bounds OF_PROGRAMS =
      new Bounds(
          Duration.ofSeconds(2),
          Duration.ofSeconds(36),
          Duration.ofSeconds(1),
          Duration.ofSeconds(60),
          Duration.ofSeconds(20));
}
