package io.rankmesh.internal.downing;

import static java.util.Objects.requireNonNull;

import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import io.rankmesh.MeshRoles;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * A snapshot of Akka's cluster state, with nodes named as in the {@link Roster}.
 *
 * @param members all members that are not down
 * @param unreachable the members that any failure detector reports as unreachable
 */
record ClusterView(Roster roster, Map<String, Member> members, Set<String> unreachable) {

  static ClusterView of(CurrentClusterState state) {
    List<Member> all = StreamSupport.stream(state.getMembers().spliterator(), false).toList();
    List<Member> admitted = all.stream().filter(ClusterInternals::hasBeenUp).toList();
    List<Roster.Node> nodes = new ArrayList<>();
    Map<String, Member> members = new HashMap<>();
    for (Member member : all) {
      // While no member has been up yet, all count as up, so that a forming cluster can down nodes.
      Roster.Status status = admitted.isEmpty() ? Roster.Status.UP : status(member);
      nodes.add(
          new Roster.Node(name(member), isVoter(member), member.hasRole(MeshRoles.HOST), status));
      if (!member.status().equals(MemberStatus.down())) {
        members.put(name(member), member);
      }
    }
    Set<String> unreachable =
        state.getUnreachable().stream()
            .map(ClusterView::name)
            .filter(members::containsKey)
            .collect(Collectors.toSet());
    return new ClusterView(new Roster(nodes), members, unreachable);
  }

  Member member(String node) {
    return requireNonNull(members.get(node));
  }

  private static Roster.Status status(Member member) {
    MemberStatus status = member.status();
    if (!ClusterInternals.hasBeenUp(member)) {
      return Roster.Status.JOINING;
    }
    if (status.equals(MemberStatus.exiting())) {
      return Roster.Status.GONE;
    }
    return status.equals(MemberStatus.up()) ? Roster.Status.UP : Roster.Status.LEAVING;
  }

  static boolean isVoter(Member member) {
    return member.hasRole(MeshRoles.SYSTEM);
  }

  static String name(Member member) {
    return name(member.uniqueAddress());
  }

  static String name(UniqueAddress node) {
    return node.address() + "#" + node.longUid();
  }

  static String name(ClusterNode node) {
    return node.address() + "#" + node.uid();
  }

  /** Extracts the address from a node name of the form {@code address#uid}. */
  static String address(String name) {
    return name.substring(0, name.lastIndexOf('#'));
  }
}
