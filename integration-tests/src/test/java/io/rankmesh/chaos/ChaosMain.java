package io.rankmesh.chaos;

import io.rankmesh.chaos.check.Bounds;
import io.rankmesh.chaos.check.Verdict;
import io.rankmesh.chaos.lab.Netlab;
import io.rankmesh.chaos.lab.NodeSettings;
import io.rankmesh.chaos.schedule.Fault;
import io.rankmesh.chaos.schedule.Schedule;
import io.rankmesh.chaos.schedule.ScheduleGenerator;
import io.rankmesh.chaos.workload.PlantedFault;
import io.rankmesh.chaos.workload.Worlds;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code mesh-chaos}: a run from the command line. */
@Command(
    name = "mesh-chaos",
    description = {
      "Runs 3 control plane nodes, 4 hosts and a client in network namespaces, injects faults on a"
          + " seeded schedule, and checks the guarantees for procs, messages and jobs.",
      "Faults that must not end any work come first, one at a time.",
      "Requires root, python3, iproute2, nftables and iptables."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:passed", "1:failed", "2:invalid usage, or a prerequisite is missing"},
    mixinStandardHelpOptions = true)
final class ChaosMain implements Callable<Integer> {
  static final int SKIPPED = ExitCode.USAGE;

  /** The default of the long times, as a multiple of the tolerated silence. */
  private static final int SILENCES = 15;

  @Option(names = "--seed", description = "Seed of the schedule. Default: random.")
  private Optional<Long> seed = Optional.empty();

  @Option(
      names = "--silence",
      description =
          "mesh.tolerated-silence in seconds, which scales all faults. Default: ${DEFAULT-VALUE}."
              + " A mesh has 75 by default.",
      defaultValue = "12")
  private int silenceSeconds;

  @Option(
      names = "--duration",
      description =
          "Seconds during which faults overlap. Default: " + SILENCES + " times --silence.")
  private Optional<Integer> seconds = Optional.empty();

  @Option(names = "--rolling", description = "Run a rolling restart of the control plane instead.")
  private boolean rolling;

  @Option(
      names = "--single",
      description = "Use one control plane node, and repeatedly kill or isolate it.")
  private boolean single;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "KIND",
      completionCandidates = Kinds.class,
      description = "Keep only these faults of the schedule: ${COMPLETION-CANDIDATES}.")
  private List<String> kinds = List.of();

  @Option(
      names = "--settle",
      description =
          "Seconds that the mesh has to recover. Default: " + SILENCES + " times --silence.")
  private Optional<Integer> settle = Optional.empty();

  @Option(
      names = "--plant",
      description = "Inject a violation that the checker must find: ${COMPLETION-CANDIDATES}.",
      defaultValue = "NONE")
  private PlantedFault plant;

  @Option(names = "--config", description = "Settings (HOCON) for all nodes but the client.")
  private Optional<Path> settings = Optional.empty();

  @Option(
      names = "--directory",
      description = "Directory for logs and results. Default: a temporary one.")
  private Optional<Path> directory = Optional.empty();

  /** The names of the kinds of faults. */
  static final class Kinds implements Iterable<String> {
    static final List<String> ALL =
        Stream.of(Fault.class.getPermittedSubclasses()).map(Class::getSimpleName).toList();

    @Override
    public Iterator<String> iterator() {
      return ALL.iterator();
    }
  }

  public static void main(String[] arguments) {
    CommandLine line = new CommandLine(new ChaosMain()).setCaseInsensitiveEnumValuesAllowed(true);
    System.exit(line.execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (!Kinds.ALL.containsAll(kinds)) {
      System.err.println("--faults must be among " + Kinds.ALL + ", was " + kinds);
      return ExitCode.USAGE;
    }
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
    Duration silence = Duration.ofSeconds(silenceSeconds);
    Duration length = Duration.ofSeconds(seconds.orElse(SILENCES * silenceSeconds));
    Verdict verdict =
        new ChaosRun(
                new ChaosRun.Plan(
                    schedule(chosen, length, silence).only(this::isWanted),
                    Duration.ofSeconds(settle.orElse(SILENCES * silenceSeconds)),
                    Bounds.of(silence),
                    plant,
                    run.toAbsolutePath(),
                    new NodeSettings(silence, settings.map(Path::toAbsolutePath))))
            .run(netlab);
    System.out.println(verdict.text());
    String again =
        (rolling ? "--rolling" : "--seed " + chosen)
            + (single ? " --single" : "")
            + (kinds.isEmpty() ? "" : " --faults " + String.join(",", kinds))
            + " --duration "
            + length.toSeconds()
            + " --silence "
            + silenceSeconds;
    System.out.printf(
        "RESULT passed=%s violations=%d files=%s load=%.1f again: %s%n",
        verdict.passed(), verdict.violations().size(), run, load(), again);
    return verdict.passed() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private boolean isWanted(Fault fault) {
    return kinds.isEmpty() || kinds.contains(fault.getClass().getSimpleName());
  }

  private Schedule schedule(long chosen, Duration length, Duration silence) {
    if (rolling) {
      return ScheduleGenerator.rolling(length);
    }
    return single
        ? ScheduleGenerator.single(chosen, length, silence, Worlds.RING_SIZE)
        : ScheduleGenerator.schedule(chosen, length, silence, Worlds.RING_SIZE);
  }

  /** Returns the load per processor. On an overloaded machine, slow nodes look lost. */
  private static double load() {
    return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
  }
}
