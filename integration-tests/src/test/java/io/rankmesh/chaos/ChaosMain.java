package io.rankmesh.chaos;

import io.rankmesh.chaos.check.Bounds;
import io.rankmesh.chaos.check.Verdict;
import io.rankmesh.chaos.lab.Netlab;
import io.rankmesh.chaos.schedule.Schedule;
import io.rankmesh.chaos.schedule.ScheduleGenerator;
import io.rankmesh.chaos.workload.PlantedFault;
import io.rankmesh.chaos.workload.Worlds;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code mesh-chaos}: a run from the command line. */
@Command(
    name = "mesh-chaos",
    description = {
      "Runs a mesh of 3 system nodes, 4 hosts and a client in network namespaces, disturbs it by a",
      "schedule that a seed makes, and judges what became of its procs and messages.",
      "Needs root, python3, iproute2, nftables and iptables."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:passed", "1:failed", "2:no run: usage, or this machine can't"},
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
final class ChaosMain implements Callable<Integer> {
  static final int SKIPPED = ExitCode.USAGE;

  @Option(names = "--seed", description = "The same makes the same schedule; else a random one.")
  private Optional<Long> seed = Optional.empty();

  @Option(names = "--duration", description = "Seconds with faults.", defaultValue = "180")
  private int seconds;

  @Option(
      names = "--rolling",
      description = "Instead, the nodes of the control plane are restarted in turn.")
  private boolean rolling;

  @Option(
      names = "--single",
      description = "One control plane node, which is killed or cut off again and again.")
  private boolean single;

  @Option(names = "--settle", description = "Seconds until all is well.", defaultValue = "180")
  private int settle;

  @Option(
      names = "--plant",
      description = "A fault that must be found: ${COMPLETION-CANDIDATES}.",
      defaultValue = "NONE")
  private PlantedFault plant;

  @Option(names = "--config", description = "Settings (HOCON) for all nodes but the client.")
  private Optional<Path> settings = Optional.empty();

  @Option(names = "--directory", description = "Takes all files; else one in /tmp.")
  private Optional<Path> directory = Optional.empty();

  public static void main(String[] arguments) {
    CommandLine line = new CommandLine(new ChaosMain()).setCaseInsensitiveEnumValuesAllowed(true);
    System.exit(line.execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    try {
      return run(Netlab.open());
    } catch (Netlab.Missing e) {
      System.out.println("RESULT skipped: " + e.getMessage());
      return SKIPPED;
    }
  }

  private int run(Netlab netlab) throws Exception {
    long chosen = seed.orElseGet(() -> (long) new Random().nextInt(1_000_000));
    Path run = directory.isPresent() ? directory.get() : Files.createTempDirectory("mesh-chaos");
    Verdict verdict =
        new ChaosRun(
                new ChaosRun.Plan(
                    schedule(chosen, Duration.ofSeconds(seconds)),
                    Duration.ofSeconds(settle),
                    Bounds.OF_PROGRAMS,
                    plant,
                    run.toAbsolutePath(),
                    settings.map(Path::toAbsolutePath)))
            .run(netlab);
    System.out.println(verdict.text());
    String again =
        (rolling ? "--rolling" : "--seed " + chosen)
            + (single ? " --single" : "")
            + " --duration "
            + seconds;
    System.out.printf(
        "RESULT passed=%s violations=%d files=%s load=%.1f again: %s%n",
        verdict.passed(), verdict.violations().size(), run, load(), again);
    return verdict.passed() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private Schedule schedule(long chosen, Duration length) {
    if (rolling) {
      return ScheduleGenerator.rolling(length);
    }
    return single
        ? ScheduleGenerator.single(chosen, length, Worlds.RING_SIZE)
        : ScheduleGenerator.schedule(chosen, length, Worlds.RING_SIZE);
  }

  /** Returns the load per processor. On an overloaded machine, slow nodes look lost. */
  private static double load() {
    return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
  }
}
