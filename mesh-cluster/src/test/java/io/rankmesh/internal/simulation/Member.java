package io.rankmesh.internal.simulation;

import io.rankmesh.protocol.host.ClusterNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A model of Akka Cluster in one process. Views spread only by gossip, so they can diverge. */
abstract class Member {
  private static final int HEARTBEAT_PAUSE_SECONDS = 3;
  private static final int WEAKLY_UP_SECONDS = 3;

  final SimulatedMesh mesh;
  final Machine machine;
  final ClusterNode id;
  final String name;
  final boolean isControlPlane;
  final boolean isHost;
  final int majority;
  final Map<Member, Status> view = new LinkedHashMap<>();
  private final Map<Member, Integer> missed = new HashMap<>();
  private int secondsUnconverged;
  boolean isRunning = true;

  /** The members that are not removed, by address. */
  List<Member> members = List.of();

  /** Orders the members by age; 0 until this one is up. */
  long upNumber;

  /** When two views are merged, the later status wins. */
  enum Status {
    UNKNOWN,
    JOINING,
    WEAKLY_UP,
    UP,
    LEAVING,
    EXITING,
    DOWN,
    REMOVED
  }

  Member(SimulatedMesh mesh, Machine machine) {
    this.mesh = mesh;
    this.machine = machine;
    this.id = new ClusterNode(machine.address, mesh.nextNumber());
    this.name = id.address() + "#" + id.uid();
    this.isControlPlane = machine.isControlPlane;
    this.isHost = machine.isHost;
    this.majority = isControlPlane && !mesh.isEmbedded ? machine.size / 2 + 1 : 1;
  }

  abstract void onMembersChanged();

  abstract void exit(String why);

  Status status(Member member) {
    return view.getOrDefault(member, Status.UNKNOWN);
  }

  /** Returns whether a node is a member, and not down. */
  boolean has(Member member) {
    return status(member) != Status.UNKNOWN && status(member).compareTo(Status.DOWN) < 0;
  }

  /** Returns whether a member has been up. */
  boolean isAdmitted(Member member) {
    return status(member).compareTo(Status.UP) >= 0 && member.upNumber > 0;
  }

  List<Member> members(Predicate<Member> filter) {
    List<Member> matching = new ArrayList<>(members);
    matching.removeIf(filter.negate());
    return matching;
  }

  boolean reaches(Member other) {
    return other.isRunning && machine.isCutOff == other.machine.isCutOff;
  }

  boolean hears(Member other) {
    return reaches(other) && other.status(this) != Status.REMOVED;
  }

  boolean isUnreachable(Member other) {
    return missed.getOrDefault(other, 0) > HEARTBEAT_PAUSE_SECONDS;
  }

  void advance(Member member, Status status) {
    if (status.compareTo(status(member)) > 0) {
      view.put(member, status);
      members =
          view.keySet().stream()
              .filter(it -> status(it) != Status.REMOVED)
              .sorted(Comparator.comparing(it -> it.name))
              .toList();
      onMembersChanged();
    }
  }

  /** A new incarnation downs the previous one, and can join when that has been removed. */
  void join(Member contact) {
    List<Member> previous = contact.members(it -> it.id.address().equals(id.address()));
    previous.forEach(it -> contact.advance(it, Status.DOWN));
    if (previous.isEmpty()) {
      contact.advance(this, Status.JOINING);
      contact.view.forEach(this::advance);
      mesh.log(contact == this ? "new cluster" : "joined", this + " at " + contact);
    }
  }

  void gossip() {
    for (Member other : members) {
      missed.merge(other, 1, (count, one) -> hears(other) ? 0 : count + one);
      if (other != this && hears(other)) {
        view.forEach(other::advance);
      } else if (other != this
          && reaches(other)
          && (other.isControlPlane || mesh.isEmbedded)
          && has(other)) {
        exit("quarantined");
        return;
      }
    }
    if (!has(this)) {
      exit("downed");
    } else if (members.stream().anyMatch(it -> status(it) != Status.UP) && isLeader()) {
      lead();
    }
  }

  private void lead() {
    boolean hasEnough =
        mesh.isEmbedded || !isControlPlane || members(it -> it.isControlPlane).size() >= majority;
    List<Member> joining = members(it -> hasEnough && has(it) && !isAdmitted(it));
    secondsUnconverged = hasConverged() ? 0 : secondsUnconverged + 1;
    if (secondsUnconverged == 0) {
      members(it -> status(it).compareTo(Status.EXITING) >= 0 && isUnreachable(it))
          .forEach(it -> advance(it, Status.REMOVED));
      members(it -> status(it) == Status.LEAVING).forEach(it -> advance(it, Status.EXITING));
      for (Member member : joining) {
        if (status(member).compareTo(Status.UP) < 0) {
          member.upNumber = mesh.nextNumber();
          advance(member, Status.UP);
        }
      }
    } else if (secondsUnconverged > WEAKLY_UP_SECONDS) {
      joining.stream()
          .filter(it -> !isUnreachable(it))
          .forEach(it -> advance(it, Status.WEAKLY_UP));
    }
  }

  boolean isLeader() {
    List<Member> reachable = members(it -> has(it) && !isUnreachable(it));
    return reachable.stream().filter(this::isUpOrLeaving).findFirst().orElse(reachable.get(0))
        == this;
  }

  boolean isUpOrLeaving(Member member) {
    return status(member) == Status.UP || status(member) == Status.LEAVING;
  }

  /** Once a member is up, the joining ones need not have seen the view, but must be reachable. */
  private boolean hasConverged() {
    boolean isNew = members(this::isUpOrLeaving).isEmpty();
    return members(it -> has(it) && status(it) != Status.EXITING).stream()
        .allMatch(it ->
            isNew || isUpOrLeaving(it) ? hears(it) && it.view.equals(view) : !isUnreachable(it));
  }

  /** The singleton starts on a control plane node when all older ones have been removed. */
  boolean isOldest() {
    return status(this) == Status.UP
        && members(it -> it.isControlPlane && it.upNumber > 0 && it.upNumber < upNumber).isEmpty();
  }

  @Override
  public String toString() {
    return name.substring(name.indexOf('@') + 1);
  }
}
