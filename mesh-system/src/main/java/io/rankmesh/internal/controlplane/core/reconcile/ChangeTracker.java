package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.internal.controlplane.core.health.Causes;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.state.ChangeLog;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState.Completed;
import io.rankmesh.internal.controlplane.core.state.RankState.Ended;
import io.rankmesh.internal.controlplane.core.state.RankState.Failed;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.RankState.Running;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.system.Change;
import io.rankmesh.protocol.system.ChangeRecord;
import io.rankmesh.protocol.system.Progress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides when the changes of a world are complete or have failed, and rolls back a resize whose
 * new ranks do not start. An outcome is stored and never changes.
 */
public record ChangeTracker(MeshState state, Evictions evictions) {
  static boolean isResize(ChangeRecord change) {
    return change.change() instanceof Change.Resize;
  }

  /** Begins to track a change that was admitted. Some of its ranks may be running already. */
  void begin(WorldState world, long generation, RankSet ranks) {
    world.goal().generation(generation);
    if (!ranks.isEmpty()) {
      world
          .ranks()
          .from(ranks.runs().get(0))
          .mapToInt(ProcSlot::rank)
          .takeWhile(rank -> rank < ranks.end())
          .filter(ranks::contains)
          .forEach(world.queue()::add);
    }
    state.wake(world);
    restartDeadline(world);
  }

  /** Gives the changes of the world their whole timeout. */
  public void restartDeadline(WorldState world) {
    state.emit(new Effect.StartDeadline(new Deadline.Stalled(world.id()), timeout(world)));
  }

  private Duration timeout(WorldState world) {
    boolean onlyAdds = !world.goal().isRestarting() && world.ranks().countLeaving() == 0;
    return state.limits().changeTimeout().plus(onlyAdds ? Duration.ZERO : state.gracePeriod(world));
  }

  /** Compares the changes in progress with the ranks that have changed. */
  void observe(WorldState world, RankSet dirty, Instant now) {
    boolean hasProgress = false;
    for (ChangeLog.Open change : world.changes().open()) {
      int last = change.record().ranks().end() - 1;
      if (!world.hasRank(last)) {
        String how = " was removed by a resize before the restart was complete";
        fail(world, change.record(), world.id().proc(last) + how);
      }
      for (int rank : dirty.stream().toArray()) {
        if (change.awaited().contains(rank) && world.changes().isOpen(change)) {
          world.ranks().get(rank).ifPresent(slot -> observe(world, change, slot, now));
          hasProgress = true;
        }
      }
      hasProgress |= isResize(change.record()) && dirty.end() > world.shape().size();
    }
    if (hasProgress) {
      restartDeadline(world);
    }
  }

  /**
   * Completes the changes whose ranks run anew. A growth is not final while other ranks lack a
   * host, because it may have taken their room.
   */
  void complete(WorldState world) {
    boolean isResizing =
        world.ranks().countLeaving() > 0
            || world.goal().rollback().isPresent() && Reconciler.lacksHosts(world);
    for (ChangeLog.Open change : world.changes().open()) {
      boolean isResize = isResize(change.record());
      if (change.awaited().isEmpty() && !(isResize && isResizing)) {
        world.changes().reach(change);
        if (isResize) {
          world.goal().commitShape();
        }
      }
    }
    if (world.changes().open().isEmpty()) {
      state.emit(new Effect.CancelDeadline(new Deadline.Stalled(world.id())));
    }
  }

  private void observe(WorldState world, ChangeLog.Open open, ProcSlot slot, Instant now) {
    ChangeRecord change = open.record();
    boolean isOutdated = world.goal().isOutdated(slot);
    Optional<Change.Move> move = moveOf(change, slot.rank());
    if (runsAnew(world, change, slot)) {
      open.awaited().remove(slot.rank());
      String node = slot.host().map(HostNode::node).orElse("no host");
      if (!move.flatMap(Change.Move::node).orElse(node).equals(node)) {
        String why = " instead, because of a later change or failure";
        fail(world, change, slot.proc() + " runs on " + node + why);
      }
    } else if (slot.state() instanceof Failed failed && !isOutdated) {
      if (isResize(change)) {
        failResize(world, "a rank has failed", evictions.causes(world), now);
      } else {
        fail(world, change, "the restart of " + slot.proc() + " failed: it " + failed.health());
      }
    } else if (move.isPresent()
        && world.hosts().at(world.hosts().nextHostRank(slot.rank())).isEmpty()) {
      String next = "the rank restarts on any host with room";
      fail(world, change, "the new host of " + slot.proc() + " was lost; " + next);
    }
  }

  /** Returns the change if it moves this rank, and does not only restart it jointly. */
  private static Optional<Change.Move> moveOf(ChangeRecord change, int rank) {
    return change.change() instanceof Change.Move move
            && (move.ranks().isEmpty() || move.ranks().contains(rank))
        ? Optional.of(move)
        : Optional.empty();
  }

