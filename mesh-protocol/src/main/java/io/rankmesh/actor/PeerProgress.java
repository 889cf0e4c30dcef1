package io.rankmesh.actor;

import java.util.List;
import java.util.Map;

/**
 * How far a member of an actor mesh has come in its communication with the other members. See
 * {@link ActorRuntime#reportProgress}.
 *
 * @param entered the number of collectives that it has entered, by {@linkplain
 *     PeerWait.Collective#group group}; a missing group counts as 0
 * @param waits the calls in which it waits now
 */
public record PeerProgress(Map<String, Long> entered, List<PeerWait> waits) {
  public PeerProgress {
    entered = Map.copyOf(entered);
    waits = List.copyOf(waits);
  }
}
