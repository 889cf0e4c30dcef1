package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.HostPool;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.WorldRecord.Absence;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The ranks of one service that may wait for their nodes to return. An <em>absence</em> begins when
 * a node shuts down or is lost, and ends when its ranks have other hosts or the return timeout is
 * up. The allocator decides which of its ranks really wait.
 *
 * <p>Absences are stored, because the node that restarts may be that of the control plane.
 */
public final class Absences {
  private final MeshState mesh;
  private final WorldState world;
  private final Map<Long, Absence> open = new TreeMap<>();

  /** The absences whose deadlines this control plane has started. */
  private final Set<Long> timed = new HashSet<>();

  /**
   * The ranks that have not served since they last began to wait. They don't wait again, or a node
   * that keeps crashing would keep them down for ever.
   */
  private final Set<Integer> haveWaited = new HashSet<>();

  Absences(MeshState mesh, WorldState world) {
    this.mesh = mesh;
    this.world = world;
  }

  public List<Absence> all() {
    return List.copyOf(open.values());
  }

  public void load(List<Absence> stored) {
    stored.forEach(this::add);
    stored.forEach(absence -> mesh.numberUsed(absence.number()));
  }

  /** Brings the absences up to date. Call it before each round of planning. */
  public void review(Instant now) {
    Duration timeout = ServiceMembers.of(world).returnTimeout();
    haveWaited.removeIf(rank ->
        !world.hasRank(rank)
            || (!hasLostNode(rank) && ServiceMembers.of(world).isServing(slot(rank))));
    if (!timeout.isZero()) {
      begin(now);
    }
    for (Absence absence : all()) {
      RankSet left =
          RankSet.of(absence.ranks().stream().filter(world::hasRank).filter(this::hasNoOtherHost));
      Duration waited = Duration.between(absence.since(), now);
      if (left.isEmpty()) {
        end(absence.number());
      } else if (!left.equals(absence.ranks())) {
        add(new Absence(absence.number(), left, absence.since()));
        world.changed();
      }
      if (!left.isEmpty() && timed.add(absence.number())) {
        startDeadline(absence, timeout, waited);
      }
    }
  }

  private void begin(Instant now) {
    Map<Integer, List<Integer>> byHost = new TreeMap<>();
    for (ProcSlot slot : world.ranks().all()) {
      if (hasLostNode(slot.rank()) && !haveWaited.contains(slot.rank())) {
        byHost
            .computeIfAbsent(slot.hostRank().orElseThrow(), first -> new ArrayList<>())
            .add(slot.rank());
      }
    }
    for (List<Integer> ranks : byHost.values()) {
      add(new Absence(mesh.nextNumber(now), RankSet.of(ranks), now));
      world.changed();
    }
  }

  /**
   * Only the wall clock tells how long an earlier control plane has waited. If it is wrong, the
   * wait is shorter, or lasts for one more timeout at most.
   */
  private void startDeadline(Absence absence, Duration timeout, Duration waited) {
    Duration left = waited.isNegative() ? timeout : timeout.minus(waited);
    mesh.emit(
        new Effect.StartDeadline(
            new Deadline.Return(world.id(), absence.number()),
            left.isNegative() ? Duration.ZERO : left));
  }

  /** Handles the expiry of {@link Deadline.Return}. */
  public void timedOut(long number) {
    Absence absence = open.get(number);
    if (absence != null) {
      String warning =
          "the return timeout is up, so ranks [%s] no longer wait for their node"
              .formatted(absence.ranks());
      ProcId first = world.id().proc(absence.ranks().runs().get(0));
      world.publish(new WorldUpdate.Notice(new WorldEvent.ProcWarning(first, warning)));
      end(number);
    }
  }

  private void end(long number) {
    open.remove(number);
    timed.remove(number);
    world.changed();
    mesh.emit(new Effect.CancelDeadline(new Deadline.Return(world.id(), number)));
  }

  private void add(Absence absence) {
    open.put(absence.number(), absence);
    absence.ranks().stream().forEach(haveWaited::add);
  }

  /** Returns whether a rank's host is gone or shuts down. A drained host will not return. */
  private boolean hasLostNode(int rank) {
    HostPool pool = mesh.hosts();
    ProcSlot slot = slot(rank);
    return slot.hostRank().isPresent()
        && world.hosts().of(slot).stream()
            .allMatch(host -> pool.isLeaving(host.clusterNode()) && !pool.isDraining(host));
  }

  private boolean hasNoOtherHost(int rank) {
    return slot(rank).hostRank().isEmpty() || (hasLostNode(rank) && !world.goal().isMoving(rank));
  }

  private ProcSlot slot(int rank) {
    return world.ranks().get(rank).orElse(ProcSlot.pending(world.id().proc(rank)));
  }
}
