package io.rankmesh.benchmarks.scale;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.system.Change;
import io.rankmesh.protocol.system.ChangeReply;
import io.rankmesh.protocol.system.Generation;
import io.rankmesh.protocol.system.Progress;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * A control plane's core with one world that restarts lost ranks. The hosts of a {@link Fleet}
 * carry out its effects. Each step checks its result, so that a benchmark can't measure a step
 * without effect.
 */
final class OperatedWorld {
  private static final ProcExit STOPPED = new ProcExit(new ProcExit.Outcome.Exited(0), List.of());
  private static final ProcExit KILLED = new ProcExit(new ProcExit.Outcome.Signaled(9), List.of());
  private static final Duration RESTART_WINDOW = Duration.ofMinutes(5);

  private final Fleet fleet;
  private final Worlds worlds = new Worlds(new Epoch(1), LiveWorld.LIMITS);
  private final Deque<Runnable> reports = new ArrayDeque<>();
  private final long[] starts;
  private final HostNode[] hosts;
  private Instant now = LiveWorld.NOW;
  private final boolean takesRecords;
  private List<WorldRecord> records = List.of();
  private int nextHost;
  private int changes;

  /**
   * Creates the world. Its procs join on {@link #nextReport}.
   *
   * @param takesRecords whether each input also yields the records to store
   */
  OperatedWorld(Fleet fleet, boolean takesRecords) {
    this.fleet = fleet;
    this.takesRecords = takesRecords;
    this.starts = new long[fleet.size() + 1];
    this.hosts = new HostNode[fleet.size() + 1];
    fleet.hosts().forEach(host -> worlds.hosts().arrived(host, now));
    this.nextHost = fleet.hosts().size();
    worlds.upsert(LiveWorld.request(fleet, new Recovery.Respawn(1, RESTART_WINDOW)), now);
    commit();
    addHost();
  }

  /** Returns the world after all its procs have joined. */
  static OperatedWorld live(Fleet fleet, boolean takesRecords) {
    OperatedWorld world = new OperatedWorld(fleet, takesRecords);
    world.settle();
    return world;
  }

  /** Kills a proc, which its host starts again. */
  void crash(int rank) {
    long before = starts[rank];
    now = now.plus(RESTART_WINDOW.multipliedBy(2));
    worlds.procs().exited(fleet.world().proc(rank), before, KILLED, now);
    commit();
    settle();
    LiveWorld.require(starts[rank] > before, "the rank was not restarted");
  }

  void move(int rank) {
    complete(new Change.Move(fleet.world(), RankSet.range(rank, rank + 1), Optional.empty()));
  }

  /** Drains the host of the rank, and adds a host in its place. */
  void drainHostOf(int rank) {
    complete(new Change.Drain(hosts[rank].node(), false));
    addHost();
  }

  /** Begins to restart all ranks. Their hosts act only on {@link #nextReport}. */
  Generation restartAll() {
    return apply(new Change.Restart(fleet.world(), RankSet.none()));
  }

  boolean hasReports() {
    return !reports.isEmpty();
  }

  /** Passes the oldest outstanding report to the core. */
  void nextReport() {
    reports.remove().run();
    commit();
  }

  Progress progress(Generation generation) {
    return worlds.progress(generation);
  }

  List<WorldSnapshot> snapshot() {
    return worlds.snapshot(SnapshotFilter.all());
  }

  /** Returns the last records that an input has yielded. */
  List<WorldRecord> records() {
    return records;
  }

  private void complete(Change change) {
    Generation generation = apply(change);
    settle();
    if (!(progress(generation) instanceof Progress.Reached)) {
      throw new IllegalStateException(change + " is " + progress(generation));
    }
  }

  private Generation apply(Change change) {
    now = now.plusSeconds(1);
    ChangeReply reply = worlds.apply(Integer.toString(changes++), change, now);
    commit();
    if (reply instanceof ChangeReply.Accepted accepted) {
      return accepted.generation();
    }
    throw new IllegalStateException(change + " is " + reply);
  }

  private void addHost() {
    worlds.hosts().arrived(fleet.host(nextHost++), now);
    commit();
  }

  private void settle() {
    while (hasReports()) {
      nextReport();
    }
  }

  private void commit() {
    worlds.takeEffects(now).forEach(this::run);
    List<WorldRecord> changed = takesRecords ? worlds.takeRecords(now) : List.of();
    records = changed.isEmpty() ? records : changed;
  }

  private void run(Effect effect) {
    if (effect instanceof Effect.SpawnProcs spawn) {
      spawn.procs().stream().forEach(start -> reports.add(() -> join(start, spawn.host())));
    } else if (effect instanceof Effect.TerminateProcs end) {
      end.procs().stream()
          .forEach(
              old ->
                  reports.add(() -> worlds.procs().exited(old.proc(), old.start(), STOPPED, now)));
    } else if (effect instanceof Effect.StopHost stop) {
      HostStopResult result = HostStopResult.of(stop.host().node(), List.of());
      reports.add(() -> worlds.hosts().stopped(Optional.empty(), result, now));
      reports.add(() -> worlds.hosts().removed(stop.host().clusterNode(), now));
    }
  }

  private void join(ProcStart start, HostNode host) {
    int rank = start.proc().rank().value();
    starts[rank] = start.start();
    hosts[rank] = host;
    worlds.join(fleet.member(rank).join(start.start(), host), now);
  }
}
