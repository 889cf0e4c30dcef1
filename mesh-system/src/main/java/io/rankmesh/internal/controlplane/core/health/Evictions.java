package io.rankmesh.internal.controlplane.core.health;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState.Completed;
import io.rankmesh.internal.controlplane.core.state.RankState.Failed;
import io.rankmesh.internal.controlplane.core.state.RankState.Lost;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.RankState.Running;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.internal.controlplane.core.state.RankState.Unknown;
import io.rankmesh.internal.controlplane.core.state.RankTable;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.OutputSelection.OfReader;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.topology.ProcAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether a world is LIVE, and evicts worlds that have lost procs and do not recover in
 * time.
 */
public record Evictions(MeshState state, Shutdowns shutdowns) {
  /**
   * Updates the status of a world after a change, unless the world is being stopped. The eviction
   * deadline starts when a proc is lost, and is cancelled when all lost procs have been replaced.
   * An unreachable proc is not lost.
   *
   * <p>A failed actor makes its world unhealthy but does not start the deadline. The other procs
   * continue, and the owner of the actor decides what to do. Detached procs may exit at any time,
   * so their world is not evicted. Nor is a world of programs, unless they restart jointly: the
   * other programs run to completion.
   */
  public void review(WorldState world, Instant now) {
    if (!world.isConverging()) {
      return;
    }
    WorldStatus status = status(world, now);
    if (status.getClass() != world.status().getClass()) {
      world.status(status);
      world.changed();
      if (isSettled(status)) {
        world.failures().recovered(now);
      } else if (status.isOver()) {
        world.evictAfter(timeout(world), now);
      }
    }
    if (!status.isOver()) {
      reviewDeadline(world, now);
    }
    if (world.failures().takeChanged()) {
      world.unpublished().status();
    }
    if (!status.isOver() && world.restartsJointly() && world.ranks().count(Failed.class) > 0) {
      shutdowns.evict(
          world, Causes.ofEviction(state, world)); // the other ranks can't continue alone
    }
  }

  private void reviewDeadline(WorldState world, Instant now) {
    boolean hasLost =
        hasLostRanks(world) || unhealthy(world).anyMatch(proc -> proc.health().hasEnded());
    if (!hasLost || waitsForHost(world)) {
      world.cancelEviction();
    } else if (world.request().get().lifecycle() != ProcLifecycle.DETACHED
        && !world.hasIndependentRanks()
        && !world.hasDeadlineOf(timeout(world))) {
      world.evictAfter(timeout(world), now);
    }
  }

  /**
   * Derives a world's status from its ranks. A rank that is stopping as planned counts as running
   * only if the world is already LIVE. A rank that has not rejoined since a takeover counts as
   * running only if the world is LIVE or UPDATING.
   */
  private WorldStatus status(WorldState world, Instant now) {
    RankTable ranks = world.ranks();
    int size = world.size();
    int completed = ranks.count(Completed.class);
    if (world.runsPrograms() && completed + ranks.count(Failed.class) == size) {
      return completed == size ? new WorldStatus.Completed() : new WorldStatus.Failed();
    }
    int stopping = isSettled(world.status()) ? ranks.count(Stopping.class) : 0;
    int unknown = world.status().isUp() ? ranks.count(Unknown.class) : 0;
    int unplaced = world.workload().countUnplaced();
    boolean isWhole =
        ranks.count(Running.class) + unknown + completed + stopping + unplaced == size;
    boolean hasLateRanks =
        ranks.count(Unknown.class) > 0 && world.failures().unreachableSince().findAny().isPresent();
    if (hasLateRanks
        || hasLostRanks(world)
        || unhealthy(world).findAny().isPresent()
        || world.workload().hasFailures()
        || (unplaced > 0 && world.workload().lacksShard())) {
      return new WorldStatus.Unhealthy(now);
    }
    if (isWhole && !world.workload().isAnyLoading()) {
      return unplaced == 0 ? new WorldStatus.Live() : new WorldStatus.Degraded();
    }
    return world.status().isUp() ? new WorldStatus.Updating() : new WorldStatus.Unhealthy(now);
  }

