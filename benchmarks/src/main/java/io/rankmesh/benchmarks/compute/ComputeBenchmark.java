package io.rankmesh.benchmarks.compute;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.benchmarks.Loopback;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import io.rankmesh.compute.TaskResult;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Computes on JVM procs. It is an application for {@code mesh run}. */
@Command(
    name = "compute",
    description = {
      "Measures allReduce of floats on JVM procs, its traffic, and map.",
      "The traffic is that of the loopback interface, so it requires Linux and an idle machine."
    },
    sortOptions = false)
public final class ComputeBenchmark implements Callable<Integer> {
  private static final int LARGE = 6_250_000;

  /** The groups of measurements. */
  private enum Part {
    MAP,
    ALLREDUCE,
    TRAFFIC
  }

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      defaultValue = "MAP,ALLREDUCE,TRAFFIC",
      description = "Measurements to run (default: ${DEFAULT-VALUE}).")
  private List<Part> parts;

  @Option(
      names = "--ranks",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of ranks (default: ${DEFAULT-VALUE}).")
  private int ranks;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "An option for the JVMs of the ranks; can be repeated.")
  private String[] jvmOptions = {};

  @Option(names = "--help", usageHelp = true, description = "Show this help and exit.")
  private boolean help;

  private ComputeBenchmark() {}

  /** Runs the benchmark. The exit code is 0 if all measurements succeed. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new ComputeBenchmark()).execute(args));
  }

  @Override
  public Integer call() {
    try (Mesh mesh = Mesh.connect()) {
      World world =
          mesh.createWorld(WorldSpec.named("compute").shape("slot=" + ranks).jvm(jvmOptions))
              .join();
      Compute compute = Compute.on(world);
      System.out.println("| measurement | result |\n|---|---:|");
      if (parts.contains(Part.MAP)) {
        row("map of 5,000 trivial tasks, cold", "%.0f per second", taskRate(compute, 5000));
        row("map of 100,000 trivial tasks", "%.0f per second", taskRate(compute, 100_000));
        row("map of 5,000 trivial tasks, warm", "%.0f per second", taskRate(compute, 5000));
      }
      if (parts.contains(Part.ALLREDUCE)) {
        row("allReduce of 8 B", "%.2f ms", medianMillis(compute, 2, 30_000));
        row("allReduce of 100 kB", "%.2f ms", medianMillis(compute, 25_000, 3000));
        row("allReduce of 25 MB", "%.0f ms", medianMillis(compute, LARGE, 40));
      }
      if (parts.contains(Part.TRAFFIC)) {
        double perRank = (double) compute.run(ComputeBenchmark::traffic).join().get(0) / ranks;
        row("bytes on the wire per rank and byte of 25 MB", "%.2f", perRank / LARGE / Float.BYTES);
      }
      world.stop().join();
    }
    return 0;
  }

  /** Includes the start of the workers. */
  private static double taskRate(Compute compute, int tasks) {
    List<Integer> items = IntStream.range(0, tasks).boxed().toList();
    long start = System.nanoTime();
    List<TaskResult<Integer>> results = compute.map(items, item -> item).join();
    long nanos = System.nanoTime() - start;
    if (!results.stream().map(TaskResult::orThrow).toList().equals(items)) {
      throw new IllegalStateException("the results are not the items");
    }
    return tasks * 1e9 / nanos;
  }

  private static double medianMillis(Compute compute, int length, int calls) {
    return compute.run(rank -> medianMillis(rank, length, calls)).join().get(0);
  }

  /** The first half of the calls warms up the JVMs. */
  private static double medianMillis(RankContext rank, int length, int calls) {
    float[] array = new float[length];
    long[] nanos = new long[calls];
    for (int call = 0; call < calls; call++) {
      Arrays.fill(array, rank.index());
      long start = System.nanoTime();
      rank.allReduce(array, Op.SUM);
      nanos[call] = System.nanoTime() - start;
      float expected = rank.size() * (rank.size() - 1) / 2f;
      if (array[0] != expected || array[length - 1] != expected) {
        throw new IllegalStateException("the sum is not " + expected);
      }
    }
    Arrays.sort(nanos, calls / 2, calls);
    return nanos[calls * 3 / 4] / 1e6;
  }

  private static long traffic(RankContext rank) throws IOException {
    float[] array = new float[LARGE];
    long before = Loopback.bytes();
    rank.allReduce(array, Op.SUM);
    rank.barrier();
    return Loopback.bytes() - before;
  }

  private static void row(String measurement, String format, Object... result) {
    System.out.printf("| %s | %s |%n", measurement, String.format(Locale.ROOT, format, result));
  }
}
