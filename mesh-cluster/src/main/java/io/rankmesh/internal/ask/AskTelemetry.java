package io.rankmesh.internal.ask;

import io.rankmesh.Reply;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.internal.telemetry.service.ObservedService;
import io.rankmesh.internal.telemetry.service.ServiceObserver;
import io.rankmesh.internal.telemetry.service.ServiceObserver.AskOutcome;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.topology.Labels;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports one ask of the application to the caller's trace and to the observers of its service. A
 * {@link Gather} calls it one event at a time, except for {@link #onArrived} and {@link #onAbort}.
 *
 * <p>Times are values of {@link System#nanoTime}, because a pause of this JVM delays the caller
 * too.
 */
public final class AskTelemetry {
  private final Trace caller;
  private final List<ServiceObserver> observers;
  private final Receivers receivers;
  private final long startedAt = System.nanoTime();
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private volatile Trace span = Trace.NONE;

  // By position.
  private final long[] sentAt;
  private final long[] repliedAt;

  private boolean hasSent;
  private int hedges;
  private int values;
  private int failures;
  private String firstFailure = "";

  private AskTelemetry(Trace caller, List<ServiceObserver> observers, Receivers receivers) {
    this.caller = caller;
    this.observers = observers;
    this.receivers = receivers;
    this.sentAt = new long[receivers.size()];
    this.repliedAt = new long[receivers.size()];
  }

  /** Begins an ask. Returns empty if it is neither part of a trace nor observed. */
  public static Optional<AskTelemetry> start(WorldClient world, Receivers receivers, Trace caller) {
    List<ServiceObserver> observers =
        world.directory() instanceof ObservedService
            ? world.router().telemetry().of(world.id())
            : List.of();
    return caller.exists() || !observers.isEmpty()
        ? Optional.of(new AskTelemetry(caller, observers, receivers))
        : Optional.empty();
  }

  /** Starts the span of the ask, and returns the headers for its requests. */
  Labels onPrepared(Class<?> request) {
    if (!caller.hasSpansFor(request)) {
      return caller.headers();
    }
    String actor = receivers.member(0).name();
    String name = "ask " + actor + " " + request.getSimpleName();
    span = caller.startSpan(name, Trace.Side.CALLER, WallClock.now());
    span.set("mesh.world", receivers.member(0).world().name());
    span.set("mesh.actor", actor);
    return span.headers();
  }

  /**
   * Records when the requests to these positions were sent. Requests after the first call count as
   * hedges, because only a replica read sends again.
   */
  void onSent(int[] positions) {
    long now = System.nanoTime();
    for (int position : positions) {
      sentAt[position] = now;
      if (hasSent && !receivers.isDispensable(position)) {
        hedges++;
        observers.forEach(ServiceObserver::onHedge);
      }
    }
    hasSent = true;
  }

  /**
   * Records the arrival time of a rank's reply, for its latency. The reply itself may not be
   * processed until the last one has arrived.
   */
  void onArrived(int rank) {
    int position = receivers.position(rank);
    if (position >= 0) {
      repliedAt[position] = System.nanoTime();
    }
  }

  /** Returns a sink that also reports the reply or failure of each rank that was asked. */
  <R, T> ReplySink<R, T> ofRanks(ReplySink<R, T> sink) {
    return ReplySink.observing(
        sink,
        (position, reply) -> {
          int rank = receivers.ranks()[position];
          if (reply instanceof Reply.Failure<R> failure) {
            if (!receivers.isDispensable(position)) {
              span.addFailure(rank, failure.cause());
              observers.forEach(observer -> observer.onFailure(rank, failure.cause()));
            }
          } else {
            long nanos = repliedAt[position] - sentAt[position];
            observers.forEach(observer -> observer.onReply(rank, nanos));
          }
        });
  }

  /** Returns a sink that also counts the replies of the result. A read has one for each shard. */
  public <R, T> ReplySink<R, T> ofResult(ReplySink<R, T> sink) {
    return ReplySink.observing(
        sink,
        (position, reply) -> {
          if (!(reply instanceof Reply.Failure<R> failure)) {
            values++;
          } else if (++failures == 1) {
            firstFailure = failure.message();
          }
        });
  }

  /**
   * Reports the outcome of the ask, just before its caller gets the result. A replica read may
   * still have unanswered requests to other replicas.
   */
  void onResult() {
    span.set("mesh.replies", values);
    span.set("mesh.failures", failures);
    span.set("mesh.hedges", hedges);
    AskOutcome incomplete = values > 0 ? AskOutcome.PARTIAL : AskOutcome.FAILURE;
    end(failures == 0 ? AskOutcome.SUCCESS : incomplete, firstFailure);
  }

  /** Ends an ask without a result, on any thread. */
  void onAbort(Throwable error) {
    boolean isCancelled = error instanceof CancellationException;
    end(isCancelled ? AskOutcome.CANCELLED : AskOutcome.FAILURE, Throwables.message(error));
  }

  /** Ends the span without an outcome, which the next attempt of the ask reports. */
  public void onReplaced() {
    if (hasEnded.compareAndSet(false, true)) {
      span.end();
    }
  }

  private void end(AskOutcome outcome, String failure) {
    if (hasEnded.compareAndSet(false, true)) {
      long nanos = System.nanoTime() - startedAt;
      observers.forEach(observer -> observer.onAsk(outcome, nanos));
      if (outcome != AskOutcome.SUCCESS) {
        span.fail(failure);
      }
      span.end();
    }
  }
}
