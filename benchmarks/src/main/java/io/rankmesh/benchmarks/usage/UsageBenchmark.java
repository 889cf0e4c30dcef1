package io.rankmesh.benchmarks.usage;

import akka.actor.ActorRef;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.http.MeshHttp;
import io.rankmesh.internal.recorder.Recorder;
import io.rankmesh.topology.SliceName;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares short windows of one run, because separate runs differ by far more than sampling costs.
 * The recorder's timer is off, and the benchmark sends its message at the start of a window
 * instead. What such a window loses is what the job loses in each sample interval.
 */
@Command(
    name = "usage",
    description = {
      "Measures what sampling at the default interval costs a busy job, and what an open page adds.",
      "Windows without a sample, with one, and with one and a refresh of the page alternate at"
          + " random. The CPU time is that of all processes after the job, when they are idle."
          + " Work between samples is part of the last column only. Intervals have 95%% confidence."
    },
    sortOptions = false)
public final class UsageBenchmark implements Callable<Integer> {
  private static final String INTERVAL = "mesh.history.sample-interval";

  /** The page's server reads the stacks this often. */
  private static final Duration STACKS_INTERVAL = Duration.ofSeconds(30);

  private enum Load {
    OFF,
    SAMPLE,
    PAGE
  }

  /** How fast a counter has increased in a window. */
  private record Window(double perSecond, double seconds) {}

