package io.rankmesh.internal.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.ProtocolMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Tells a client which nodes of the cluster lack a revision of the protocol. Each node answers,
 * whatever its own revision, because a client outside the cluster doesn't know the members.
 */
public final class NodeRevisions {
  private static final String NAME = "mesh-revisions";

  private NodeRevisions() {}

  /**
   * Asks a node to compare the revision of each member with this one.
   *
   * @param timeout how long each member may take to reply
   */
  @JsonTypeName("revisions.compare")
  record Compare(int revision, Duration timeout, ActorRef<Behind> replyTo)
      implements ProtocolMessage {}

  /** The reply to {@link Compare}. */
  @JsonTypeName("revisions.behind")
  record Behind(List<Node> nodes) implements ProtocolMessage {}

  /**
   * A node that has an earlier revision, or may have one.
   *
   * @param version the description of its version; empty if it has not replied
   */
  @JsonTypeName("revisions.node")
  public record Node(String address, Optional<String> version) {}

  /** Starts the actor that replies on this node. */
  public static void start(ActorSystem<?> system) {
    Behavior<Compare> behavior =
        Behaviors.receiveMessage(request -> {
          var _ = compareAll(system, request).thenAccept(request.replyTo()::tell);
          return Behaviors.same();
        });
    system.systemActorOf(behavior, NAME, MeshProps.AGENT);
  }

  private static CompletableFuture<Behind> compareAll(ActorSystem<?> system, Compare request) {
    List<CompletableFuture<Optional<Node>>> answers =
        ClusterState.members(Cluster.get(system).state())
            .map(member ->
                MeshVersion.ofNode(system, member.address().toString(), request.timeout())
                    .thenApply(version -> ifBehind(member, version, request.revision())))
            .toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            all -> new Behind(answers.stream().flatMap(answer -> answer.join().stream()).toList()));
  }

  /**
   * Returns the member if it lacks the revision. One that has not replied counts only if it has a
   * role of the mesh, because the other nodes of an application may not use the mesh at all.
   */
  private static Optional<Node> ifBehind(
      Member member, Optional<MeshVersion> version, int revision) {
    boolean isBehind =
        version
            .map(known -> known.revision() < revision)
            .orElseGet(() ->
                List.of(MeshRoles.SYSTEM, MeshRoles.HOST, MeshRoles.PROC, MeshRoles.CLIENT).stream()
                    .anyMatch(member::hasRole));
    return Optional.of(new Node(member.address().toString(), version.map(MeshVersion::toString)))
        .filter(any -> isBehind);
  }

  /**
   * Asks a node which members lack a revision. If that node does not reply in time, the result
   * lists only that node.
   */
  public static CompletableFuture<List<Node>> behind(
      ActorSystem<?> system, String node, int revision, Duration timeout) {
    return new TypedSelection<Compare>(system, node + "/system/" + NAME)
        .<Behind>ask(replyTo -> new Compare(revision, timeout.dividedBy(2), replyTo), timeout)
        .thenApply(Behind::nodes)
        .exceptionally(silent -> List.of(new Node(node, Optional.empty())));
  }
}
