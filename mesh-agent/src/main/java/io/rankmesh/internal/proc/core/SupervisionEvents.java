package io.rankmesh.internal.proc.core;

import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.topology.ActorId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The supervision events of a proc's actors, per actor and in order. If an actor has failed, the
 * proc is poisoned.
 *
 * <p>The number of events is limited, because a proc may start and stop many actors. The oldest
 * events of an actor, and the actors whose last event is oldest, are removed first. Their failures
 * still count.
 */
public final class SupervisionEvents {
  /**
   * Maximum number of events per actor. With their stack traces, these events fit into one message.
   */
  static final int PER_ACTOR = 20;

  /** Maximum number of actors with recorded events. */
  static final int ACTORS = 1000;

  private final Map<ActorId, List<ActorSupervisionEvent>> events = new LinkedHashMap<>();
  private int failedActors;

  public void record(ActorSupervisionEvent event) {
    List<ActorSupervisionEvent> of = events.remove(event.actor());
    List<ActorSupervisionEvent> all = of == null ? new ArrayList<>() : of;
    if (event.isError() && all.stream().noneMatch(ActorSupervisionEvent::isError)) {
      failedActors++;
    }
    all.add(event);
    if (all.size() > PER_ACTOR) {
      all.remove(0);
    }
    events.put(event.actor(), all);
    if (events.size() > ACTORS) {
      Iterator<ActorId> oldest = events.keySet().iterator();
      oldest.next();
      oldest.remove();
    }
  }

  /** Returns the events of one actor, oldest first. */
  public List<ActorSupervisionEvent> of(ActorId actor) {
    return List.copyOf(events.getOrDefault(actor, List.of()));
  }

  /** Returns the number of actors that have failed since the proc started. */
  public int failedActors() {
    return failedActors;
  }

  /** Returns true if an actor has failed. No more resources are created then. */
  public boolean isPoisoned() {
    return failedActors > 0;
  }
}
