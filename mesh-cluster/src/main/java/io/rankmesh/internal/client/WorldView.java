package io.rankmesh.internal.client;

import static io.rankmesh.admin.ProcHealth.ConnectionFailure.SUPERSEDED;
import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.SystemSnapshot.EndedWorld;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldEvent.Change;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.FailedActor;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcId.Incarnation;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldRef;
import io.rankmesh.topology.WorldId.WorldUid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The state of worlds according to the events that a subscriber has received. The control plane
 * resends its whole state after a failover or a loss of contact; the view returns the changes that
 * the subscriber has missed.
 */
final class WorldView {
  /** Limits the memory for a long-lived world whose actors fail under ever-changing names. */
  static final int MAX_FAILURES = 10_000;

  private final Map<WorldId, Known> worlds = new LinkedHashMap<>();

  /** The latest world of each name whose end this subscriber knows, oldest first. */
  private final Map<WorldId, WorldUid> ended = new LinkedHashMap<>();

  private String executionId = "";

  private record Proc(Incarnation incarnation, ProcHealth health) {}

  /** Returns whether the state is the first one of this run of the system. */
  boolean isNewRun(SystemSnapshot state) {
    return !state.executionId().equals(executionId);
  }

  /** Applies a change. Returns false if an earlier state already included it. */
  boolean apply(Change change) {
    if (change instanceof WorldEvent.Stopped || change instanceof WorldEvent.Evicted) {
      end(
          change.world(),
          Optional.ofNullable(worlds.get(change.world()))
              .map(known -> known.uid)
              .orElse(WorldUid.NONE));
      return true;
    }
    return worlds.computeIfAbsent(change.world(), Known::new).apply(change);
  }

  /**
   * Applies a whole state. Returns the changes since the last known state, oldest first. The first
   * state of a run is compared with an empty one.
   */
  List<Change> apply(SystemSnapshot state) {
    if (isNewRun(state)) {
      executionId = state.executionId();
      worlds.clear();
      state.ended().forEach(earlier -> end(earlier.last().world(), earlier.last().uid()));
    }
    List<Change> missed = new ArrayList<>();
    for (EndedWorld gone : state.ended()) {
      if (!hasEnded(gone.last().ref())) {
        apply(gone.last(), missed);
        missed.add(gone.event());
        end(gone.last().world(), gone.last().uid());
      }
    }
    Set<WorldId> vanished = new TreeSet<>(worlds.keySet());
    for (WorldSnapshot world : state.worlds()) {
      vanished.remove(world.world());
      apply(world, missed);
    }
    vanished.forEach(world -> vanish(requireNonNull(worlds.get(world)), missed));
    return missed;
  }

  private boolean hasEnded(WorldRef world) {
    return world.uid().equals(ended.get(world.name()));
  }

  /** Another uid means that the known world of this name has terminated. */
  private void apply(WorldSnapshot world, List<Change> missed) {
    Known known = worlds.get(world.world());
    if (known != null && !known.uid.equals(WorldUid.NONE) && !known.uid.equals(world.uid())) {
      vanish(known, missed);
    }
    worlds.computeIfAbsent(world.world(), Known::new).apply(world, missed);
  }

  /** Ends a world of which the control plane does not know how it has ended. */
  private void vanish(Known world, List<Change> missed) {
    missed.add(new WorldEvent.Stopped(world.id));
    end(world.id, world.uid);
  }

  private void end(WorldId world, WorldUid uid) {
    worlds.remove(world);
    if (!uid.equals(WorldUid.NONE)) {
      ended.remove(world);
      ended.put(world, uid);
    }
    if (ended.size() > 2 * EndedWorld.MAX_KEPT) { // with room for those that vanish
      ended.remove(ended.keySet().iterator().next());
    }
  }

  /** Returns the latest failure of each actor name of a world, oldest first. */
  List<WorldEvent.ActorFailed> failures(WorldId world) {
    Known known = worlds.get(world);
    return known == null ? List.of() : List.copyOf(known.failures.values());
  }

