package io.rankmesh;

import akka.Done;
import io.rankmesh.actor.Reducer;
import io.rankmesh.internal.ask.AskMessages;
import io.rankmesh.internal.ask.Gather;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.protocol.routing.Payload;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;

/**
 * A request to the members of an actor mesh or slice. Nothing is sent until a method that collects
 * the replies is called, such as {@link #gather}. Each such call sends the request again.
 * Immutable.
 *
 * <p>An ask waits for each member until it replies, it terminates, or the timeout expires. Failed
 * members do not fail a {@link Gathered} or {@link Reduced} result: it contains the reason for each
 * of them, starting with the root cause.
 *
 * <p>Timeouts measure a lack of progress. A member's timeout starts again while its request or
 * reply is being transferred, or is queued behind a large message to the same actor mesh.
 *
 * @param <R> type of the replies
 */
public final class Ask<R> {
  private final ActorMesh<?> mesh;
  private final AskMessages<?, R> messages;
  private final Duration timeout;
  private final Duration idleTimeout;

  Ask(ActorMesh<?> mesh, AskMessages<?, R> messages, Duration timeout, Duration idleTimeout) {
    Timeouts.checkPositive(timeout);
    Timeouts.checkPositive(idleTimeout);
    this.mesh = mesh;
    this.messages = messages;
    this.timeout = timeout;
    this.idleTimeout = idleTimeout;
  }

  /**
   * Returns a copy with this timeout for the reply of each member. The default is {@code
   * mesh.client.ask-timeout}.
   *
   * @param total positive, at most 10 days
   */
  public Ask<R> within(Duration total) {
    boolean hasIdleTimeout = idleTimeout.compareTo(timeout) < 0;
    return new Ask<>(mesh, messages, total, hasIdleTimeout ? idleTimeout : total);
  }

  /**
   * Returns a copy with this timeout for the next reply from any member.
   *
   * @param idle must be positive
   */
  public Ask<R> idle(Duration idle) {
    return new Ask<>(mesh, messages, timeout, idle);
  }

  /**
   * Returns the reply of the only member.
   *
   * @return the reply; fails with {@link MeshException} if the member does not reply. The message
   *     starts with the root cause.
   * @throws IllegalStateException if the mesh has several members; select one with {@link
   *     ActorMesh#at}
   */
  public CompletableFuture<R> one() {
    if (mesh.size() != 1) {
      throw new IllegalStateException(
          mesh + " has " + mesh.size() + " members: choose one with at(rank)");
    }
    return gather().thenApply(gathered -> gathered.valuesOrThrow().get(0));
  }

  /** Collects the reply or failure of every member. */
  public CompletableFuture<Gathered<R>> gather() {
    return ask(ReplySink.gather(mesh.size()), Optional.empty());
  }

  /**
   * Passes each reply or failure to the consumer as it arrives, in any order. Completes after the
   * last one.
   *
   * @param consumer called with one reply at a time, on an actor's thread; must not block
   * @return fails with any exception that the consumer throws
   */
  public CompletableFuture<Done> stream(ReplyConsumer<R> consumer) {
    return ask(ReplySink.stream(consumer), Optional.empty());
  }

  /**
   * Combines the replies in rank order, with the grouping that {@link Reducer} describes. Each node
   * combines the replies of adjacent members first, so that it sends few values.
   *
   * @return the combined value; fails with IllegalArgumentException if the reducer cannot be
   *     serialized, and with the reducer's exception if it cannot combine two replies
   */
  public CompletableFuture<Reduced<R>> reduce(Reducer<R> reducer) {
    Payload payload;
    try {
      payload = mesh.world().controlPlaneClient().codec().encode(reducer);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
    return ask(ReplySink.reduce(reducer), Optional.of(payload));
  }

  /**
   * Combines the replies in rank order on this node, with the same grouping as {@link
   * #reduce(Reducer)}. Every reply crosses the network.
   *
   * @param identity result if no member replies
   * @param op associative; called on an actor's thread, must not block
   */
  public CompletableFuture<Reduced<R>> reduce(R identity, BinaryOperator<R> op) {
    Reducer<R> local = // never leaves this node, so it need not be serializable
        new Reducer<>() {
          @Override
          public R identity() {
            return identity;
          }

          @Override
          public R combine(R left, R right) {
            return op.apply(left, right);
          }
        };
    return ask(ReplySink.reduce(local), Optional.empty());
  }

  /**
   * Completes when every member has replied.
   *
   * @return fails with {@link MeshException} if a member does not reply. The message lists these
   *     members and the reasons.
   */
  public CompletableFuture<Done> barrier() {
    return gather()
        .thenApply(
            gathered -> {
              gathered.valuesOrThrow();
              return Done.getInstance();
            });
  }

  private <T> CompletableFuture<T> ask(ReplySink<R, T> sink, Optional<Payload> reducer) {
    return Gather.ask(
        mesh.world(),
        new Gather.Request<>(
            mesh.recipients(),
            messages,
            timeout,
            idleTimeout,
            reducer,
            LocalProcs.currentActor(),
            sink));
  }
}
