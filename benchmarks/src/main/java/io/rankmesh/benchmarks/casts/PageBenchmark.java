package io.rankmesh.benchmarks.casts;

import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.benchmarks.casts.Way.Crowd;
import io.rankmesh.benchmarks.local.HostJvms;
import io.rankmesh.http.MeshHttp;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/**
 * Measures what an open page costs a world of 1,000 LOCAL ranks that receives casts all the time.
 * Each pair of measurements has one with the HTTP server and a reader of the page, and one without.
 * The control plane, the server, the reader and the sender run in this JVM, and the ranks in
 * another one. The result is the number of casts for a second of CPU time of both JVMs, because
 * other programs would disturb the throughput.
 *
 * <p>The first argument is the number of pairs, 20 by default.
 */
public final class PageBenchmark {
  private static final int RANKS = 1_000;
  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final int WARM_UP_PAIRS = 2;

  private final HostJvms jvms;
  private final Crowd crowd;

  private PageBenchmark(HostJvms jvms, Crowd crowd) {
    this.jvms = jvms;
    this.crowd = crowd;
  }

  /** Runs the benchmark and prints the result with the page in relation to that without it. */
  public static void main(String[] args) throws IOException {
    int pairs = args.length == 0 ? 20 : Integer.parseInt(args[0]);
    System.setProperty("mesh.http.address", "0");
    try (HostJvms jvms = HostJvms.start(1)) {
      World world =
          jvms.mesh()
              .createWorld(WorldSpec.named("crowd").shape("slot=" + RANKS).procsPerHost(RANKS))
              .toCompletableFuture()
              .join();
      ActorMesh<Member.Message> mesh =
          world.spawn("member", Member.TYPE, new Member.Params(false)).toCompletableFuture().join();
      new PageBenchmark(jvms, Crowd.of(jvms.system(), mesh)).run(pairs);
    }
    System.exit(0);
  }

  private void run(int pairs) {
    double[] ratios = new double[pairs];
    for (int i = -WARM_UP_PAIRS; i < pairs; i++) {
      boolean pageFirst = i % 2 == 0;
      double first = castsPerCpuSecond(pageFirst);
      double second = castsPerCpuSecond(!pageFirst);
      double ratio = pageFirst ? first / second : second / first;
      System.err.printf(
          Locale.ROOT,
          "%.0f and %.0f casts for a second of CPU time, ratio %.3f%n",
          first,
          second,
          ratio);
      if (i >= 0) {
        ratios[i] = ratio;
      }
    }
    Arrays.sort(ratios);
    System.out.printf(
        Locale.ROOT,
        "casts with the page in relation to those without it: median %.3f, quartiles %.3f and"
            + " %.3f, %d pairs%n",
        (ratios[(pairs - 1) / 2] + ratios[pairs / 2]) / 2,
        ratios[pairs / 4],
        ratios[pairs - 1 - pairs / 4],
        pairs);
  }

  private double castsPerCpuSecond(boolean withPage) {
    if (!withPage) {
      return castsPerCpuSecond();
    }
    try (MeshHttp server = MeshHttp.start(jvms.system());
        PageReader reader = new PageReader(server)) {
      reader.awaitRefresh();
      double result = castsPerCpuSecond();
      reader.awaitRefresh();
      return result;
    }
  }

  private double castsPerCpuSecond() {
    Duration before = jvms.cpuTime();
    long sent = Way.CAST.tickFor(crowd, WINDOW);
    return sent * 1e9 / jvms.cpuTime().minus(before).toNanos();
  }
}
