package io.rankmesh.benchmarks;

import static io.rankmesh.benchmarks.Results.require;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.Limits;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldUid;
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
  private static final Instant NOW = Instant.parse("2026-11-21T12:00:00Z");
  static final Limits LIMITS =
      new Limits(
          Duration.ofSeconds(6),
          Duration.ofMinutes(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(10),
          2_000,
          Duration.ofHours(1),
          Duration.ofSeconds(55),
          Duration.ofMinutes(10),
          Duration.ofSeconds(75),
          Duration.ofMinutes(10));

  private final Fleet fleet;
  private final Worlds worlds = new Worlds(new Epoch(1), LIMITS);
  private final long[] incarnations;
  private final Set<Deadline> deadlines = new HashSet<>();
  private final WorldCache subscriber = new WorldCache();
  private boolean live;

  LiveWorld(Fleet fleet) {
    this.fleet = fleet;
    this.incarnations = new long[fleet.size()];
  }

  static LiveWorld of(Fleet fleet) {
    LiveWorld world = new LiveWorld(fleet);
    world.start();
    return world;
  }

  /** Returns the core, for example to measure its memory. */
  Worlds core() {
    return worlds;
  }

  /** Registers the hosts, creates the world and lets its procs join. */
  void start() {
    for (HostNode host : fleet.hosts()) {
      worlds.hosts().reported(host, List.of(), NOW);
      heed();
    }
    worlds.upsert(request(), NOW);
    heed();
    for (int rank : fleet.joinOrder()) {
      worlds.join(fleet.members().get(rank).join(incarnations[rank]), NOW);
      heed();
    }
    require(live, "the world is not LIVE after all its procs have joined");
  }

  private WorldRequest request() {
    return new WorldRequest(
        WorldUid.random(),
        fleet.world(),
        Shape.of(fleet.size()),
        Fleet.PROCS_PER_HOST,
        new Environment.Jvm(List.of()),
        Labels.none(),
        Labels.none(),
        new Recovery.Evict(),
        ProcLifecycle.MANAGED_BY_SYSTEM,
        Duration.ofSeconds(30),
        Optional.empty());
  }

  private void loseSightOf(int rank) {
    worlds.hosts().unreachable(fleet.members().get(rank).clusterNode(), NOW);
    heed();
    require(!live, "the world is LIVE with an unreachable proc");
  }

  /** Makes a proc unreachable and reachable again. These are two health changes. */
  void flap(int rank) {
    loseSightOf(rank);
    worlds.hosts().reachable(fleet.members().get(rank).clusterNode(), NOW);
    heed();
    require(live, "the world is not LIVE with all its procs reachable");
  }

  /** Removes a host from the cluster. Its JVM procs continue to run. */
  void lose(HostNode host) {
    worlds.hosts().removed(host.clusterNode(), NOW);
    heed();
  }

  void snapshot() {
    int procs = worlds.snapshot(SnapshotFilter.all()).get(0).procs().size();
    require(procs == fleet.size(), "the snapshot lacks procs");
  }

  /** Evicts the world. A proc is lost, and no proc replies to the request to stop. */
  void evict() {
    worlds.hosts().removed(fleet.members().get(0).clusterNode(), NOW);
    heed();
    passes(new Deadline.Eviction(fleet.world()));
    passes(new Deadline.StopTimeout(fleet.world()));
    require(worlds.snapshot(SnapshotFilter.all()).isEmpty(), "the evicted world is left");
  }

  private void passes(Deadline deadline) {
    require(deadlines.remove(deadline), "nobody waits for " + deadline);
    worlds.deadlineExpired(deadline, NOW);
    heed();
  }

  private void heed() {
    for (Effect effect : worlds.takeEffects(NOW)) {
      switch (effect) {
        case Effect.SpawnProcs spawn -> {
          for (ProcIncarnation proc : spawn.procs().stream().toList()) {
            incarnations[proc.id().rank().value()] = proc.incarnation();
          }
        }
        case Effect.Publish publish ->
            subscriber.apply(publish.delta()).changes().forEach(this::heed);
        case Effect.StartDeadline start -> deadlines.add(start.deadline());
        case Effect.CancelDeadline cancel -> deadlines.remove(cancel.deadline());
        default -> {}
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
}
