package io.rankmesh.internal.messaging;

import io.rankmesh.internal.link.core.Target;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The actors that have the same name on some ranks of a world.
 *
 * @param slice the part of the world; empty if the ranks do not form a slice
 * @param byRoute the inboxes of the actors, in rank order
 */
public record Receivers(
    WorldId world, String actor, Optional<Slice> slice, Map<Route, List<Target>> byRoute) {

  /** Returns the actor on a rank. */
  public ActorId member(int rank) {
    return world.proc(rank).actor(actor, 0);
  }

  /** Returns the ranks in the world, in no particular order. */
  public IntStream ranks() {
    return byRoute.values().stream().flatMap(List::stream).mapToInt(Receivers::rankOf);
  }

  /** Returns the outbox in which messages wait, if the actors are the members of a service. */
  public Optional<Outbox> outbox() {
    return byRoute.size() == 1 && byRoute.keySet().iterator().next() instanceof Route.ToService to
        ? Optional.of(to.outbox())
        : Optional.empty();
  }

  public int size() {
    int size = 0;
    for (List<Target> targets : byRoute.values()) {
      size += targets.size();
    }
    return size;
  }

  /**
   * Returns these receivers in the lane of another actor, so that messages to them keep their order
   * with the messages to that actor.
   */
  public Receivers inLaneOf(String other) {
    String lane = Target.lane(world, other);
    Map<Route, List<Target>> moved = new LinkedHashMap<>(byRoute);
    moved.replaceAll(
        (route, targets) ->
            targets.stream().map(to -> new Target(to.port(), to.incarnation(), lane)).toList());
    return new Receivers(world, actor, slice, moved);
  }

  static int rankOf(Target target) {
    return target.port().owner().owner().rank().value();
  }
}
