package io.rankmesh.internal.membership;

import static io.rankmesh.internal.downing.ClusterState.reachable;
import static io.rankmesh.internal.downing.ClusterState.up;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.typed.Cluster;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.ClusterNode;
import java.util.List;
import java.util.Optional;

/**
 * Tells applications outside the cluster where the control plane nodes are now. An update may
 * replace them by nodes at other addresses, as on Kubernetes.
 *
 * <p>A node replies only while it reaches most control plane nodes. Otherwise its list may be
 * outdated, and the application should use another node.
 */
public final class ContactList {
  private static final String NAME = "mesh-contacts";
  private static final int LISTED_HOSTS = 8;

  private ContactList() {}

  /**
   * Asks a node for its {@link Contacts}. With a {@code uid}, only that incarnation of a node
   * replies.
   */
  @JsonTypeName("contacts.get")
  record GetContacts(Optional<Long> uid, ActorRef<Contacts> replyTo) implements ProtocolMessage {}

  /**
   * The reply to {@link GetContacts}.
   *
   * @param nodes the addresses of the control plane nodes that are up and reachable
   * @param hosts some hosts, which know the successors if all those nodes are replaced at once
   */
  @JsonTypeName("contacts.list")
  public record Contacts(List<String> nodes, List<ClusterNode> hosts) implements ProtocolMessage {}

  /** Starts the actor that replies on this node. */
  public static void start(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    long uid = cluster.selfMember().uniqueAddress().longUid();
    Behavior<GetContacts> behavior =
        Behaviors.receiveMessage(request -> {
          if (request.uid().orElse(uid) == uid) {
            contacts(cluster.state()).ifPresent(request.replyTo()::tell);
          }
          return Behaviors.same();
        });
    system.systemActorOf(behavior, NAME, MeshProps.AGENT);
  }

  private static Optional<Contacts> contacts(CurrentClusterState state) {
    List<String> nodes = reachable(state, MeshRoles.SYSTEM).map(ClusterNode::address).toList();
    List<ClusterNode> hosts = reachable(state, MeshRoles.HOST).limit(LISTED_HOSTS).toList();
    return 2L * nodes.size() > up(state, MeshRoles.SYSTEM).count()
        ? Optional.of(new Contacts(nodes, hosts))
        : Optional.empty();
  }

  /** Asks whichever node runs at an address. There may be no reply. */
  public static void ask(ActorSystem<?> system, String node, ActorRef<Contacts> replyTo) {
    send(system, node, new GetContacts(Optional.empty(), replyTo));
  }

  /**
   * Asks one incarnation of a host for the contacts. A later node at its address does not reply,
   * because it may belong to another mesh.
   */
  public static void ask(ActorSystem<?> system, ClusterNode host, ActorRef<Contacts> replyTo) {
    send(system, host.address(), new GetContacts(Optional.of(host.uid()), replyTo));
  }

  private static void send(ActorSystem<?> system, String node, GetContacts request) {
    new TypedSelection<GetContacts>(system, node + "/system/" + NAME).tell(request);
  }
}
