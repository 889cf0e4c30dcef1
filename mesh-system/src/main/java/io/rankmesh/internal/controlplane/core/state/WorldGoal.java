package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.internal.protocol.RankGoal;
import io.rankmesh.internal.protocol.RankGoal.Cause;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.topology.RankSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The desired state of one world, apart from its request. Only ranks that must restart have a goal
 * of their own. Each edit marks the rank for the reconciler.
 */
public final class WorldGoal {
  private final MeshState mesh;
  private final WorldState world;
  private final Map<Integer, RankGoal> ranks = new HashMap<>();
  private final RankIndex<RankGoal> byGoal = new RankIndex<>();
  private final RankIndex<Cause> byCause = new RankIndex<>();
  private final RankIndex<Integer> byHostRank = new RankIndex<>();

  WorldGoal(MeshState mesh, WorldState world) {
    this.mesh = mesh;
    this.world = world;
  }

  public Optional<RankGoal> of(int rank) {
    return Optional.ofNullable(ranks.get(rank));
  }

  /** Returns whether the newest incarnation of the rank must be replaced. */
  public boolean isOutdated(ProcSlot slot) {
    return of(slot.rank()).filter(goal -> slot.incarnation() < goal.minIncarnation()).isPresent();
  }

  /** Returns the ranks that must restart or have not rejoined, in order. */
  public List<ProcSlot> restarting() {
    return world.ranks().get(RankSet.of(ranks.keySet()));
  }

  public boolean isRestarting() {
    return !ranks.isEmpty();
  }

  /** Returns whether a rank has not rejoined after a loss. */
  public boolean isRecovering() {
    return byCause.count(Cause.RECOVERY) > 0;
  }

  public boolean isRecovering(int rank) {
    return of(rank).filter(goal -> !goal.isPlanned()).isPresent();
  }

  /** Returns whether a rank is on its way to another host. */
  public boolean isMoving() {
    return byCause.count(Cause.MOVE) > 0 || !byHostRank.isEmpty();
  }

  /** Returns whether a rank still has a process, and another host is reserved for the next one. */
  public boolean isMoving(int rank) {
    return of(rank).flatMap(RankGoal::hostRank).isPresent();
  }

  /** Returns the ranks for which this host rank is reserved. */
  public RankSet reservedOn(int hostRank) {
    return byHostRank.ranks(hostRank);
  }

  int countOn(int hostRank) {
    return byHostRank.count(hostRank);
  }

  /** Returns whether a rank is between a planned stop and its next join. */
  public boolean isHandedOver(int rank) {
    boolean hasJoined = world.ranks().get(rank).flatMap(ProcSlot::joined).isPresent();
    boolean isUp = hasJoined && !mesh.ledger().isGone(world.id().proc(rank));
    return !isUp && of(rank).filter(RankGoal::isHandedOver).isPresent();
  }

  // Edits

  /**
   * Marks these ranks for a restart, with all ranks that must restart together with them. A planned
   * restart that interrupts a recovery resets the world's eviction timeout.
   */
  public void outdate(Collection<ProcSlot> slots, Cause cause) {
    for (ProcSlot slot : world.restartingWith(slots)) {
      if (cause != Cause.RECOVERY && isRecovering(slot.rank()) && slot.state().isActive()) {
        world.cancelEviction();
      }
      RankGoal before = of(slot.rank()).orElse(new RankGoal(ProcSlot.NEVER, cause));
      set(slot.rank(), before.raisedTo(slot.incarnation() + 1, cause));
    }
  }

  /** Edits the goal of a rank, if it has one. */
  public void edit(int rank, UnaryOperator<RankGoal> edit) {
    update(rank, of(rank).map(edit));
  }

  public void set(int rank, RankGoal goal) {
    update(rank, Optional.of(goal));
  }

  /**
   * Removes the goal of a rank. To save a write, the world's stored record is not updated for this,
   * so it may still contain the goal.
   */
  public void clear(int rank) {
    update(rank, Optional.empty());
  }

  private void update(int rank, Optional<RankGoal> after) {
    Optional<RankGoal> before = of(rank);
    if (!before.equals(after)) {
      ranks.compute(rank, (number, old) -> after.orElse(null));
      byGoal.update(rank, before, after);
      byCause.update(rank, before.map(RankGoal::cause), after.map(RankGoal::cause));
      byHostRank.update(
          rank, before.flatMap(RankGoal::hostRank), after.flatMap(RankGoal::hostRank));
      world.hosts().vacate(before.flatMap(RankGoal::hostRank), after.flatMap(RankGoal::hostRank));
      world.queue().add(rank);
      after.ifPresent(goal -> world.changed());
    }
  }

  public List<WorldRecord.Restart> toRecord() {
    return byGoal.map(WorldRecord.Restart::new);
  }

  public void load(List<WorldRecord.Restart> restarts) {
    for (WorldRecord.Restart restart : restarts) {
      restart.ranks().stream().forEach(rank -> set(rank, restart.goal()));
    }
  }
}
