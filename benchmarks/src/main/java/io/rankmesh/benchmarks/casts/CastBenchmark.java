package io.rankmesh.benchmarks.casts;

import com.sun.management.OperatingSystemMXBean;
import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.benchmarks.Loopback;
import io.rankmesh.benchmarks.casts.Fanout.Targets;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures each method to send a message to many members and prints the results as a table. */
@Command(
    name = "casts",
    description =
        "Compares methods to send a message to all members of an actor mesh and to ask all of them."
            + " Prints the throughput, the CPU time of the sender's JVM and the network traffic.",
    sortOptions = false)
public final class CastBenchmark implements Callable<Integer> {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final long PATIENCE_S = 60;
  private static final int QUEUE = 300_000;

  @Option(
      names = "--members",
      paramLabel = "N",
      split = ",",
      defaultValue = "1000",
      description = "Number of members (default: ${DEFAULT-VALUE}).")
  private List<Integer> members;

  @Option(
      names = "--hosts",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of host JVMs (default: ${DEFAULT-VALUE}).")
  private int hosts;

  @Option(
      names = "--fanouts",
      paramLabel = "FANOUT",
      split = ",",
      defaultValue = "CAST,TELL,TOPIC",
      description = "Fan-outs to measure (default: ${DEFAULT-VALUE}).")
  private List<Fanout> fanouts;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Seconds per measurement and per warm-up (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(names = "--help", usageHelp = true, description = "Show this help and exit.")
  private boolean help;

  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  private CastBenchmark() {}

  /** Runs the benchmark. The exit code is 0 if all measurements succeed. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new CastBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    out.println(
        "| members | fan-out | deliveries/s | sender CPU, µs | wire, B | ask all, ms |"
            + " sender CPU per member, µs | wire per member, B |");
    out.println("|---:|---|---:|---:|---:|---:|---:|---:|");
    System.setProperty(
        HostJvms.QUEUE, Integer.toString(QUEUE)); // plain Akka drops messages if the queue is full
    try (HostJvms jvms = HostJvms.start(hosts)) {
      for (int count : members) {
        measure(jvms, count);
      }
    }
    return 0;
  }

  private void measure(HostJvms jvms, int count) throws IOException {
    WorldSpec spec =
        WorldSpec.named("casts")
            .shape("slot=" + count)
            .procsPerHost((count + hosts - 1) / hosts)
            .within(PATIENCE);
    World world = get(jvms.mesh().createWorld(spec));
    ActorMesh<Member.Message> mesh =
        get(world.spawn("member", Member.TYPE, new Member.Params(fanouts.contains(Fanout.TOPIC))));
    Targets targets = Targets.of(jvms.system(), mesh);
    for (Fanout fanout : fanouts) {
      awaitAll(fanout, targets);
      Figures ticks = ticks(fanout, targets);
      Figures asks = asks(fanout, targets);
      out.println(
          String.format(
              Locale.ROOT,
              "| %,d | %s | %,.0f | %.3f | %.1f | %,.2f | %.3f | %.1f |",
              count,
              fanout,
              ticks.perSecond() * count,
              ticks.cpuMicros() / count,
              ticks.wireBytes() / count,
              1000 / asks.perSecond(),
              asks.cpuMicros() / count,
              asks.wireBytes() / count));
    }
    get(world.stop());
  }

  /**
   * Waits until a message reaches all members. A topic finds its subscribers only after a while.
   */
  private static void awaitAll(Fanout fanout, Targets targets) {
    long counted;
    do {
      fanout.tick(targets, 0);
      counted = fanout.count(targets).completeOnTimeout(0L, PATIENCE_S, TimeUnit.SECONDS).join();
    } while (counted < targets.members().size());
  }

  private Figures ticks(Fanout fanout, Targets targets) throws IOException {
    Duration time = Duration.ofSeconds(seconds);
    fanout.tickFor(targets, time);
    Figures before = Figures.now();
    long sent = fanout.tickFor(targets, time);
    return Figures.now().since(before, sent);
  }

  private Figures asks(Fanout fanout, Targets targets) throws IOException {
    askFor(fanout, targets);
    Figures before = Figures.now();
    long asked = askFor(fanout, targets);
    return Figures.now().since(before, asked);
  }

  private long askFor(Fanout fanout, Targets targets) {
    long until = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    long asked = 0;
    while (System.nanoTime() < until) {
      fanout.count(targets).join();
      asked++;
    }
    return asked;
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /**
   * The resources that were used up to a point in time, or in a number of rounds.
   *
   * @param cpuNanos CPU time of this JVM
   * @param loopback number of bytes that all processes have sent on the loopback device
   */
  private record Figures(long nanos, long cpuNanos, long loopback, long rounds) {
    static Figures now() throws IOException {
      OperatingSystemMXBean system =
          (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
      return new Figures(System.nanoTime(), system.getProcessCpuTime(), Loopback.bytes(), 0);
    }

    Figures since(Figures start, long done) {
      return new Figures(
          nanos - start.nanos, cpuNanos - start.cpuNanos, loopback - start.loopback, done);
    }

    double perSecond() {
      return rounds * 1e9 / nanos;
    }

    double cpuMicros() {
      return cpuNanos / 1e3 / rounds;
    }

    double wireBytes() {
      return (double) loopback / rounds;
    }
  }
}
