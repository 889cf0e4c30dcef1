package io.rankmesh;

import akka.Done;
import io.rankmesh.internal.ask.AskMessages;
import io.rankmesh.internal.ask.AskTimeout;
import io.rankmesh.internal.ask.Gather;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.topology.ValueMesh;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * A request to the members of an actor mesh or slice. Nothing is sent until a method that collects
 * the replies is called, such as {@link #gather}. Each such call sends the request again.
 * Immutable.
 *
 * <p>An ask waits for each member until it replies, it terminates, or the timeout expires. Failed
 * members do not fail a {@link Gathered} or {@link Reduced} result: it contains the reason for each
 * of them, starting with the root cause.
 *
 * <p>The timeout starts when the request is sent, and includes the transfer of the request and of
 * the replies. A member skips a request whose {@linkplain #withTimeout timeout} has passed, so it
 * recovers from an overload instead of working for callers that have given up.
 *
 * @param <R> type of the replies
 */
public final class Ask<R> {
  private final ActorMesh<?> mesh;
  private final AskMessages<?, R> messages;
  private final AskTimeout timeout;
  private final Optional<AskTimeout> idleTimeout;

  Ask(
      ActorMesh<?> mesh,
      AskMessages<?, R> messages,
      AskTimeout timeout,
      Optional<AskTimeout> idleTimeout) {
    this.mesh = mesh;
    this.messages = messages;
    this.timeout = timeout;
    this.idleTimeout = idleTimeout;
  }

  /**
   * Returns a copy with this timeout for the reply of each member. The default is {@code
   * mesh.client.ask-timeout}, and grows with the size of the request.
   *
   * @param total positive, at most 10 days
   */
  public Ask<R> withTimeout(Duration total) {
    return new Ask<>(mesh, messages, AskTimeout.fixed(total), idleTimeout);
  }

  /**
   * Returns a copy with this timeout for the next reply from any member.
   *
   * @param idle must be positive
   */
  public Ask<R> withIdleTimeout(Duration idle) {
    return new Ask<>(mesh, messages, timeout, Optional.of(AskTimeout.fixed(idle)));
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
    return requireOneMember().values(values -> values.get(0));
  }

  Ask<R> requireOneMember() {
    if (mesh.size() != 1) {
      throw new IllegalStateException(
          mesh + " has " + mesh.size() + " members: choose one with at(rank)");
    }
    return this;
  }

  /** Sends the request for an element of a stream. Its result fails unless every member replies. */
  <T> StreamWindow.Sent<T> sendAsElement(Function<ValueMesh<R>, T> result) {
    AtomicLong sizeBytes = new AtomicLong();
    CompletableFuture<T> replies =
        new Ask<>(mesh, new AskMessages.Measured<>(messages, sizeBytes::set), timeout, idleTimeout)
            .values(result);
    return new StreamWindow.Sent<>(sizeBytes.get(), replies);
  }

  /** Collects the reply or failure of every member. */
  public CompletableFuture<Gathered<R>> gather() {
    return ask(ReplySink.gather(mesh.size(), all -> all));
  }

  /**
   * Passes each reply or failure to the consumer as it arrives, in any order. Completes after the
   * last one.
   *
   * @param consumer called with one reply at a time
   * @return fails with any exception that the consumer throws
   */
  public CompletableFuture<Done> stream(ReplyConsumer<R> consumer) {
    return ask(ReplySink.stream(consumer));
  }

  /**
   * Combines the replies in rank order, on this node.
   *
   * <p>The grouping depends only on the ranks: {@code ((0 1) (2 3)) ((4 5) (6 7))} and so on,
   * without the ranks that have failed. The same floating-point replies therefore give the same
   * bits, regardless of timing and placement.
   *
   * @param identity result if no member replies
   * @param op associative, but need not be commutative; its left argument comes from the lower
   *     ranks.
   * @return fails with any exception that {@code op} throws
   */
  public CompletableFuture<Reduced<R>> reduce(R identity, BinaryOperator<R> op) {
    return ask(ReplySink.reduce(identity, op));
  }

  /**
   * Completes when every member has replied.
   *
   * @return fails with {@link MeshException} if a member does not reply. The message lists these
   *     members and the reasons.
   */
  public CompletableFuture<Done> barrier() {
    return values(values -> Done.getInstance());
  }

  private <T> CompletableFuture<T> values(Function<ValueMesh<R>, T> result) {
    return ask(ReplySink.gather(mesh.size(), all -> result.apply(all.valuesOrThrow())));
  }

  private <T> CompletableFuture<T> ask(ReplySink<R, T> sink) {
    return Gather.ask(
        mesh.world(),
        Callbacks.threads(),
        new Gather.Request<>(
            mesh.members,
            messages,
            timeout,
            idleTimeout.orElse(timeout),
            LocalProcs.currentActor(),
            sink));
  }

  /** Receives replies as they arrive. Called with one reply at a time. */
  @FunctionalInterface
  public interface ReplyConsumer<R> {
    /** Receives the reply or failure of the member with this rank. */
    void accept(int rank, Reply<R> reply);
  }
}
