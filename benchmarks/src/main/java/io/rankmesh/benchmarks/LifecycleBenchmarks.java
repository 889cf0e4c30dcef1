package io.rankmesh.benchmarks;

import static java.util.Objects.requireNonNull;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** Measures how long a world takes to start, and to recover from failures. */
final class LifecycleBenchmarks {
  private static final int STARTS = 5;
  private static final int FAULTS = 3;
  private static final int CONTROL_PLANE_NODES = 3;

  /** Lets a restarted control plane node rejoin before the next one is stopped. */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(10);

  private LifecycleBenchmarks() {}

  static void startup(Results results, int jvms, int procs) throws Exception {
    try (MeshJvms nodes = new MeshJvms(1, 1)) {
      Mesh mesh = nodes.mesh();
      results.measure("1 JVM proc", 1, STARTS, () -> creation(mesh, onOneHost(1).withJvmProcs()));
      results.measure(
          jvms + " JVM procs", 1, STARTS, () -> creation(mesh, onOneHost(jvms).withJvmProcs()));
      results.measure(procs + " local procs", 1, STARTS, () -> creation(mesh, onOneHost(procs)));
    }
  }

  private static WorldSpec onOneHost(int procs) {
    return WorldSpec.named("startup").withShape("slot=" + procs).withProcsPerHost(procs);
  }

  private static Duration creation(Mesh mesh, WorldSpec spec) {
    CompletableFuture<World> world = new CompletableFuture<>();
    Duration creation = Results.time(() -> world.complete(mesh.createWorld(spec).join()));
    world.join().stop().join();
    return creation;
  }

  /**
   * Measures the recovery from a killed proc, host and control plane, with two hosts and a spare.
   */
  static void recovery(Results results, int jvms) throws Exception {
    try (MeshJvms nodes = new MeshJvms(CONTROL_PLANE_NODES, 3)) {
      Mesh mesh = nodes.mesh();
      EventTimes events = new EventTimes();
      mesh.events(SnapshotFilter.all(), events::record).join();
      WorldSpec spec =
          WorldSpec.named("train").withShape("host=2,slot=" + (jvms + 1) / 2).withJvmProcs();
      int restarts = 4 * FAULTS; // twice the injected faults; a busy machine may cause more
      mesh.createWorld(spec.withRespawn(restarts, Duration.ofHours(1))).join();
      kill(results, events, "proc", () -> world(mesh).procs().get(0).pid());
      kill(results, events, "host", () -> hostPid(nodes));
      for (String signal : List.of("KILL", "TERM")) {
        String title = "SIG" + signal + " to the control plane: the next one replies";
        results.measure(title, 0, FAULTS, () -> takeover(nodes, signal));
      }
    }
  }

  private static void kill(Results results, EventTimes events, String victim, Callable<Long> pid)
      throws Exception {
    List<Duration> detections = new ArrayList<>();
    List<Duration> recoveries = new ArrayList<>();
    for (int run = 0; run < results.runs(FAULTS); run++) {
      ProcessHandle process = ProcessHandle.of(pid.call()).orElseThrow();
      events.reset();
      process.destroyForcibly();
      detections.add(events.await(WorldEvent.Unhealthy.class));
      recoveries.add(events.await(WorldEvent.Live.class));
    }
    results.print(victim + " killed: world UNHEALTHY", detections);
    results.print(victim + " killed: world LIVE again", recoveries);
  }

  private static Duration takeover(MeshJvms nodes, String signal) throws Exception {
    Thread.sleep(SETTLE_TIME.toMillis());
    return nodes.forceTakeover(signal);
  }

  /** Returns the process ID of a host of the world, after making sure that there is a spare. */
  private static long hostPid(MeshJvms nodes) throws IOException {
    if (nodes.idleHosts() == 0) {
      nodes.addHosts(1);
    }
    String node = world(nodes.mesh()).hosts().get(0).node();
    return requireNonNull(
            nodes.mesh().admin().inspect(SnapshotFilter.all()).join().hosts().get(node))
        .pid();
  }

  private static WorldSnapshot world(Mesh mesh) {
    return mesh.snapshot(SnapshotFilter.all()).join().worlds().get(0);
  }
}