  /** Returns the missed event for an incarnation that a newer one has replaced. */
  static WorldEvent.ProcLost replaced(Incarnation earlier, ProcInfo newer) {
    boolean isPlanned = newer.isPlannedSuccessorOf(earlier.start());
    return new WorldEvent.ProcLost(
        newer.proc(), isPlanned ? new ProcHealth.Restarting() : SUPERSEDED);
  }

  /** One world. */
  private static final class Known {
    private final WorldId id;
    private final Map<ProcId, Proc> procs = new HashMap<>();
    private final Map<ActorId, WorldEvent.ActorFailed> failures = new LinkedHashMap<>();
    private final Set<ProcId> gone = new HashSet<>(); // with or without a join
    private WorldUid uid = WorldUid.NONE;
    private boolean isCreated;
    private Optional<Change> upSince = Optional.empty(); // Live or Updating, unless it has failed
    private boolean isOver;
    private WorldProblems causes = WorldProblems.none();

    Known(WorldId id) {
      this.id = id;
    }

    boolean apply(Change change) {
      if (change instanceof WorldEvent.WithCauses verdict) {
        causes = verdict.causes();
      }
      if (change instanceof WorldEvent.Created created) {
        isCreated = true;
        uid = created.uid();
      } else if (change instanceof WorldEvent.ProcJoined joined) {
        gone.remove(joined.proc());
        procs.put(joined.proc(), new Proc(joined.incarnation(), new ProcHealth.Alive()));
      } else if (change instanceof WorldEvent.ProcLost lost) {
        gone.add(lost.proc());
        procs.computeIfPresent(
            lost.proc(), (id, proc) -> new Proc(proc.incarnation(), lost.health()));
      } else if (change instanceof WorldEvent.ProcUnreachable silent) {
        procs.computeIfPresent(
            silent.proc(), (id, proc) -> new Proc(proc.incarnation(), silent.health()));
      } else if (change instanceof WorldEvent.ProcReachable back) {
        procs.computeIfPresent(
            back.proc(), (id, proc) -> new Proc(proc.incarnation(), new ProcHealth.Alive()));
      } else if (change instanceof WorldEvent.ProcCompleted completed) {
        gone.add(completed.proc());
        ProcHealth health = new ProcHealth.Completed();
        procs.computeIfPresent(
            completed.proc(), (id, proc) -> new Proc(proc.incarnation(), health));
      } else if (change instanceof WorldEvent.ActorFailed failed) {
        return isNew(failed);
      } else if (change instanceof WorldEvent.Live) {
        upSince = Optional.of(change);
        causes = WorldProblems.none();
        procs.replaceAll((id, proc) -> new Proc(proc.incarnation(), new ProcHealth.Alive()));
      } else if (change instanceof WorldEvent.Updating) {
        upSince = Optional.of(change);
      } else if (change instanceof WorldEvent.Unhealthy) {
        upSince = Optional.empty();
      } else if (change instanceof WorldEvent.Completed || change instanceof WorldEvent.Failed) {
        upSince = Optional.empty();
        isOver = true;
      }
      return true;
    }

    void apply(WorldSnapshot now, List<Change> missed) {
      uid = now.uid();
      if (!isCreated && !(now.status() instanceof WorldStatus.AwaitingCreation)) {
        isCreated = true;
        missed.add(new WorldEvent.Created(id, now.uid(), now.shape()));
      }
      Map<Integer, String> hosts = new HashMap<>();
      now.hosts().forEach(host -> host.ranks().stream().forEach(r -> hosts.put(r, host.node())));
      for (ProcInfo proc : now.procs()) {
        apply(proc, Optional.ofNullable(hosts.get(proc.proc().rank().value())), missed);
      }
      now.endedWithoutJoin()
          .forEach(
              (proc, health) -> {
                if (!gone.contains(proc)) {
                  Change end =
                      health instanceof ProcHealth.Completed
                          ? new WorldEvent.ProcCompleted(proc)
                          : new WorldEvent.ProcLost(proc, health);
                  apply(end);
                  missed.add(end);
                }
              });
      now.pending().forEach(run -> applyLosses(run, now.causes(), missed));
      Optional<Change> before = upSince;
      Change up =
          now.status() instanceof WorldStatus.Live
              ? new WorldEvent.Live(id)
              : new WorldEvent.Updating(id);
      upSince = Optional.of(up).filter(event -> now.status().isUp());
      if (now.status().isOver()) {
        if (!isOver) {
          missed.add(
              now.status() instanceof WorldStatus.Completed
                  ? new WorldEvent.Completed(id)
                  : new WorldEvent.Failed(id, now.causes()));
        }
        isOver = true;
      } else if (!upSince.equals(before)) {
        missed.add(upSince.orElseGet(() -> new WorldEvent.Unhealthy(id, now.causes())));
      } else if (!now.causes().problems().equals(causes.problems())) {
        missed.add(new WorldEvent.CausesChanged(id, now.causes()));
      }
      causes = now.causes();
    }

