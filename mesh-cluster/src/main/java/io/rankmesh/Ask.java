package io.rankmesh;

import akka.Done;
import io.rankmesh.actor.Reducer;
import io.rankmesh.internal.ask.AskMessages;
import io.rankmesh.internal.ask.GatherActor;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.protocol.routing.Payload;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A question to the members of an actor mesh or slice. Nothing is sent until a method that collects
 * answers is called, such as {@link #gather}. Each such call sends the question again.
 *
 * <p>Each member is awaited until it has answered, has ended, or the timeout has expired. A {@link
 * Gathered} or {@link Reduced} result is complete even if members fail: it contains the reason for
 * each failed member, starting with the root cause.
 *
 * @param <R> type of the answers
 */
public final class Ask<R> {
  private final ActorMesh<?> mesh;
  private final AskMessages<?, R> inquiry;
  private final Duration timeout;
  private final Duration idleTimeout;

  Ask(ActorMesh<?> mesh, AskMessages<?, R> inquiry, Duration timeout, Duration idleTimeout) {
    Timeouts.checkPositive(timeout);
    Timeouts.checkPositive(idleTimeout);
    this.mesh = mesh;
    this.inquiry = inquiry;
    this.timeout = timeout;
    this.idleTimeout = idleTimeout;
  }

  /**
   * Sets the maximum time to wait for all answers. The default is {@code mesh.client.ask-timeout}.
   *
   * @param total more than zero, at most 10 days
   */
  public Ask<R> within(Duration total) {
    boolean hasIdleTimeout = idleTimeout.compareTo(timeout) < 0;
    return new Ask<>(mesh, inquiry, total, hasIdleTimeout ? idleTimeout : total);
  }

  /**
   * Sets the maximum time to wait for the next answer of any member.
   *
   * @param idle more than zero
   */
  public Ask<R> idle(Duration idle) {
    return new Ask<>(mesh, inquiry, timeout, idle);
  }

  /**
   * Returns the answer of the only member.
   *
   * @return the answer; fails with {@link MeshException} if the member does not answer. The message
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

  /** Collects the answer or failure of every member. */
  public CompletableFuture<Gathered<R>> gather() {
    return ask(ReplySink.gather(mesh.size()), Optional.empty());
  }

  /**
   * Passes each answer or failure to the consumer as it arrives, in any order. Completes after the
   * last one.
   *
   * @param consumer called with one answer at a time, on an actor's thread; must not block
   * @return fails with any exception that the consumer throws
   */
  public CompletableFuture<Done> stream(ReplyConsumer<R> consumer) {
    return ask(ReplySink.stream(consumer), Optional.empty());
  }

  /**
   * Combines the answers in rank order. Each node combines the answers of its own members first, so
   * that only one value per node is sent.
   *
   * @return the combined value; fails with IllegalArgumentException if the reducer cannot be
   *     serialized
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
   * Combines the answers in rank order on this node. Every answer is sent here; use a {@link
   * Reducer} to combine answers on the nodes of the members.
   *
   * @param identity result if no member answers
   * @param op associative; called on an actor's thread, must not block
   */
  public CompletableFuture<Reduced<R>> reduce(R identity, BinaryOperator<R> op) {
    Reducer<R> here = // stays on this node, and therefore need not be serializable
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
    return ask(ReplySink.reduce(here), Optional.empty());
  }

  /**
   * Adds each answer to a running value as it arrives, in any order.
   *
   * @param start initial value
   * @param op adds one answer to the value; called on an actor's thread, must not block
   * @param running called with the new value after each answer, on an actor's thread; must not
   *     block
   */
  public <A> CompletableFuture<Reduced<A>> accumulate(
      A start, Accumulator<A, R> op, Consumer<A> running) {
    return ask(ReplySink.accumulate(start, op, running), Optional.empty());
  }

  /**
   * Completes when every member has answered.
   *
   * @return fails with {@link MeshException} if a member does not answer. The message lists these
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

  /**
   * Combines the answers as {@link #reduce(Reducer)} does, then casts the result to the same
   * members.
   *
   * @param message creates the message from the combined value
   * @return the combined value, once it has been cast; fails with {@link MeshException}, without
   *     casting, if a member does not answer
   */
  public <M> CompletableFuture<R> allReduce(Reducer<R> reducer, Function<R, M> message) {
    return reduce(reducer)
        .thenApply(
            reduced -> {
              R value = reduced.valueOrThrow();
              mesh.castAny(message.apply(value));
              return value;
            });
  }

  private <T> CompletableFuture<T> ask(ReplySink<R, T> sink, Optional<Payload> reducer) {
    return mesh.ask(
        new GatherActor.Request<>(
            mesh.recipients(),
            inquiry,
            timeout,
            idleTimeout,
            reducer,
            LocalProcs.currentActor(),
            sink));
  }
}
