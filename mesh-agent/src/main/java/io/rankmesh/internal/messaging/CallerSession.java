package io.rankmesh.internal.messaging;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.topology.Labels;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The session of an ask, as one of its receivers knows it.
 *
 * @param clock that of the receiver's node
 * @param startedAt when the timeout has begun, by that clock
 * @param cancelled completes if the caller no longer needs the reply
 */
public record CallerSession(
    SessionHeader header,
    LongSupplier clock,
    long startedAt,
    Duration timeout,
    CompletableFuture<Done> cancelled) {

  /** Stands for a request that has been answered, or is long overdue. */
  private static CallerSession over() {
    return new CallerSession(
        SessionHeader.of(Labels.none(), ""),
        () -> 1,
        /* startedAt= */ 0,
        Duration.ofNanos(1),
        new CompletableFuture<>());
  }

  /** Returns empty unless this node has received an ask with this reply reference. */
  public static Optional<CallerSession> of(ActorRef<?> replyTo) {
    return ReplyRefs.ownerOf(replyTo)
        .map(refs ->
            refs.handler(replyTo.path().name()) instanceof Request open ? open.session() : over());
  }
}
