package io.rankmesh.benchmarks.lifecycle;

import io.rankmesh.Mesh;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures failure detection, recovery and takeover on a mesh with one world. */
@Command(
    name = "faults",
    description =
        "Kills procs, hosts and control plane nodes, and measures the time until the mesh has"
            + " detected each failure and recovered from it.")
public final class FaultBenchmark implements Callable<Integer> {
  private static final int CONTROL_PLANE_NODES = 3;

  /** Two for the world, and a spare. */
  private static final int HOSTS = 3;

  /** Lets a restarted control plane node rejoin before the next one is stopped. */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(10);

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of measurements per fault (default: ${DEFAULT-VALUE}).")
  private int runs;

  @Option(names = "--help", usageHelp = true, description = "Show this help and exit.")
  private boolean help;

  private final EventTimes events = new EventTimes();

  private FaultBenchmark() {}

  /** Runs the benchmark. The exit code is 0 if all measurements succeed. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new FaultBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    try (MeshJvms jvms = new MeshJvms(CONTROL_PLANE_NODES, HOSTS)) {
      Mesh mesh = jvms.mesh();
      mesh.events(SnapshotFilter.all(), events::record).join();
      WorldSpec spec = WorldSpec.named("train").shape("host=2,slot=2").jvm();
      int restarts = 4 * runs; // twice the planned ones, because a busy machine may cause more
      mesh.createWorld(spec.respawn(restarts, Duration.ofHours(1))).join();
      System.out.println(Samples.HEADER);
      measureRecovery("proc killed", () -> world(mesh).procs().get(0).pid());
      measureRecovery("host killed", () -> hostPid(jvms));
      measureTakeover(jvms, "KILL");
      measureTakeover(jvms, "TERM");
    }
    return 0;
  }

  private void measureRecovery(String fault, Callable<Long> victim) throws Exception {
    Samples detection = new Samples(fault + ": world UNHEALTHY");
    Samples recovery = new Samples(fault + ": world LIVE again");
    for (int run = 0; run < runs; run++) {
      ProcessHandle process = ProcessHandle.of(victim.call()).orElseThrow();
      events.reset();
      process.destroyForcibly();
      detection.add(events.await(WorldEvent.Unhealthy.class));
      recovery.add(events.await(WorldEvent.Live.class));
    }
    System.out.println(detection.row());
    System.out.println(recovery.row());
  }

  private void measureTakeover(MeshJvms jvms, String signal) throws Exception {
    Samples takeover = new Samples("SIG" + signal + " to the control plane: the next one replies");
    for (int run = 0; run < runs; run++) {
      Thread.sleep(SETTLE_TIME.toMillis());
      takeover.add(jvms.forceTakeover(signal));
    }
    System.out.println(takeover.row());
  }

  /** Returns the process ID of a host of the world, after making sure that there is a spare. */
  private static long hostPid(MeshJvms jvms) throws Exception {
    if (jvms.idleHosts() == 0) {
      jvms.addHosts(1);
    }
    String node = world(jvms.mesh()).hosts().get(0).node();
    return jvms.mesh().admin().inspect(SnapshotFilter.all()).join().hosts().get(node).pid();
  }

  private static WorldSnapshot world(Mesh mesh) {
    return mesh.snapshot(SnapshotFilter.all()).join().worlds().get(0);
  }
}
