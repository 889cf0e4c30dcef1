package io.rankmesh.internal.controlplane.core.service.model;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.ProcState;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.RankInfo;
import io.rankmesh.internal.protocol.service.ServiceReport;
import java.util.List;
import java.util.Optional;

/** One rank of a service, with its current state and its planned host. */
public final class ServiceRank {
  private final Service service;
  private final int number;
  private final Shard shard;
  private final RankInfo info;
  private final Host host;
  private final Optional<Host> target;
  private final State state;
  private List<ServiceRank> otherReplicas = List.of();
  private Decision decision;
  private Phase phase = Phase.RESUME;

  /** What a rank does, from the state that is cheapest to give up to the most valuable one. */
  public enum State {
    /** It has no proc. */
    ABSENT,
    STOPPING,
    /** Its proc waits for its turn to load. */
    QUEUED,
    FAILING,
    LOADING,
    SERVING
  }

  ServiceRank(Service service, int number, RankInfo info, Host host, Optional<Host> target) {
    this.service = service;
    this.number = number;
    this.shard = service.shardOf(number);
    this.info = info;
    this.host = host;
    this.target = target;
    this.state = state(info.proc(), host.report(), number);
    if (runsOn(host) && !host.report().loads().held().contains(number)) {
      host.room().count(0, host.bytesOf(this)); // the host has not reported it yet
    }
    if (runsOn(host) && hasOverdueMove()) {
      host.room().count(host.bytesOf(this), 0); // it may never leave
    } else if (target.isPresent() && !isUrgent()) {
      host.room().countDeparting(host.bytesOf(this));
    }
    this.decision = target.map(Decision::on).orElseGet(this::staying);
    Optional.ofNullable(decision.host()).ifPresent(planned -> planned.addFromSnapshot(this));
    shard.replicas().add(this);
  }

  private static State state(ProcState proc, ServiceReport report, int rank) {
    return switch (proc) {
      case NEW, STOPPED, LOST -> State.ABSENT;
      case STOPPING -> State.STOPPING;
      case STARTING -> State.LOADING;
      case RUNNING -> {
        if (report.serving().contains(rank)) {
          yield State.SERVING;
        } else if (report.failing().contains(rank)) {
          yield State.FAILING;
        }
        yield report.loads().queued().contains(rank) ? State.QUEUED : State.LOADING;
      }
    };
  }

  void findReplicas() {
    otherReplicas = shard.replicas().stream().filter(other -> !other.equals(this)).toList();
  }

  // The snapshot

  public Service service() {
    return service;
  }

  public int number() {
    return number;
  }

  /** Returns whether it is replica 0. In a service without replicas, every rank is. */
  public boolean isFirstReplica() {
    return number == shard.number();
  }

  public Shard shard() {
    return shard;
  }

  public List<ServiceRank> otherReplicas() {
    return otherReplicas;
  }

  public State state() {
    return state;
  }

  /** Returns where its proc is, or last was. If there is no such host, the result is unusable. */
  public Host host() {
    return host;
  }

  /** Returns the new host of a move that began before this plan. */
  public Optional<Host> target() {
    return target;
  }

  /** Returns whether its load is overdue on the host to which it is moving. */
  public boolean hasOverdueMove() {
    return target.filter(next -> next.report().loads().overdue().contains(number)).isPresent();
  }

  public boolean lastRanOn(Host other) {
    return host.equals(other);
  }

  public boolean runsOn(Host other) {
    return state != State.ABSENT && host.equals(other);
  }

  /** Returns whether it has a proc that has not been told to stop. */
  public boolean hasMember() {
    return state != State.ABSENT && state != State.STOPPING;
  }

  public boolean isServing() {
    return state == State.SERVING;
  }

  public boolean isNew() {
    return info.proc() == ProcState.NEW;
  }

  public boolean isRequested() {
    return info.isRequested();
  }

  public Snapshot.RescueInfo rescues() {
    return info.rescues();
  }

  public boolean isOnLeavingHost() {
    return hasMember() && host.availability() == Availability.LEAVING;
  }

  /** Returns whether its host is leaving, or can't load it. */
  public boolean mustLeave() {
    return isOnLeavingHost() || (hasMember() && !isServing() && host.isBlockedFor(shard));
  }

