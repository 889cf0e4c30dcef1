package io.rankmesh.internal.controlplane.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members of the cluster, as seen by the side that continues after a partition. A silent node
 * becomes unreachable, is removed, and ends itself when it notices.
 */
abstract class Cluster {
  final VirtualClock clock;
  final Network network;
  final List<Member> members = new ArrayList<>();
  final List<Node> joining = new ArrayList<>();

  /** The members that decide about the others; empty if no side can. */
  List<Member> keptSide = List.of();

  private long version;

  /** Whether all members were running and reachable at the last check. */
  private boolean isStable;

  Cluster(VirtualClock clock, Network network) {
    this.clock = clock;
    this.network = network;
  }

  /** Checks each member, and removes and admits nodes. Returns false if no side can decide. */
  abstract boolean review();

  /** Lets a node leave in order, and runs {@code exit} when it may. */
  abstract void leave(Node node, Runnable exit);

  /** Returns whether a node reaches the control-plane nodes that must store a write. */
  abstract boolean reachesQuorum(Node node);

  /** Returns whether a host can renew its lease. */
  abstract boolean grantsLease(Node host, boolean hasLease);

  abstract long leaseMillis();

  abstract boolean hasSoleVoter();

  final void tick() {
    if (!isStable || !joining.isEmpty() || !isUndisturbed()) {
      long before = version;
      isStable = review() && isUndisturbed() && version == before;
    }
  }

  /** Adds the node as a member. An earlier node at the same address is removed. */
  final void join(Node node) {
    joining.add(node);
  }

  final boolean isMember(Node node) {
    return contains(members, node);
  }

  final boolean isOnKeptSide(Node node) {
    return contains(keptSide, node);
  }

  private static boolean contains(List<Member> some, Node node) {
    for (Member member : some) {
      if (member.node == node) {
        return true;
      }
    }
    return false;
  }

  final boolean hasKeptSide() {
    return !keptSide.isEmpty();
  }

  /** Returns the members in the order of their joining. */
  final List<Member> members() {
    return members;
  }

  /** Returns a number that changes with the members. */
  final long version() {
    return version;
  }

  final Optional<Member> oldestVoter() {
    return members.stream().filter(Member::isVoter).findFirst();
  }

  /** Returns whether all members run, and reach each other. */
  final boolean isUndisturbed() {
    for (Member member : members) {
      if (!member.node.isRunning()) {
        return false;
      }
    }
    return network.isWhole();
  }

  final boolean reaches(Node node, Member voter) {
    return voter.isVoter()
        && (voter.node == node ? node.isAlive() : voter.node.isRunning())
        && network.isOpenBothWays(node, voter.node);
  }

  /**
   * Returns, for each of these members that runs, a group around it whose members all hear each
   * other.
   */
  final Stream<List<Member>> sides(List<Member> some) {
    return some.stream().filter(first -> first.node.isRunning()).map(first -> side(first, some));
  }

  private List<Member> side(Member first, List<Member> some) {
    List<Member> side = new ArrayList<>(List.of(first));
    for (Member other : some) {
      if (other != first
          && other.node.isRunning()
          && side.stream().allMatch(member -> network.isOpenBothWays(member.node, other.node))) {
        side.add(other);
      }
    }
    return side;
  }

  final void look(Member member, boolean hasHeartbeat) {
    boolean was = member.isUnreachable();
    member.look(hasHeartbeat, clock.now());
    if (was != member.isUnreachable()) {
      clock.say("%s is %s", member.node, was ? "reachable again" : "unreachable");
    }
  }

  /** Admits the joining nodes that reach the kept side. */
  final void welcome() {
    for (Node node : joining) {
      if (node.isRunning()
          && keptSide.stream().allMatch(member -> network.isOpenBothWays(member.node, node))) {
        up(node);
      }
    }
    joining.removeIf(this::isMember);
  }

  final void up(Node node) {
    members.add(new Member(node, clock));
    version++;
    isStable = false;
    clock.say("%s is up", node);
  }

  /** Removes a node that has left or is silent, or whose process is known to have ended. */
  final void remove(Node node) {
    if (isMember(node)) {
      members.removeIf(member -> member.node == node);
      version++;
      isStable = false;
      clock.say("%s is removed from the cluster", node);
      node.removed();
      node.run(() -> node.later(clock.between(0, Times.SELF_END_MOST), node::end));
    }
  }
}
