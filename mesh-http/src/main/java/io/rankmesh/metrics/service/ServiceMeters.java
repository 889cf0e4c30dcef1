package io.rankmesh.metrics.service;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.telemetry.service.ObservedService;
import io.rankmesh.internal.telemetry.service.ServiceObserver;
import io.rankmesh.service.MemberState;
import io.rankmesh.service.ShardHealth;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The meters of one service in one registry. All counters are registered at 0, because a rate query
 * misses the first increment of a new series. Thread-safe.
 */
final class ServiceMeters implements ServiceObserver {
  /** Limits the cardinality of the tag {@code rank}, which may double as the service grows. */
  private static final int MAX_RANGES = 64;

  private static final Duration[] BUCKETS =
      LongStream.of(1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private final ObservedService service;
  private final MeterRegistry registry;
  private final List<Meter> all = new CopyOnWriteArrayList<>();
  private final Map<AskOutcome, Timer> asks = new EnumMap<>(AskOutcome.class);
  private final Counter hedges;
  private final Counter moves;
  private final int ranksPerRange;
  private final List<Range> ranges = new CopyOnWriteArrayList<>();
  private final Tags tags;
  private boolean isRemoved;

  /** The values of the tag {@code cause}. */
  private enum Cause {
    ERROR_REPLY,
    /** The member has thrown or stopped, or a message could not be serialized or read. */
    EXCEPTION,
    TIMEOUT,
    OVERLOADED,
    /** The member was missing, its queue was full, or the connection to it has failed. */
    UNAVAILABLE;

    static Cause of(FailureCause cause) {
      if (cause instanceof FailureCause.ErrorReply) {
        return ERROR_REPLY;
      }
      if (cause instanceof FailureCause.ActorTerminated
          || cause instanceof FailureCause.InvalidReply
          || cause instanceof FailureCause.CannotDeserialize) {
        return EXCEPTION;
      }
      if (cause instanceof FailureCause.Overloaded) {
        return OVERLOADED;
      }
      return cause instanceof FailureCause.NoReply ? TIMEOUT : UNAVAILABLE;
    }
  }

  ServiceMeters(ObservedService service, MeterRegistry registry) {
    this.service = service;
    this.registry = registry;
    // A tag named "service" would clash with the label that the Prometheus Operator adds.
    this.tags = Tags.of("world", service.id().name());
    for (AskOutcome outcome : AskOutcome.values()) {
      Timer.Builder timer =
          Timer.builder("mesh.service.asks")
              .description("Asks of this node by outcome, and the time until their result.")
              .serviceLevelObjectives(BUCKETS);
      asks.put(outcome, keep(timer.tags(tags.and("outcome", outcome.name())).register(registry)));
    }
    hedges = counter("hedges", "Requests of this node's reads to a further replica.", tags);
    moves = counter("moves", "Ranks that have started on another node than before.", tags);
    for (ShardHealth health : ShardHealth.values()) {
      keep(
          Gauge.builder("mesh.service.shards", () -> service.countShards(health))
              .description("Shards by how many of their replicas serve, as this node knows it.")
              .tags(tags.and("health", health.name()))
              .register(registry));
    }
    ranksPerRange = (service.size() + MAX_RANGES - 1) / MAX_RANGES;
    onReplicasChanged();
  }

  /** Adds the meters of new ranks. The last range takes all ranks above the limit. */
  @Override
  public synchronized void onReplicasChanged() {
    for (int first = ranges.size() * ranksPerRange;
        first < service.size() && ranges.size() < 2 * MAX_RANGES && !isRemoved;
        first += ranksPerRange) {
      ranges.add(new Range(first, first + ranksPerRange - 1, ranges.size() == 2 * MAX_RANGES - 1));
    }
  }

  /** The meters of one rank, or of consecutive ranks of a large service. */
  private final class Range {
    final int first;
    final int last;
    final boolean isOpen;
    final Timer replies;
    final Map<Cause, Counter> failures = new EnumMap<>(Cause.class);
    final Counter expired;
    final Counter restarts;

    /**
     * @param isOpen whether it also has all higher ranks
     */
    Range(int first, int last, boolean isOpen) {
      this.isOpen = isOpen;
      this.first = first;
      this.last = last;
      Tags tags =
          ServiceMeters.this.tags.and(
              "rank", isOpen ? first + "-" : first == last ? "" + first : first + "-" + last);
      replies =
          keep(
              Timer.builder("mesh.service.replies")
                  .description("Values that a rank has sent to this node, and their latency.")
                  .tags(tags)
                  .register(registry));
      for (Cause cause : Cause.values()) {
        String description = "Requests of this node to a rank that have ended without a value.";
        failures.put(cause, counter("failures", description, tags.and("cause", cause.name())));
      }
      expired = counter("messages.expired", "Messages dropped here for waiting too long.", tags);
      restarts = counter("restarts", "Members on this node that have thrown or stopped.", tags);
      gauge(
          "messages.waiting",
          "Messages of this node that a member has not begun to handle.",
          tags,
          service::waitingMessages);
      for (MemberState state : MemberState.values()) {
        gauge(
            "members",
            "Members by state, as this node knows it.",
            tags.and("state", state.name()),
            rank -> service.state(rank) == state ? 1 : 0);
      }
    }

    private void gauge(String name, String description, Tags tags, IntUnaryOperator ofRank) {
      keep(
          Gauge.builder(
                  "mesh.service." + name,
                  () ->
                      IntStream.range(first, isOpen ? service.size() : last + 1)
                          .filter(service::hasRank)
                          .map(ofRank)
                          .sum())
              .description(description)
              .tags(tags)
              .register(registry));
    }
  }

  private Counter counter(String name, String description, Tags tags) {
    return keep(
        Counter.builder("mesh.service." + name)
            .description(description)
            .tags(tags)
            .register(registry));
  }

  private <M extends Meter> M keep(M meter) {
    all.add(meter);
    return meter;
  }

  /**
   * Returns the meters for a rank. A rank beyond the size of the service counts in the last range;
   * that can happen if a different, larger world has the service's name.
   */
  private Range rangeOf(int rank) {
    return ranges.get(Math.min(rank / ranksPerRange, ranges.size() - 1));
  }

  @Override
  public void onAsk(AskOutcome outcome, long nanos) {
    requireNonNull(asks.get(outcome)).record(nanos, NANOSECONDS);
  }

  @Override
  public void onReply(int rank, long nanos) {
    rangeOf(rank).replies.record(nanos, NANOSECONDS);
  }

  @Override
  public void onFailure(int rank, FailureCause cause) {
    requireNonNull(rangeOf(rank).failures.get(Cause.of(cause))).increment();
  }

  @Override
  public void onHedge() {
    hedges.increment();
  }

  @Override
  public void onExpired(int rank) {
    if (!service.isDispensable(rank)) {
      rangeOf(rank).expired.increment();
    }
  }

  @Override
  public void onRestart(int rank) {
    rangeOf(rank).restarts.increment();
  }

  @Override
  public void onMove() {
    moves.increment();
  }

  synchronized void remove() {
    isRemoved = true;
    all.forEach(registry::remove);
  }
}
