package io.rankmesh.internal.proc.core;

import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorChildren;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.protocol.proc.IntrospectMessage.IntrospectReply;
import io.rankmesh.protocol.proc.IntrospectMessage.IntrospectReply.ProcNode;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a proc and its actors from the current state of their ledger.
 *
 * @param retention maximum number of terminated actors that can be described
 * @param activity describes what currently blocks a live actor, if anything
 * @param children returns the children that a live actor has spawned, if any
 */
public record Introspection(
    ProcId proc,
    ActorLedger ledger,
    SupervisionEvents events,
    int retention,
    Function<ActorId, Optional<String>> activity,
    Function<ActorId, Optional<ActorChildren>> children) {

  /** Describes the proc or one of its actors. Returns NotFound for any other name. */
  public IntrospectReply query(MeshName name, Instant now) {
    if (name.equals(proc)) {
      return procNode(now);
    }
    return Stream.of(Stream.of(agent(now)), live(now), ledger.lastTerminated().stream())
        .flatMap(actors -> actors)
        .filter(info -> info.actor().equals(name))
        .findFirst()
        .<IntrospectReply>map(IntrospectReply.ActorNode::new)
        .orElseGet(
            () -> new IntrospectReply.NotFound(name, name + " is not known on proc " + proc));
  }

  private ProcNode procNode(Instant now) {
    ActorId agent = agent(now).actor();
    List<ActorId> live = List.copyOf(ledger.liveTypes().keySet());
    List<ActorId> ended = ledger.lastTerminated().stream().map(ActorInfo::actor).toList();
    return new ProcNode(
        proc,
        live.size() + 1,
        Stream.of(Stream.of(agent), live.stream(), ended.stream())
            .flatMap(actors -> actors)
            .limit(ProcNode.MAX_CHILDREN)
            .toList(),
        List.of(agent),
        ended.stream().limit(ProcNode.MAX_CHILDREN).toList(),
        childrenOf(live),
        retention,
        events.failedActors(),
        now);
  }

  private Optional<Map<ActorId, ActorChildren>> childrenOf(List<ActorId> parents) {
    Map<ActorId, ActorChildren> byParent =
        parents.stream()
            .flatMap(parent -> children.apply(parent).map(own -> Map.entry(parent, own)).stream())
            .limit(ProcNode.MAX_PARENTS)
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    return byParent.isEmpty() ? Optional.empty() : Optional.of(byParent);
  }

  /**
   * Returns the actors for a {@link ProcSnapshot}, up to its maximum: first failed actors, then
   * live ones, then other terminated ones.
   */
  public List<ActorInfo> actors(Instant now) {
    List<ActorInfo> ended = new ArrayList<>(ledger.lastTerminated());
    ended.sort(Comparator.comparing(ActorInfo::actor));
    return Stream.of(
            ended.stream().filter(Introspection::hasFailed),
            live(now),
            ended.stream().filter(info -> !hasFailed(info)))
        .flatMap(actors -> actors)
        .limit(ProcSnapshot.MAX_ACTORS)
        .toList();
  }

  public int liveActors() {
    return ledger.liveTypes().size();
  }

  private Stream<ActorInfo> live(Instant now) {
    return ledger.liveTypes().entrySet().stream()
        .map(live ->
            new ActorInfo(
                live.getKey(),
                live.getValue(),
                new Status.Running(),
                activity.apply(live.getKey()),
                children.apply(live.getKey()),
                now));
  }

  private ActorInfo agent(Instant now) {
    return new ActorInfo(
        proc.actor(ProcMessage.AGENT_NAME, 0),
        "mesh agent",
        new Status.Running(),
        Optional.empty(),
        Optional.empty(),
        now);
  }

  private static boolean hasFailed(ActorInfo actor) {
    return actor.status() instanceof Status.Failed;
  }
}
