package io.rankmesh.cli.client;

import akka.Done;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.admin.LineDecoder;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Prints the output of worlds on a running mesh. Reads it from the hosts, which keep the latest
 * lines of each proc.
 */
public final class WorldOutput implements AutoCloseable {
  /** Waits for the output of a busy host instead of skipping it. */
  public static final Config LONG_TIMEOUTS =
      ConfigFactory.parseString("mesh.client { attach-timeout = 30s, inspect-timeout = 1m }");

  private final Mesh mesh;
  private final Duration stopMargin;
  private final RankOutput output;
  private final Printer printer;
  private final Set<CompletableFuture<Done>> streams = ConcurrentHashMap.newKeySet();
  private final Map<List<Object>, LineDecoder> decoders = new ConcurrentHashMap<>();
  private Optional<EventSubscription> events = Optional.empty();
  private volatile boolean isMissing;

  /** Prints a line of a proc; {@code number} counts from 0 since the start of its process. */
  @FunctionalInterface
  public interface Printer {
    void print(ProcId proc, long number, String line);
  }

  public WorldOutput(Mesh mesh, Config client, RankOutput output) {
    this(mesh, client, output, (proc, number, line) -> output.add(proc, System.out, line));
  }

  /**
   * @param client the settings {@code mesh.client}
   * @param output prints messages about missing output
   */
  public WorldOutput(Mesh mesh, Config client, RankOutput output, Printer printer) {
    this.mesh = mesh;
    this.stopMargin = client.getDuration("advanced.stop-margin");
    this.output = output;
    this.printer = printer;
  }

  /** Starts printing the output of these worlds, including those that are created later. */
  public void print(SnapshotFilter filter) {
    events = Optional.of(Await.value(mesh.events(filter, this::onEvent)));
  }

  /**
   * Handles an event of the worlds, if {@link #print(SnapshotFilter)} has not subscribed to them.
   */
  public void onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.Current current) {
      current.snapshot().worlds().stream().map(WorldSnapshot::world).forEach(this::follow);
    } else if (event instanceof WorldEvent.Created created) {
      follow(created.world());
    }
  }

  private void follow(WorldId world) {
    CompletableFuture<Done> stream =
        print(SliceName.all(world), 0, true).thenCompose(EventSubscription::whenTerminated);
    streams.add(stream);
    stream.exceptionally(this::report).thenRun(() -> streams.remove(stream));
  }

  /**
   * Starts printing the output of some ranks of a world.
   *
   * @param lastLines number of past lines to print per rank, or 0 for all
   * @param follow whether to continue until the world terminates
   */
  public CompletableFuture<EventSubscription> print(
      SliceName ranks, int lastLines, boolean follow) {
    return mesh.admin().output(ranks, lastLines, follow, this::onOutput);
  }

  private void onOutput(io.rankmesh.admin.RankOutput event) {
    ProcId proc = event.proc();
    if (event instanceof io.rankmesh.admin.RankOutput.Bytes some) {
      decoders
          .computeIfAbsent(
              List.of(proc, some.stream()),
              key -> new LineDecoder(line -> printer.print(proc, 0, line)))
          .accept(some.bytes());
    } else if (event instanceof io.rankmesh.admin.RankOutput.End end) {
      Optional.ofNullable(decoders.remove(List.of(proc, end.stream()))).ifPresent(LineDecoder::end);
    } else if (event instanceof io.rankmesh.admin.RankOutput.Lost lost) {
      output.add(proc, System.err, lost.why());
    }
  }

  /** Returns whether the output of some rank was unavailable. The reason has been printed. */
  public boolean isMissing() {
    return isMissing;
  }

  /** Waits until all output of the terminated worlds has been printed. */
  public void awaitPrinted() {
    CompletableFuture.allOf(streams.toArray(CompletableFuture[]::new))
        .exceptionally(reported -> null)
        .completeOnTimeout(null, stopMargin.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private Done report(Throwable failure) {
    output.flush();
    System.err.println(failure.getMessage());
    return Done.getInstance();
  }

  /** Prints what the ranks have written so far, and unsubscribes. */
  @Override
  public void close() {
    events.ifPresent(EventSubscription::close);
    awaitPrinted();
  }
}
