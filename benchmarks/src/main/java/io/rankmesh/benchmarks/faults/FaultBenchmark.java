package io.rankmesh.benchmarks.faults;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Kills a proc, a host and the control plane of a mesh, one after another. Prints the time until
 * the world is reported as unhealthy, is LIVE again or is evicted.
 *
 * <p>The arguments are JVM options for all nodes, for example {@code
 * -Dakka.cluster.split-brain-resolver.stable-after=2s}.
 */
public final class FaultBenchmark {
  private static final WorldId TRAIN = new WorldId("train");
  private static final WorldId DOOMED = new WorldId("doomed");
  private static final int SYSTEMS = 3;
  private static final int HOSTS = 3;
  private static final long PATIENCE_S = 180;

  private final MeshJvms jvms;
  private final Moments moments = new Moments();

  private FaultBenchmark(MeshJvms jvms) {
    this.jvms = jvms;
  }

  /** Runs the benchmark and prints the results as a table. */
  public static void main(String[] args) throws Exception {
    try (MeshJvms jvms = new MeshJvms(SYSTEMS, HOSTS, List.of(args))) {
      new FaultBenchmark(jvms).run();
    }
    System.exit(0);
  }

  private void run() throws Exception {
    jvms.mesh().events(SnapshotFilter.all(), moments::on).join();
    create(
        WorldSpec.named(TRAIN.toString())
            .shape("host=2,slot=2")
            .jvm()
            .respawn(10, Duration.ofMinutes(5)));
    System.out.println("| killed | unhealthy, s | LIVE again, s | given up, s |");
    System.out.println("|---|---:|---:|---:|");
    for (int i = 0; i < 3; i++) {
      killsAProc();
    }
    killsAHost();
    jvms.addHosts(1);
    killsTheControlPlane();
    create(WorldSpec.named(DOOMED.toString()).shape("slot=2").jvm());
    killsAProcOfAWorldThatIsGivenUp();
  }

  private World create(WorldSpec spec) throws Exception {
    return jvms.mesh().createWorld(spec).toCompletableFuture().get(PATIENCE_S, TimeUnit.SECONDS);
  }

  private void killsAProc() throws Exception {
    long start = moments.begin();
    kill(procs(TRAIN).get(3).pid());
    print(
        "a proc",
        seconds(start, moments.unhealthy(TRAIN)),
        seconds(start, moments.live(TRAIN)),
        "");
  }

  private void killsAHost() throws Exception {
    WorldSnapshot world = snapshot(TRAIN);
    String node = world.hosts().get(1).node();
    long pid =
        jvms.mesh()
            .admin()
            .inspect(SnapshotFilter.all())
            .toCompletableFuture()
            .get(PATIENCE_S, TimeUnit.SECONDS)
            .hosts()
            .get(node)
            .pid();
    long start = moments.begin();
    kill(pid);
    print(
        "a host",
        seconds(start, moments.unhealthy(TRAIN)),
        seconds(start, moments.live(TRAIN)),
        "");
  }

  private void killsTheControlPlane() throws Exception {
    long ns = jvms.moveControlPlane("KILL");
    print("the control plane, until a snapshot is answered", "", seconds(0, ns), "");
  }

  private void killsAProcOfAWorldThatIsGivenUp() throws Exception {
    long start = moments.begin();
    kill(procs(DOOMED).get(0).pid());
    print(
        "a proc, no recovery",
        seconds(start, moments.unhealthy(DOOMED)),
        "",
        seconds(start, moments.evicted(DOOMED)));
  }

  private List<ProcInfo> procs(WorldId world) throws Exception {
    return snapshot(world).procs();
  }

  private WorldSnapshot snapshot(WorldId world)
      throws InterruptedException, ExecutionException, TimeoutException {
    return jvms.mesh()
        .snapshot(SnapshotFilter.world(world))
        .toCompletableFuture()
        .get(PATIENCE_S, TimeUnit.SECONDS)
        .worlds()
        .get(0);
  }

  private static void kill(long pid) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-9", String.valueOf(pid)).start().waitFor();
  }

  private static String seconds(long start, long end) {
    return String.format(Locale.ROOT, "%.2f", (end - start) / 1e9);
  }

  private static void print(String what, String unhealthy, String live, String evicted) {
    System.out.println("| " + String.join(" | ", what, unhealthy, live, evicted) + " |");
  }
}
