package io.rankmesh.internal.controlplane.simulation;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cluster of an application, with Akka's split brain resolver. Once the silent members have not
 * changed for a while, the resolver keeps at most one side, and removes all other nodes together.
 *
 * <p>Only control-plane nodes hold the state of the mesh. If none remains, this model ends all
 * other nodes too, so it has no host that passes from one mesh to the next.
 */
final class EmbeddedCluster extends Cluster {
  /** The time for which a node waits for its leave to complete, before it exits anyway. */
  private static final long LEAVE_MOST = 10_000;

  private final Mesh mesh;
  private final Strategy strategy;

  /** How the resolver chooses the side to keep. */
  private enum Strategy {
    /** More than half of the members, or half of them with the oldest. */
    KEEP_MAJORITY,
    /** The side of the oldest member, or all others if it is alone. */
    KEEP_OLDEST,
    /** The first side to acquire a lock, which may be a single node. */
    LEASE_MAJORITY
  }

  EmbeddedCluster(Mesh mesh) {
    super(mesh.clock, mesh.network);
    this.mesh = mesh;
    this.strategy = clock.any(List.of(Strategy.values()));
  }

  @Override
  boolean review() {
    joining.removeIf(node -> !node.isAlive());
    keptSide = choose(sides(members).toList()).orElse(List.of());
    members.forEach(member -> look(member, keptSide.contains(member)));
    List<Member> silent = members.stream().filter(member -> !keptSide.contains(member)).toList();
    if (!silent.isEmpty() && silent.stream().allMatch(this::isToBeRemoved)) {
      mesh.seen.add(strategy + (keptSide.isEmpty() ? " downs all" : " keeps a side"));
      silent.forEach(member -> remove(member.node));
    }
    if (oldestVoter().isEmpty()) {
      startAfresh();
    } else if (silent.isEmpty()) {
      welcome();
    }
    return hasKeptSide();
  }

  private Optional<List<Member>> choose(List<List<Member>> sides) {
    return switch (strategy) {
      case KEEP_MAJORITY ->
          sides.stream()
              .filter(side -> 2 * side.size() + (hasOldest(side) ? 1 : 0) > members.size())
              .findFirst();
      case KEEP_OLDEST ->
          sides.stream()
              .filter(side -> side.size() > 1 && side.size() >= members.size() - 1)
              .findFirst()
              .or(() -> sides.stream().filter(this::hasOldest).findFirst());
      case LEASE_MAJORITY -> sides.stream().reduce((first, last) -> last);
    };
  }

  private boolean hasOldest(List<Member> side) {
    return side.contains(members.get(0));
  }

  /** Akka does not wait for the resolver if a new node asks to join from a member's address. */
  private boolean isToBeRemoved(Member member) {
    boolean isRestarted =
        hasKeptSide()
            && joining.stream()
                .anyMatch(node -> node.id.address().equals(member.node.id.address()));
    member.node.isExitVisible |= isRestarted;
    return isRestarted || member.isToBeRemoved(clock.now());
  }

  private void startAfresh() {
    List.copyOf(members).forEach(member -> remove(member.node));
    List.copyOf(mesh.nodes()).stream().filter(Node::wasRemoved).forEach(Node::end);
    keptSide = List.of();
    mesh.store.clusterEnded();
    joining.stream()
        .filter(node -> node.role.isControlPlane() && node.isRunning())
        .findFirst()
        .ifPresent(this::up);
    joining.removeIf(this::isMember);
  }

  @Override
  void leave(Node node, Runnable exit) {
    Optional<Member> self = members.stream().filter(member -> member.node == node).findAny();
    if (self.isEmpty()) {
      exit.run();
    } else {
      self.get().isLeaving = true;
      node.later(LEAVE_MOST, node::end);
      exitWhenConverged(node, exit);
    }
  }

  private void exitWhenConverged(Node node, Runnable exit) {
    node.later(
        clock.between(200, 2_000),
        () -> {
          if (isUndisturbed()) {
            exit.run();
          } else {
            exitWhenConverged(node, exit);
          }
        });
  }

  /**
   * A write needs all control-plane members, so it waits for a silent one until that is removed.
   */
  @Override
  boolean reachesQuorum(Node node) {
    return isMember(node) && voters().allMatch(voter -> reaches(node, voter));
  }

  /** A side that the resolver will remove may renew its leases until then. */
  @Override
  boolean grantsLease(Node host, boolean hasLease) {
    return isMember(host)
        && 2 * voters().filter(voter -> reaches(host, voter)).count() > voters().count();
  }

  private Stream<Member> voters() {
    return members.stream().filter(Member::isVoter);
  }

  /** The kept side may be unable to renew a lease until the other side is removed. */
  @Override
  long leaseMillis() {
    return Times.SILENCE_TO_REMOVAL + 2 * Times.TICK;
  }

  @Override
  boolean hasSoleVoter() {
    return false; // hosts don't wait for a control-plane node that is gone
  }
}
