package io.rankmesh.benchmarks.scale;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.Limits;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A control plane's core with one world. The messages of a {@link Fleet} make the world LIVE and
 * evict it. Each step checks its result, so that a benchmark can't measure a step without effect.
 */
final class LiveWorld {
  static final Instant NOW = Instant.parse("2026-11-21T12:00:00Z");
  static final Limits LIMITS =
      new Limits(
          Duration.ofSeconds(6),
          Duration.ofMinutes(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(1),
          2_000,
          Duration.ofHours(1),
          Duration.ofSeconds(55));

  private final Fleet fleet;
  private final Worlds worlds = new Worlds(new Epoch(1), LIMITS);
  private final long[] starts;
  private final Set<Deadline> deadlines = new HashSet<>();
  private boolean live;

  LiveWorld(Fleet fleet) {
    this.fleet = fleet;
    this.starts = new long[fleet.size()];
  }

  /** Registers the hosts, creates the world and lets its procs join. */
  static LiveWorld of(Fleet fleet) {
    LiveWorld world = new LiveWorld(fleet);
    world.hostsArrive();
    world.create();
    world.procsJoin();
    return world;
  }

  /** Returns the core, for example to measure its memory. */
  Worlds core() {
    return worlds;
  }

  void hostsArrive() {
    fleet
        .hosts()
        .forEach(
            host -> {
              worlds.hosts().arrived(host, NOW);
              heed();
            });
  }

  static WorldRequest request(Fleet fleet, Recovery recovery) {
    return new WorldRequest(
        "benchmark",
        fleet.world(),
        Shape.of(fleet.size()),
        Fleet.PROCS_PER_HOST,
        new Environment.Jvm(List.of()),
        Labels.none(),
        Labels.none(),
        recovery,
        ProcLifecycle.MANAGED_BY_SYSTEM,
        Duration.ofSeconds(30),
        Optional.empty());
  }

  void create() {
    worlds.upsert(request(fleet, new Recovery.Evict()), NOW);
    heed();
  }

  void procsJoin() {
    for (int rank : fleet.joinOrder()) {
      worlds.join(fleet.members().get(rank).join(starts[rank]), NOW);
      heed();
    }
    require(live, "the world is not LIVE after all its procs have joined");
  }

  void loseSightOf(int rank) {
    worlds.hosts().unreachable(fleet.members().get(rank).clusterNode(), NOW);
    heed();
    require(!live, "the world is LIVE with an unreachable proc");
  }

  void seeAgain(int rank) {
    worlds.hosts().reachable(fleet.members().get(rank).clusterNode(), NOW);
    heed();
    require(live, "the world is not LIVE with all its procs reachable");
  }

  /** Removes a host from the cluster. Its JVM procs continue to run. */
  List<Effect> loseHost(int index) {
    worlds.hosts().removed(Fleet.clusterNode(fleet.hosts().get(index)), NOW);
    return worlds.takeEffects(NOW);
  }

  List<WorldSnapshot> snapshot(SnapshotFilter filter) {
    return worlds.snapshot(filter);
  }

  /** Evicts the world. A proc stays unreachable, and no proc replies to the request to stop. */
  void evict() {
    loseSightOf(0);
    passes(new Deadline.Eviction(fleet.world()));
    passes(new Deadline.StopTimeout(fleet.world()));
  }

  void requireNothingLeft() {
    require(worlds.snapshot(SnapshotFilter.all()).isEmpty(), "a world is left");
    require(
        worlds.supervision(fleet.world()) instanceof WorldSupervisionReply.NotSupervised,
        "the evicted world is still supervised");
    require(
        fleet.members().stream().allMatch(member -> worlds.lookup(member.proc()).isEmpty()),
        "a proc of the evicted world still has an address");
  }

  private void passes(Deadline deadline) {
    require(deadlines.remove(deadline), "nobody waits for " + deadline);
    worlds.deadlineExpired(deadline, NOW);
    heed();
  }

  private void heed() {
    for (Effect effect : worlds.takeEffects(NOW)) {
      if (effect instanceof Effect.SpawnProcs spawn) {
        for (ProcStart start : spawn.procs().stream().toList()) {
          starts[start.proc().rank().value()] = start.start();
        }
      } else if (effect instanceof Effect.Publish publish) {
        heed(publish.event());
      } else if (effect instanceof Effect.StartDeadline start) {
        deadlines.add(start.deadline());
      } else if (effect instanceof Effect.CancelDeadline cancel) {
        deadlines.remove(cancel.deadline());
      }
    }
  }

  private void heed(WorldEvent.Change event) {
    if (event instanceof WorldEvent.Live) {
      live = true;
    } else if (event instanceof WorldEvent.Unhealthy || event instanceof WorldEvent.Stopped) {
      live = false;
    }
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }
}
