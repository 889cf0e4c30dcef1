package io.rankmesh.internal.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.ClusterEvent.ReachabilityEvent;
import akka.cluster.MemberStatus;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.controlplane.Membership;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.CreatorProbe;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.protocol.host.ClusterNode;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** The control plane's view of Akka Cluster. */
public record ClusterMembership(ActorSystem<?> system, Cluster cluster) implements Membership {

  @Override
  public void subscribe(ActorRef<MembershipEvent> subscriber, Set<ClusterNode> storedHosts) {
    String name = "mesh-membership-" + UUID.randomUUID();
    var feed =
        system.systemActorOf(
            MembershipFeed.create(subscriber, storedHosts), name, MeshProps.DEFAULT);
    cluster.subscribe(Adapter.toClassic(feed), MemberEvent.class, ReachabilityEvent.class);
  }

  @Override
  public List<String> nodes() {
    return ClusterState.members(cluster.state())
        .filter(member -> member.hasRole(MeshRoles.SYSTEM) || member.hasRole(MeshRoles.HOST))
        .filter(member -> !member.status().equals(MemberStatus.down()))
        .map(member -> member.address().toString())
        .sorted()
        .toList();
  }

  @Override
  public boolean isMember(ClusterNode node) {
    return ClusterState.members(cluster.state())
        .anyMatch(member -> member.uniqueAddress().longUid() == node.uid());
  }

  @Override
  public Probe probe(ActorRef<?> creator) {
    return new CreatorProbe(system, creator);
  }

  /**
   * Downs a node only if it is still a member. Akka downs by address, which a newer node may have
   * taken.
   */
  @Override
  public void down(ClusterNode node) {
    ClusterState.members(cluster.state())
        .filter(member -> ClusterState.node(member).equals(node))
        .forEach(member -> cluster.down(member.address()));
  }
}
