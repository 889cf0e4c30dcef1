package io.rankmesh.benchmarks.data;

import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.benchmarks.Loopback;
import io.rankmesh.benchmarks.data.Worker.Consume;
import io.rankmesh.benchmarks.data.Worker.Echo;
import io.rankmesh.benchmarks.data.Worker.Message;
import io.rankmesh.topology.Selection;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Moves data to and from JVM procs. It is an application for {@code mesh run}. */
@Command(
    name = "data",
    description = {
      "Measures round trips to four JVM procs, the traffic of floods, and the heap for a large message.",
      "The traffic is that of the loopback interface, so it requires Linux and an idle machine."
    },
    sortOptions = false)
public final class DataBenchmark implements Callable<Integer> {
  private static final int MB = 1_000_000;
  private static final Duration FLOOD_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** The groups of measurements. */
  private enum Part {
    REQUESTS,
    FLOODS,
    HEAP
  }

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      defaultValue = "REQUESTS,FLOODS,HEAP",
      description = "Measurements to run (default: ${DEFAULT-VALUE}).")
  private List<Part> parts;

  @Option(
      names = "--busy-loops",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Number of threads that compete for the processors during the floods (default: ${DEFAULT-VALUE}).")
  private int busyLoops;

  @Option(names = "--help", usageHelp = true, description = "Show this help and exit.")
  private boolean help;

  private volatile boolean isFlooding;

  private DataBenchmark() {}

  /** Runs the benchmark. The exit code is 0 if all measurements succeed. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new DataBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(WorldSpec.named("data").shape("slot=4").jvm()).join();
      ActorMesh<Message> workers = spawn(world);
      System.out.println("| measurement | result |\n|---|---:|");
      if (parts.contains(Part.REQUESTS)) {
        measureRequests(workers);
      }
      if (parts.contains(Part.FLOODS)) {
        measureFloods(workers.slice("slot", Selection.range(0, 2)));
      }
      world.stop().join();
      if (parts.contains(Part.HEAP)) {
        row("smallest heap that receives 200 MB", "%d MB", smallestHeapMb(mesh, 200));
      }
    }
    return 0;
  }

  private static ActorMesh<Message> spawn(World world) {
    return world.spawn("worker", Worker.TYPE, new Worker.Params()).join();
  }

  private static void measureRequests(ActorMesh<Message> workers) {
    row("8 B to 4 ranks and back, first 500 calls", "%.2f ms", medianMillis(workers, 8, 500));
    medianMillis(workers, 8, 15_000);
    row("8 B to 4 ranks and back, after 15,000 calls", "%.2f ms", medianMillis(workers, 8, 500));
    row("25 MB to 4 ranks and back", "%.0f ms", medianMillis(workers, 25 * MB, 7));
  }

  private static double medianMillis(ActorMesh<Message> workers, int size, int calls) {
    byte[] bytes = randomBytes(size);
    long[] nanos = new long[calls];
    for (int call = 0; call < calls; call++) {
      long start = System.nanoTime();
      var replies = workers.ask(byte[].class, replyTo -> new Echo(bytes, replyTo)).gather().join();
      nanos[call] = System.nanoTime() - start;
      if (!replies.valuesOrThrow().values().stream()
          .allMatch(reply -> Arrays.equals(reply, bytes))) {
        throw new IllegalStateException("a reply of " + size + " bytes differs from its request");
      }
    }
    Arrays.sort(nanos);
    return nanos[calls / 2] / 1e6;
  }

  private void measureFloods(ActorMesh<Message> workers) throws IOException {
    isFlooding = true;
    for (int loop = 0; loop < busyLoops; loop++) {
      new Thread(this::spin, "busy-loop-" + loop).start();
    }
    try {
      flood("250 casts of 100 kB to 2 ranks", workers, 250, new Consume(randomBytes(100_000), 0));
      flood(
          "20,000 casts of 10 kB to 2 slow ranks",
          workers,
          20_000,
          new Consume(randomBytes(10_000), 2));
    } finally {
      isFlooding = false;
    }
  }

  private void spin() {
    while (isFlooding) {
      Thread.onSpinWait();
    }
  }

  /** Casts without back-pressure, and compares the traffic with the payload that was delivered. */
  private static void flood(String title, ActorMesh<Message> workers, int casts, Consume message)
      throws IOException {
    AtomicLong returned = new AtomicLong();
    workers.onReturned(undeliverable -> returned.incrementAndGet());
    long before = Loopback.bytes();
    for (int cast = 0; cast < casts; cast++) {
      workers.cast(message);
    }
    awaitAllOutcomes(workers);
    double traffic = (double) (Loopback.bytes() - before) / message.bytes().length;
    long sent = (long) casts * workers.size();
    row(title + ": returned", "%d of %d", returned.get(), sent);
    row(
        title + ": bytes on the wire per byte delivered",
        "%.2f",
        traffic / (sent - returned.get()));
  }

  /**
   * Asks until all members reply. They have then handled all earlier casts that were not returned.
   */
  private static void awaitAllOutcomes(ActorMesh<Message> workers) {
    Ask<byte[]> echo =
        workers.ask(byte[].class, replyTo -> new Echo(new byte[0], replyTo)).within(FLOOD_TIMEOUT);
    long start = System.nanoTime();
    while (!echo.gather().join().failures().isEmpty()) {
      if (System.nanoTime() - start > FLOOD_TIMEOUT.toNanos()) {
        echo.barrier().join(); // throws with the reason
      }
      LockSupport.parkNanos(RETRY.toNanos());
    }
  }

  /** Tries heaps in steps of a quarter of the message. */
  private static int smallestHeapMb(Mesh mesh, int messageMb) {
    Consume message = new Consume(randomBytes(messageMb * MB), 0);
    for (int quarters = 5; quarters <= 20; quarters++) {
      int heapMb = messageMb * quarters / 4;
      if (receives(mesh, heapMb, message)) {
        return heapMb;
      }
    }
    throw new IllegalStateException("no heap was large enough for " + messageMb + " MB");
  }

  private static boolean receives(Mesh mesh, int heapMb, Message message) {
    World world =
        mesh.createWorld(WorldSpec.named("heap-" + heapMb).jvm("-Xmx" + heapMb * MB)).join();
    ActorMesh<Message> worker = spawn(world);
    worker.onReturned(expected -> {});
    boolean isDelivered = worker.deliver(message).handle((done, failure) -> failure == null).join();
    world.stop().join();
    return isDelivered;
  }

  private static byte[] randomBytes(int size) {
    byte[] bytes = new byte[size];
    new SplittableRandom().nextBytes(bytes);
    return bytes;
  }

  private static void row(String measurement, String format, Object... result) {
    System.out.printf("| %s | %s |%n", measurement, String.format(Locale.ROOT, format, result));
  }
}
