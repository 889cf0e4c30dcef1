package io.rankmesh;

import akka.Done;
import io.rankmesh.internal.ask.AskMessages;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.service.ShardReceivers;
import io.rankmesh.topology.ValueMesh;
import java.time.Duration;
import java.util.List;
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
 * members do not fail the future of a {@link Gathered} or {@link Reduced} result, which has the
 * reason for each of them. {@link Gathered#valuesOrThrow} and {@link Reduced#value} then throw.
 *
 * <p>A request to a service reaches each replica of a shard, and the result has one entry for that
 * shard: a failure if any of its replicas has failed, and otherwise the reply of the one with the
 * lowest number, or the one that its {@link Session} uses. {@link #asReplicaRead} asks only one
 * replica, and {@link #gatherReplicas} returns the replies of all.
 *
 * <p>The timeout starts when the request is sent, and includes the transfer of the request and of
 * the replies. A member skips a request that has too little of its {@linkplain #withTimeout
 * timeout} left. In a lasting overload, all members skip the same asks, so that the others get
 * complete results. A skipped request fails with {@link io.rankmesh.actor.FailureCause.Overloaded}.
 *
 * <p>If a query takes several asks, put them {@linkplain #in into one session}.
 *
 * <p>If you cancel the future that a method of this class has returned, the members that have not
 * begun the request skip it.
 *
 * <p>If the caller is in an OpenTelemetry trace, so are the handlers of the request and the
 * dependent actions of the result. The ask has a span, with a child for each member.
 *
 * @param <R> type of the replies
 */
public final class Ask<R> {
  private final ActorMesh<?> mesh;
  private final int size;
  private final AskMessages<?, R> messages;
  private final AskOptions options;

  /**
   * @param size that of the mesh, or 0 to ask none of its members
   */
  Ask(ActorMesh<?> mesh, int size, AskMessages<?, R> messages, AskOptions options) {
    this.mesh = mesh;
    this.size = size;
    this.messages = messages;
    this.options = options;
  }

  private Ask<R> with(AskOptions changed) {
    return new Ask<>(mesh, size, messages, changed);
  }

  Ask<R> toNobody() {
    return new Ask<>(mesh, 0, messages, options);
  }

  /**
   * Returns a copy that is part of a session. Its timeout is the time that the session has left,
   * unless {@link #withTimeout} sets a shorter one. After the deadline, nothing is sent, and each
   * member fails with {@link io.rankmesh.actor.FailureCause.NoReply}.
   */
  public Ask<R> in(Session session) {
    return with(options.in(session));
  }

  /**
   * Returns a copy with this timeout for the reply of each member. The default is {@code
   * mesh.client.ask-timeout}, and grows with the size of the request.
   *
   * @param total positive, at most 10 days
   */
  public Ask<R> withTimeout(Duration total) {
    return with(options.withTimeout(total));
  }

  /**
   * Returns a copy with this timeout for the next reply from any member.
   *
   * @param idle must be positive
   */
  public Ask<R> withIdleTimeout(Duration idle) {
    return with(options.withIdleTimeout(idle));
  }

  /**
   * Returns a copy that asks only one replica of each shard. <b>Use it only for reads:</b> more
   * than one replica may handle the request, even after its result is complete, and it keeps no
   * order with other messages.
   *
   * <pre>{@code
   * index.ask(Hits.class, replyTo -> new Query(word, replyTo)).asReplicaRead().gather();
   * }</pre>
   *
   * <p>A {@link Reply.Failure} describes the failures of all replicas of its shard that were asked.
   *
   * <p>Reads take turns among the replicas, and avoid those that are loading, unreachable, slow or
   * faulty. If a replica refuses the request or is known to be gone, the next one is asked at once.
   * If it throws, replies with an error or takes much longer than usual, a second one may be asked
   * too, and the first value counts. If no replica serves, the request waits for the first that
   * does.
   *
   * <p>These are the hedged requests of Dean and Barroso, "The Tail at Scale" (2013). A node hedges
   * about 3 % of its reads at most, and hardly any after several have failed on two replicas. A
   * replica that has sent no reply for half of the timeout counts as down, and the reads that wait
   * for it move on regardless. So choose a timeout of more than twice your slowest request.
   *
   * @throws IllegalStateException unless the handle comes from {@link Mesh#service}
   */
  public Ask<R> asReplicaRead() {
    mesh.requireService("asReplicaRead");
    return with(options.asReplicaRead());
  }

  /**
   * Returns the reply of the only member, or of the only shard.
   *
   * @return the reply; fails with {@link MeshException} if the member does not reply. The message
   *     starts with the root cause.
   * @throws IllegalStateException if the mesh has several members; select one with {@link
   *     ActorMesh#at}
   */
  public CompletableFuture<R> one() {
    if (size != 1) {
      throw new IllegalStateException(
          size == 0
              ? mesh + ": there are no keys, so no member replies; use gather()"
              : mesh + " has " + size + " members: choose one with at(rank) or forKey(key)");
    }

    return ask(ReplySink.one());
  }

  /** Sends the request for an element of a stream. Its result fails unless every member replies. */
  StreamWindow.Sent<ValueMesh<R>> sendAsElement() {
    AtomicLong sizeBytes = new AtomicLong();
    CompletableFuture<ValueMesh<R>> replies =
        new Ask<>(mesh, size, new AskMessages.Measured<>(messages, sizeBytes::set), options)
            .values(values -> values);
    return new StreamWindow.Sent<>(sizeBytes.get(), replies);
  }

  /** Collects the reply or failure of every member. */
  public CompletableFuture<Gathered<R>> gather() {
    return ask(ReplySink.gather(size, all -> all));
  }

  /**
   * Collects the reply or failure of each replica of a service, ordered by shard and replica. It
   * omits a replica for which {@linkplain ActorMesh no message waits}, unless that has replied.
   *
   * @throws IllegalStateException for a {@linkplain #asReplicaRead read}, and unless the handle
   *     comes from {@link Mesh#service}
   */
  public CompletableFuture<List<ReplicaReply<R>>> gatherReplicas() {
    ShardReceivers shards = mesh.requireService("gatherReplicas");
    if (options.isReplicaRead()) {
      throw new IllegalStateException(
          mesh + ": a read asks only one replica of each shard; remove asReplicaRead()");
    }
    return size == 0
        ? CompletableFuture.completedFuture(List.of())
        : sender().gatherReplicas(shards);
  }

  /**
   * Passes each reply or failure to the consumer as it arrives, in any order. Completes after the
   * last one, even if ranks have failed, so the consumer must handle each {@link Reply.Failure}.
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
   * @param identity the {@linkplain Reduced#partialValue partial value} if no member replies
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
    return ask(ReplySink.gather(size, all -> result.apply(all.valuesOrThrow())));
  }

  private <T> CompletableFuture<T> ask(ReplySink<R, T> replies) {
    return size == 0 ? CompletableFuture.completedFuture(replies.result()) : sender().send(replies);
  }

  private AskSender<R> sender() {
    return new AskSender<>(mesh, messages, options);
  }

  /** Receives replies as they arrive. Called with one reply at a time. */
  @FunctionalInterface
  public interface ReplyConsumer<R> {
    /** Receives the reply or failure of the member with this rank. */
    void accept(int rank, Reply<R> reply);
  }
}
