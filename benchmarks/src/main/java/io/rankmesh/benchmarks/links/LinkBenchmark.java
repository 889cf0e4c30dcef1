package io.rankmesh.benchmarks.links;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures each method to send records between two JVMs and prints the results as tables. */
@Command(
    name = "links",
    description =
        "Compares methods to send records between two JVMs on this machine. Prints the throughput, the"
            + " round-trip times, the CPU time and the allocated memory.",
    sortOptions = false)
public final class LinkBenchmark implements Callable<Integer> {
  @Option(
      names = "--sizes",
      paramLabel = "BYTES",
      split = ",",
      defaultValue = "100,10000",
      description = "Sizes of a serialized record (default: ${DEFAULT-VALUE}).")
  private List<Integer> sizes;

  @Option(
      names = "--senders",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,8",
      description = "Numbers of concurrent senders (default: ${DEFAULT-VALUE}).")
  private List<Integer> senders;

  @Option(
      names = "--contestants",
      paramLabel = "METHOD",
      split = ",",
      description =
          "Methods to measure in addition to RAW_CBOR (default: all of ${COMPLETION-CANDIDATES}).")
  private Set<Contestant> contestants = EnumSet.allOf(Contestant.class);

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--quick",
      description = "Run each measurement briefly and without warm-up, to check that it works.")
  private boolean quick;

  @Option(names = "--help", usageHelp = true, description = "Show this help and exit.")
  private boolean help;

  @Spec private CommandSpec spec;

  private final Results results = new Results();
  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private final PrintStream progress = new PrintStream(System.err, true, StandardCharsets.UTF_8);

  private LinkBenchmark() {}

  /** Runs the benchmark. The exit code is 0 if all measurements succeed. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new LinkBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    if (rounds < 1) {
      throw new ParameterException(
          spec.commandLine(), "--rounds must be at least 1, was " + rounds);
    }
    List<Case> cases = cases();
    Plan plan = quick ? Plan.quick() : Plan.whole();
    int last = quick ? 1 : rounds;
    for (int round = 1; round <= last; round++) {
      for (Case sent : cases) {
        measure(sent, plan, round + "/" + last, round % 2 == 0);
      }
    }
    out.println(results.table(Column.THROUGHPUT) + "\n");
    out.println(results.table(Column.ROUND_TRIPS) + "\n");
    out.println(results.table(Column.ALLOCATIONS) + "\n");
    out.println(results.payloads());
    out.println(machine());
    return 0;
  }

  private List<Case> cases() {
    try {
      return sizes.stream()
          .flatMap(bytes -> senders.stream().map(count -> new Case(bytes, count)))
          .toList();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  /**
   * Runs one round. The first round starts with the baseline, because its throughput determines the
   * rate for the round trips. Every second round uses the reverse order.
   */
  private void measure(Case sent, Plan plan, String round, boolean isReversed) throws IOException {
    Set<Contestant> all = EnumSet.of(Results.BASE);
    all.addAll(contestants);
    List<Contestant> order = new ArrayList<>(all);
    if (isReversed) {
      Collections.reverse(order);
    }
    for (Contestant contestant : order) {
      Run run = Run.of(contestant, sent, plan, results.rate(sent));
      results.add(sent, contestant, run);
      progress.printf(Locale.ROOT, "%s %s, %s: %s%n", round, sent, contestant.title(), run);
    }
  }

  private static String machine() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    return String.format(
        Locale.ROOT,
        "%nJDK %s, %d processors, load average %.1f",
        Runtime.version(),
        system.getAvailableProcessors(),
        system.getSystemLoadAverage());
  }
}
