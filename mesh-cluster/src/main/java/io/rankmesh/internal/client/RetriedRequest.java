package io.rankmesh.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.protocol.Notification.ReplyInTransit;
import io.rankmesh.internal.protocol.Notification.ReplyReturned;
import io.rankmesh.internal.protocol.Notification.Unavailable;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends one request to the control plane until the reply arrives, then stops. The control plane may
 * fail over at any time and lose the request or the reply. Cancelling the result stops the retries.
 *
 * <p>All attempts share one {@code replyTo}, so that the first reply wins. For example, a retried
 * stop request may find nothing to stop, and its empty report must not overtake the real one.
 */
final class RetriedRequest<T> {
  /**
   * The number of undeliverable replies after which the request fails; a single one may be due to a
   * takeover. The timeout can't end these retries, because each transfer of a reply restarts it.
   */
  private static final int MAX_RETURNED = 3;

  private final Timers<Command> timers;
  private final Consumer<SystemMessage> controlPlane;
  private final Request<T> request;
  private final SystemMessage message;
  private final CompletableFuture<T> result;
  private final Instant sentAt = WallClock.now();
  private Duration silence = Duration.ZERO;
  private int returned;
  private Optional<String> unavailable = Optional.empty();

  /**
   * An idempotent request.
   *
   * @param what name of the request for error messages, such as {@code the snapshot request}
   * @param timeout how long to wait for the reply. It restarts while a large reply is in transit,
   *     or a stop is in progress.
   * @param outage decides whether the wait continues after the timeout; if empty, it does not
   */
  record Request<T>(
      String what,
      Class<T> replyType,
      Duration timeout,
      Function<ActorRef<T>, SystemMessage> message,
      Optional<Outage> outage) {

    Request(
        String what,
        Class<T> replyType,
        Duration timeout,
        Function<ActorRef<T>, SystemMessage> message) {
      this(what, replyType, timeout, message, Optional.empty());
    }

    Request<T> outlasting(Outage shared) {
      return new Request<>(what, replyType, timeout, message, Optional.of(shared));
    }
  }

  sealed interface Command {}

  private record Replied<R>(R reply) implements Command {}

  private record Progressed() implements Command {}

  private record Returned(ReplyReturned notice) implements Command {}

  private record Deferred(Unavailable notice) implements Command {}

  private record Retry() implements Command {}

  private record TimedOut() implements Command {}

  private RetriedRequest(
      ActorRef<Command> self,
      MessageAdapters<Command> adapters,
      Timers<Command> timers,
      Consumer<SystemMessage> controlPlane,
      Request<T> request,
      CompletableFuture<T> result) {
    this.timers = timers;
    this.controlPlane = controlPlane;
    this.request = request;
    adapters.add(self, StopReply.Stopping.class, stopping -> new Progressed());
    adapters.add(self, ReplyInTransit.class, inTransit -> new Progressed());
    adapters.add(self, ReplyReturned.class, Returned::new);
    adapters.add(self, Unavailable.class, Deferred::new);
    this.message = request.message().apply(adapters.add(self, request.replyType(), Replied::new));
    this.result = result;
  }

  /**
   * Creates the behavior. Fails {@code result} with {@link MeshException} after the timeout, or if
   * the control plane repeatedly fails to deliver its reply.
   *
   * @param retry interval between the attempts
   */
  static <T> Behavior<Command> create(
      Consumer<SystemMessage> controlPlane,
      Request<T> request,
      Duration retry,
      CompletableFuture<T> result) {
    MessageAdapters<Command> adapters = new MessageAdapters<>();
    return adapters.around(
        Behaviors.setup(context ->
            Timers.withTimers(timers ->
                new RetriedRequest<>(
                        context.getSelf(), adapters, timers, controlPlane, request, result)
                    .start(retry))));
  }

  private Behavior<Command> start(Duration retry) {
    startTimeout();
    timers.startTimerWithFixedDelay(new Retry(), retry);
    send();
    return Behaviors.receive(Command.class)
        .onMessage(Replied.class, replied -> onReply(request.replyType().cast(replied.reply())))
        .onMessage(Progressed.class, progress -> onProgress())
        .onMessage(Returned.class, failed -> onReturned(failed.notice()))
        .onMessage(Deferred.class, deferred -> onUnavailable(deferred.notice()))
        .onMessage(Retry.class, again -> result.isDone() ? Behaviors.stopped() : send())
        .onMessage(TimedOut.class, over -> onTimedOut())
        .build();
  }

  private Behavior<Command> send() {
    controlPlane.accept(message);
    return Behaviors.same();
  }

  private Behavior<Command> startTimeout() {
    timers.startSingleTimer(new TimedOut(), request.timeout());
    return Behaviors.same();
  }

  private Behavior<Command> onProgress() {
    request.outage().ifPresent(Outage::onContact);
    silence = Duration.ZERO;
    unavailable = Optional.empty();
    return startTimeout();
  }

  private Behavior<Command> onReply(T reply) {
    request.outage().ifPresent(Outage::onContact);
    result.complete(reply);
    return Behaviors.stopped();
  }

  private Behavior<Command> onReturned(ReplyReturned reply) {
    if (++returned < MAX_RETURNED) {
      return Behaviors.same();
    }
    result.completeExceptionally(
        new MeshException(
            "system: the reply to %s was returned %s times: %s"
                .formatted(request.what(), returned, reply.reason())));
    return Behaviors.stopped();
  }

  private Behavior<Command> onUnavailable(Unavailable reply) {
    String text = "system: the control plane can't serve " + request.what() + ": " + reply.reason();
    if (unavailable.isEmpty()) {
      CodeUpload.PROGRESS.info("{}", text);
    }
    unavailable = Optional.of(text);
    return Behaviors.same();
  }

  private Behavior<Command> onTimedOut() {
    silence = silence.plus(request.timeout());
    // Report no outage if the control plane has replied that it is unavailable. Other requests must
    // not treat it as unreachable.
    if (unavailable.isPresent()) {
      if (request.outage().filter(outage -> outage.allows(silence)).isPresent()) {
        return startTimeout();
      }
      result.completeExceptionally(
          new MeshException(unavailable.get() + ". The request may still take effect"));
      return Behaviors.stopped();
    }
    Optional<MeshException> error =
        request.outage().isPresent()
            ? request.outage().get().onSilence(silence)
            : Optional.of(ControlPlaneClient.silent(request.what(), sentAt, silence));
    error.ifPresent(result::completeExceptionally);
    return error.isPresent() ? Behaviors.stopped() : startTimeout();
  }
}
