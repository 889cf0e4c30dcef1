package io.rankmesh.internal.controlplane.simulation;

import java.util.List;

/**
 * The cluster of a standalone mesh. The side with the majority of control-plane nodes removes the
 * silent nodes. Without a majority, all nodes end themselves.
 */
final class StandaloneCluster extends Cluster {
  private static final long UNDECIDED_MOST = Times.SILENCE_TO_REMOVAL;

  private final int votersWanted;
  private long undecidedSince = -1;

  /**
   * @param votersWanted the number of control-plane nodes without failures
   */
  StandaloneCluster(VirtualClock clock, Network network, int votersWanted) {
    super(clock, network);
    this.votersWanted = votersWanted;
  }

  @Override
  boolean hasSoleVoter() {
    return votersWanted == 1;
  }

  @Override
  long leaseMillis() {
    return Times.HOST_LEASE;
  }

  /** Returns whether messages of the node are ignored, which starts a while after its removal. */
  boolean isQuarantined(Node node) {
    return node.wasRemoved() && clock.now() - node.removedAt() > Times.QUARANTINE;
  }

  /**
   * Returns whether a host can renew its lease. Hosts extend it while they wait for a sole voter.
   */
  @Override
  boolean grantsLease(Node host, boolean hasLease) {
    return isMember(host)
        && (reachesQuorum(host)
            || votersWanted == 1 && hasLease && (!hasKeptSide() || hasLostMostHosts()));
  }

  /** Returns whether a sole voter is cut off from most hosts. It then removes none of them. */
  private boolean hasLostMostHosts() {
    return votersWanted == 1
        && !network.isWhole()
        && 2 * members.stream().filter(m -> m.node.isRunning() && !hasHeartbeat(m)).count()
            > members.size() - 1;
  }

  /** Returns whether the node reaches more than half of all intended control-plane nodes. */
  @Override
  boolean reachesQuorum(Node node) {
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

  @Override
  void leave(Node node, Runnable exit) {
    exit.run();
  }

  @Override
  boolean review() {
    replaceRestarted();
    keptSide = findMajority();
    if (keptSide.isEmpty()) {
      undecided();
      form();
      return false;
    }
    undecidedSince = -1;
    boolean allReachable = true;
    for (Member member : List.copyOf(members)) {
      look(member, hasHeartbeat(member));
      allReachable &= !member.isUnreachable();
      if (member.isToBeRemoved(clock.now()) && !hasLostMostHosts()) {
        remove(member.node);
      }
    }
    if (allReachable && !joining.isEmpty()) {
      welcome();
    }
    return true;
  }

  private boolean hasHeartbeat(Member member) {
    if (!member.node.isRunning()) {
      return false;
    }
    for (Member observer : keptSide) {
      if (observer != member && !network.isOpenBothWays(observer.node, member.node)) {
        return false;
      }
    }
    return true;
  }

  /** Returns more than half of the control-plane members, if all of them reach each other. */
  private List<Member> findMajority() {
    List<Member> voters = members().stream().filter(Member::isVoter).toList();
    return sides(voters)
        .filter(side -> 2 * side.size() > voters.size())
        .findFirst()
        .orElse(List.of());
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
}
