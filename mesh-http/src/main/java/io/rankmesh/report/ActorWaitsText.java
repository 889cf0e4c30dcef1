package io.rankmesh.report;

import io.rankmesh.admin.Activity;
import io.rankmesh.admin.Activity.State;
import io.rankmesh.admin.RankActivity;
import io.rankmesh.stacks.ActorWaits;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes which actors of a world wait for which. */
record ActorWaitsText(WorldId world, ActorWaits graph) {
  /** Maximum number of actors in a deadlock that is described step by step. */
  private static final int STEPS = 5;

  /** Returns which actors wait for each other, such as {@code a waits for b, which waits for a}. */
  String deadlock() {
    List<ActorId> actors = graph.deadlock();
    if (actors.isEmpty()) {
      return "";
    }
    if (actors.size() > STEPS) {
      return "deadlock: " + names(actors) + " wait for each other";
    }
    List<String> others =
        new ArrayList<>(actors.stream().skip(1).map(ActorWaitsText::name).toList());
    others.add(name(actors.get(0)));
    return "deadlock: "
        + name(actors.get(0))
        + " waits for "
        + String.join(", which waits for ", others);
  }

  static String name(ActorId actor) {
    return actor.owner() + "." + actor.name();
  }

  /** Returns the names of some actors of the world, such as {@code train[0-3].trainer}. */
  private String names(Collection<ActorId> actors) {
    return actors.stream()
        .collect(
            Collectors.groupingBy(
                ActorId::name,
                TreeMap::new,
                Collectors.mapping(actor -> actor.owner().rank().value(), Collectors.toList())))
        .entrySet()
        .stream()
        .map(same -> world + "[" + RankSet.of(same.getValue()) + "]." + same.getKey())
        .collect(Collectors.joining(", "));
  }

  Optional<String> optionalNames(Collection<ActorId> actors) {
    return actors.isEmpty() ? Optional.empty() : Optional.of(names(actors));
  }

  /** Returns whose replies these actors are waiting for, or else who is waiting for them. */
  String dependencies(RankActivity group, Activity.Actor actor) {
    return awaitedReplies(group, actor)
        .map(others -> "\n    waits for a reply from " + others)
        .orElseGet(() -> heldUp(group));
  }

  String heldUp(RankActivity group) {
    return optionalNames(graph.heldUpBy(group)).map("\n    holds up "::concat).orElse("");
  }

  Optional<String> awaitedReplies(RankActivity group, Activity.Actor actor) {
    return actor.state() == State.BLOCKED
        ? Optional.empty()
        : optionalNames(graph.awaitedBy(group));
  }
}
