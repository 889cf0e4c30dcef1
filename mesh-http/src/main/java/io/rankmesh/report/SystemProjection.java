package io.rankmesh.report;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldEvent.Change;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.rootcause.FailureHistory;
import io.rankmesh.rootcause.RootCauses;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The state of all worlds after a series of events, such as those of a journal.
 *
 * <p>Events contain less than a full state. Labels, restart counts, and hosts that have never run a
 * rank are known only from the last {@link WorldEvent.Current}. Not thread-safe.
 */
public final class SystemProjection {
  private final Map<WorldId, World> worlds = new TreeMap<>();
  private final Set<String> hosts = new TreeSet<>();
  private String executionId = "";
  private long epoch;

  /**
   * Applies the next event. A full state replaces everything before it.
   *
   * @param at when the event was received
   */
  public void apply(WorldEvent event, Instant at) {
    if (event instanceof WorldEvent.Current current) {
      restore(current.snapshot());
    } else if (event instanceof WorldEvent.Stopped || event instanceof WorldEvent.Evicted) {
      worlds.remove(((Change) event).world());
    } else {
      Change change = (Change) event;
      worlds.computeIfAbsent(change.world(), World::new).apply(change, at);
      if (change instanceof WorldEvent.ProcJoined joined) {
        hosts.add(joined.host().orElse(joined.node()));
      } else if (change instanceof WorldEvent.ProcLost lost && isWithoutHost(lost.health())) {
        lost.health().lostHost().ifPresent(hosts::remove);
      }
    }
  }

  private static boolean isWithoutHost(ProcHealth health) {
    return health.lostHost().isPresent()
        && !(health instanceof ProcHealth.Expired expired && !expired.isPermanent());
  }

  private void restore(SystemSnapshot state) {
    worlds.clear();
    hosts.clear();
    hosts.addAll(state.idleHosts());
    for (WorldSnapshot world : state.worlds()) {
      worlds.computeIfAbsent(world.world(), World::new).restore(world);
      world.hosts().forEach(host -> hosts.add(host.node()));
    }
    executionId = state.executionId();
    epoch = state.epoch();
  }

  /** Returns the state after the last event. */
  public SystemSnapshot snapshot() {
    List<WorldSnapshot> all = worlds.values().stream().map(World::snapshot).toList();
    Set<String> idle = new TreeSet<>(hosts);
    all.forEach(world -> world.hosts().forEach(host -> idle.remove(host.node())));
    return new SystemSnapshot(all, List.copyOf(idle), executionId, epoch);
  }

  /** One world. */
  private static final class World {
    private static final String NOT_JOINED = "has not joined";

    private final WorldId id;
    private final Map<Integer, ProcInfo> procs = new TreeMap<>();
    private final Map<Integer, String> pending = new HashMap<>(); // why ranks have not joined
    private final Map<Integer, String> nodes = new TreeMap<>();
    private final FailureHistory failures = new FailureHistory();
    private Shape shape = Shape.unknown();
    private Labels labels = Labels.none();
    private WorldStatus status = new WorldStatus.AwaitingCreation();
    private WorldProblems last = WorldProblems.none(); // those of the last full state

    World(WorldId id) {
      this.id = id;
    }

    void restore(WorldSnapshot state) {
      shape = state.shape();
      labels = state.labels();
      status = state.status();
      last = state.problems();
      failures.restore(last.groups());
      if (status.isUp()) {
        failures.recovered(Instant.MIN);
      }
      state.hosts().forEach(host -> host.ranks().stream().forEach(r -> nodes.put(r, host.node())));
      state.procs().forEach(proc -> procs.put(proc.proc().rank().value(), proc));
      for (PendingRanks ranks : state.pending()) {
        int first = ranks.first().rank().value();
        for (int rank = first; rank < first + ranks.count(); rank++) {
          pending.put(rank, ranks.activity());
        }
      }
    }

    void apply(Change change, Instant at) {
      if (change instanceof WorldEvent.Created created) {
        shape = created.shape();
        status = new WorldStatus.Unhealthy(at);
      } else if (change instanceof WorldEvent.ProcJoined joined) {
        join(joined);
      } else if (change instanceof WorldEvent.ProcLost lost) {
        lose(lost, at);
      } else if (change instanceof WorldEvent.ProcCompleted completed) {
        ProcHealth health = new ProcHealth.Completed();
        procs.computeIfPresent(completed.proc().rank().value(), (rank, it) -> with(it, health));
      } else if (change instanceof WorldEvent.ActorFailed event) {
        fail(event.failed());
      } else if (change instanceof WorldEvent.Live) {
        status = new WorldStatus.Live();
        procs.replaceAll((rank, proc) -> healthy(proc));
        procs.keySet().forEach(failures::reachable);
        failures.recovered(at);
      } else if (change instanceof WorldEvent.Updating) {
        status = new WorldStatus.Updating();
      } else if (change instanceof WorldEvent.Unhealthy) {
        status = new WorldStatus.Unhealthy(at);
      } else if (change instanceof WorldEvent.Completed) {
        status = new WorldStatus.Completed();
      } else if (change instanceof WorldEvent.Failed) {
        status = new WorldStatus.Failed();
      }
    }

