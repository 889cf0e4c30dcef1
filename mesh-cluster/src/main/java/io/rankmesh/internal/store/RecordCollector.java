package io.rankmesh.internal.store;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.RecordCopy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Collects the hosts' backup copies of world records when a new control plane takes over. Waits
 * until all hosts have replied or the last attempt has timed out.
 */
final class RecordCollector {
  private final ActorContext<Command> context;
  private final PayloadCodec codec;
  private final CompletableFuture<Found> result;
  private final Set<String> waiting;
  private final Map<String, List<WorldRecord>> copies = new HashMap<>();
  private final Set<String> meshes = new TreeSet<>();
  private Epoch newest = new Epoch(0);

  /**
   * What the hosts know about the control plane.
   *
   * @param copies the records by the id of their mesh, possibly several per world
   * @param newest the newest epoch that any host has seen
   * @param meshes the ids of the meshes that the hosts serve
   */
  record Found(Map<String, List<WorldRecord>> copies, Epoch newest, List<String> meshes) {}

  private sealed interface Command {}

  private record Replied(HostMessage.KeptRecords records) implements Command {}

  private record Timeout(Duration after, int attemptsLeft)
      implements Command, DeadLetterSuppression {}

  private RecordCollector(
      ActorContext<Command> context, Set<String> awaited, CompletableFuture<Found> result) {
    this.context = context;
    this.codec = new PayloadCodec(context.getSystem());
    this.waiting = new HashSet<>(awaited);
    this.result = result;
  }

  /**
   * Asks all hosts that are up for their copies of world records. Waits for those that are
   * reachable, or for all if none is. Completes immediately if there are no hosts.
   */
  static CompletionStage<Found> collect(ActorSystem<?> system, Duration timeout, int attempts) {
    CurrentClusterState state = Cluster.get(system).state();
    Set<String> hosts = hosts(state, Set.of());
    Set<String> reachable = hosts(state, state.getUnreachable());
    if (hosts.isEmpty()) {
      return CompletableFuture.completedFuture(new Found(Map.of(), new Epoch(0), List.of()));
    }
    CompletableFuture<Found> result = new CompletableFuture<>();
    Behavior<Command> collector =
        Behaviors.setup(
            context ->
                new RecordCollector(context, reachable.isEmpty() ? hosts : reachable, result)
                    .ask(hosts, timeout, attempts));
    system.systemActorOf(
        MessageAdapters.around(
            collector, cases -> cases.match(HostMessage.KeptRecords.class, Replied::new)),
        "mesh-records-" + UUID.randomUUID(),
        MeshProps.AGENT);
    return result;
  }

  private static Set<String> hosts(CurrentClusterState state, Set<Member> without) {
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(member -> member.hasRole(MeshRoles.HOST))
        .filter(member -> member.status().equals(MemberStatus.up()))
        .filter(member -> !without.contains(member))
        .map(Member::address)
        .map(Object::toString)
        .collect(Collectors.toSet());
  }

  private Behavior<Command> ask(Set<String> hosts, Duration timeout, int attempts) {
    for (String host : hosts) {
      NodeActors.hostAgent(context.getSystem(), host)
          .tell(new HostMessage.ReadRecords(context.getSelf().unsafeUpcast()));
    }
    context.scheduleOnce(timeout, context.getSelf(), new Timeout(timeout, attempts - 1));
    return Behaviors.receive(Command.class)
        .onMessage(Replied.class, replied -> onRecords(replied.records()))
        .onMessage(Timeout.class, this::onTimeout)
        .build();
  }

  private Behavior<Command> onRecords(HostMessage.KeptRecords kept) {
    for (RecordCopy copy : kept.copies()) {
      read(copy).ifPresent(copies.computeIfAbsent(copy.mesh(), first -> new ArrayList<>())::add);
    }
    kept.mesh().ifPresent(meshes::add);
    newest = kept.newest().compareTo(newest) > 0 ? kept.newest() : newest;
    waiting.remove(kept.node());
    return waiting.isEmpty() ? complete() : Behaviors.same();
  }

  private Optional<WorldRecord> read(RecordCopy copy) {
    try {
      return Optional.of(codec.decode(copy.content(), WorldRecord.class));
    } catch (IllegalArgumentException e) {
      context.getLog().error("{}: a copy of its record is ignored: {}", copy.world(), e.toString());
      return Optional.empty();
    }
  }

  private Behavior<Command> onTimeout(Timeout timeout) {
    if (timeout.attemptsLeft() > 0) {
      return ask(waiting, timeout.after(), timeout.attemptsLeft());
    }
    context.getLog().info("system: taking over without the records of {}", waiting);
    return complete();
  }

  private Behavior<Command> complete() {
    result.complete(new Found(copies, newest, List.copyOf(meshes)));
    return Behaviors.stopped();
  }
}
