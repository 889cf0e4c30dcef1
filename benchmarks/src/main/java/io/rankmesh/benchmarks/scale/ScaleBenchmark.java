package io.rankmesh.benchmarks.scale;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.openjdk.jmh.runner.RunnerException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs all benchmarks of this package and prints the results as a table. */
@Command(
    name = "scale",
    description = "Measures the control plane's core in worlds with many procs and prints a table.",
    sortOptions = false)
public final class ScaleBenchmark implements Callable<Integer> {
  private static final int STEP = 1_000;

  @Option(
      names = "--procs",
      split = ",",
      paramLabel = "N",
      defaultValue = "1000,10000,100000",
      description = "Sizes of the world, multiples of 1000, ascending (default: ${DEFAULT-VALUE}).")
  private List<Integer> sizes = new ArrayList<>();

  @Option(
      names = "--quick",
      description = "Run each measurement briefly and without warm-up, to check that it works.")
  private boolean quick;

  @Option(
      names = "--events",
      description = "Measure the cost per event of respawns, moves and drains instead.")
  private boolean events;

  @Option(names = "--help", usageHelp = true, description = "Show this help and exit.")
  private boolean help;

  @Spec private CommandSpec spec;

  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  private ScaleBenchmark() {}

  /** Runs the benchmark. The exit code is 0 if all measurements succeed. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new ScaleBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws RunnerException {
    if (sizes.stream().anyMatch(size -> size < STEP || size % STEP != 0)) {
      throw new ParameterException(
          spec.commandLine(), "--procs must be multiples of " + STEP + ", were " + sizes);
    }
    List<String> rows = new ArrayList<>();
    for (Operation operation : events ? Operation.events() : Operation.ofWorlds()) {
      rows.add(operation.row(measure(operation)));
    }
    out.println();
    out.println(header());
    out.println("|---|" + "---:|".repeat(sizes.size() + 1));
    rows.forEach(out::println);
    out.println(machine());
    return 0;
  }

  private List<Figure> measure(Operation operation) throws RunnerException {
    List<Figure> figures = new ArrayList<>();
    for (int procs : sizes) {
      Figure figure = operation.measurement().result(procs, quick);
      figures.add(figure);
      out.printf(
          Locale.ROOT,
          "%,7d procs: %s, %s: %s%n",
          procs,
          operation.name(),
          operation.unit(),
          figure);
    }
    return figures;
  }

  /**
   * Describes the machine. If the load average exceeds the number of processors, the elapsed times
   * are too long by about this factor.
   */
  private static String machine() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    return String.format(
        Locale.ROOT,
        "%nJDK %s, %d processors, load average %.1f",
        Runtime.version(),
        system.getAvailableProcessors(),
        system.getSystemLoadAverage());
  }

  private String header() {
    return sizes.stream()
        .map(size -> String.format(Locale.ROOT, " %,d procs |", size))
        .collect(Collectors.joining("", "| operation |", " ratio |"));
  }
}
