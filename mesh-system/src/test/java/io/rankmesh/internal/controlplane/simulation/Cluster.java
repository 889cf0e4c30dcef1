package io.rankmesh.internal.controlplane.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The members of the cluster as seen by the side with the majority of control-plane nodes. A silent
 * node becomes unreachable, is removed, and ends itself when it notices. Without a majority, all
 * nodes end themselves.
 */
final class Cluster {
  private static final long UNDECIDED_MOST = Times.SILENCE_TO_REMOVAL;

  private final VirtualClock clock;
  private final Network network;
  private final int votersWanted;
  private final List<Member> members = new ArrayList<>();
  private final List<Node> joining = new ArrayList<>();
  private List<Member> majority = List.of();
  private long undecidedSince = -1;
  private long version;

  /** Whether all members were running and reachable at the last check. */
  private boolean isStable;

  /**
   * @param votersWanted the number of control-plane nodes without failures
   */
  Cluster(VirtualClock clock, Network network, int votersWanted) {
    this.clock = clock;
    this.network = network;
    this.votersWanted = votersWanted;
  }

  /** Adds the node as a member. An earlier node at the same address is removed. */
  void join(Node node) {
    joining.add(node);
  }

  boolean isMember(Node node) {
    return contains(members, node);
  }

  boolean isInMajority(Node node) {
    return contains(majority, node);
  }

  private static boolean contains(List<Member> some, Node node) {
    for (Member member : some) {
      if (member.node == node) {
        return true;
      }
    }
    return false;
  }

  boolean hasSoleVoter() {
    return votersWanted == 1;
  }

  boolean hasMajority() {
    return !majority.isEmpty();
  }

  /** Returns the members in the order of their joining. */
  List<Member> members() {
    return members;
  }

  /** Returns a number that changes with the members. */
  long version() {
    return version;
  }

  Optional<Member> oldestVoter() {
    return members.stream().filter(Member::isVoter).findFirst();
  }

  /** Returns whether messages of the node are ignored, which starts a while after its removal. */
  boolean isQuarantined(Node node) {
    return node.wasRemoved() && clock.now() - node.removedAt() > Times.QUARANTINE;
  }

  /**
   * Returns whether a host can renew its lease. Hosts extend it while they wait for a sole voter.
   */
  boolean grantsLease(Node host, boolean hasLease) {
    return isMember(host)
        && (reachesMajority(host)
            || votersWanted == 1 && hasLease && (!hasMajority() || hasLostMostHosts()));
  }

  /** Returns whether a sole voter is cut off from most hosts. It then removes none of them. */
  private boolean hasLostMostHosts() {
    return votersWanted == 1
        && !network.isWhole()
        && 2 * members.stream().filter(m -> m.node.isRunning() && !hasHeartbeat(m)).count()
            > members.size() - 1;
  }

  /** Returns whether the node reaches more than half of all intended control-plane nodes. */
  boolean reachesMajority(Node node) {
    int reached = 0;
    for (Member member : members) {
      reached += reaches(node, member) ? 1 : 0;
    }
    return reached >= majority();
  }

  /** Returns the number of control-plane nodes that are a majority. */
  int majority() {
    return votersWanted / 2 + 1;
  }

  /** Returns the control-plane nodes that the node reaches, with the node itself. */
  List<Node> reachedVoters(Node node) {
    return members.stream()
        .filter(member -> reaches(node, member))
        .map(member -> member.node)
        .toList();
  }

  private boolean reaches(Node node, Member voter) {
    return voter.isVoter()
        && (voter.node == node ? node.isAlive() : voter.node.isRunning())
        && network.isOpenBothWays(node, voter.node);
  }

  /** Removes a node that leaves or whose process is known to have ended. */
  void remove(Node node) {
    if (isMember(node)) {
      members.removeIf(member -> member.node == node);
      version++;
      isStable = false;
      clock.say("%s is removed from the cluster", node);
      node.removed();
      node.run(() -> node.later(clock.between(0, Times.SELF_END_MOST), node::end));
    }
  }

