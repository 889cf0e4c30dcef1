package io.rankmesh.internal.membership;

import static io.rankmesh.internal.downing.ClusterState.members;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.MeshException;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.SeedDiagnosis;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.ClusterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downs unreachable nodes that the operator declares stopped, and releases their leases. Runs on
 * every node, because the control plane may be among them.
 */
public final class ManualDowning {
  private static final Logger LOG = LoggerFactory.getLogger(ManualDowning.class);
  private static final String NAME = "mesh-manual-downing";

  /**
   * Sent by {@code mesh down} to one node, which replies once. It is not resent if it is lost.
   *
   * @param nodes addresses, with or without {@code akka://mesh@}
   */
  @JsonTypeName("downing.down")
  record Down(List<String> nodes, ActorRef<Reply> replyTo) implements ProtocolMessage {
    Down {
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * The reply to {@link Down}.
   *
   * @param refusal why no node was downed
   * @param unreachable the unreachable nodes that are not down
   */
  @JsonTypeName("downing.reply")
  record Reply(Optional<String> refusal, List<String> unreachable) implements ProtocolMessage {}

  private ManualDowning() {}

  public static void start(ActorSystem<?> system) {
    Behavior<Down> behavior =
        Behaviors.receiveMessage(down -> {
          onDown(system, down);
          return Behaviors.same();
        });
    system.systemActorOf(behavior, NAME, MeshProps.AGENT);
  }

  /**
   * Downs the nodes, or forwards the request to the active control plane node if one of them is not
   * a member. Only that node knows the removed hosts whose leases have not expired.
   */
  private static void onDown(ActorSystem<?> system, Down down) {
    Cluster cluster = Cluster.get(system);
    CurrentClusterState state = cluster.state();
    Optional<Member> controlPlane =
        members(state)
            .filter(member -> member.hasRole(MeshRoles.SYSTEM))
            .min((a, b) -> a.isOlderThan(b) ? -1 : 1)
            .filter(member -> !state.getUnreachable().contains(member))
            .filter(member -> !member.address().equals(cluster.selfAddress()));
    if (controlPlane.isPresent()
        && down.nodes().stream().anyMatch(node -> member(state, node).isEmpty())) {
      new TypedSelection<Down>(system, controlPlane.get().address() + "/system/" + NAME).tell(down);
    } else {
      down.replyTo().tell(down(system, down.nodes()));
    }
  }

  private static Reply down(ActorSystem<?> system, List<String> nodes) {
    Cluster cluster = Cluster.get(system);
    CurrentClusterState state = cluster.state();
    List<Member> stopped = new ArrayList<>();
    List<ClusterNode> exited = new ArrayList<>();
    for (String node : nodes) {
      Optional<Member> member = member(state, node);
      List<ClusterNode> awaited =
          Leases.get(system).awaited().stream()
              .filter(host -> Addresses.names(node, host.address()))
              .toList();
      if (member.filter(state.getUnreachable()::contains).isEmpty() && awaited.isEmpty()) {
        String cause = member.isPresent() ? "is reachable from" : "is not in the cluster of";
        String refusal = "node %s %s %s".formatted(node, cause, cluster.selfAddress());
        return new Reply(Optional.of(refusal), ClusterState.unreachable(state));
      }
      member.filter(state.getUnreachable()::contains).ifPresent(stopped::add);
      exited.addAll(awaited);
    }
    LOG.warn("downing {} at the operator's request", String.join(", ", nodes));
    stopped.forEach(member -> exited.add(ClusterState.node(member)));
    exited.forEach(node -> Leases.get(system).reportExit(node, List.of()));
    stopped.forEach(member -> cluster.down(member.address()));
    List<String> others = new ArrayList<>(ClusterState.unreachable(state));
    stopped.forEach(member -> others.remove(member.address().toString()));
    return new Reply(Optional.empty(), others);
  }

  private static Optional<Member> member(CurrentClusterState state, String node) {
    return members(state)
        .filter(member -> Addresses.names(node, member.address().toString()))
        .findFirst();
  }

  /**
   * Asks the first contact that responds to down the nodes. Completes with the other unreachable
   * nodes, or fails with {@link MeshException}.
   */
  public static CompletableFuture<List<String>> request(
      ActorSystem<?> system, List<String> contacts, List<String> nodes, Duration timeout) {
    List<String> paths = contacts.stream().map(contact -> contact + "/system/" + NAME).toList();
    return SeedDiagnosis.firstToRespond(system, paths, timeout)
        .thenApply(actor -> new TypedSelection<Down>(system, actor.path().toString()))
        .thenCompose(member -> member.<Reply>ask(replyTo -> new Down(nodes, replyTo), timeout))
        .exceptionallyCompose(silent -> noReply(system, contacts))
        .thenApply(ManualDowning::result);
  }

  private static CompletableFuture<Reply> noReply(ActorSystem<?> system, List<String> contacts) {
    String otherwise = String.join(" or ", contacts) + "; use a running host or control plane node";
    return SeedDiagnosis.of(system, contacts)
        .thenApply(reason -> {
          throw new MeshException("no mesh responds at " + reason.orElse(otherwise));
        });
  }

  private static List<String> result(Reply reply) {
    if (reply.refusal().isEmpty()) {
      return reply.unreachable();
    }
    throw new MeshException(
        "%s, so no node was downed; %s"
            .formatted(
                reply.refusal().get(),
                reply.unreachable().isEmpty()
                    ? "no node is unreachable"
                    : "the unreachable nodes are " + String.join(", ", reply.unreachable())));
  }
}