  private static boolean isSettled(WorldStatus status) {
    return status instanceof WorldStatus.Live || status instanceof WorldStatus.Degraded;
  }

  private static boolean hasLostRanks(WorldState world) {
    return world.ranks().count(Lost.class) + world.ranks().count(Failed.class) > 0
        || world.goal().isRecovering()
        || isStranded(world);
  }

  /**
   * Returns whether a lost rank is being restarted on request while the world lacks hosts. Such a
   * rank still counts as lost.
   */
  private static boolean isStranded(WorldState world) {
    return world.lacksHosts()
        && world.goal().isRestarting()
        && world.ranks().in(Pending.class).stream()
            .anyMatch(slot ->
                slot.incarnation() != ProcSlot.NEVER
                    && slot.lostIncarnation() == slot.incarnation());
  }

  /**
   * Returns how long a world may lack a rank, or is kept after its programs have exited. If all
   * ranks restart together, adds the grace period in which they stop.
   */
  public Duration timeout(WorldState world) {
    if (world.status().isOver()) {
      return state.limits().worldRetention();
    }
    if (!canRecover(world)) {
      return state.limits().worldEviction();
    }
    Duration timeout = state.limits().worldRecovery();
    return world.restartsJointly() ? timeout.plus(state.gracePeriod(world)) : timeout;
  }

  /**
   * Evicts a world whose deadline has expired: stops its remaining procs and removes it. A world
   * whose programs have exited is only removed.
   */
  public void deadlineExpired(WorldState world, Instant now) {
    if (world.evictionAt().isEmpty()) {
      return;
    }
    if (world.status().isOver()) {
      shutdowns.stop(
          new StopScope.Worlds(List.of(world.ref())), Optional.empty(), Optional.empty());
    } else if (canRecover(world) && (waitsForStop(world) || world.isDebugged())) {
      world.evictAfter(timeout(world), now);
    } else {
      shutdowns.evict(world, Causes.ofEviction(state, world));
    }
  }

  /**
   * Returns whether an eviction must wait for an unreachable host. Its ranks may still run, so they
   * can't be replaced yet.
   */
  private static boolean waitsForHost(WorldState world) {
    return world.ranks().count(Failed.class) == 0
        && world.hosts().unreachable().findAny().isPresent();
  }

  /** Returns whether a recovery waits for a proc that is still using its grace period. */
  private boolean waitsForStop(WorldState world) {
    return world.ranks().in(Stopping.class).stream()
        .anyMatch(slot -> world.goal().isRecovering(slot.rank()));
  }

  private static boolean canRecover(WorldState world) {
    return world.respawns() && world.ranks().count(Failed.class) == 0;
  }

  /**
   * Evicts the worlds that stop with this creator.
   *
   * @param how how it was lost, such as {@code has terminated}
   */
  public void creatorLost(ProcAddress subscriber, String how) {
    for (WorldState world : state.worlds()) {
      if (world.stopsWith(subscriber)) {
        OfReader.nameIn(world.labels()).ifPresent(reader -> abandonOutput(world, reader));
        if (!world.isStopping()) {
          shutdowns.evict(
              world, WorldProblems.of(new WorldCause.CreatorLost(subscriber.node(), how)));
        }
      }
    }
  }

  private void abandonOutput(WorldState world, String reader) {
    for (HostNode host : world.hosts().byRank().values()) {
      state.emit(new Effect.AbandonOutput(host, world.id(), reader));
    }
  }

  /**
   * Returns the unhealthy procs, except those that were asked to stop. Past failures of a service's
   * member do not count, because its proc restarts it.
   */
  private Stream<ProcSupervisionState> unhealthy(WorldState world) {
    Predicate<ProcSlot> isStopping = slot -> slot.state() instanceof Stopping;
    return state.ledger().unhealthy(world.id()).stream()
        .filter(proc ->
            !world.workload().restartsMembers() || !(proc.health() instanceof ProcHealth.Alive))
        .filter(proc -> world.slot(proc.proc()).filter(isStopping).isEmpty());
  }
}
