package io.rankmesh.metrics;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.feed.EventFeed;
import io.rankmesh.internal.feed.ReplyCache;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.metrics.Metric.Series;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The metrics of the whole mesh, as seen from one node. Thread-safe.
 *
 * <pre>{@code
 * MeshMetrics.polling(Mesh.get(system), Duration.ofSeconds(15)).bindTo(registry);
 * }</pre>
 *
 * <p>Meters never block: they report the result of the latest refresh, and {@code mesh.refresh.age}
 * reports its age. A refresh removes the gauges that it cannot read within {@code
 * mesh.metrics.timeout}, and all meters of worlds that no longer exist. Counters start when this
 * object is created.
 */
public final class MeshMetrics implements MeterBinder, AutoCloseable {
  private final Mesh mesh;
  private final Duration timeout;
  private final RankCounters rankCounters = new RankCounters();
  private final EventFeed events;
  private final ReplyCache<SystemSnapshot> snapshot;
  private final ReplyCache<MeshLinks> links;
  private final ReplyCache<List<WorldUsage>> usage;
  private final ReplyCache<Done> refresh = new ReplyCache<>(this::read, System::nanoTime);
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile long refreshedAtNanos = System.nanoTime();

  // Guarded by this.
  private final LinkCounters linkCounters = new LinkCounters();
  private final IdentityHashMap<MeterRegistry, BoundMeters> registries = new IdentityHashMap<>();
  private Map<Series, Double> samples = Map.of();

  private MeshMetrics(Mesh mesh) {
    this.mesh = mesh;
    ActorSystem<?> system = mesh.system();
    timeout = Settings.at(system.settings().config(), "mesh.metrics").positiveDuration("timeout");
    events = new EventFeed(mesh, rankCounters::onEvent);
    snapshot = new ReplyCache<>(this::requestSnapshot, System::nanoTime);
    links = new ReplyCache<>(mesh.admin()::links, System::nanoTime);
    usage = new ReplyCache<>(() -> mesh.admin().usage(SnapshotFilter.all()), System::nanoTime);
    Background.fromAkka(system.getWhenTerminated()).thenRun(this::close);
  }

  /**
   * Creates metrics that refresh themselves, now and then periodically.
   *
   * @param interval time between refreshes; each queries every host and JVM proc
   * @throws IllegalArgumentException if the interval is shorter than a second
   */
  public static MeshMetrics polling(Mesh mesh, Duration interval) {
    if (interval.toSeconds() < 1) {
      throw new IllegalArgumentException("interval: must be at least 1 s, was " + interval);
    }
    MeshMetrics metrics = new MeshMetrics(mesh);
    ActorSystem<?> system = mesh.system();
    Cancellable polling =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                Duration.ZERO, interval, metrics::refresh, MeshProps.executor(system));
    metrics.closed.thenRun(polling::cancel);
    return metrics;
  }

  /** Creates metrics that change only when {@link #refresh} is called, such as before a scrape. */
  public static MeshMetrics onDemand(Mesh mesh) {
    return new MeshMetrics(mesh);
  }

  /** Adds the meters to a registry, and keeps them up to date until {@link #close}. */
  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    if (!closed.isDone()) {
      registries
          .computeIfAbsent(registry, added -> new BoundMeters(added, this::ageSeconds))
          .update(samples);
    }
  }

  private double ageSeconds() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - refreshedAtNanos) / 1000.0;
  }

  /**
   * Queries the mesh and updates the meters. Calls within one second share a query.
   *
   * @return completes within {@code mesh.metrics.timeout}, even if the mesh does not reply
   */
  public CompletableFuture<Done> refresh() {
    return Lifetime.get(mesh.system()).forCaller(refresh::get);
  }

  private CompletableFuture<Done> read() {
    var state = inTime(snapshot.get());
    var traffic = inTime(links.get());
    var worlds = inTime(usage.get());
    return CompletableFuture.allOf(state, traffic, worlds)
        .thenApply(all -> publish(state.join(), traffic.join(), worlds.join().orElse(List.of())));
  }

  /** Requests a snapshot once events are subscribed to, so that no later event goes uncounted. */
  private CompletableFuture<SystemSnapshot> requestSnapshot() {
    return events.whenSubscribed().thenCompose(done -> mesh.snapshot(SnapshotFilter.all()));
  }

  private <T> CompletableFuture<Optional<T>> inTime(CompletableFuture<T> reply) {
    return Background.completeOnTimeout(Futures.attempt(reply), Optional.empty(), timeout);
  }

  private synchronized Done publish(
      Optional<SystemSnapshot> state, Optional<MeshLinks> traffic, List<WorldUsage> worlds) {
    traffic.ifPresent(linkCounters::update);
    samples = new HashMap<>(rankCounters.samples());
    samples.putAll(linkCounters.samples());
    samples.put(Metric.CONTROL_PLANE_UP.with(), state.isPresent() ? 1.0 : 0.0);
    state.ifPresent(current -> samples.putAll(SnapshotGauges.of(current, WallClock.now())));
    state.ifPresent(current -> samples.putAll(UsageGauges.of(current, worlds)));
    traffic.ifPresent(current -> samples.putAll(LinkCounters.gauges(current)));
    registries.values().forEach(meters -> meters.update(samples));
    refreshedAtNanos = System.nanoTime();
    return Done.getInstance();
  }

  /** Removes the meters from all registries. Also called when the ActorSystem terminates. */
  @Override
  public synchronized void close() {
    closed.complete(null);
    events.close();
    registries.values().forEach(BoundMeters::removeAll);
    registries.clear();
  }
}