  /** A program that runs on its own has started, whatever its exit code will be. */
  private static boolean runsAnew(WorldState world, ChangeRecord change, ProcSlot slot) {
    boolean awaitsJointRestart =
        isResize(change) && world.restartsJointly() && world.group().size() != world.shape().size();
    boolean isNew =
        !awaitsJointRestart && !world.goal().isOutdated(slot) && !world.ranks().mayStillRun(slot);
    return isNew
        && (slot.state() instanceof Running
            || slot.state() instanceof Completed
            || slot.state() instanceof Ended ended
                && ended.hadJoined()
                && ended.health().hasExited()
                && world.hasIndependentRanks());
  }

  // Failures

  /** Fails the changes of a world that have made no progress. The goals of its ranks remain. */
  public void stalled(WorldState world, Instant now) {
    if (world.isDebugged()) {
      return;
    }
    String reason =
        "no progress for " + timeout(world).toMillis() + " ms (mesh.system.change-timeout)";
    for (ChangeLog.Open change : world.changes().open()) {
      List<String> lines = remaining(world, change);
      if (!isResize(change.record())) {
        String outcome = "not all ranks have restarted, but they will when they can; ";
        fail(world, change.record(), outcome + reason + Causes.indented(lines));
      } else if (world.changes().isOpen(change)) {
        failResize(world, reason, lines, now);
      }
    }
  }

  /** Rolls back a resize in place of an eviction, and returns whether there was one. */
  public boolean rollBackBeforeEviction(WorldState world, Instant now) {
    boolean rollsBack =
        world.goal().rollback().isPresent()
            && world.evictionAt().isPresent()
            && !world.isDebugged();
    if (rollsBack) {
      failResize(world, "the world has not recovered in time", evictions.causes(world), now);
    }
    return rollsBack;
  }

  private void failResize(WorldState world, String reason, List<String> lines, Instant now) {
    Optional<Shape> rollback = world.goal().rollback();
    String outcome =
        rollback.isPresent()
            ? "the new ranks did not start, and it keeps the shape %s; start the missing hosts or fix the cause, then try again"
            : "it has the shape %s, but not all of its ranks are ready; start the missing hosts, or choose a smaller size";
    String summary =
        "world " + world.id() + ": " + outcome.formatted(rollback.orElse(world.shape()));
    world.changes().fail(ChangeTracker::isResize, summary + ": " + reason + Causes.indented(lines));
    if (rollback.isPresent()) {
      world.goal().generation(state.nextNumber(now));
      world.goal().resize(rollback.get(), Optional.empty());
      world.cancelEviction(); // the remaining ranks get the whole time to recover
    }
  }

  private static void fail(WorldState world, ChangeRecord change, String reason) {
    world.changes().fail(change::equals, "world " + world.id() + ": " + reason);
  }

  // Progress

  /** Returns what a change waits for: a line for each of the first ranks, or for adjacent ones. */
  List<String> remaining(WorldState world, ChangeLog.Open change) {
    List<String> lines = new ArrayList<>();
    int unplaced = world.ranks().countUnplaced();
    long homeless = (long) unplaced + world.ranks().get(world.queue().needHost().toSet()).size();
    long hosts = (homeless + world.procsPerHost() - 1) / world.procsPerHost();
    if (hosts > 0) {
      lines.add(hosts == 1 ? "1 more host is needed" : hosts + " more hosts are needed");
    }
    int max = Progress.Pending.MAX_LINES - 3;
    if (isResize(change.record())) {
      leaving(world).limit(max).forEach(lines::add);
    }
    for (ProcSlot slot : world.ranks().get(RankSet.of(change.awaited().first(max)))) {
      lines.add(line(world, slot));
    }
    if (unplaced > 0) {
      ProcId first = world.id().proc(world.ranks().unplaced().findFirst().orElseThrow());
      lines.add(new PendingRanks(first, unplaced, new Pending().doing(), Set.of()).toString());
    }
    int ranks = change.awaited().size() + world.ranks().countLeaving();
    if (ranks > max) {
      lines.add(0, ranks + " ranks remain");
    }
    return lines;
  }

  static Stream<String> leaving(WorldState world) {
    return world.ranks().from(world.shape().size()).map(slot -> line(world, slot));
  }

  /** Returns what a rank is doing for a change. */
  static String line(WorldState world, ProcSlot slot) {
    if (world.isStopping()) {
      return slot.proc() + ": its world is being stopped";
    } else if (world.queue().readyToStart().contains(slot.rank())) {
      return slot.proc() + ": waiting for other procs to stop";
    }
    String doing = slot.state() instanceof Running ? "waiting to stop" : slot.state().doing();
    return slot.proc() + ": " + doing;
  }
}
