package io.rankmesh.internal.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.protocol.ProtocolMessage;
import java.util.List;
import java.util.stream.StreamSupport;

/**
 * Tells applications outside the cluster where the control plane nodes are now. An update may
 * replace them by nodes at other addresses, as on Kubernetes.
 */
public final class ContactList {
  private static final String NAME = "mesh-contacts";

  private ContactList() {}

  record GetContacts(ActorRef<Contacts> replyTo) implements ProtocolMessage {}

  /** The addresses of the control plane nodes that are up. */
  public record Contacts(List<String> nodes) implements ProtocolMessage {}

  /** Starts the actor that replies on this node. */
  public static void start(ActorSystem<?> system) {
    Behavior<GetContacts> behavior =
        Behaviors.receiveMessage(
            request -> {
              request.replyTo().tell(contacts(Cluster.get(system)));
              return Behaviors.same();
            });
    system.systemActorOf(behavior, NAME, ProcSettings.AGENT_DISPATCHER);
  }

  private static Contacts contacts(Cluster cluster) {
    return new Contacts(
        StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
            .filter(member -> member.hasRole(MeshRoles.SYSTEM))
            .filter(member -> member.status().equals(MemberStatus.up()))
            .map(member -> member.address().toString())
            .toList());
  }

  /** Asks whichever node runs at an address. There may be no reply. */
  public static void ask(ActorSystem<?> system, String node, ActorRef<Contacts> replyTo) {
    system
        .classicSystem()
        .actorSelection(node + "/system/" + NAME)
        .tell(new GetContacts(replyTo), akka.actor.ActorRef.noSender());
  }
}