  /** Checks the reachability of each node once. */
  void tick() {
    if (isStable && joining.isEmpty() && isUndisturbed()) {
      return;
    }
    isStable = false;
    replaceRestarted();
    majority = findMajority();
    if (majority.isEmpty()) {
      undecided();
      form();
      return;
    }
    undecidedSince = -1;
    boolean allReachable = true;
    isStable = isUndisturbed();
    for (Member member : List.copyOf(members)) {
      boolean was = member.isUnreachable();
      member.look(hasHeartbeat(member), clock.now());
      if (was != member.isUnreachable()) {
        clock.say("%s is %s", member.node, was ? "reachable again" : "unreachable");
      }
      allReachable &= !member.isUnreachable();
      if (member.isToBeRemoved(clock.now()) && !hasLostMostHosts()) {
        remove(member.node);
      }
    }
    if (allReachable && !joining.isEmpty()) {
      welcome();
    }
  }

  private boolean isUndisturbed() {
    for (Member member : members) {
      if (!member.node.isRunning()) {
        return false;
      }
    }
    return network.isWhole();
  }

  private boolean hasHeartbeat(Member member) {
    if (!member.node.isRunning()) {
      return false;
    }
    for (Member observer : majority) {
      if (observer != member && !network.isOpenBothWays(observer.node, member.node)) {
        return false;
      }
    }
    return true;
  }

  /** Returns more than half of the control-plane members, if all of them reach each other. */
  private List<Member> findMajority() {
    List<Member> voters = members().stream().filter(Member::isVoter).toList();
    for (Member first : voters) {
      List<Member> side = new ArrayList<>(List.of(first));
      for (Member voter : voters) {
        if (voter != first
            && voter.node.isRunning()
            && side.stream().allMatch(m -> hear(m, voter))) {
          side.add(voter);
        }
      }
      if (first.node.isRunning() && 2 * side.size() > voters.size()) {
        return side;
      }
    }
    return List.of();
  }

  private boolean hear(Member one, Member other) {
    return network.isOpenBothWays(one.node, other.node);
  }

  /** No side has a majority, so all nodes end themselves. They wait longer for a sole voter. */
  private void undecided() {
    if (members.isEmpty()) {
      return;
    }
    if (undecidedSince < 0) {
      undecidedSince = clock.now();
    } else if (clock.now() - undecidedSince
        > (votersWanted == 1 ? Times.TOLERATED_OUTAGE : UNDECIDED_MOST)) {
      clock.say("no majority: all nodes end");
      List.copyOf(members).forEach(member -> remove(member.node));
      undecidedSince = -1;
    }
  }

  /** Forms a new cluster when enough control-plane nodes are running. Hosts rejoin a sole one. */
  private void form() {
    List<Node> voters =
        joining.stream()
            .filter(node -> node.role == Node.Role.CONTROL_PLANE && node.isRunning())
            .toList();
    boolean isVacant = hasSoleVoter() ? oldestVoter().isEmpty() : members.isEmpty();
    if (isVacant && 2 * voters.size() > votersWanted && network.isWhole()) {
      voters.forEach(this::up);
    }
  }

  private void replaceRestarted() {
    for (Node node : joining) {
      for (Member old : List.copyOf(members)) {
        if (old.node.id.address().equals(node.id.address()) && node.isRunning()) {
          old.node.isExitVisible = true;
          remove(old.node);
          if (old.isVoter()) {
            up(node);
          }
        }
      }
    }
    joining.removeIf(node -> isMember(node) || !node.isAlive());
  }

  private void welcome() {
    for (Node node : joining) {
      if (node.isRunning()
          && majority.stream().allMatch(m -> network.isOpenBothWays(m.node, node))) {
        up(node);
      }
    }
    joining.removeIf(this::isMember);
  }

  private void up(Node node) {
    members.add(new Member(node, clock));
    version++;
    isStable = false;
    clock.say("%s is up", node);
  }
}