    /** Reports the known procs that were lost, and whose successors have not joined yet. */
    private void applyLosses(PendingRanks run, WorldProblems why, List<Change> missed) {
      for (int i = 0; run.lostStart() > 0 && i < run.count(); i++) {
        ProcId proc = id.proc(run.first().rank().value() + i);
        Proc known = procs.get(proc);
        if (known != null
            && !gone.contains(proc)
            && known.incarnation().start() <= run.lostStart()) {
          Change loss = new WorldEvent.ProcLost(proc, howLost(proc, why));
          apply(loss);
          missed.add(loss);
        }
      }
    }

    private static ProcHealth howLost(ProcId proc, WorldProblems why) {
      return why.groups().stream()
          .filter(group -> group.ranks().contains(proc.rank().value()))
          .map(group -> group.first().health())
          .filter(TerminationCause::isLoss)
          .findFirst()
          .orElse(SUPERSEDED);
    }

    private void apply(ProcInfo proc, Optional<String> host, List<Change> missed) {
      Proc known = procs.get(proc.proc());
      if (known == null || proc.incarnation().isNewerThan(known.incarnation())) {
        if (known != null && !TerminationCause.isLoss(known.health())) {
          missed.add(replaced(known.incarnation(), proc));
        }
        missed.add(
            new WorldEvent.ProcJoined(
                proc.proc(),
                proc.incarnation(),
                proc.node(),
                proc.pid(),
                proc.address(),
                host.filter(node -> !node.equals(proc.node()))));
      }
      ProcHealth before =
          known != null && known.incarnation().equals(proc.incarnation()) ? known.health() : null;
      if (!(proc.health() instanceof ProcHealth.Alive) && !proc.health().equals(before)) {
        missed.add(
            proc.health() instanceof ProcHealth.Completed
                ? new WorldEvent.ProcCompleted(proc.proc())
                : proc.health() instanceof ProcHealth.Unreachable
                    ? new WorldEvent.ProcUnreachable(proc.proc(), proc.health())
                    : new WorldEvent.ProcLost(proc.proc(), proc.health()));
      } else if (before instanceof ProcHealth.Unreachable
          && proc.health() instanceof ProcHealth.Alive) {
        missed.add(new WorldEvent.ProcReachable(proc.proc()));
      }
      procs.put(proc.proc(), new Proc(proc.incarnation(), proc.health()));
      if (TerminationCause.isLoss(proc.health())) {
        gone.add(proc.proc());
      } else {
        gone.remove(proc.proc());
      }
      proc.failedActors().stream()
          .map(failed -> new WorldEvent.ActorFailed(failed))
          .filter(this::isNew)
          .forEach(missed::add);
    }

    /**
     * Records a failure. Returns false if it was already known: a state contains shorter causes
     * than an event, so only the time identifies a failure.
     */
    private boolean isNew(WorldEvent.ActorFailed event) {
      FailedActor failed = event.failed();
      WorldEvent.ActorFailed known = failures.get(failed.actor());
      if (known != null && known.failed().at().equals(failed.at())) {
        return false;
      }
      failures.remove(failed.actor()); // a later failure moves to the end
      failures.put(failed.actor(), event);
      if (failures.size() > MAX_FAILURES) {
        failures.remove(failures.keySet().iterator().next());
      }
      return true;
    }
  }
}