    private void join(WorldEvent.ProcJoined joined) {
      int rank = joined.proc().rank().value();
      pending.remove(rank);
      nodes.put(rank, joined.host().orElse(joined.node()));
      procs.put(
          rank,
          new ProcInfo(
              joined.proc(),
              joined.incarnation(),
              joined.node(),
              joined.pid(),
              joined.address(),
              Labels.none(),
              new ProcHealth.Alive(),
              Optional.empty(),
              List.of()));
    }

    private void lose(WorldEvent.ProcLost lost, Instant at) {
      int rank = lost.proc().rank().value();
      Optional<ProcInfo> proc = Optional.ofNullable(procs.get(rank));
      ProcHealth health = lost.health();

      boolean isRequested =
          health instanceof ProcHealth.Restarting
              || proc.filter(known -> known.health() instanceof ProcHealth.Restarting).isPresent();
      RankFailure failure =
          RankFailure.ofProc(
              lost.proc(),
              health,
              at,
              proc.map(ProcInfo::node).orElse(nodes.getOrDefault(rank, "")),
              proc.map(ProcInfo::pid).orElse(0L));
      boolean mayReturn =
          health instanceof ProcHealth.ConnectionFailure
              || health instanceof ProcHealth.Expired expired && !expired.isPermanent();
      if (mayReturn) {
        failures.unreachable(failure);
      } else if (!isRequested) {
        failures.add(failure);
      }
      if (isWithoutHost(health)) {
        nodes.remove(rank);
      }
      proc.ifPresentOrElse(
          known -> procs.put(rank, with(known, health)), () -> pending.put(rank, failure.cause()));
    }

    private void fail(FailedActor failed) {
      int rank = failed.actor().owner().rank().value();
      Optional<ProcInfo> proc = Optional.ofNullable(procs.get(rank));
      failures.add(
          RankFailure.ofActor(
              failed.actor(),
              new StackTrace(failed.cause(), Optional.empty()),
              failed.at(),
              proc.map(ProcInfo::node).orElse(nodes.getOrDefault(rank, "")),
              proc.map(ProcInfo::pid).orElse(0L)));
      proc.ifPresent(
          known ->
              procs.put(
                  rank,
                  with(
                      known,
                      known.health(),
                      known.failure().or(() -> Optional.of("actor " + failed)))));
    }

    private static ProcInfo with(ProcInfo proc, ProcHealth health) {
      return with(proc, health, proc.failure());
    }

    private static ProcInfo healthy(ProcInfo proc) {
      return with(proc, new ProcHealth.Alive(), Optional.empty());
    }

    private static ProcInfo with(ProcInfo proc, ProcHealth health, Optional<String> failure) {
      return new ProcInfo(
          proc.proc(),
          proc.incarnation(),
          proc.node(),
          proc.pid(),
          proc.address(),
          proc.labels(),
          health,
          failure,
          failure.isEmpty() ? List.of() : proc.failedActors());
    }

    WorldSnapshot snapshot() {
      WorldProblems problems = RootCauses.ofGroups(failures.all());
      boolean isSame = problems.problems().equals(last.problems());
      return new WorldSnapshot(
              id, shape, status, labels, hosts(), List.copyOf(procs.values()), pendingRanks())
          .with(
              isSame
                  ? last
                  : new WorldProblems(
                      problems.problems(), failures.omitted(), Optional.empty(), Optional.empty()));
    }

    private List<HostInfo> hosts() {
      Map<String, List<Integer>> ranks =
          nodes.entrySet().stream()
              .collect(
                  Collectors.groupingBy(
                      Map.Entry::getValue,
                      LinkedHashMap::new,
                      Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
      List<HostInfo> hosts = new ArrayList<>();
      ranks.forEach(
          (node, known) ->
              hosts.add(new HostInfo(HostId.of(id, hosts.size()), node, RankSet.of(known))));
      return hosts;
    }

    private List<PendingRanks> pendingRanks() {
      List<PendingRanks> runs = new ArrayList<>();
      int size = shape.isKnown() ? shape.size() : 0;
      for (int rank = 0; rank < size; rank++) {
        if (procs.containsKey(rank)) {
          continue;
        }
        String doing = pending.getOrDefault(rank, NOT_JOINED);
        PendingRanks previous = runs.isEmpty() ? null : runs.get(runs.size() - 1);
        if (previous != null
            && previous.last().rank().value() == rank - 1
            && previous.activity().equals(doing)) {
          runs.set(
              runs.size() - 1, new PendingRanks(previous.first(), previous.count() + 1, doing));
        } else {
          runs.add(new PendingRanks(id.proc(rank), 1, doing));
        }
      }
      return runs;
    }
  }
}