  /** Returns whether it has run before, and must now go elsewhere, or start again. */
  public boolean isDisplaced() {
    return hasMember() ? mustLeave() : !isNew();
  }

  /** Returns whether it was lost, and no other replica serves. */
  public boolean isShardLost() {
    return info.proc() == ProcState.LOST
        && otherReplicas.stream().noneMatch(ServiceRank::isServing);
  }

  /** Returns whether its member should have stopped, and ignores an interrupt. */
  public boolean isStuck() {
    return host.report().stuck().containsKey(number);
  }

  /** Returns whether its member has started, but seems to hang in a handler. */
  public boolean isHung() {
    return isServing() && host.report().hung().containsKey(number);
  }

  /** Returns whether its member can't stop until another replica of its shard has been mended. */
  public boolean isHeldByReplica() {
    boolean isAnyBroken = false;
    for (ServiceRank other : otherReplicas) {
      if (other.isServing() && !other.isHung()) {
        return false;
      }
      isAnyBroken |= other.state == State.FAILING || other.isStuck() || other.isHung();
    }
    return isServing() && !isHung() && isAnyBroken;
  }

  /** Returns whether something waits for its move. Other moves only improve the placement. */
  public boolean isUrgent() {
    return !isServing() || isOnLeavingHost() || isRequested();
  }

  // The plan

  public Decision decision() {
    return decision;
  }

  /** Returns the phase that has made the decision. */
  public Phase phase() {
    return phase;
  }

  /** Returns the decision that lets a member run on, and gives a rank without one no place. */
  public Decision staying() {
    return hasMember() ? Decision.on(host) : Decision.NONE;
  }

  public void decide(Decision next) {
    Journal journal = service.cluster().journal();
    Decision before = decision;
    Phase phaseBefore = phase;
    journal.record(() -> set(before, phaseBefore));
    set(next, journal.phase());
  }

  private void set(Decision next, Phase by) {
    if (isPlaced()) {
      plannedHost().remove(this);
    }
    decision = next;
    phase = by;
    if (isPlaced()) {
      plannedHost().add(this);
    }
  }

  /** Returns the host of a rank that {@linkplain #isPlaced is placed}. */
  public Host plannedHost() {
    return requireNonNull(decision.host());
  }

  public boolean isPlaced() {
    return decision.host() != null;
  }

  public boolean isRetired() {
    return decision.equals(Decision.RETIRED);
  }

  public boolean awaitsNode() {
    return decision.equals(Decision.AWAITS_NODE);
  }

  public boolean isPlannedOn(Host other) {
    return other.equals(decision.host());
  }

  /** Returns how many other replicas of its shard the plan has in the zone of a host. */
  public int replicasInZoneOf(Host zone) {
    int count = 0;
    for (ServiceRank other : otherReplicas) {
      count += other.isPlaced() && other.plannedHost().isInZoneOf(zone) ? 1 : 0;
    }
    return count;
  }

  /** Returns whether a host has fewer of the other replicas in its zone than the planned one. */
  public boolean gainsZoneOn(Host other) {
    return replicasInZoneOf(other) < replicasInZoneOf(plannedHost());
  }

  /**
   * Returns whether it may never serve where the plan has it, because its shard or that host has
   * had a fault.
   */
  public boolean isInDoubt() {
    return isServing()
        ? isPlaced() && !isPlannedOn(host) && !plannedHost().state().isHealthy()
        : !shard.faultyHosts().isEmpty() || (isPlaced() && !plannedHost().state().isHealthy());
  }

  /** Returns whether its member runs, and nothing is about to restart or move it. */
  public boolean isAtRest() {
    return hasMember() && isPlannedOn(host) && host.isUsable() && !isRequested();
  }

  /**
   * Returns whether its member serves and does not hang, and nothing is about to restart or move
   * it.
   */
  public boolean servesAtRest() {
    return isServing() && !isHung() && isAtRest();
  }

  /** Returns whether this plan has chosen its host, so that another choice would cost nothing. */
  public boolean isJustPlaced() {
    return isPlaced() && !runsOn(plannedHost()) && target.filter(this::isPlannedOn).isEmpty();
  }

  /** Returns how many other replicas of its shard have a place. */
  public int placedReplicas() {
    int count = 0;
    for (ServiceRank other : otherReplicas) {
      count += other.isPlaced() ? 1 : 0;
    }
    return count;
  }
}
