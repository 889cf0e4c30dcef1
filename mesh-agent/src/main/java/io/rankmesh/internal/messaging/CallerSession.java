package io.rankmesh.internal.messaging;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.topology.Labels;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The session of an ask, as one of its receivers knows it.
 *
 * @param clock that of the receiver's node
 * @param startedAt when the timeout has begun, by that clock
 * @param cancelled completes if the caller no longer needs the reply
 * @param view holds the result of {@link #viewAs}
 */
public record CallerSession(
    SessionHeader header,
    LongSupplier clock,
    long startedAt,
    Duration timeout,
    CompletableFuture<Done> cancelled,
    AtomicReference<@Nullable Object> view) {

  CallerSession(SessionHeader header, LongSupplier clock, long startedAt, Duration timeout) {
    this(header, clock, startedAt, timeout, new CompletableFuture<>(), new AtomicReference<>());
  }

  /** Returns the one object that stands for this session in the API. */
  public <T> T viewAs(Class<T> type, Function<CallerSession, T> create) {
    return type.cast(
        requireNonNull(view.updateAndGet(known -> known != null ? known : create.apply(this))));
  }

  /** Stands for a request that has been answered, or is long overdue. */
  private static CallerSession over() {
    return new CallerSession(
        SessionHeader.of(Labels.none(), ""), () -> 1, /* startedAt= */ 0, Duration.ofNanos(1));
  }

  /** Returns empty unless this node has received an ask with this reply reference. */
  public static Optional<CallerSession> of(ActorRef<?> replyTo) {
    return ReplyRefs.ownerOf(replyTo)
        .map(refs ->
            refs.handler(replyTo.path().name()) instanceof Request open ? open.session() : over());
  }
}
