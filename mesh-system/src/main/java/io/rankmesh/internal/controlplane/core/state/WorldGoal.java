package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.protocol.system.RankGoal;
import io.rankmesh.protocol.system.RankGoal.Cause;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The desired state of one world, apart from its request. Only ranks that must restart have a goal
 * of their own. Only {@link WorldState} changes it.
 */
public final class WorldGoal {
  private final Map<Integer, RankGoal> ranks = new HashMap<>();
  private final RankIndex<RankGoal> byGoal = new RankIndex<>();
  private final RankIndex<Cause> byCause = new RankIndex<>();
  private final RankIndex<Integer> byHostRank = new RankIndex<>();
  long generation;
  Optional<Shape> rollback = Optional.empty();
  Optional<Integer> strayRank = Optional.empty();

  /** Returns the generation of the latest change, or 0. */
  public long generation() {
    return generation;
  }

  /** Returns the shape to which the world returns if its new ranks do not start. */
  public Optional<Shape> rollback() {
    return rollback;
  }

  /** Returns the lowest removed rank that may still be running. */
  public Optional<Integer> strayRank() {
    return strayRank;
  }

  public Optional<RankGoal> of(int rank) {
    return Optional.ofNullable(ranks.get(rank));
  }

  /** Returns whether the newest start of the rank must be replaced. */
  public boolean isOutdated(ProcSlot slot) {
    return of(slot.rank()).filter(goal -> slot.start() < goal.minStart()).isPresent();
  }

  /** Returns the ranks that must restart or have not rejoined, in order. */
  public IntStream restarting() {
    return ranks.keySet().stream().mapToInt(rank -> rank).sorted();
  }

  public boolean isRestarting() {
    return !ranks.isEmpty();
  }

  /** Returns whether a rank has not rejoined after a loss. */
  public boolean isRecovering() {
    return byCause.count(Cause.RECOVERY) > 0;
  }

  /** Returns whether a rank is on its way to another host. */
  public boolean isMoving() {
    return byCause.count(Cause.MOVE) > 0 || !byHostRank.isEmpty();
  }

  /** Returns the ranks for which this host rank is reserved. */
  public RankSet reservedOn(int hostRank) {
    return byHostRank.ranks(hostRank);
  }

  int countOn(int hostRank) {
    return byHostRank.count(hostRank);
  }

  /** Returns the health of a rank between a planned stop and its next join. */
  public Optional<ProcHealth.Restarting> handedOver(int rank) {
    return of(rank).flatMap(RankGoal::handedOver);
  }

  void set(int rank, Optional<RankGoal> after) {
    Optional<RankGoal> before = of(rank);
    ranks.compute(rank, (its, old) -> after.orElse(null));
    byGoal.update(rank, before, after);
    byCause.update(rank, before.map(RankGoal::cause), after.map(RankGoal::cause));
    byHostRank.update(rank, before.flatMap(RankGoal::hostRank), after.flatMap(RankGoal::hostRank));
  }

  public WorldRecord.Goal toRecord() {
    return new WorldRecord.Goal(
        generation, rollback, strayRank, byGoal.map(WorldRecord.Restart::new));
  }

  public void restore(WorldRecord.Goal record) {
    generation = record.generation();
    rollback = record.rollback();
    strayRank = record.strayRank();
    for (WorldRecord.Restart restart : record.restarts()) {
      restart.ranks().stream().forEach(rank -> set(rank, Optional.of(restart.goal())));
    }
  }
}
