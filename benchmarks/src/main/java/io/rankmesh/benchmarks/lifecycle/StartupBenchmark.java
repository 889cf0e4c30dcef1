package io.rankmesh.benchmarks.lifecycle;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the time from {@code createWorld} until the world is LIVE. */
@Command(
    name = "startup",
    description = "Measures the time to create a world on a running mesh with one host.")
public final class StartupBenchmark implements Callable<Integer> {
  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of measurements per world (default: ${DEFAULT-VALUE}).")
  private int runs;

  @Option(names = "--help", usageHelp = true, description = "Show this help and exit.")
  private boolean help;

  private int worlds;

  private StartupBenchmark() {}

  /** Runs the benchmark. The exit code is 0 if all measurements succeed. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new StartupBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    try (MeshJvms jvms = new MeshJvms(1, 1)) {
      System.out.println(Samples.HEADER);
      measure(jvms.mesh(), "1 JVM proc", 1, WorldSpec::jvm);
      measure(jvms.mesh(), "4 JVM procs", 4, WorldSpec::jvm);
      measure(jvms.mesh(), "1,000 local procs", 1000, WorldSpec::local);
    }
    return 0;
  }

  private WorldSpec newWorld(int count) {
    return WorldSpec.named("startup-" + worlds++).shape("slot=" + count).procsPerHost(count);
  }

  private void measure(Mesh mesh, String title, int ranks, UnaryOperator<WorldSpec> procs) {
    createAndStop(
        mesh, procs.apply(newWorld(ranks))); // warms up the client, the control plane and the host
    Samples samples = new Samples(title);
    for (int run = 0; run < runs; run++) {
      samples.add(createAndStop(mesh, procs.apply(newWorld(ranks))));
    }
    System.out.println(samples.row());
  }

  /** Returns the duration of the creation. */
  private static Duration createAndStop(Mesh mesh, WorldSpec spec) {
    long start = System.nanoTime();
    World world = mesh.createWorld(spec).join();
    Duration creation = Duration.ofNanos(System.nanoTime() - start);
    world.stop().join();
    return creation;
  }
}