  @Option(
      names = "--jobs",
      paramLabel = "JOB",
      split = ",",
      defaultValue = "ALLREDUCE,CASTS,PROGRAM",
      description = "Jobs to run (default: ${DEFAULT-VALUE}).")
  private List<BusyJob> jobs;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "56",
      description =
          "Time to measure each job; the warm-up and the CPU time take a quarter of it each"
              + " (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--window",
      paramLabel = "MS",
      defaultValue = "250",
      description =
          "Length of a window; must exceed the duration of a sample (default: ${DEFAULT-VALUE}).")
  private int windowMillis;

  @Option(names = "--help", usageHelp = true, description = "Show this help and exit.")
  private boolean help;

  private final Duration interval = ConfigFactory.load().getDuration(INTERVAL);
  private final HttpClient browser = HttpClient.newHttpClient();
  private Mesh mesh;
  private MeshHttp http;
  private long refreshes;

  private UsageBenchmark() {}

  /** Runs the benchmark. The exit code is 0 if all measurements succeed. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new UsageBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    System.setProperty(INTERVAL, "off");
    System.setProperty("mesh.http.address", "0");
    ConfigFactory.invalidateCaches();
    try (Mesh connected = Mesh.connect();
        MeshHttp server = MeshHttp.start(connected)) {
      mesh = connected;
      http = server;
      System.out.println(
          "| job | pairs | throughput, % | with the page | CPU, % of a core | with the page"
              + " | CPU of the idle mesh |\n|---|---:|---:|---:|---:|---:|---:|");
      for (BusyJob job : jobs) {
        Path file = Files.createTempFile("mesh-benchmark", ".steps");
        file.toFile().deleteOnExit();
        System.out.println(measure(job, file.toString()));
      }
    }
    return 0;
  }

  private String measure(BusyJob job, String file) throws Exception {
    Steps steps = new Steps(file);
    WorldSpec named = WorldSpec.named(job.name().toLowerCase(Locale.ROOT));
    World world = mesh.createWorld(job.world(named, file)).join();
    FutureTask<World> work =
        new FutureTask<>(
            () -> {
              job.run(world, file);
              return world;
            });
    new Thread(work, job.name()).start();
    compare(world, steps::count, seconds / 4);
    List<Map<Load, Window>> busy = compare(world, steps::count, seconds);
    steps.stop();
    work.get();
    List<Map<Load, Window>> idle = compare(world, cpuNanos(), seconds / 4);
    if (mesh.admin().usage(world.id(), Optional.empty()).join().ranks().isEmpty()) {
      throw new IllegalStateException(world.id() + " was not sampled");
    }
    world.stop().join();
    return String.format(
        Locale.ROOT,
        "| %s | %d | %s | %s | %s | %s | %.1f |",
        job.text,
        busy.size(),
        change(busy, Load.SAMPLE, baseline(busy)),
        change(busy, Load.PAGE, baseline(busy)),
        change(idle, Load.SAMPLE, 1e9),
        change(idle, Load.PAGE, 1e9),
        100 * baseline(idle) / 1e9);
  }

  /** Returns blocks with one window of each load. The random order cancels drift and rhythms. */
  private List<Map<Load, Window>> compare(World world, LongSupplier counter, int limitSeconds)
      throws Exception {
    List<Map<Load, Window>> blocks = new ArrayList<>();
    List<Load> order = Arrays.asList(Load.values());
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(limitSeconds);
    while (System.nanoTime() < end) {
      Collections.shuffle(order);
      Map<Load, Window> block = new EnumMap<>(Load.class);
      for (Load load : order) {
        block.put(load, window(world, load, counter));
      }
      blocks.add(block);
    }
    return blocks;
  }

  private Window window(World world, Load load, LongSupplier counter) throws Exception {
    Duration length = Duration.ofMillis(windowMillis);
    long before = counter.getAsLong();
    long start = System.nanoTime();
    if (load != Load.OFF) {
      mesh.system()
          .classicSystem()
          .actorSelection("/system/" + Recorder.NAME)
          .tell(new Recorder.Sample(length), ActorRef.noSender());
    }
    if (load == Load.PAGE) {
      refreshPage(world);
    }
    TimeUnit.NANOSECONDS.sleep(start + length.toNanos() - System.nanoTime());
    long count = counter.getAsLong() - before;
    double elapsed = (System.nanoTime() - start) / 1e9;
    return new Window(count / elapsed, elapsed);
  }

  /** Reads what a page with an expanded world reads in one sample interval. */
  private void refreshPage(World world) throws IOException, InterruptedException {
    String its = "worlds/" + world.id();
    for (String path : List.of("overview", its + "/usage", its + "/timeline")) {
      HttpRequest request =
          HttpRequest.newBuilder(http.address().resolve("/api/v1/" + path))
              .header("Authorization", "Bearer " + http.token())
              .build();
      HttpResponse<?> response = browser.send(request, HttpResponse.BodyHandlers.discarding());
      if (response.statusCode() != 200) {
        throw new IOException(response.toString());
      }
    }
    if (refreshes++ % STACKS_INTERVAL.dividedBy(interval) == 0) {
      mesh.admin().stacks(SliceName.all(world.id())).join();
    }
  }

  /** Returns the CPU time of this process and its current descendants. */
  private static LongSupplier cpuNanos() {
    ProcessHandle self = ProcessHandle.current();
    List<ProcessHandle> all = Stream.concat(Stream.of(self), self.descendants()).toList();
    return () ->
        all.stream()
            .flatMap(process -> process.info().totalCpuDuration().stream())
            .mapToLong(Duration::toNanos)
            .sum();
  }

  private static double baseline(List<Map<Load, Window>> blocks) {
    return blocks.stream()
        .mapToDouble(block -> block.get(Load.OFF).perSecond())
        .average()
        .orElse(0);
  }

  /** Returns how one such window per sample interval changes the rate, in percent of a whole. */
  private String change(List<Map<Load, Window>> blocks, Load load, double whole) {
    double[] percent =
        blocks.stream()
            .mapToDouble(
                block ->
                    (block.get(load).perSecond() - block.get(Load.OFF).perSecond())
                        * block.get(load).seconds())
            .map(count -> 100 * count / (interval.toMillis() / 1e3) / whole)
            .toArray();
    double mean = Arrays.stream(percent).average().orElseThrow();
    double squares = Arrays.stream(percent).map(one -> (one - mean) * (one - mean)).sum();
    double standardError = Math.sqrt(squares / (percent.length - 1) / percent.length);
    return String.format(Locale.ROOT, "%+.2f \u00b1 %.2f", mean, 2 * standardError);
  }
}
