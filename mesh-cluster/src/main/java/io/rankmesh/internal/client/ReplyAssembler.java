package io.rankmesh.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.MeshException;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Sends one request to the control plane, reassembles the parts of the reply, then stops. Each part
 * restarts the timeout. Cancelling the result stops the retries.
 *
 * <p>The request is retried until a part arrives, because the control plane may fail over at any
 * time and lose the request or the rest of the reply.
 */
final class ReplyAssembler<T> {
  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final ActorRef<SystemMessage> controlPlane;
  private final Request<T> request;
  private final CompletableFuture<T> result;
  private final Duration retry;
  private Instant since = Instant.now();
  private boolean hasPart;
  private ActorRef<T> replyTo;

  /**
   * The request and the form of its reply. The request must be idempotent.
   *
   * @param what name of the request for error messages, such as {@code the snapshot request}
   * @param idle timeout for the first part and each further one
   * @param isLast whether a part is the last one
   * @param join joins all parts into one reply
   * @param isQuery whether the request is read-only, so that the reply to any attempt will do
   */
  record Request<T>(
      String what,
      Duration idle,
      Function<ActorRef<T>, SystemMessage> message,
      Predicate<T> isLast,
      Function<List<T>, T> join,
      boolean isQuery) {}

  sealed interface Command {}

  private record PartArrived() implements Command {}

  private record Retry() implements Command {}

  private record TimedOut() implements Command {}

  private ReplyAssembler(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ActorRef<SystemMessage> controlPlane,
      Request<T> request,
      Duration retry,
      CompletableFuture<T> result) {
    this.context = context;
    this.timers = timers;
    this.controlPlane = controlPlane;
    this.request = request;
    this.retry = retry;
    this.result = result;
  }

  /**
   * Creates the behavior. Fails {@code result} with {@link MeshException} if the next part is late.
   *
   * @param retry time without a part after which the request is retried
   */
  static <T> Behavior<Command> create(
      ActorRef<SystemMessage> controlPlane,
      Request<T> request,
      Duration retry,
      CompletableFuture<T> result) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new ReplyAssembler<>(context, timers, controlPlane, request, retry, result)
                        .start()));
  }

  private Behavior<Command> start() {
    ask();
    awaitNext();
    return Behaviors.receive(Command.class)
        .onMessage(PartArrived.class, part -> onPart())
        .onMessage(Retry.class, retry -> result.isDone() ? Behaviors.stopped() : ask())
        .onMessage(TimedOut.class, over -> onTimedOut())
        .build();
  }

  /**
   * Each attempt of a query has its own recipient, which joins only the parts of one reply. The
   * attempts of a command share one, so that the first reply wins: a repeated stop finds nothing to
   * stop, and its empty report must not overtake the real one.
   */
  private Behavior<Command> ask() {
    if (replyTo == null || request.isQuery()) {
      replyTo = spawnRecipient();
    }
    controlPlane.tell(request.message().apply(replyTo));
    return Behaviors.same();
  }

  private ActorRef<T> spawnRecipient() {
    ActorRef<Command> self = context.getSelf();
    List<T> parts = new ArrayList<>();
    return context.spawnAnonymous(
        Behaviors.receiveMessage(
            part -> {
              parts.add(part);
              if (request.isLast().test(part)) {
                result.complete(request.join().apply(parts));
              }
              self.tell(new PartArrived());
              return Behaviors.same();
            }));
  }

  private Behavior<Command> onPart() {
    hasPart = true;
    since = Instant.now();
    awaitNext();
    return result.isDone() ? Behaviors.stopped() : Behaviors.same();
  }

  private Behavior<Command> onTimedOut() {
    String what = (hasPart ? "all of " : "") + request.what();
    result.completeExceptionally(ControlPlaneClient.silent(what, since, request.idle()));
    return Behaviors.stopped();
  }

  private void awaitNext() {
    timers.startSingleTimer(new TimedOut(), request.idle());
    timers.startTimerWithFixedDelay(new Retry(), retry);
  }
}
