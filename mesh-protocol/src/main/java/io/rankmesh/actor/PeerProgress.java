package io.rankmesh.actor;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How far a member of an actor mesh has come in its communication with the other members. See
 * {@link ActorRuntime#reportProgress}.
 *
 * @param entered the number of collectives that it has entered, by {@linkplain
 *     PeerWait.Collective#group group}; a missing group counts as 0
 * @param waits the calls in which it waits now
 * @param waited how long it has waited for other members so far, including the current waits.
 *     Concurrent waits count once. Empty if it should not be compared with the others.
 */
public record PeerProgress(
    Map<String, Long> entered, List<PeerWait> waits, Optional<Duration> waited) {
  public PeerProgress {
    entered = Map.copyOf(entered);
    waits = List.copyOf(waits);
  }
}
